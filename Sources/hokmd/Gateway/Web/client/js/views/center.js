// The middle of the table while there is no trick: the wait for players, the choice of the trump,
// and the result of a hand.

import { nameOf, pointsText, teamName } from "../announce.js";
import { h, isTyping, keyed } from "../dom.js";
import { suitSign } from "../faces/deck.js";
import { icon } from "../faces/icons.js";
import { rankName, t } from "../i18n.js";
import { SUITS, rankOf, sortHand, suitOf } from "../rules.js";
import { isMyTurn, myTeam, sideOf } from "../state.js";
import { remindSwitch } from "./switches.js";

export class Center {
  constructor(app) {
    this.app = app;
    this.element = h("div", { class: "center" });
  }

  update(model) {
    const { state, result } = model;
    const what = this.#what(model);
    const key = [what, what === "waiting" && state.room, what === "trump" && [state.cards, model.pending],
      what === "hand" && state.hands.length, state.hakem, state.seats.map((seat) => seat?.name ?? null), result];
    const changed = keyed(this.element, key, () => this.#build(what, model));
    this.element.toggleAttribute("hidden", what === null);
    if (changed && what === "trump" && !isTyping()) this.element.querySelector("button")?.focus({ preventScroll: true });
  }

  #what({ state, result }) {
    if (result === "hand") return "hand";
    if (state.phase === "waiting") return "waiting";
    if (state.phase === "choosing_hakem" && state.draw.length > 0) return null;
    if (isMyTurn(state) && state.turn.action === "trump") return "trump";
    if (state.phase === "choosing_trump") return "naming";
    return null;
  }

  #build(what, model) {
    switch (what) {
      case "waiting": return this.#waiting(model);
      case "trump": return this.#trump(model);
      case "naming": return h("p", { class: "naming", text: t("trump.waiting", { name: nameOf(model.state, model.state.hakem) }) });
      case "hand": return this.#hand(model.state);
      default: return null;
    }
  }

  #waiting({ state, quick }) {
    const { app } = this;
    return h("section", { class: "center-card waiting-card" },
      h("h2", { text: t("waiting.title") }),
      h("p", { class: "faint", text: t(quick ? "queue.about" : "waiting.share") }),
      h("p", { class: "big-code", dir: "ltr", text: state.room }),
      h("div", { class: "row" },
        h("button", { class: "button primary", type: "button", data: { action: "share" }, onclick: () => app.share() },
          icon("share"), t("share")),
        state.spectator ? null : h("button", { class: "button", type: "button", data: { action: "bots" }, onclick: () => app.bots() },
          icon("robot"), t("fill"))),
      state.spectator ? null : remindSwitch(app));
  }

  #trump({ state, pending }) {
    const choice = (suit) => {
      const ranks = sortHand(state.cards, null).filter((card) => suitOf(card) === suit).map(rankOf);
      const none = t("trump.held.none");
      return h("button", {
        class: `trump-choice ${pending === suit ? "pending" : ""}`, type: "button", data: { suit },
        "aria-label": `${t(`suit.${suit}`)}: ${ranks.map((rank) => rankName(rank)).join(", ") || none}`,
        onclick: () => this.app.trump(suit),
      }, suitSign(suit),
      h("span", { class: "trump-held" },
        ranks.length > 0 ? h("b", { class: `suit-${suit}`, text: ranks.join(" ").replace("T", "10") }) : h("small", { text: none })),
      h("span", { class: "trump-name", text: t(`suit.${suit}`) }));
    };
    return h("section", { class: "center-card trump-card" },
      h("h2", { text: t("call.trump") }), h("p", { text: t("trump.choose.about") }),
      h("div", { class: "trumps", role: "group", "aria-label": t("trump") }, SUITS.map(choice)));
  }

  #hand(state) {
    const hand = state.hands.at(-1);
    const mine = hand.winner === myTeam(state);
    const title = state.spectator ? t("hand.won", { team: teamName(state, hand.winner) })
      : t(mine ? "hand.won.us" : "hand.won.them");
    return h("section", { class: `center-card hand-card ${sideOf(state, hand.winner)}` },
      h("h2", { text: title }), h("p", { class: "points", text: pointsText(hand) }));
  }
}
