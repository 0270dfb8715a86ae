// Who sat at the table in a finished hand. A latecomer, or the bot of a player who left, did not play the earlier ones.

import { t } from "./i18n.js";

/** @typedef {import("../sdk/hokm.js").Player} Player */
/** @typedef {{seats: readonly (?Player)[], seat: ?number}} Lineup `seat` is the page's own. */
/**
 * @typedef {object} History
 * @property {{hand: number, lineup?: Lineup}[]} hands
 * @property {{seated: {seat: number, hand: number}[]}} latecomers
 */

/**
 * Returns the state with the players of that hand. If the page did not see the hand, it has only the list of latecomers.
 * @template {Lineup & History} State
 * @param {State} state
 * @param {number} hand
 * @returns {State}
 */
export function asInHand(state, hand) {
  const seen = state.hands.find((row) => row.hand === hand)?.lineup;
  if (seen) return { ...state, ...seen };
  const later = state.latecomers.seated.filter((one) => one.hand > hand).map(({ seat }) => seat);
  return {
    ...state, seat: later.some((seat) => seat === state.seat) ? null : state.seat,
    seats: state.seats.map((player, seat) => (later.includes(seat) ? { name: t("earlier"), bot: true, online: true } : player)),
  };
}
