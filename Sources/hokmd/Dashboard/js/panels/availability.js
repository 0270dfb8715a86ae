// The share of moves and seat requests that were answered within a second, for each day.

import { costs, statusTime } from "../cluster.js";
import { h } from "../dom.js";
import { DAY, count, date, fullDate, midnight, parseTime, plural, successRate } from "../format.js";
import { state } from "../store.js";
import { icon, pairs, panel, soft } from "../widgets.js";

/** @typedef {{time: number, good: number, missed: number}} AnswerDay */
/** @typedef {{requests_in_time?: number, requests_missed?: number}} Answers */

const OBJECTIVE = 0.999;
const DAYS_SHOWN = 35;
const BAD_DAYS_LISTED = 3;

/** @param {AnswerDay} day */
const isBelow = ({ good, missed }) => good / (good + missed) < OBJECTIVE;

/** @param {AnswerDay} day */
const shareOf = (day) => h("span", { class: isBelow(day) && "warn" }, isBelow(day) && icon("warn"),
  successRate(day.good, day.good + day.missed, 2), day.missed > 0 && `, ${count(day.missed)} missed`);

/** @returns {AnswerDay[]} Oldest first. Today comes from the status, which needs no scaler. */
function answerDays() {
  const today = midnight(statusTime());
  /** @type {Map<number, Answers | undefined>} */
  const stored = new Map();
  for (const line of costs().data?.days ?? []) stored.set(parseTime(line.day), line);
  stored.set(today, /** @type {{availability_today?: Answers}?} */ (state.status)?.availability_today);
  return Array.from({ length: DAYS_SHOWN }, (_, index) => {
    const time = today - (DAYS_SHOWN - 1 - index) * DAY;
    return { time, good: stored.get(time)?.requests_in_time ?? 0, missed: stored.get(time)?.requests_missed ?? 0 };
  });
}

/** @param {AnswerDay} day */
function dayMark(day) {
  const all = day.good + day.missed;
  return h("i", { class: all > 0 && (isBelow(day) ? "below" : "met"), title: `${fullDate(day.time)}: ${successRate(day.good, all, 2)}` });
}

export function availabilityPanel() {
  const days = answerDays();
  /** @param {"good" | "missed"} part */
  const sum = (part) => days.reduce((total, day) => total + day[part], 0);
  const measuredDays = days.filter((day) => day.good + day.missed > 0).length;
  const below = days.filter(isBelow).length;
  return panel("availability", "Availability", soft("answered within 1\u00a0s"),
    h("div.strip", { role: "img", "aria-label": `${plural(below, "day")} below 99.9 %` }, days.map(dayMark)),
    h("div.row.foot", date(days[0].time), h("span.end", `${below} of ${plural(measuredDays, "day")} below 99.9\u00a0%`)),
    pairs([
      ["Today", shareOf(days[DAYS_SHOWN - 1])],
      ...days.slice(0, -1).filter(isBelow).slice(-BAD_DAYS_LISTED).reverse().map((day) => [fullDate(day.time), shareOf(day)]),
      measuredDays > 1 && [`All ${measuredDays} days`, shareOf({ time: 0, good: sum("good"), missed: sum("missed") })],
    ]));
}
