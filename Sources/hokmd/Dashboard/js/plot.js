// Series and their geometry. A series is a list of [time, value]; an unknown value is a gap.

import { h } from "./dom.js";
import { known, parseTime } from "./format.js";

/// One array of an answer that has `start` and `step_seconds`.
export function series(answer, values) {
  const start = parseTime(answer?.start);
  if (!known(start) || !known(answer.step_seconds) || !Array.isArray(values)) return [];
  return values.map((value, index) => [start + index * answer.step_seconds, known(value) ? value : NaN]);
}

export const measured = (points) => points.filter(([, value]) => known(value));
export const latest = (points) => measured(points).at(-1) ?? [];
export const peak = (points) => measured(points).reduce((best, point) => best[1] > point[1] ? best : point, []);

/// The value of the step that contains `time`.
export function valueAt(points, time) {
  const index = points.findLastIndex(([start]) => start <= time);
  const step = points[index]?.[0] - points[index - 1]?.[0];
  return index === points.length - 1 && time > points[index]?.[0] + 2 * step ? NaN : points[index]?.[1];
}

export const scale = (from, to, first, last) => (value) => first + (value - from) / (to - from) * (last - first);

/// Round values for about `lines` grid lines up to `top`.
export function gridValues(top, lines) {
  const power = 10 ** Math.floor(Math.log10(top / lines));
  const step = power * [1, 2, 5, 10].find((factor) => top / (factor * power) < lines + 1);
  return Array.from({ length: Math.floor(top / step) }, (_, index) => (index + 1) * step);
}

/// The stretches between gaps, in pixels. Only finite numbers pass.
function stretches(points, { x, y }) {
  const all = [[]];
  for (const [time, value] of points) {
    const pixel = [x(time), y(value)].map((part) => Math.round(part * 10) / 10);
    if (pixel.every(known)) all.at(-1).push(pixel);
    else all.push([]);
  }
  return all.filter((stretch) => stretch.length);
}

const shape = (outline) => (kind, points, frame) =>
  h("path", { class: kind, d: stretches(points, frame).map((pixels) => outline(pixels, frame)).join("") });

// "h0" makes a single point visible.
export const curve = shape((pixels) => `M${pixels.join("L")}h0`);
export const stairs = shape((pixels) => `M${pixels[0]}${pixels.map(([x, y]) => `H${x}V${y}`).join("")}`);
export const area = shape((pixels, { y }) => `M${pixels.join("L")}V${y(0)}H${pixels[0][0]}Z`);

export const rule = (kind, x1, y1, x2, y2) => h("line", { class: kind, x1, y1, x2, y2 });
export const caption = (content, x, y, anchor, kind) => h("text", { class: kind, x, y, "text-anchor": anchor }, content);

/// The base line, and grid lines with their values at the left.
export const valueAxis = (values, format, { y, left, right }) => [
  rule("base", left, y(0), right, y(0)),
  values.map((value) => [rule("grid", left, y(value), right, y(value)), caption(format(value), left - 8, y(value) + 4, "end")]),
];

/// At most `length` points, each the highest of those that it replaces.
function thinned(points, length) {
  const size = Math.ceil(points.length / length);
  return points.flatMap(([time], index) => index % size ? [] : [[time, peak(points.slice(index, index + size))[1]]]);
}

/// A small chart without axes, below its title and present value. The series `grey` is a second line.
/// The scale reaches at least `top`, so that small values look small.
export function trend(title, value, all, note, { grey = [], top = 0 } = {}) {
  const [width, height] = [240, 52];
  const [points, second] = [all, grey].map((line) => thinned(line, width / 2));
  const end = points.at(-1)?.[0];
  const frame = {
    x: scale(Math.min(measured(points)[0]?.[0], end - 1), end, 0, width),
    y: scale(0, Math.max(peak([...points, ...second])[1], top) || 1, height, 6),
  };
  return h("div",
    h("div.row", h("span.soft", title), h("b.end", value)),
    h("svg.chart", { viewBox: `0 0 ${width} ${height}`, height, preserveAspectRatio: "none", "aria-hidden": "true" },
      rule("base", 0, height, width, height),
      second.length ? curve("seats", second, frame) : area("area", points, frame),
      curve("players", points, frame)),
    note && h("p.foot", note));
}
