// The dialog about one of "Your tables": its name, its standings, and its past matches with their replays.

import { h, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { current, digits, fitted, playerName, t } from "../i18n.js";
import { readMatch } from "../replayfile.js";
import { MATCHES_MOST, TABLES_MOST, changeTable, forgetTable, ownReplays, standingsOf } from "../tablelist.js";
import { nameList, tableName } from "./owntables.js";
import { nameField } from "./profile.js";

/** @typedef {import("../app.js").App} App */
/** @typedef {import("../tablelist.js").OwnTable} OwnTable */

/** @param {OwnTable} table */
const standingsTable = (table) => h("table", { class: "sheet standings" },
  h("thead", {}, h("tr", {}, ["player", "own.won", "own.lost"].map((key) => h("th", { scope: "col", text: t(key) })))),
  h("tbody", {}, standingsOf(table).map(({ name, won, lost }) => h("tr", {},
    h("th", { scope: "row", class: "sheet-name" }, h("bdi", { text: fitted(name) })),
    h("td", { class: "won", text: digits(won) }), h("td", { text: digits(lost) })))));

/**
 * @param {import("../tablelist.js").PastMatch} match
 * @param {(() => void) | undefined} onclick opens its replay, if there is one
 */
function pastMatch({ id, at, seats, score, winner, isShared }, onclick) {
  const teams = [winner, ...[...score.keys()].filter((team) => team !== winner)];
  const winners = nameList(seats.filter((player, seat) => player && seat % score.length === winner).map(playerName));
  const points = teams.map((team) => digits(score[team] ?? 0)).join(` ${t("score.to")} `);
  const time = new Date(at).toLocaleString(current(), { dateStyle: "medium", timeStyle: "short" });
  const words = h("span", {}, t("own.winners", { winners, points }), h("small", { text: isShared ? time + t("separator") + t("own.shared") : time }));
  return h("li", {}, onclick
    ? h("button", { class: "item", type: "button", title: t("replay"), data: { action: `replay ${id}` }, onclick }, words, icon("eye"))
    : h("p", { class: "item" }, words));
}

/**
 * @param {App} app
 * @param {OwnTable} table
 */
function pastMatches(app, { matches }) {
  const replays = ownReplays();
  const problem = h("p", { class: "problem", role: "alert" });
  const opening = (/** @type {object[]} */ records) => () => {
    const file = readMatch(records);
    if (typeof file === "string") setText(problem, t(`file.${file}`));
    else app.open("replay", { file, replay: file.replays[0], step: 0 });
  };
  return [h("h3", { text: t("own.matches") }), problem, h("ul", { class: "past-matches" }, matches.map((match) => {
    const records = replays.find(({ id }) => id === match.id)?.records;
    return pastMatch(match, records && opening(records));
  }))];
}

/**
 * @param {App} app
 * @param {string} link
 */
function forgetControl(app, link) {
  const forget = () => {
    forgetTable(link);
    app.open(null);
    app.recorder.reload();
  };
  return h("details", { class: "forget" }, h("summary", { text: t("own.forget") }), h("p", { text: t("own.forget.sure") }),
    h("button", { class: "button danger", type: "button", text: t("own.forget.now"), onclick: forget }));
}

/**
 * @param {App} app
 * @param {string} link
 */
export function standingsView(app, link) {
  const table = /** @type {OwnTable[]} */ (app.model.tables).find((one) => one.link === link);
  if (!table) return h("p", { text: t("own.none") });
  const field = nameField({
    id: "table-name", autocomplete: "off", dir: null, value: table.name, placeholder: tableName({ ...table, name: null }),
    oninput: () => {
      changeTable(link, () => ({ name: field.value.trim() || null }));
      app.recorder.reload();
    },
  });
  return h("div", { class: "settings" },
    h("label", { class: "name-label", for: "table-name" }, h("span", { text: t("own.name") }), field),
    ...(table.matches.length > 0 ? [standingsTable(table), ...pastMatches(app, table)] : [h("p", { text: t("own.none") })]),
    h("p", { class: "faint small-print", text: t("own.limit", { tables: TABLES_MOST, matches: MATCHES_MOST }) }),
    app.model.screen === "lobby" && forgetControl(app, link));
}
