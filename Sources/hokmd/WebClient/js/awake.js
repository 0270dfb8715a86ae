// Keeps the screen on. The browser releases the lock when the page is hidden, so it is requested
// again when the page returns.

export class ScreenLock {
  #isWanted = false;
  // A promise of the lock, or null.
  #lock = null;

  constructor() {
    document.addEventListener("visibilitychange", () => this.update(this.#isWanted));
  }

  update(isWanted) {
    this.#isWanted = isWanted;
    if (isWanted && !document.hidden) {
      // A phone refuses the lock when its battery is low.
      this.#lock ??= navigator.wakeLock?.request("screen").catch(() => null);
    } else {
      this.#lock?.then((lock) => lock?.release());
      this.#lock = null;
    }
  }
}
