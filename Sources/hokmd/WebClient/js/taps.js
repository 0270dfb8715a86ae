// Decides which taps may choose a move. A click and a key that presses a button count as taps.
//
// A tap chooses only if the table has been steady for a moment before the finger came down. Whatever may put
// another choice under a finger starts that moment anew, and so does every tap that has not just marked a card.
// So a tap that closes, wakes or skips something chooses nothing, and neither do the taps that follow it closely.
// Such a series ends by itself, since a player who keeps tapping a card wants to play it.

import { hasStandIn, isMyTurn } from "./state.js";

// The cards of the hand, the calls for the trump, the draws from the stock, and the claim.
const MOVES = ".held, .center button, [data-action=claim]";
const MARKED = ".held.raised, .held[aria-pressed]";
// In milliseconds: the time to notice a change, and the longest gap within a double tap or a series of taps.
const AFTER_CHANGE = 400, AFTER_TAP = 600;
// In milliseconds: how long ignored taps may prolong a wait. That is five hasty taps.
const SERIES_MOST = 2200;

export class Taps {
  #steadyAt = 0;
  #seriesEndsAt = 0;
  /** @type {?number} */
  #downAt = null;
  #layout = "";
  #isBlocked = false;

  constructor() {
    const early = { capture: true };
    addEventListener("pointerdown", ({ timeStamp }) => { this.#downAt = timeStamp; }, early);
    addEventListener("keydown", ({ repeat, key }) => repeat && /^(Enter|.)$/.test(key) && this.#wait(AFTER_TAP), early);
    addEventListener("click", (event) => this.#filter(event), early);
    addEventListener("click", ({ target }) => this.#isIn(target, MARKED) || this.#wait(AFTER_TAP));
    for (const type of ["visibilitychange", "resize"]) addEventListener(type, () => this.#wait(AFTER_TAP), early);
  }

  /** Whether a tap that begins at this time may choose a move. */
  isSteady(time = performance.now()) { return !this.#isBlocked && time >= this.#steadyAt; }

  /** Ends the wait, because the player has moved the focus with a key and so sees what the next key chooses. */
  aim() { this.#steadyAt = 0; }

  /** @param {import("./app.js").App["model"]} model */
  update({ state, panel, pending }) {
    this.#isBlocked = Boolean(pending) || hasStandIn(state);
    const namesTrump = isMyTurn(state) && state.turn?.action === "trump";
    const layout = [this.#isBlocked, panel, state.cards, state.trump, state.offer, namesTrump].join();
    if (layout !== this.#layout) this.#wait(AFTER_CHANGE);
    this.#layout = layout;
  }

  /** @param {MouseEvent} event */
  #filter(event) {
    // A key or a screen reader clicks without a pointer.
    const began = (event.detail > 0 ? this.#downAt : null) ?? event.timeStamp;
    this.#downAt = null;
    if (this.isSteady(began) || !this.#isIn(event.target, MOVES)) return;
    event.stopPropagation();
    this.#steadyAt = Math.max(this.#steadyAt, Math.min(performance.now() + AFTER_TAP, this.#seriesEndsAt));
  }

  /**
   * @param {?EventTarget} target
   * @param {string} selector
   */
  #isIn(target, selector) { return target instanceof Element && target.closest(selector) !== null; }

  /** @param {number} milliseconds */
  #wait(milliseconds) {
    this.#steadyAt = Math.max(this.#steadyAt, performance.now() + milliseconds);
    this.#seriesEndsAt = performance.now() + SERIES_MOST;
  }
}
