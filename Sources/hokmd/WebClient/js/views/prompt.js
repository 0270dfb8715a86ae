// The text in the player's own line: whose turn it is, and what may be played.

import { nameOf } from "../announce.js";
import { h, keyed, setText } from "../dom.js";
import { suitSign } from "../faces/deck.js";
import { cardName, counted, t } from "../i18n.js";
import { suitOf } from "../rules.js";
import { discardsLeft, hasStandIn, isMyTurn } from "../state.js";

function ownTurn(state) {
  const { turn, trick, cards } = state;
  if (turn.action === "trump") return { call: t("trump.choose"), hint: t("others.wait") };
  const call = t("your.turn");
  if (turn.action === "discard") return { call, hint: counted("discard", discardsLeft(state)) };
  if (turn.action === "draw") return { call, hint: t("draw.hint") };
  if (trick.length === 0) return { call, hint: t("lead") };
  const suit = suitOf(trick[0].card);
  if (!cards.some((card) => suitOf(card) === suit)) return { call, hint: t("any.card") };
  return { call, hint: t("follow", { suit: t(`suit.${suit}`) }), suit };
}

function words({ state, status, early }) {
  if (status.kind !== "open") return { hint: t("reconnecting.short"), isLate: true };
  if (state.spectator) return { hint: t(state.deserted ? "deserted" : "spectator") };
  if (hasStandIn(state)) return { call: t("stand.in"), hint: t("stand.in.about") };
  if (state.phase === "choosing_hakem" && state.draw.length > 0) return { hint: t(state.isDrawingPartners ? "aces.about" : "draw.about") };
  if (early) return { hint: t("early", { card: cardName(early) }) };
  if (!state.turn) return {};
  if (isMyTurn(state)) return ownTurn(state);
  return { hint: t(state.turn.action === "trump" ? "trump.waiting" : "turn.of", { name: nameOf(state, state.turn.seat) }) };
}

export class Prompt {
  /// `copy` is an element that gets a short form of the text.
  constructor(copy) {
    this.copy = copy;
    this.element = h("p", { class: "prompt" });
  }

  update(model) {
    const { call, hint, suit, isLate } = words(model);
    // An empty line keeps its height, so that the name above it stays in place.
    keyed(this.element, [call, hint], () => [call && h("b", { text: call }), h("span", { class: isLate && "late" }, hint ?? "\u00a0", suit && suitSign(suit))]);
    setText(this.copy, call ?? hint ?? "");
    this.copy.classList.toggle("mine", Boolean(call));
  }
}
