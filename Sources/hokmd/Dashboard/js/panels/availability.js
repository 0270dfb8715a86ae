// The share of moves and seat requests that were answered within a second, for each day. No request is counted
// while the cluster is down, so that time lowers the share by its part of the day.

import { costs, statusTime } from "../cluster.js";
import { h } from "../dom.js";
import { DAY, count, date, duration, fullDate, midnight, parseTime, plural, successRate } from "../format.js";
import { state } from "../store.js";
import { icon, pairs, panel, soft } from "../widgets.js";

/** @typedef {{time: number, good: number, missed: number, down: number, seconds: number}} AnswerDay */
/** @typedef {{requests_in_time?: number, requests_missed?: number, down_seconds?: number}} Answers */

const OBJECTIVE = 0.999;
const DAYS_SHOWN = 35;
const BAD_DAYS_LISTED = 3;

/** @param {AnswerDay} day */
const isMeasured = ({ good, missed, down }) => good + missed + down > 0;

/** @param {AnswerDay} day */
const availability = ({ good, missed, down, seconds }) => (missed > 0 ? good / (good + missed) : 1) * Math.max(0, 1 - down / seconds);

/** @param {AnswerDay} day */
const isBelow = (day) => availability(day) < OBJECTIVE;

/** @param {AnswerDay} day */
const shareText = (day) => day.down > 0 ? successRate(availability(day), 1, 2) : successRate(day.good, day.good + day.missed, 2);

/** @param {AnswerDay} day */
const shareOf = (day) => h("span", { class: isBelow(day) && "warn" }, isBelow(day) && icon("warn"),
  shareText(day), day.missed > 0 && `, ${count(day.missed)} missed`, day.down > 0 && `, down for ${duration(day.down)}`);

/** @returns {AnswerDay[]} Oldest first. Today comes from the status, which needs no scaler. */
function answerDays() {
  const today = midnight(statusTime());
  /** @type {Map<number, Answers | undefined>} */
  const stored = new Map();
  for (const line of costs().data?.days ?? []) stored.set(parseTime(line.day), line);
  stored.set(today, /** @type {{availability_today?: Answers}?} */ (state.status)?.availability_today);
  return Array.from({ length: DAYS_SHOWN }, (_, index) => {
    const time = today - (DAYS_SHOWN - 1 - index) * DAY;
    const { requests_in_time: good = 0, requests_missed: missed = 0, down_seconds: down = 0 } = stored.get(time) ?? {};
    return { time, good, missed, down, seconds: Math.max(1, Math.min(DAY, statusTime() - time)) };
  });
}

/** @param {AnswerDay} day */
function dayMark(day) {
  return h("i", { class: isMeasured(day) && (isBelow(day) ? "below" : "met"), title: `${fullDate(day.time)}: ${shareText(day)}` });
}

export function availabilityPanel() {
  const days = answerDays();
  /** @param {"good" | "missed" | "down" | "seconds"} part */
  const sum = (part) => days.filter(isMeasured).reduce((total, day) => total + day[part], 0);
  const measuredDays = days.filter(isMeasured).length;
  const below = days.filter(isBelow).length;
  return panel("availability", "Availability", soft("answered within 1\u00a0s"),
    h("div.strip", { role: "img", "aria-label": `${plural(below, "day")} below 99.9 %` }, days.map(dayMark)),
    h("div.row.foot", date(days[0].time), h("span.end", `${below} of ${plural(measuredDays, "day")} below 99.9\u00a0%`)),
    pairs([
      ["Today", shareOf(days[DAYS_SHOWN - 1])],
      ...days.slice(0, -1).filter(isBelow).slice(-BAD_DAYS_LISTED).reverse().map((day) => [fullDate(day.time), shareOf(day)]),
      measuredDays > 1 && [`All ${measuredDays} days`,
        shareOf({ time: 0, good: sum("good"), missed: sum("missed"), down: sum("down"), seconds: sum("seconds") })],
    ]));
}
