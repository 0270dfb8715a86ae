// Screens without a table: a seat that another connection took, a lost room, a match that ended early.

import { teamName } from "../announce.js";
import { h } from "../dom.js";
import { picture } from "../faces/deck.js";
import { digits, t } from "../i18n.js";
import { openRecord } from "../replays.js";
import { hasStake, isArranged } from "../stakes.js";
import { remembered, sideOf, teamsOf } from "../state.js";
import { seatOfBrowser } from "../storage.js";
import { endingTexts } from "../terms.js";
import { button } from "./controls.js";
import { reportableSeats } from "./report.js";
import { SiteLines, exitLabel, siteButton } from "./sitelines.js";

const exitButton = (app) => button("home", () => app.exit(), { text: exitLabel(app.model.state, "home") });

export function takenView(app) {
  const element = h("main", { class: "quiet" },
    h("div", { class: "quiet-card", "aria-hidden": "true" }, picture(null)),
    h("h1", { text: t("taken.title") }),
    h("p", { class: "quiet-text", text: t("taken.about") }),
    h("div", { class: "row" },
      h("button", { class: "button primary", type: "button", text: t("taken.here"), onclick: () => {
        const { room, seat } = app.model.state;
        const kept = seatOfBrowser();
        const token = kept && kept.room === room ? kept.token : app.token;
        app.resume({ token, room, seat, kept: remembered(app.model.state) });
      } }),
      exitButton(app)));
  return { element, update: () => {} };
}

/** Returns the score of a match that has begun, as far as this page has seen it. */
function lastScore(state) {
  if (state.phase === null || state.phase === "waiting") return null;
  return h("section", { class: "last-score" }, h("h2", { text: t("gone.score") }),
    h("dl", {}, teamsOf(state).map((team) => h("div", { class: sideOf(state, team) },
      h("dt", { text: teamName(state, team) }), h("dd", { class: "final-points", text: digits(state.score[team]) })))));
}

/** @param {"lost" | "gone"} screen A lost table may still return, and the page keeps trying. */
export function lostView(app, screen) {
  const { state, name } = app.model;
  const lasts = screen === "gone" && state.table;
  const words = lasts ? "reopen" : screen === "gone" && hasStake(state) ? "closed" : screen;
  const title = h("h1", { tabindex: -1, text: t(`${words}.title`) });
  // A guest without a name needs the lobby's field first.
  const another = () => (!name ? app.home() : lasts ? app.join(state.table) : app.another());
  const element = h("main", { class: "quiet" },
    lastScore(state) ?? h("div", { class: "quiet-card", "aria-hidden": "true" }, picture(null)),
    title,
    h("p", { class: "quiet-text", text: t(`${words}.about`) }),
    h("div", { class: "row" },
      !isArranged(state) && h("button", { class: "button primary", type: "button", text: t(lasts ? "sit" : "lost.again"), onclick: another }),
      exitButton(app)),
    !isArranged(state) && app.model.user && siteButton(app, false));
  return { element, title, update: () => {} };
}

export function endedView(app) {
  const { state, user } = app.model;
  const [headline, lines] = endingTexts(state);
  const title = h("h1", { tabindex: -1, text: headline });
  const { replay, final } = state.outcome ?? {};
  const siteLines = new SiteLines();
  const isOfPool = user?.pool && !state.ordered && state.seat !== null;
  const element = h("main", { class: "quiet" },
    lastScore(state) ?? h("div", { class: "quiet-card", "aria-hidden": "true" }, picture(null)),
    title, h("p", { class: "quiet-text", text: lines.join(" ") }),
    siteLines.element,
    h("div", { class: "row" }, isOfPool && button("match.next", () => app.home(), { look: "button primary" }), exitButton(app)),
    h("div", { class: "row" },
      replay && final && button("record", () => openRecord(app, replay), { look: "way plain", symbol: "eye" }),
      reportableSeats(state).length > 0 && button("report", () => app.open("report"), { look: "way plain", symbol: "flag" })));
  return { element, title, update: (model) => siteLines.update(model) };
}
