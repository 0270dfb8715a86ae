// The screen at the end of a match: the winners, the score and the hands, beside the rematch.

import { teamPlayers, winnerText } from "../announce.js";
import { h, keyed, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { medallion } from "../faces/medallion.js";
import { counted, digits, t } from "../i18n.js";
import { asPlayed, ordinalOf, seatsOf, sideOf, teamsOf } from "../state.js";
import { tool } from "./controls.js";
import { face } from "./person.js";
import { handBars } from "./recap.js";
import { Rematch } from "./rematch.js";

const MINUTE = 60_000;
// A title with more letters is set in smaller type.
const SHORT_TITLE = 26;

function story(app, state) {
  const { hands, began, match } = state;
  const kots = hands.filter(({ kot }) => kot !== "none").length;
  return h("button", { class: "story", type: "button", title: t("sheet"), onclick: () => app.open("sheet") },
    handBars(state),
    h("span", { class: "story-words" },
      h("span", { text: counted("hands", state.notes.conceded ? hands.length : ordinalOf(state, state.hand)) + (kots ? t("comma") + counted("kots", kots) : "") }),
      began && match.at && h("span", { text: counted("minutes", Math.max(1, Math.round((match.at - began) / MINUTE))) })));
}

function outcome(app, state, title) {
  const { winner } = state.match;
  const teams = teamsOf(state);
  const winners = teamPlayers(state, [winner]);
  const losers = teamPlayers(state, teams.filter((team) => team !== winner));
  return [
    h("div", { class: `winners ${sideOf(state, winner)}` },
      seatsOf(state, winner).map((seat) => state.seats[seat] && face(state, seat)), icon("crown")),
    h("div", {}, title, winners && losers ? h("p", { class: "match-names", text: t(state.notes.conceded ? "match.conceded" : "match.beat", { winners, losers }) }) : null),
    h("p", { class: "finals" }, teams.flatMap((team, i) => [
      i > 0 && h("small", { text: t("score.to") }),
      h("span", { class: `final-points ${sideOf(state, team)}`, text: digits(state.score[team]) })])),
    state.hands.length > 0 && story(app, state),
  ];
}

export class MatchEnd {
  constructor(app, chat) {
    this.app = app;
    const rematch = new Rematch(app);
    this.parts = [rematch, chat];
    this.title = h("h1", { class: "match-title", tabindex: -1 });
    this.outcome = h("div", { class: "outcome" });
    this.element = h("div", { class: "stage end" },
      h("header", { class: "stage-head" }, tool(app, "menu"), chat.tool, chat.preview.element),
      h("main", { class: "desk-part" }, h("div", { class: "podium" }, medallion(), this.outcome), rematch.element),
      chat.element);
  }

  update(model) {
    for (const part of this.parts) part.update(model);
    const state = asPlayed(model.state);
    setText(this.title, winnerText(state, "match", state.match.winner));
    this.title.classList.toggle("long", this.title.textContent.length > SHORT_TITLE);
    keyed(this.outcome, [state.match, state.badges, state.hands.length, state.notes.conceded], () => outcome(this.app, state, this.title));
  }
}
