// Estimates a link's round trip and its variation from the times of replies, as TCP does (RFC 6298).

// A player sends few messages, so a new sample weighs more than in TCP.
const GAIN = 1 / 4;
// In milliseconds. A single stall must not make the link look slow for minutes.
const SAMPLE_MOST = 4000;
const EXPECTED_LEAST = 1000, EXPECTED_MOST = 4000;
// The gap between the two keeps the sign from flickering.
const SLOW_FROM = 600, FAST_FROM = 400;

export class RoundTrip {
  /** @type {?number} */
  #mean = null;
  #variation = 0;
  #isSlow = false;

  /** @param {number} time from a message to its reply */
  add(time) {
    const sample = Math.min(time, SAMPLE_MOST);
    if (this.#mean === null) [this.#mean, this.#variation] = [sample, sample / 2];
    this.#variation += GAIN * (Math.abs(sample - this.#mean) - this.#variation);
    this.#mean += GAIN * (sample - this.#mean);
    this.#isSlow = this.#mean > (this.#isSlow ? FAST_FROM : SLOW_FROM);
  }

  get mean() { return this.#mean ?? 0; }

  get isSlow() { return this.#isSlow; }

  /** The time within which nearly all replies arrive. */
  get expectedWithin() { return Math.min(EXPECTED_MOST, Math.max(EXPECTED_LEAST, this.mean + 4 * this.#variation)); }
}
