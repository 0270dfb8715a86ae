// Finds out by HTTP why sockets fail: the server is down, or something between lets only HTTP through.

import { tryWithin } from "./timelimit.js";

// In milliseconds. A restart, or a proxy that has yet to notice one, fails sockets for less long.
const BLOCKED_AFTER = 5000;
const HEALTH_WITHIN = 8000;

export class Reach {
  #url;
  /** @type {?number} Since when sockets have failed while the server answered. */
  #failingSince = null;
  #round = 0;
  isBlocked = false;

  /** @param {string} url of the server's readiness check, which a full balancer fails */
  constructor(url) { this.#url = url; }

  /**
   * A proxy that forwards only some paths answers with 404, and with 502 or 503 while the server is down.
   * @returns {Promise<boolean>}
   */
  async isServerUp() {
    const response = await tryWithin(HEALTH_WITHIN, (signal) =>
      fetch(this.#url, { method: "HEAD", cache: "no-store", redirect: "manual", signal }));
    const isUp = response !== null && response.status < 500;
    if (!isUp) this.reset();
    return isUp;
  }

  /** Handles a socket that broke before its first frame, and resolves when `isBlocked` is up to date. */
  async socketFailed() {
    const [round, now] = [this.#round, performance.now()];
    if (!await this.isServerUp() || round !== this.#round) return;
    this.#failingSince ??= now;
    this.isBlocked = now - this.#failingSince >= BLOCKED_AFTER;
  }

  /** Forgets the failures, also those whose check is still under way. */
  reset() {
    this.#round++;
    this.#failingSince = null;
    this.isBlocked = false;
  }
}
