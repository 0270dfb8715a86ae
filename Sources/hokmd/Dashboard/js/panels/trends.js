// Four small charts for the range of the large one.

import { moment, statusTime } from "../cluster.js";
import { h, joined, text } from "../dom.js";
import { DASH, count, known, latency, percent, ratio } from "../format.js";
import { shownEvents, shownHistory, shownSeries } from "../history.js";
import { latest, measured, peak, trend } from "../plot.js";
import { state } from "../store.js";

function answerTrend() {
  const points = shownSeries("commit_p99_seconds");
  const [time, worst] = peak(points);
  const failure = shownEvents().events.find((event) =>
    event.kind === "failure" && event.text.startsWith(`${event.node} failed`) && Math.abs(event.time - time) <= shownHistory()?.step_seconds);
  return trend("Response time, p99", latency(state.status?.commit_p99_seconds), points,
    known(worst) && [`${latency(worst)} at ${moment(time)}`, failure && [", when ", text(failure.node), " failed"]]);
}

function connectionsTrend(totals) {
  const points = shownSeries("connections");
  const { connections, spectators } = state.status ?? {};
  const rate = ratio(totals.connections_new, Math.max(1, (statusTime() - measured(points)[0]?.[0]) / 60));
  return trend("Connections", count(connections), points,
    joined([known(spectators) && `${count(spectators)} of them watch`, known(rate) && `${count(rate, rate < 10 ? 1 : 0)} new a minute`], "; "));
}

function cpuTrend() {
  const [mean, busiest] = [shownSeries("cpu"), shownSeries("cpu_max")];
  return trend("Server CPU", percent(latest(mean)[1]), mean,
    `mean; the busiest server in grey, ${percent(latest(busiest)[1])}`, { grey: busiest, top: 1 });
}

function refusedTrend(totals) {
  const points = shownSeries("refused");
  const [rate, share] = [latest(points)[1], ratio(totals.refused, totals.messages)];
  return trend("Refused", known(rate) ? `${count(rate, 1)} a minute` : DASH, points,
    known(share) ? `${percent(share, 2)} of the players' requests` : "requests of players", { top: 5 });
}

export function trendsPanel() {
  const totals = shownHistory()?.totals ?? {};
  return h("section.trends", { id: "trends" }, answerTrend(), connectionsTrend(totals), cpuTrend(), refusedTrend(totals));
}
