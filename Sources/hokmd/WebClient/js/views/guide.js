// "How to play": the guided hand, and a short text with the rules that it does not show. A player at a table
// gets that table's rules first.

import { h } from "../dom.js";
import { counted, has, t } from "../i18n.js";
import { site } from "../site.js";
import { limitText, turnRule } from "../terms.js";
import { button } from "./controls.js";
import { Lesson } from "./lesson.js";
import { startPractice } from "./practice.js";

/**
 * The endings of the text keys that replace a rule at a smaller table.
 * @type {Record<number, string>}
 */
const GUIDE_ENDINGS = { 2: ".two", 3: ".three" };

/** @param {import("../../sdk/hokm.js").State} state */
function tableRules(state) {
  const { room, seats, target, options } = state;
  const ending = GUIDE_ENDINGS[seats.length] ?? "";
  const keys = [ending && 1, ending && 2, options.redeal && "redeal", seats.length === 2 && "stock", 5, options.no_trump && "no_trump", 6]
    .filter(Boolean).map((name) => `rules.${name}`);
  return [
    h("p", { class: "house-rule" }, h("b", { text: `${t(room ? "rules.table" : "rules.usual")}: ` }),
      `${counted("rules.target", target)} ${turnRule(state)} ${limitText(state, "rules.limit")}`.trim()),
    h("ol", { class: "rules" }, keys.map((key) => h("li", { text: t(has(key + ending) ? key + ending : key) }))),
  ];
}

/**
 * Returns the button that ends the lesson. An invited visitor returns to the invitation.
 * @param {import("../app.js").App} app
 */
function lastButton(app) {
  const { screen, invitation, online, user, name } = app.model;
  const mayPractise = screen === "lobby" && !invitation && online && (!site.requiresToken || user);
  return button(mayPractise ? "bots" : "close", (/** @type {MouseEvent} */ { detail }) => {
    // The second half of a double tap was meant for "Next".
    if (detail > 1) return;
    app.open(null);
    if (mayPractise) startPractice(app, /** @type {?HTMLInputElement} */ (document.getElementById("name"))?.value.trim() ?? name);
  }, { look: "button gold", symbol: null });
}

/**
 * @param {import("../../sdk/hokm.js").State} state
 * @param {import("../app.js").App} app
 */
export function guideView(state, app) {
  const turnPage = () => {
    for (const page of [lesson.element, text]) page.toggleAttribute("hidden");
    (text.hidden ? lesson.focusTarget() : toLesson).focus();
  };
  const lesson = new Lesson(button("terms.rules", turnPage), () => lastButton(app));
  const toLesson = button("lesson", turnPage, { look: "button gold", symbol: "last" });
  const text = h("div", { class: "settings" }, toLesson, tableRules(state));
  (state.room ? lesson.element : text).hidden = true;
  return h("div", {}, lesson.element, text);
}
