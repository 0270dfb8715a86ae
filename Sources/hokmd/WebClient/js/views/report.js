// The dialog that asks for the reason of a report.

import { h } from "../dom.js";
import { fitted, t } from "../i18n.js";
import { reportAfterEnd } from "../replays.js";
import { isOtherPerson } from "../state.js";
import { choice } from "./choice.js";
import { item } from "./controls.js";

/** @typedef {import("../../sdk/hokm.js").State} State */

const REASONS = ["name", "chat", "cheating", "stalling", "other"];
// A watcher makes no moves.
const WATCHER_REASONS = ["name", "chat", "other"];

/**
 * Returns the seats that the player can report after an early end, those that have forfeited first.
 * @param {State} state
 */
export function reportableSeats(state) {
  if (!state.outcome?.replay || state.seat === null) return [];
  const seats = [...state.outcome.forfeits.map(({ seat }) => seat), ...state.seats.keys()];
  return [...new Set(seats)].filter((seat) => isOtherPerson(state, seat));
}

/**
 * @param {import("../app.js").App} app
 * @param {State} state
 * @param {{person?: ?number, seat?: number, ticket?: number}} [target] the fields of a `report`; none after an early end
 */
export function reportView(app, state, target) {
  const seats = target ? [] : reportableSeats(state);
  let [seat] = seats;
  const send = (/** @type {string} */ reason) => {
    app.open(null);
    if (target) app.company.report({ ...target, reason });
    else reportAfterEnd(app, state.outcome?.replay ?? "", seat, reason);
  };
  const names = seats.map((one) => [one, fitted(state.seats[one]?.name)]);
  return h("div", { class: "settings" },
    !target && choice(t("player"), names, seat, (/** @type {number} */ chosen) => { seat = chosen; }),
    h("div", { class: "items" }, (target?.ticket === undefined ? REASONS : WATCHER_REASONS)
      .map((reason) => item(`report.${reason}`, "flag", () => send(reason)))));
}
