// Each side's points of the match and seven marks for its tricks, with the trump between the sides.

import { teamName } from "../announce.js";
import { h, keyed, setAttribute, setText } from "../dom.js";
import { suitSign } from "../faces/deck.js";
import { digits, isolate, playerName, t } from "../i18n.js";
import { TRICKS_TO_WIN } from "../rules.js";
import { myTeam } from "../state.js";

class Side {
  constructor(which) {
    this.name = h("span", { class: "side-name" });
    this.players = h("span", { class: "side-players" });
    this.points = h("span", { class: "side-points" });
    this.marks = h("span", { class: "marks", role: "img" });
    this.element = h("div", { class: `score-side ${which}` },
      this.points, h("div", { class: "side-words" }, this.name, this.players, this.marks));
  }

  update(state, team) {
    setText(this.name, teamName(state, team));
    const [a, b] = [team, team + 2].map((seat) => isolate(playerName(state.seats[seat]) || "…"));
    setText(this.players, state.spectator ? "" : t("team.a", { a, b }));
    setText(this.points, digits(state.score[team]));
    setAttribute(this.marks, "aria-label", `${t("tricks")}: ${digits(state.tricks[team])}`);
    keyed(this.marks, String(state.tricks[team]), () => Array.from({ length: TRICKS_TO_WIN }, (_, i) =>
      h("i", { class: i < state.tricks[team] ? "mark won" : "mark" })));
  }
}

export class Scoreboard {
  constructor() {
    this.sides = [new Side("ours"), new Side("theirs")];
    this.trump = h("div", { class: "trump-box", role: "img" });
    this.element = h("section", { class: "scoreboard", "aria-label": t("sheet.total") },
      this.sides[0].element, this.trump, this.sides[1].element);
  }

  update({ state }) {
    const mine = myTeam(state);
    this.sides[0].update(state, mine);
    this.sides[1].update(state, 1 - mine);
    this.#showTrump(state);
  }

  #showTrump({ trump, seats, hakem }) {
    const suit = trump && t(`suit.${trump}`);
    const about = trump ? t("trump.by", { name: isolate(playerName(seats[hakem])) }) : t("trump.none");
    setAttribute(this.trump, "aria-label", trump ? `${about}: ${suit}` : about);
    keyed(this.trump, [trump, about], () => [
      h("span", { class: `trump-badge ${trump ? "named" : ""}` }, trump && suitSign(trump), h("small", { text: t("trump") })),
      h("p", { class: "trump-words" }, suit && h("b", { text: suit }), about),
    ]);
  }
}
