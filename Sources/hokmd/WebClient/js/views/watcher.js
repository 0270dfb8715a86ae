// What a watcher can do: take an open seat, or wait in line for one.

import { nameOf } from "../announce.js";
import { h, keyed } from "../dom.js";
import { t } from "../i18n.js";
import { partnerOf } from "../rules.js";
import { admitsLatecomers, hasPartners, openSeats } from "../state.js";
import { button } from "./controls.js";

/**
 * Tells a watcher in line when the seat comes.
 * @param {object} state
 * @param {number[]} open the seats that the line will get
 * @returns {string}
 */
function lineText(state, open) {
  if (state.queued > open.length) return t("line.position", { n: state.queued });
  return t(admitsLatecomers(state) ? "line.next.host" : "line.next");
}

function offers(app, state) {
  const open = openSeats(state);
  if (open.length === 0) {
    return state.queued ? h("p", { text: t("line.position", { n: state.queued }) })
      : button("line.join", () => app.company.sit(), { look: "button gold" });
  }
  if (state.queued) return h("p", { text: lineText(state, open) });
  return open.map((seat) => h("button", { class: "button gold", type: "button", data: { action: "take", seat }, onclick: () => app.company.sit(seat) },
    state.seats[seat] ? t("seat.take", { name: nameOf(state, seat) }) : t("sit"),
    hasPartners(state) && state.seats[partnerOf(seat)] && h("small", { text: t("seat.with", { name: nameOf(state, partnerOf(seat)) }) })));
}

export class WatcherBar {
  constructor(app) {
    this.app = app;
    this.element = h("div", { class: "watcher" });
  }

  update({ state }) {
    const isShown = state.spectator && state.level >= 2 && !state.ordered;
    keyed(this.element, isShown && [openSeats(state), state.seats.map((player) => player?.name), state.queued], () => isShown && offers(this.app, state));
  }
}
