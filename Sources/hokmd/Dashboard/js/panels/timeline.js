// The time axis of the chart, and the four lanes of events below it.

import { h } from "../dom.js";
import { DAY, HOUR, clock, date, fullDate, parseTime } from "../format.js";
import { caption, rule } from "../plot.js";
import { EVENT_KINDS } from "./events.js";

const AXIS_HEIGHT = 21;
const LANE_HEIGHT = 17;
const TICK_PIXELS_MIN = 62;
const TICK_STEPS = [60, 120, 300, 600, 900, 1800, HOUR, 3 * HOUR, 6 * HOUR, 12 * HOUR, DAY, 2 * DAY, 7 * DAY, 14 * DAY];

export const TIMELINE_HEIGHT = AXIS_HEIGHT + 4 * LANE_HEIGHT + 1;

export function timeAxis({ x, from, to, bottom, right }) {
  const fits = (step) => x(from + step) - x(from) >= TICK_PIXELS_MIN && (to - from) / step <= 12;
  const step = TICK_STEPS.find(fits) ?? to - from;
  const ticks = [];
  for (let time = Math.ceil(from / step) * step; x(time) < right - 16; time += step) {
    const startsDay = step < DAY && time % DAY === 0;
    const format = step > DAY ? date : step === DAY || startsDay ? fullDate : clock;
    // A day's name stands between its two ticks.
    const middle = step === DAY ? Math.min(x(time + DAY / 2), right - 28) : x(time);
    ticks.push(rule("base", x(time), bottom, x(time), bottom + 4), caption(format(time), middle, bottom + 15, "middle", startsDay && "strong"));
  }
  return h("g", ticks);
}

function laneMarks(events, middle, { x, left, right }) {
  // In a crowded lane the marks are smaller, and up and down get a line each.
  const isCrowded = events.length * 14 > right - left;
  const size = isCrowded ? 6 : 9;
  const marks = new Map();
  for (const { time, until, mark } of events) {
    const start = Math.min(x(time), right);
    const width = Math.min(x(parseTime(until)), right) - start;
    const y = middle - size / 2 + ((isCrowded && { up: -3, down: 3 }[mark]) || 0);
    marks.set(`${mark} ${Math.round(start / 2)}`, width > size
      ? h("rect", { class: mark, x: start, y: middle - 4, width, height: 8, rx: 2 })
      : h("use", { class: mark, href: `#i-${mark}`, x: start - size / 2, y, width: size, height: size }));
  }
  return [...marks.values()];
}

export const lanes = (events, frame) => Object.entries(EVENT_KINDS).map(([kind, { label }], index) => {
  const base = frame.bottom + AXIS_HEIGHT + (index + 1) * LANE_HEIGHT;
  return h("g", { id: `${kind}-lane` }, caption(label, 0, base - 5), rule("grid", 0, base, frame.right, base),
    laneMarks(events.filter((event) => event.kind === kind && event.time >= frame.from), base - LANE_HEIGHT / 2, frame));
});
