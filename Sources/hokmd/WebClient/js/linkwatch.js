// Tells a slow link from a dead one. A browser reports a dead socket much later, and does not show the
// server's WebSocket pings to the page. Every frame proves that the link works, so a ping is sent only after
// silence: soon if a reply is overdue or the caller needs the link, and otherwise seldom.
//
// An unanswered ping makes the link slow after the expected round trip, silent after a further
// `STALL_MOST`, and lost after `GIVE_UP_AFTER` more.

import { RoundTrip } from "./roundtrip.js";

// All times are in milliseconds.
const IDLE_PING_AFTER = 20_000;
// These pings are at most six a minute, which leaves the others for overdue replies.
const URGENT_PING_AFTER = 4000, URGENT_PING_GAP = 10_000;
const PINGS_MOST = 10, PINGS_PERIOD = 61_000;
// A mobile link that works can stand still for three seconds.
const STALL_MOST = 4000;
// On a fast link, a move is thus sent again after 8 s. A bot stands in after 10 s.
const GIVE_UP_AFTER = 2000;

/** @typedef {"good" | "slow" | "silent"} LinkQuality */
/**
 * @typedef {object} LinkOwner
 * @property {() => void} ping sends a ping, and passes its id to `sent`
 * @property {() => void} lose replaces the socket
 * @property {() => boolean} isUrgent whether the player needs the link soon
 * @property {(quality: LinkQuality) => void} onChange
 */

export class LinkWatch {
  roundTrip = new RoundTrip();
  #owner;
  /** @type {LinkQuality} */
  #quality = "good";
  /** @type {{id: number, at: number}[]} The messages that were sent after the latest one with a reply. */
  #unanswered = [];
  /** @type {number[]} The times of the latest pings, oldest first. */
  #pings = [];
  #heardAt = 0;
  #isProbing = false;
  #timer = 0;

  /** @param {LinkOwner} owner */
  constructor(owner) { this.#owner = owner; }

  /** @param {number} id of a message that gets a reply */
  sent(id) {
    this.#unanswered.push({ id, at: performance.now() });
    if (!this.#isProbing) this.#plan();
  }

  /**
   * Called for each frame. The gateway answers a ping even while the room is paused, so a late reply
   * that a pong has overtaken does not count as the link's delay.
   * @param {?number} [re]
   */
  received(re) {
    this.#heardAt = performance.now();
    const index = this.#unanswered.findIndex(({ id }) => id === re);
    if (index >= 0) this.roundTrip.add(this.#heardAt - this.#unanswered[index].at);
    this.#unanswered.splice(0, index + 1);
    this.#isProbing = false;
    this.#plan();
    this.#report(this.roundTrip.isSlow ? "slow" : "good");
  }

  /** Tests the link at once, as after the device has slept. */
  probe() {
    this.#isProbing = true;
    this.#pings = [...this.#pings, performance.now()].slice(-PINGS_MOST);
    // Each stage has a timer of its own, so that a late timer does not count against the network.
    this.#after(this.roundTrip.expectedWithin, () => {
      this.#after(STALL_MOST, () => {
        this.#after(GIVE_UP_AFTER, this.#owner.lose);
        this.#report("silent");
      });
      this.#reportOverdue();
    });
    this.#owner.ping();
  }

  /** Forgets a socket. The quality stays until the next one has a frame. */
  stop() {
    clearTimeout(this.#timer);
    this.#unanswered = [];
    this.#pings = [];
    this.#isProbing = false;
  }

  #plan() {
    const oldest = this.#unanswered[0];
    if (oldest) {
      return this.#probeAt(Math.max(oldest.at, this.#heardAt) + this.roundTrip.expectedWithin, () => this.#reportOverdue());
    }
    const urgentAt = Math.max(this.#heardAt + URGENT_PING_AFTER, (this.#pings.at(-1) ?? -Infinity) + URGENT_PING_GAP);
    this.#after(urgentAt - performance.now(), () => this.#probeAt(this.#heardAt + (this.#owner.isUrgent() ? 0 : IDLE_PING_AFTER)));
  }

  /**
   * @param {number} time
   * @param {() => void} [then]
   */
  #probeAt(time, then) {
    const allowedAt = this.#pings.length < PINGS_MOST ? 0 : this.#pings[0] + PINGS_PERIOD;
    this.#after(Math.max(time, allowedAt) - performance.now(), () => {
      this.probe();
      then?.();
    });
  }

  /**
   * @param {number} delay
   * @param {() => void} act
   */
  #after(delay, act) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(act, Math.max(0, delay));
  }

  #reportOverdue() {
    if (this.#quality === "good") this.#report("slow");
  }

  /** @param {LinkQuality} quality */
  #report(quality) {
    if (quality === this.#quality) return;
    this.#quality = quality;
    this.#owner.onChange(quality);
  }
}
