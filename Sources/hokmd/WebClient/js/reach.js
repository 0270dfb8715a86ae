// Finds out by HTTP why sockets fail: the server is down, or something between lets only HTTP through.

// In milliseconds. A restart, or a proxy that has yet to notice one, fails sockets for less long.
const BLOCKED_AFTER = 5000;
const HEALTH_WITHIN = 8000;

export class Reach {
  #url;
  /** @type {?number} Since when sockets have failed while the server answered. */
  #failingSince = null;
  #round = 0;
  isBlocked = false;

  /** @param {string} url of the server's health check */
  constructor(url) { this.#url = url; }

  /**
   * A proxy that forwards only some paths answers with 404, and with 502 or 503 while the server is down.
   * @returns {Promise<boolean>}
   */
  isServerUp() {
    const request = new AbortController();
    const timer = setTimeout(() => request.abort(), HEALTH_WITHIN);
    return fetch(this.#url, { method: "HEAD", cache: "no-store", redirect: "manual", signal: request.signal })
      .then(({ status }) => status < 500, () => false).finally(() => clearTimeout(timer));
  }

  /** Handles a socket that broke before its first frame, and resolves when `isBlocked` is up to date. */
  async socketFailed() {
    const [round, now] = [this.#round, performance.now()];
    const isUp = await this.isServerUp();
    if (round !== this.#round) return;
    this.#failingSince = isUp ? this.#failingSince ?? now : null;
    this.isBlocked = now - (this.#failingSince ?? now) >= BLOCKED_AFTER;
  }

  socketWorks() {
    this.#round++;
    this.#failingSince = null;
    this.isBlocked = false;
  }
}
