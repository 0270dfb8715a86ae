// The middle of the table while there is no trick: the choice of the trump, a new deal, the stock,
// and the result of a hand.

import { nameOf, pointsText, winnerText } from "../announce.js";
import { h, isTyping, keyed } from "../dom.js";
import { picture, suitSign } from "../faces/deck.js";
import { rankName, t } from "../i18n.js";
import { NO_TRUMP, SUITS, isWeak, rankOf, sortHand, suitOf } from "../rules.js";
import { isDrawing, isMyTurn, sideOf } from "../state.js";
import { claimedView } from "./ending.js";
import { StockView } from "./stock.js";

export class Center {
  constructor(app) {
    this.app = app;
    this.stock = new StockView(app);
    this.element = h("div", { class: "center" });
  }

  update(model) {
    const { state } = model;
    const what = this.#what(model);
    const key = [what, what === "trump" && [state.cards, model.pending, state.options],
      what === "hand" && state.hands.length, state.hakem, state.seats.map((seat) => seat?.name ?? null)];
    const changed = keyed(this.element, key, () => this.#build(what, model));
    this.element.toggleAttribute("hidden", what === null);
    if (what === "stock") this.stock.update(model);
    if (changed && what === "trump" && !model.pending && !isTyping()) this.element.querySelector("button")?.focus({ preventScroll: true });
  }

  #what({ state, result }) {
    if (result === "hand") return "hand";
    if (state.claimed) return "claimed";
    if (state.returned) return "redeal";
    if (isMyTurn(state) && state.turn.action === "trump") return "trump";
    if (state.phase === "choosing_trump") return "naming";
    return isDrawing(state) ? "stock" : null;
  }

  #build(what, model) {
    const { state } = model;
    const aboutHakem = (key) => h("p", { class: "naming", text: t(key, { name: nameOf(state, state.hakem) }) });
    switch (what) {
      case "trump": return this.#trump(model);
      case "naming": return state.hakem !== state.seat && aboutHakem("trump.waiting");
      case "redeal": return h("section", { class: "center-card" }, h("div", { class: "returned" }, state.returned.map(picture)), aboutHakem("say.redeal"));
      case "claimed": return claimedView(state);
      case "stock": return this.stock.element;
      case "hand": return this.#hand(state);
      default: return null;
    }
  }

  // Returns the buttons for what the house rules allow instead of a suit.
  #calls({ options, redealt, cards }) {
    const { moves } = this.app;
    const call = (name, title, onclick) => h("button", { class: "call", type: "button", data: { call: name }, onclick },
      h("b", { text: title }), h("small", { text: t(`call.${name}`) }));
    const calls = Object.keys(options.no_trump ? NO_TRUMP : {}).map((name) => call(name, t(`suit.${name}`), () => moves.noTrump(name)));
    if (options.redeal && !redealt && isWeak(cards)) calls.push(call("redeal", t("house.redeal"), () => moves.redeal()));
    return calls;
  }

  #trump({ state, pending }) {
    const choice = (suit) => {
      const ranks = sortHand(state.cards, null).filter((card) => suitOf(card) === suit).map(rankOf);
      const none = t("trump.held.none");
      return h("button", {
        class: `trump-choice ${pending === suit ? "pending" : ""}`, type: "button", data: { suit },
        "aria-label": `${t(`suit.${suit}`)}: ${ranks.map((rank) => rankName(rank)).join(", ") || none}`,
        onclick: () => this.app.moves.trump(suit),
      }, suitSign(suit),
      h("span", { class: "trump-held" },
        ranks.length > 0 ? h("b", { class: `suit-${suit}`, text: ranks.join(" ").replace("T", "10") }) : h("small", { text: none })),
      h("span", { class: "trump-name", text: t(`suit.${suit}`) }));
    };
    const calls = this.#calls(state);
    return h("section", { class: `center-card trump-card ${calls.length > 0 ? "with-calls" : ""}` },
      h("h2", { text: t("call.trump") }), h("p", { text: t("trump.choose.about") }),
      h("div", { class: "trumps", role: "group", "aria-label": t("trump") }, SUITS.map(choice)),
      calls.length > 0 && h("div", { class: "calls", role: "group", "aria-label": t("house") }, calls));
  }

  #hand(state) {
    const hand = state.hands.at(-1);
    return h("section", { class: `center-card hand-card ${sideOf(state, hand.winner)}` },
      h("h2", { text: winnerText(state, "hand", hand.winner) }), h("p", { class: "points", text: pointsText(hand) }));
  }
}
