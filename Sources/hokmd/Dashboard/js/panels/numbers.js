// The row of large numbers on each tab.

import { costs, hasAlarm, hasMode, isSilent, members, moment, money, roundMoney, statusTime } from "../cluster.js";
import { h, joined, text } from "../dom.js";
import { DASH, clock, comparison, count, duration, known, latency, midnight, minutes } from "../format.js";
import { parseTime, percent, plural, ratio, successRate } from "../format.js";
import { historyOf } from "../history.js";
import { peak, series } from "../plot.js";
import { state } from "../store.js";
import { figure, meter } from "../widgets.js";

/// The players or rooms of silent servers that the view still has. The status counts neither, and
/// without a majority no other server takes them over.
function stranded(name) {
  const { quorum, view } = state.status;
  return members().filter((node) => !quorum && node.status === "failed" && view?.serving.includes(node.node))
    .reduce((sum, node) => sum + (node.before?.[name] ?? 0), 0);
}

function playersNumber({ seats, capacity, ...status }) {
  const [players, paused] = [status.players, status.players_paused].map((value) => value + stranded("players"));
  const shared = { value: count(players), unit: known(seats) && `of ${plural(seats, "seat")}` };
  if (paused > 0) {
    return { ...shared, tone: "crit", bar: meter(1 - paused / players, { kind: "split" }), note: `${count(paused)} of them cannot continue` };
  }
  const full = ratio(players, seats);
  if (full > 1 && capacity > seats) {
    return { ...shared, bar: meter(full), tone: "warn", note: `above the policy's plan; the capacity is ${count(capacity)}` };
  }
  const growth = ratio(players, historyOf("24h").data?.week_ago?.at(-1));
  return {
    ...shared, bar: meter(full), tone: full > 1 && "warn",
    note: joined([known(full) && `${percent(full)} full`, known(growth) && `${comparison(growth)} a week ago`], "; "),
  };
}

function waitingNumber({ queue, players, capacity }) {
  if (queue > 0 && players >= capacity) return { value: count(queue), tone: "crit", note: "no seat is free" };
  if (queue > 0) return { value: count(queue), note: "seats are free" };
  const day = historyOf("24h").data;
  const [time, most] = peak(series(day, day?.waiting).filter(([start]) => start >= midnight(statusTime())));
  return { value: count(queue), note: known(most) && (most > 0 ? `at most ${count(most)} today, at ${clock(time)}` : "no player waited today") };
}

function serversNumber({ servers, scaler_mode: mode }) {
  const { ready, starting, min, max } = servers ?? {};
  // A scaler that starts no servers causes no shortfall.
  const isIdle = known(servers?.wanted) && mode && mode !== "act";
  const wanted = isIdle ? null : servers?.wanted;
  const silent = members().filter((node) => isSilent(node) && hasMode(node, "server")).length;
  const shared = { value: count(ready), unit: starting > 0 ? `+ ${count(starting)} starting` : ready < wanted && `of ${count(wanted)} wanted` };
  if (silent && !(known(wanted) && ready >= wanted)) return { ...shared, tone: "crit", note: `${plural(silent, "does", "do")} not answer` };
  const limits = state.place.tab === "scaling" ? `${count(min)} to ${count(max)} allowed` : `at most ${count(max)}`;
  return {
    ...shared, tone: hasAlarm("scaler_at_maximum") && "crit",
    note: known(wanted) ? `${count(wanted)} wanted, ${limits}` : isIdle ? ["scaler in mode ", text(mode)] : "no scaler decides",
  };
}

function roomsNumber({ rooms: { unreplicated, ...rooms } }) {
  const [total, paused] = [rooms.total, rooms.paused].map((value) => value + stranded("rooms"));
  if (paused > 0) return { value: count(paused), unit: `of ${count(total)}`, tone: "crit", note: "are paused" };
  if (unreplicated > 0 && members().length === 1 && !hasAlarm("rooms_unreplicated")) return { value: count(total), note: "every move is on disk" };
  if (unreplicated > 0) return { value: count(total), tone: hasAlarm("rooms_unreplicated") && "warn", note: `${count(unreplicated)} without a copy` };
  return { value: count(total), note: total > 0 && "each has a copy" };
}

const answerNumber = ({ commit_p99_seconds: seconds, commit_alarm_seconds: limit, storage, rooms }) => known(seconds)
  ? { value: latency(seconds), unit: "p99", tone: seconds > limit && "warn", note: `alarm above ${latency(limit)}` }
  : { value: DASH, note: !storage && rooms.unreplicated > 0 ? "moves wait for no copy or disk" : "no move was measured" };

function matchesNumber({ matches_today: matches, scaler, uptime_seconds: uptime }) {
  // Without a scaler, the node has only the matches since its own start.
  const start = statusTime() - uptime;
  const period = !scaler?.acting && start > midnight(statusTime()) ? `since ${clock(start)}` : "today";
  return {
    value: successRate(matches?.completed, matches?.ended),
    tone: matches?.lost > 0 && "warn",
    note: joined([
      matches?.ended > 0 ? `${count(matches.completed)} of ${count(matches.ended)} ${period}` : `none ended ${period}`,
      matches?.lost > 0 && `${count(matches.lost)} lost`,
    ], "; "),
  };
}

function costNumber({ cost, scaler }) {
  const { today, forecast, budget } = cost ?? costs().data ?? {};
  if (!known(today)) return { value: DASH, note: scaler?.acting && !costs().error ? "the policy has no prices" : "needs a scaler" };
  const whole = budget ?? forecast;
  return {
    value: money(today), unit: known(budget) && `of ${roundMoney(budget)}`, tone: hasAlarm("scaler_budget_spent") && "warn",
    bar: meter(ratio(today, whole), { expected: ratio(forecast, whole) }),
    note: known(forecast) && `${money(forecast)} expected by midnight`,
  };
}

function weekCostNumber() {
  const { week, week_before: before } = costs().data ?? {};
  return { value: money(week), note: known(ratio(week, before)) && `${comparison(week / before)} the week before` };
}

const shortNumber = ({ short_minutes: short, last_short_at: last }) => ({
  value: minutes(short), unit: "in 7 days", note: last ? `last: ${moment(parseTime(last))}` : "none recorded",
});

const scalingsNumber = ({ scalings, launches_failed: failed, ready_seconds: ready }) => ({
  value: count(scalings), unit: "in 7 days",
  note: joined([`${failed ? plural(failed, "launch", "launches") : "no launch"} failed`, known(ready) && `ready after ${duration(ready)}`], "; "),
});

const movedNumber = ({ rooms_moved: moved, rooms_move_failed: failed, pause_max_seconds: pause }) => ({
  value: count(moved), unit: "in 7 days",
  note: joined([failed ? `${count(failed)} failed` : moved && "all arrived", pause && `longest pause ${latency(pause)}`], "; "),
});

const numberOf = (source) => (id, title, describe) => figure(`${id}-number`, title, source ? describe(source) : { value: DASH });

export function overviewNumbers() {
  const current = numberOf(state.status);
  return h("div.figures",
    current("players", "Players", playersNumber),
    current("waiting", "Waiting for a seat", waitingNumber),
    current("servers", "Servers", serversNumber),
    current("rooms", "Rooms", roomsNumber),
    current("answer", "Response time", answerNumber),
    current("matches", "Matches completed", matchesNumber),
    current("cost", "Cost today", costNumber));
}

export function scalingNumbers() {
  const [current, weekly] = [numberOf(state.status), numberOf(historyOf("7d").data?.totals)];
  return h("div.figures.six",
    current("servers", "Servers", serversNumber),
    current("cost", "Cost today", costNumber),
    current("week", "Cost, 7 days", weekCostNumber),
    weekly("short", "Short of seats", shortNumber),
    weekly("scalings", "Scalings", scalingsNumber),
    weekly("moved", "Rooms moved", movedNumber));
}
