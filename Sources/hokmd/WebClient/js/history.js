// The tab's address and history. A running match and an open panel each add an entry, so that Back
// stays within the page. An entry is removed when its match or panel ends in another way.

const currentDepth = () => history.state?.depth ?? 0;

export class TabHistory {
  #address = null;
  #depth = currentDepth();
  #isGoingBack = false;

  /// `onBack` is called when the player goes back over one of the added entries.
  constructor(onBack) {
    addEventListener("popstate", () => {
      const isByPlayer = !this.#isGoingBack;
      this.#isGoingBack = false;
      if (isByPlayer && currentDepth() < this.#depth) onBack();
      this.#settle();
    });
  }

  setAddress(address) {
    this.#address = address;
    this.#settle();
  }

  /// Sets the number of added entries.
  setDepth(depth) {
    if (depth === this.#depth) return;
    this.#depth = depth;
    this.#settle();
  }

  #settle() {
    if (this.#isGoingBack) return;
    if (this.#address !== null) history.replaceState(history.state, "", this.#address);
    for (let depth = currentDepth() + 1; depth <= this.#depth; depth++) history.pushState({ depth }, "");
    if (currentDepth() > this.#depth) {
      this.#isGoingBack = true;
      history.go(this.#depth - currentDepth());
    }
  }
}
