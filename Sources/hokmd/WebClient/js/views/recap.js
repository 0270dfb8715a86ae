// The last trick and the past hands, below the scores of a wide screen. Screen readers get both from
// the dialogs, which have them as text.

import { nameOf } from "../announce.js";
import { h, keyed } from "../dom.js";
import { picture, suitSign } from "../faces/deck.js";
import { t } from "../i18n.js";
import { ordinalOf, sideOf } from "../state.js";

const trick = (state) => [
  h("h2", { text: t("last.trick") }),
  h("ol", { class: "recap-trick" }, state.lastTrick.cards.map(({ seat, card }) =>
    h("li", { class: seat === state.lastTrick.winner && `best ${sideOf(state, seat)}` },
      picture(card), h("bdi", { text: nameOf(state, seat) })))),
];

/// Returns each hand's trump with a bar for each point: above it for the player's side, below for others.
export const handBars = (state) => h("span", { class: "recap-hands" }, state.hands.map(({ winner, points, trump }) =>
  h("span", { class: `recap-hand ${sideOf(state, winner)}` },
    h("span", { class: "recap-points" }, Array.from({ length: points }, () => h("i"))), trump && suitSign(trump))));

const hands = (state) => [
  h("h2", { text: `${t("hand.number", { n: Math.max(1, ordinalOf(state, state.hand)) })}${t("separator")}${t("score.of", { n: state.target })}` }),
  handBars(state),
];

export class Recap {
  constructor() {
    this.trick = h("section");
    this.hands = h("section");
    this.element = h("div", { class: "recap", "aria-hidden": "true" }, this.trick, this.hands);
  }

  update({ state }) {
    this.trick.toggleAttribute("hidden", !state.lastTrick);
    keyed(this.trick, [state.lastTrick], () => state.lastTrick && trick(state));
    keyed(this.hands, [state.hand, state.target, state.hands.length], () => hands(state));
  }
}
