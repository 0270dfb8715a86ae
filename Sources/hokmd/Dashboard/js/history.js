// The history and the events of the range that the page shows.

import { resource } from "./api.js";
import { answering, statusTime } from "./cluster.js";
import { h, text } from "./dom.js";
import { HOUR, known, parseTime } from "./format.js";
import { measured, series } from "./plot.js";
import { RANGES, TABS, state } from "./store.js";

export function historyOf(range) {
  const entry = resource(`/v1/history?range=${range}`, RANGES[range].refresh);
  // The status tells of the loss of all scalers before the next request fails.
  return range !== "live" && state.status && !answering("scaler").length ? { ...entry, error: "no_scaler" } : entry;
}

/// The history that the operator chose, or the tab's default.
export const chosenHistory = () => historyOf(state.place.range ?? TABS[state.place.tab].range);

/// The chosen range, or the last hour if the scalers have nothing, or by default no more than that.
export function shownRange() {
  const { data, error } = chosenHistory();
  const isShort = data && !(measured(series(data, data.players))[0]?.[0] < statusTime() - HOUR);
  if (error && !data) return "live";
  return state.place.range ?? (isShort ? "live" : TABS[state.place.tab].range);
}

export const shownHistory = () => historyOf(shownRange()).data;

/// One series of the shown history. While no scaler answers, it continues with this node's own metrics.
export function shownSeries(name) {
  const { data, error } = historyOf(shownRange());
  const points = series(data, data?.[name]);
  if (!error || !points.length) return points;
  const live = historyOf("live").data;
  const end = points.at(-1)[0];
  const later = series(live, live?.[name]).filter(([time]) => time > end);
  const gap = later[0]?.[0] > end + 2 * data.step_seconds ? [[end, NaN]] : [];
  return [...points, ...gap, ...later];
}

/// The events, newest first, each with its `time` and the name of its icon.
export function shownEvents() {
  const range = shownRange();
  const entry = resource(`/v1/events?range=${range}`, Math.max(30, RANGES[range].refresh), true);
  const events = (entry.data?.events ?? []).map((event) => ({ ...event, time: parseTime(event.at), mark: markOf(event) }));
  return { ...entry, events: events.filter((event) => known(event.time)) };
}

function markOf({ kind, from, to }) {
  if (kind === "scaling") return to > from ? "up" : "down";
  return { failure: "fail", deploy: "deploy", operator: "op" }[kind] ?? "ring";
}

/// Explains why a panel lacks `what`, or shows an earlier answer.
export function absence({ data, error, reason }, what) {
  if (!error) return null;
  const why = error === "no_scaler" ? "no scaler is running." : text(reason);
  return h("p.foot", data ? `The ${what} may be out of date: ` : `The ${what} are missing: `, why);
}
