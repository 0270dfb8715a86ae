// Buttons that several screens use.

import { h } from "../dom.js";
import { icon } from "../faces/icons.js";
import { t } from "../i18n.js";

/// Returns a button. `action` is its name and, without `text`, the key of its label.
export const button = (action, onclick, { look = "button", symbol, text = t(action), ...attributes } = {}) =>
  h("button", { class: look, type: "button", data: { action }, onclick, ...attributes }, symbol && icon(symbol), text);

/// Returns a line of a menu.
export const item = (action, symbol, onclick, more) => button(action, onclick, { look: "item", symbol, ...more });

/// Returns a round button that opens and closes a panel.
export const tool = (app, panel, symbol = panel) => h("button", {
  class: "round", type: "button", "aria-label": t(panel), title: t(panel), data: { tool: panel },
  onclick: () => app.open(app.model.panel === panel ? null : panel),
}, icon(symbol));
