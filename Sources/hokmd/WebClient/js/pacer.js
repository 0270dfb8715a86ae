// Shows events one after another, with a pause after each, at a speed that people can follow. The room waits
// for the same pauses before a bot moves or a turn's time runs, so `Rhythm.swift` must have the same times.

const PAUSES = {
  played: 220, trick: 1340, hand: 1800, deal: 350, trump: 1650, hakem: 700,
  no_trump: 1650, redeal: 1800, discarded: 150, drew: 220, claimed: 2200, partners: 2200,
};
const KOT_EXTRA = 800;
const PER_DRAWN_CARD = 120, DRAW_LASTS = 4200;
/// The factor for all pauses and movements, by the setting "speed".
export const SPEEDS = { calm: 1, quick: 0.5, instant: 0 };
/// The room waits at most this many milliseconds. The earliest pauses give way if the page would need longer.
const BACKLOG_MAX = 8000;
/// Events that arrive this soon after a resume were missed, and the room has waited for them already.
const MISSED_WITHIN = 300;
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
  #resumedAt = -Infinity;
  // When the page must have shown all that waits.
  #due = 0;

  /// Calls `show(item)` with `{ event, at }`, `{ version }`, `{ frame, at }` or `{ then }`, in the order of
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
      this.#due = at - this.#resumedAt < MISSED_WITHIN ? at : at + BACKLOG_MAX;
    } else if (PREFACES.has(frame.type)) {
      this.#queue.push({ event: frame, at });
    } else {
      // A complete state replaces everything that was waiting.
      if (frame.type === "joined" && !frame.resumed) this.clear();
      if (frame.resumed) this.#resumedAt = at;
      this.#queue.push({ frame, at });
    }
    if (this.#timer === null) this.#run();
  }

  /**
   * Drops what waits behind the last event of this type, and calls `then` in its place.
   * @param {string} type
   * @param {() => void} then
   */
  stopAfter(type, then) {
    this.#queue.length = this.#queue.map(({ event }) => event?.type).lastIndexOf(type) + 1;
    this.#queue.push({ then });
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
      const pause = item.event && !this.hidden() ? this.#pause(item.event) : 0;
      if (pause > 0) this.#timer = setTimeout(() => this.#run(), pause);
    }
    this.#busy = false;
  }

  #pause(event) {
    if (PREFACES.has(event.type)) return pauseAfter(event, "calm");
    const waiting = this.#queue.reduce((sum, item) => sum + (item.event ? pauseAfter(item.event, this.speed()) : 0), 0);
    return Math.min(pauseAfter(event, this.speed()), this.#due - Date.now() - waiting);
  }
}
