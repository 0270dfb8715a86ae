// The chart of players and seats. The pointer and the arrow keys read its values.

import { moment, policyComparison, statusTime } from "../cluster.js";
import { h, text } from "../dom.js";
import { count, exactClock, known, plural } from "../format.js";
import { shownEvents, shownHistory, shownRange, shownSeries } from "../history.js";
import { area, caption, curve, gridValues, measured, peak, rule, scale, series, stairs, valueAt, valueAxis } from "../plot.js";
import { RANGES, go, state, update } from "../store.js";
import { choice, icon, panel, swatch } from "../widgets.js";
import { TIMELINE_HEIGHT, lanes, timeAxis } from "./timeline.js";

const SPAN_SECONDS_MIN = 60;
const NARROW_PIXELS = 600;
/// The cursor names events within this distance. An arrow key moves it by twice as much.
const REACH_PIXELS = 5;
const TIP_EVENTS_MAX = 3;
const SEATS_ALWAYS_DRAWN = 1000;

/// The policy whose backtest the chart shows: the chosen one, else the suggested one.
export function drawnPolicy() {
  const { data, named } = policyComparison();
  return named(state.place.policy ?? data?.suggestion);
}

/// The chart shows the servers' seats, also where the balancers accept fewer players.
function serverSeats() {
  const { seats, seats_per_server: each, servers } = state.status;
  return each * servers?.ready > seats ? each * servers.ready : seats;
}

/// A series that is up to date ends with the status, so that the chart agrees with the numbers above.
function untilNow(name) {
  const points = shownSeries(name).filter(([time]) => time < statusTime());
  const lag = 2 * ((shownHistory()?.step_seconds ?? 0) + RANGES[shownRange()].refresh);
  const now = () => name === "seats" ? serverSeats() : state.status[name];
  return points.at(-1)?.[0] > statusTime() - lag ? [...points, [statusTime(), now() ?? NaN]] : points;
}

/// Seated and waiting players at the times when they exceeded the seats. A mean would hide those.
function shortages() {
  const [seats, waiting] = [shownSeries("seats"), shownSeries("waiting")];
  return shownSeries("players_max").map(([time, players], index) => {
    const demand = players + (waiting[index]?.[1] || 0);
    return [time, demand > seats[index]?.[1] && waiting[index]?.[1] > 0 ? demand : NaN];
  });
}

/// Without a policy, a server has thousands of seats. Their line would flatten that of a few players.
function seatsInScale() {
  const limit = Math.max(SEATS_ALWAYS_DRAWN, 10 * peak(untilNow("players"))[1]);
  return untilNow("seats").map(([time, seats]) => [time, seats > limit ? NaN : seats]);
}

function chartLines() {
  const line = (kind, label, points, draw = curve) => ({ kind, label, points, draw });
  const lines = [
    line("players", "players", untilNow("players")),
    line("seats", "seats on ready servers", seatsInScale(), stairs),
    line("waiting", "including waiting players", shortages()),
  ];
  if (state.place.tab === "scaling") {
    const policy = drawnPolicy();
    return [...lines, line("backtest", ["seats, ", text(policy?.label), " (backtest)"], series(policyComparison().data, policy?.seats), stairs)];
  }
  const forecast = shownHistory()?.forecast;
  return [
    ...lines,
    line("forecast", "forecast", series(forecast, forecast?.players).filter(([time]) => time >= statusTime())),
    line("past", "a week ago", shownRange() === "35d" ? [] : shownSeries("week_ago")),
  ];
}

function chartFrame(lines, from) {
  const width = state.widths.plot ?? NARROW_PIXELS;
  const isNarrow = width < NARROW_PIXELS;
  const points = lines.flatMap((line) => line.points);
  const to = Math.max(statusTime() + (statusTime() - from) * 0.015, ...measured(points).map(([time]) => time));
  const top = Math.max(peak(points)[1] * 1.15 || 0, 6);
  const [left, right, bottom] = [64, width - 2, isNarrow ? 160 : 244];
  return { from, to, top, left, right, bottom, isNarrow, x: scale(from, to, left, right), y: scale(0, top, bottom, 6) };
}

function presentMark({ x, y, top, bottom, right, isNarrow }) {
  const [players, seats] = [state.status.players, serverSeats()];
  const at = x(statusTime());
  const above = (value) => y(value) - 8;
  // The label of the seats clears the part of their line below it.
  const highest = Math.max(seats, peak(seatsInScale().filter(([time]) => x(time) > at - 70))[1] ?? 0);
  const hasLabel = !isNarrow && known(seats) && seats < top && ["live", "24h"].includes(shownRange());
  return [
    rule("now", at, 6, at, bottom),
    hasLabel && caption(plural(seats, "seat"), at - 7, above(highest), "end", seats < players && "crit"),
    right - at > 40 && caption(count(players), at + 7, above(players) - 10, "start", "strong"),
  ];
}

function tip(lines, events, { x, right }) {
  const time = state.cursor;
  const style = x(time) > right / 2 ? `right:${right - x(time) + 12}px` : `left:${x(time) + 12}px`;
  const value = (label, points) => known(valueAt(points, time)) && h("div", h("b", count(valueAt(points, time))), " ", label);
  const near = events.filter((event) => Math.abs(x(event.time) - x(time)) <= REACH_PIXELS)
    .sort((one, other) => (one.kind === "scaling") - (other.kind === "scaling"));
  return h("div.box.tip", { style },
    h("div.soft", shownRange() === "live" ? exactClock(time) : moment(time)),
    lines.map((line) => value(line.label, line.points)),
    value("peak players", shownSeries("players_max")),
    near.slice(0, TIP_EVENTS_MAX).map((event) => h("div", icon(event.mark), text(event.text))));
}

function cursorHandlers({ x, from, to, left, right }) {
  const moveTo = (pixel) => update({ cursor: scale(left, right, from, to)(Math.max(left, Math.min(right, pixel))) });
  const follow = (event) => moveTo(event.clientX - event.currentTarget.getBoundingClientRect().left);
  const hide = () => update({ cursor: null });
  return {
    onpointermove: follow, onpointerdown: follow, onblur: hide,
    onpointerleave(event) {
      if (event.pointerType === "mouse") hide();
    },
    onkeydown(event) {
      const at = x(state.cursor ?? statusTime());
      const pixel = { ArrowLeft: at - 2 * REACH_PIXELS, ArrowRight: at + 2 * REACH_PIXELS, Home: left, End: x(statusTime()) }[event.key];
      if (event.key === "Escape") hide();
      if (!known(pixel) || event.altKey) return;
      event.preventDefault();
      moveTo(pixel);
    },
  };
}

export function chartPanel() {
  const range = RANGES[shownRange()];
  const all = chartLines();
  const players = all[0].points;
  const from = Math.min(measured(players)[0]?.[0] ?? statusTime() - range.seconds, statusTime() - SPAN_SECONDS_MIN);
  const lines = all.map((line) => ({ ...line, points: line.points.filter(([time]) => time >= from) }))
    .filter((line) => measured(line.points).length);
  const frame = chartFrame(lines, from);
  const { events } = shownEvents();
  const hasCursor = known(state.cursor);
  const head = [
    h("div.legend", lines.map((line) => h("span", swatch(line.kind), line.label))),
    choice("range", "Time range", RANGES, shownRange(), (chosen) => go({ range: chosen })),
  ];
  const label = `Players and seats, ${range.period}. The arrow keys read the values.`;
  return panel("history", "Players and seats", head,
    h("div.plot", { id: "plot", tabindex: 0, role: "group", "aria-label": label, ...cursorHandlers(frame) },
      h("svg.chart", { height: frame.bottom + TIMELINE_HEIGHT, "aria-hidden": "true" },
        h("g", valueAxis(lines.length ? gridValues(frame.top, frame.isNarrow ? 4 : 5) : [], count, frame)),
        area("area", players, frame),
        lines.map((line) => line.draw(line.kind, line.points, frame)).reverse(),
        timeAxis(frame),
        lanes(events, frame),
        lines.length > 0 && presentMark(frame),
        hasCursor && rule("seats", frame.x(state.cursor), 6, frame.x(state.cursor), frame.bottom + TIMELINE_HEIGHT)),
      h("div", { "aria-live": "polite" }, hasCursor && tip(lines, events, frame))));
}
