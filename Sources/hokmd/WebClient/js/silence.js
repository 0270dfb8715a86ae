// Detects within two seconds that the server's frames have stopped. A browser reports a dead socket
// much later, and does not show the server's WebSocket pings to the page.

// In milliseconds. The sum leaves 200 ms for late timers and painting, and the second allows for a
// round trip of 600 ms with jitter.
const PROBE_AFTER = 1000, PROBE_OVERDUE = 800;
// Longer than both together, so that a slow connection gets a steady warning.
const STEADY_AFTER = 2000;

export class SilenceWatch {
  #ping;
  #onChange;
  #isSilent = false;
  #probe = 0;
  #recovery = 0;

  /**
   * @param {() => void} ping
   * @param {(isSilent: boolean) => void} onChange
   */
  constructor(ping, onChange) {
    this.#ping = ping;
    this.#onChange = onChange;
  }

  /** Called for each frame from the server. */
  received() {
    if (this.#isSilent && !this.#recovery) this.#recovery = setTimeout(() => this.#report(false), STEADY_AFTER);
    this.restart();
  }

  /** Counts the silence from now. */
  restart() {
    clearTimeout(this.#probe);
    this.#probe = setTimeout(() => {
      if (globalThis.document?.visibilityState === "hidden") return;
      // The wait begins with the ping, so that a late timer does not count against the network.
      this.#probe = setTimeout(() => this.#report(true), PROBE_OVERDUE);
      this.#ping();
    }, PROBE_AFTER);
  }

  /** Ends the warning, and rests until the next frame. */
  reset() {
    clearTimeout(this.#probe);
    this.#report(false);
  }

  /** @param {boolean} isSilent */
  #report(isSilent) {
    clearTimeout(this.#recovery);
    this.#recovery = 0;
    if (isSilent === this.#isSilent) return;
    this.#isSilent = isSilent;
    this.#onChange(isSilent);
  }
}
