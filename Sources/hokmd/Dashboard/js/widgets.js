// Parts that several panels use.

import { cut, h, joined, text } from "./dom.js";
import { known } from "./format.js";

export const icon = (name, tone = name) =>
  h("svg.icon", { class: tone, "aria-hidden": "true" }, h("use", { href: `#i-${name}` }));

/// A name in a place of limited width.
export const clipped = (name) => h("span.clip", { title: cut(name) }, text(name));
export const nameList = (names) => joined(names.map(text), ", ");
export const soft = (...content) => h("span.soft", content);

export const panel = (id, title, head, ...content) =>
  h("section", { id }, h("div.head", h("h2", title), head), content);

/// A bar that is filled to `share`, and hatched from there to `expected`.
export function meter(share, { expected, kind } = {}) {
  const width = (part) => ({ style: `width:${known(part) ? Math.max(0, Math.min(1, part)) * 100 : 0}%` });
  return h("span.meter", { class: kind }, h("i", width(share)), expected > share && h("i.hatched", width(expected - share)));
}

/// A large number. With a `tone` (warn, crit), its note gets an icon.
export const figure = (id, title, { value, unit, bar, note, tone }) =>
  h("div.figure", { id },
    h("div.soft", title),
    h("div", h("span.value", { class: tone }, value), " ", soft(unit)),
    bar,
    h("div.note", { class: tone || "soft" }, tone && icon(tone), note));

export const pairs = (rows) => h("dl", rows.filter(Boolean).map(([name, value]) => [h("dt", name), h("dd", [value])]));

/// Buttons of which one is pressed. `options` maps values to objects with a label.
export const choice = (kind, label, options, chosen, choose) =>
  h("div.end", { class: kind, role: "group", "aria-label": label }, Object.entries(options).map(([value, option]) =>
    h("button", { value, "aria-pressed": String(value === chosen), onclick: () => choose(value) }, option.label)));

/// A sample of a chart's line.
export const swatch = (kind) => h("svg.swatch", { viewBox: "0 0 18 8", "aria-hidden": "true" },
  h("path", { class: kind, d: ["seats", "backtest"].includes(kind) ? "M0 6h9V2h9" : "M0 4h18" }));

/// A table's columns are lists of [title, classes, the function that gives a row's content].
export const table = (columns, rows) => h("div.scrolls", h("table",
  h("thead", h("tr", columns.map(([title, kind]) => h("th", { class: kind, scope: "col" }, title)))),
  h("tbody", rows)));

export const cells = (columns, row) => columns.map(([, kind, content]) => h("td", { class: kind }, [content(row)]));
export const groupRow = (columns, key, ...title) => h("tr", { key: `group ${key}` }, h("th", { colspan: columns.length }, title));
