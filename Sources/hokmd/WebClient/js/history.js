// The tab's address and history. A running match and an open panel each add an entry, so that Back
// stays within the page. An entry is removed when its match or panel ends in another way.
// The current entry also carries the items that the browser's storage refused.

import { isFramed } from "./site.js";

const currentDepth = () => history.state?.depth ?? 0;

/** @type {Record<string, unknown> | undefined} */
let carriedItems = history.state?.items;
let onCarriedChange = () => {};

export const itemsInHistory = () => ({ ...carriedItems });

/**
 * Stores `items` in the current entry, which survives a reload and is no part of the address.
 * @param {Record<string, unknown>} items
 */
export function keepInHistory(items) {
  if (JSON.stringify(items) === JSON.stringify(carriedItems ?? {})) return;
  carriedItems = items;
  onCarriedChange();
}

export class TabHistory {
  #address = null;
  #depth = currentDepth();
  #isGoingBack = false;

  /// `onBack` is called when the player goes back over one of the added entries.
  constructor(onBack) {
    onCarriedChange = () => this.#settle();
    addEventListener("popstate", () => {
      // A new fragment causes this event too. Only its entry has no state yet.
      const isByPlayer = !this.#isGoingBack && history.state !== null;
      this.#isGoingBack = false;
      if (isByPlayer && currentDepth() < this.#depth) onBack();
      this.#settle();
    });
    this.#settle();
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
    const entry = { depth: 0, ...history.state, ...(carriedItems && { items: carriedItems }) };
    // Browsers limit how often a page may change its history.
    const isMoved = this.#address !== null && this.#address !== location.pathname + location.search + location.hash;
    if (isMoved || JSON.stringify(entry) !== JSON.stringify(history.state)) history.replaceState(entry, "", this.#address);
    for (let depth = currentDepth() + 1; depth <= this.#depth; depth++) history.pushState({ ...entry, depth }, "");
    if (currentDepth() > this.#depth) {
      this.#isGoingBack = true;
      history.go(this.#depth - currentDepth());
    }
  }
}
