// Sums over the shown range: players, matches, and rooms that moved. Also the stored rooms.

import { moment } from "../cluster.js";
import { h, text } from "../dom.js";
import { DASH, count, duration, kilobytes, latency, minutes, percent, ratio, successRate } from "../format.js";
import { shownHistory, shownRange, shownSeries } from "../history.js";
import { peak } from "../plot.js";
import { RANGES, state } from "../store.js";
import { icon, pairs, panel } from "../widgets.js";

function playerTotals(totals) {
  const [time, most] = peak(shownSeries("players_max"));
  const returned = [totals.returned_1d, totals.returned_7d].map((visitors) => percent(ratio(visitors, totals.visitors)));
  return [
    ["Peak", [count(most), most > 0 && ` at ${moment(time)}`]],
    ["New connections", count(totals.connections_new)],
    ["Reconnected successfully", successRate(totals.resumes - totals.resumes_failed, totals.resumes)],
    ["Median stay", duration(totals.stay_median_seconds)],
    ["Players refused", [count(totals.turned_away), totals.turned_away_reason && [", ", text(totals.turned_away_reason.replace("_", " "))]]],
    ["Visitors, counted once a day", count(totals.visitors)],
    ["Came back within 1 / 7 days", totals.visitors > 0 ? returned.join(" / ") : DASH],
  ];
}

const matchTotals = (totals) => [
  ["Started", count(totals.matches_started)],
  ["Completed", count(totals.matches_completed)],
  ["Abandoned", count(totals.matches_abandoned)],
  totals.matches_lost > 0 && ["Lost in a failure", count(totals.matches_lost)],
];

const moveTotals = (totals) => [
  ["Rooms moved to another server", count(totals.rooms_moved)],
  totals.rooms_move_failed > 0 && ["Rooms lost", h("span.crit", icon("crit"), count(totals.rooms_move_failed))],
  ["Moved without a loss", successRate(totals.rooms_moved, totals.rooms_moved + totals.rooms_move_failed)],
  totals.rooms_restored > 0 && ["Restored from a disk", count(totals.rooms_restored)],
  totals.rooms_dealt_anew > 0 && ["Of these, dealt again", count(totals.rooms_dealt_anew)],
  ["Longest pause of a room", latency(totals.pause_max_seconds)],
  totals.down_seconds > 0 && ["Down for all players", h("span.warn", icon("warn"), duration(totals.down_seconds))],
  ["Short of seats", minutes(totals.short_minutes)],
];

/**
 * @param {{rooms: number, bytes: number}} storage
 * @returns {string[][]} the rows that both kinds of store have
 */
const sizes = ({ rooms, bytes }) => [["Stored rooms", count(rooms)], ["Size", `${kilobytes(bytes)}\u00a0KB`]];

/**
 * @param {{rooms: number, bytes: number, write_p99_seconds: ?number}} storage
 * @returns {object} the panel with the metrics of the fullest and the slowest store
 */
const storagePanel = (storage) => panel("storage", "On disk, now", null, pairs([
  ...sizes(storage),
  ["Write latency, p99", latency(storage.write_p99_seconds)],
]));

/**
 * @param {{rooms: number, bytes: number, write_p99_seconds: ?number,
 *   database: {address: string, tls: boolean, connected: string[], failing: string[]}}} storage
 * @returns {object} the same panel for a store in PostgreSQL
 */
const databasePanel = ({ database, ...storage }) => panel("storage", "In PostgreSQL, now", h("bdi.soft", database.address), pairs([
  ["Connected nodes", `${count(database.connected.length)} of ${count(database.connected.length + database.failing.length)}`],
  ["TLS", database.connected.length === 0 ? DASH : database.tls ? "yes" : "no"],
  ...sizes(storage),
  ["Commit latency, p99", latency(storage.write_p99_seconds)],
]));

export function totalsPanels() {
  const totals = shownHistory()?.totals ?? {};
  const sums = (id, title, rows) => panel(id, `${title}, ${RANGES[shownRange()].period}`, null, pairs(rows(totals)));
  const storage = state.status?.storage;
  return [
    sums("players", "Players", playerTotals), sums("matches", "Matches", matchTotals), sums("moves", "Moves and failures", moveTotals),
    storage && (storage.database ? databasePanel : storagePanel)(storage),
  ];
}
