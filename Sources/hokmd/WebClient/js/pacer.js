// Shows events one after another at a speed that people can follow. Bots play faster than that, so
// each event is followed by a pause. The pauses are skipped if too many events wait or the page is
// hidden.

const PAUSES = {
  played: 220, trick: 1340, hand: 1800, deal: 350, trump: 900, match: 0, hakem: 700,
  no_trump: 900, redeal: 1800, discarded: 150, drew: 220, claimed: 2200, partners: 2200,
};
const KOT_EXTRA = 800;
const PER_DRAWN_CARD = 120, DRAW_LASTS = 4200;
/// The factor for all pauses and movements, by the setting "speed".
export const SPEEDS = { calm: 1, quick: 0.5, instant: 0 };
/// If more events than this are waiting, they are shown without pauses.
const BEHIND = 14;
/// An event that has waited longer than this many milliseconds gets no pause. Results keep theirs,
/// because the next event removes them from the table.
const LATE = 2000;
const RESULTS = new Set(["trick", "hand"]);
/** Frames that explain the events after them, so they get a pause at any speed. */
const PREFACES = new Set(["claimed", "partners"]);

/// The time between two cards while the first hakem is being drawn, in milliseconds.
export const drawStep = (cards) => Math.min(PER_DRAWN_CARD, DRAW_LASTS / Math.max(1, cards));

/// The pause after `event`, in milliseconds.
export function pauseAfter(event, speed) {
  const drawn = event.draw ? event.draw.length * drawStep(event.draw.length) : 0;
  const kot = event.type === "hand" && event.kot !== "none" ? KOT_EXTRA : 0;
  return ((PAUSES[event.type] ?? 0) + drawn + kot) * (SPEEDS[speed] ?? 1);
}

export class Pacer {
  #queue = [];
  #timer = null;
  #busy = false;

  /// Calls `show(item)` with `{ event, at }`, `{ version }` or `{ frame, at }`, in the order of
  /// arrival.
  constructor({ show, speed, hidden = () => document.hidden }) {
    this.show = show;
    this.speed = speed;
    this.hidden = hidden;
  }

  push(frame, at) {
    if (frame.type === "events") {
      for (const event of frame.events) this.#queue.push({ event, at });
      this.#queue.push({ version: frame.version });
    } else if (PREFACES.has(frame.type)) {
      this.#queue.push({ event: frame, at });
    } else {
      // A complete state replaces everything that was waiting.
      if (frame.type === "joined" && !frame.resumed) this.clear();
      this.#queue.push({ frame, at });
    }
    if (this.#timer === null) this.#run();
  }

  /// Ends the current pause.
  skip() {
    if (this.#timer === null) return;
    clearTimeout(this.#timer);
    this.#run();
  }

  /** Shows all that waits, without pauses. */
  finish() {
    while (this.#timer !== null) this.skip();
  }

  clear() {
    clearTimeout(this.#timer);
    this.#timer = null;
    this.#queue = [];
  }

  #run() {
    if (this.#busy) return;
    this.#busy = true;
    this.#timer = null;
    while (this.#queue.length > 0 && this.#timer === null) {
      const item = this.#queue.shift();
      this.show(item);
      const pause = item.event ? this.#pause(item) : 0;
      if (pause > 0) this.#timer = setTimeout(() => this.#run(), pause);
    }
    this.#busy = false;
  }

  #pause({ event, at }) {
    if (PREFACES.has(event.type) && !this.hidden()) return pauseAfter(event, "calm");
    if (Date.now() - at > LATE && !RESULTS.has(event.type)) return 0;
    if (this.hidden() || this.#queue.length > BEHIND) return 0;
    return pauseAfter(event, this.speed());
  }
}
