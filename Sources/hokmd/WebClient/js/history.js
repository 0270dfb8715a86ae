// The tab's address and history. A running match and an open panel each add an entry, so that Back
// stays within the page. An entry is removed when its match or panel ends in another way.

import { isFramed } from "./site.js";

const currentDepth = () => history.state?.depth ?? 0;

export class TabHistory {
  #address = null;
  #depth = currentDepth();
  #isGoingBack = false;

  /// `onBack` is called when the player goes back over one of the added entries.
  constructor(onBack) {
    addEventListener("popstate", () => {
      // A new fragment causes this event too.
      const isByPlayer = !this.#isGoingBack && !location.hash;
      this.#isGoingBack = false;
      if (isByPlayer && currentDepth() < this.#depth) onBack();
      this.#settle();
    });
  }

  setAddress(address) {
    this.#address = address;
    this.#settle();
  }

  /// Sets the number of added entries. A frame adds none, because it shares the history with its site.
  setDepth(depth) {
    if (depth === this.#depth || isFramed) return;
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
