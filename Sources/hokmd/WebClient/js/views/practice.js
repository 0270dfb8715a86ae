// "Practise": a match against bots that starts with one tap, and the dialog for its options.

import { h } from "../dom.js";
import { icon } from "../faces/icons.js";
import { digits, t } from "../i18n.js";
import { TARGETS, houseChoices, numberChoice, strengthChoice } from "./options.js";

/**
 * @param {import("../app.js").App} app
 * @param {string} name
 */
export function startPractice(app, name) {
  const { bots, ...options } = app.model.settings.practice ?? {};
  app.create(name, { ...options, turn_seconds: 0 });
  app.onJoined = () => {
    if (bots) app.ask({ type: "strength", bots });
    app.company.start();
  };
}

/**
 * @param {HTMLElement} start The button that starts with the latest choices.
 * @param {() => void} choose
 */
export const practiceWay = (start, choose) => h("div", { class: "practice-way" }, start,
  h("button", { class: "way outlined", type: "button", data: { action: "practice" }, "aria-label": t("practice"), title: t("practice"), onclick: choose },
    icon("settings")));

/**
 * @param {import("../app.js").App} app
 * @param {string} name
 */
export function practiceView(app, name) {
  const draft = { target: 7, bots: "normal", players: 4, ...app.model.settings.practice };
  const keep = (/** @type {object} */ change) => app.change("practice", { ...draft, ...change });
  const onsubmit = (/** @type {Event} */ event) => {
    event.preventDefault();
    keep({});
    startPractice(app, name);
  };
  return h("form", { class: "settings", onsubmit },
    numberChoice("target", TARGETS, digits, draft.target, keep),
    strengthChoice(draft.bots, (bots) => keep({ bots })),
    houseChoices(draft, keep),
    h("button", { class: "button primary", type: "submit", text: t("start"), data: { action: "start" }, "data-first": true }));
}
