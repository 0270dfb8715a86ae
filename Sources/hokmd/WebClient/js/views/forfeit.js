// The time until a player who is away forfeits a match with a stake.

import { h, setText } from "../dom.js";
import { isolate, t } from "../i18n.js";

/** @typedef {{seat: ?number, seats: ?{name: string}[], forfeits: {seat: number, at: number}[]}} ForfeitState */

export class ForfeitCountdown {
  element = h("p", { class: "anew forfeit", role: "timer" });
  #timer = 0;

  /**
   * Shows the player's own countdown, or else the one that ends first.
   * @param {ForfeitState} state
   */
  update(state) {
    clearTimeout(this.#timer);
    const next = state.forfeits.find(({ seat }) => seat === state.seat) ?? [...state.forfeits].sort((a, b) => a.at - b.at)[0];
    if (!next) return;
    const left = next.at - Date.now();
    const values = { name: isolate(state.seats?.[next.seat]?.name ?? ""), n: Math.max(1, Math.ceil(left / 1000)) };
    setText(this.element, t(next.seat === state.seat ? "forfeit.in.me" : "forfeit.in", values));
    if (left > 0) this.#timer = setTimeout(() => this.element.isConnected && this.update(state), left % 1000 || 1000);
  }
}
