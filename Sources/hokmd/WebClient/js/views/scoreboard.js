// Each side's points of the match and seven marks for its tricks, with the trump between the sides.

import { teamName, teamPlayers } from "../announce.js";
import { h, keyed, setAttribute, setText } from "../dom.js";
import { suitSign } from "../faces/deck.js";
import { digits, isolate, playerName, t } from "../i18n.js";
import { NO_TRUMP, TRICKS_TO_WIN } from "../rules.js";
import { SIDES, hasPartners, teamsOf } from "../state.js";
import { clockText } from "../terms.js";

class Side {
  constructor(which) {
    this.name = h("span", { class: "side-name" });
    this.players = h("span", { class: "side-players" });
    this.time = h("span", { class: "side-time", title: t("limit.left") });
    this.points = h("span", { class: "side-points" });
    this.marks = h("span", { class: "marks", role: "img" });
    this.element = h("div", { class: `score-side ${which}` },
      this.points, h("div", { class: "side-words" }, this.name, this.players, this.marks, this.time));
  }

  update(state, team) {
    const seconds = state.timeLeft[team];
    setText(this.name, teamName(state, team));
    setText(this.time, seconds === undefined ? "" : clockText(seconds));
    setText(this.players, state.spectator || !hasPartners(state) ? "" : teamPlayers(state, [team]));
    setText(this.points, digits(state.score[team]));
    setAttribute(this.marks, "aria-label", `${t("tricks")}: ${digits(state.tricks[team])}`);
    // One of three players can need more than seven tricks.
    const length = Math.max(TRICKS_TO_WIN, state.tricks[team]);
    keyed(this.marks, String(state.tricks[team]), () => Array.from({ length }, (_, i) =>
      h("i", { class: i < state.tricks[team] ? "mark won" : "mark" })));
  }
}

export class Scoreboard {
  constructor(state) {
    this.sides = teamsOf(state).map((_, i) => new Side(SIDES[i]));
    this.trump = h("div", { class: "trump-box", role: "img" });
    this.element = h("section", { class: "scoreboard", "aria-label": t("sheet.total") },
      this.sides[0].element, this.trump, this.sides.slice(1).map((side) => side.element));
  }

  update({ state }) {
    teamsOf(state).forEach((team, i) => this.sides[i].update(state, team));
    this.#showTrump(state);
  }

  #showTrump({ trump, seats, hakem }) {
    const suit = trump && t(`suit.${trump}`);
    const about = trump ? t(trump in NO_TRUMP ? `call.${trump}` : "trump.by", { name: isolate(playerName(seats[hakem])) }) : t("trump.none");
    setAttribute(this.trump, "aria-label", trump ? `${about}: ${suit}` : about);
    keyed(this.trump, [trump, about], () => [
      h("span", { class: `trump-badge ${trump ? "named" : ""}` }, trump && suitSign(trump), h("small", { text: trump in NO_TRUMP ? suit : t("trump") })),
      h("p", { class: "trump-words" }, suit && h("b", { text: suit }), about),
    ]);
  }
}
