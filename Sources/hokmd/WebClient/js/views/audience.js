// The watchers of a table: one line for each screen, and the chat's list with buttons that mute and report them.

import { h, keyed } from "../dom.js";
import { icon } from "../faces/icons.js";
import { counted, fitted, isolate, t } from "../i18n.js";
import { isMutedWatcher } from "../state.js";

/** @typedef {import("../news.js").CompanyModel} CompanyModel */
/** @typedef {import("../news.js").Visitor} Visitor */

/**
 * A muted watcher's name may be the insult.
 * @param {CompanyModel["state"]} state
 * @param {{ticket: number, name: string}} watcher
 */
export const shownName = (state, watcher) => (isMutedWatcher(state, watcher) ? t("audience.muted") : fitted(watcher.name));

/**
 * Returns who waits for a seat and who only watches, or "".
 * @param {CompanyModel} model
 */
export function audienceText({ state, unnamed = 0 }) {
  const { spectators, latecomers: { waiting } } = state;
  const watching = spectators.named.filter(({ ticket }) => !waiting.some((one) => one.ticket === ticket));
  const [inLine, others] = [waiting, watching].map((people) => people.map((one) => isolate(shownName(state, one))));
  if (unnamed) others.push(counted("audience.guests", unnamed));
  return Object.entries({ "audience.line": inLine, "audience.watching": others }).filter(([, people]) => people.length > 0)
    .map(([key, people]) => t(key, { people: people.join(t("comma")) })).join(t("audience.separator"));
}

/** @param {string} text */
export const audienceLine = (text) => (text ? h("p", { class: "audience", title: text }, icon("eye"), h("span", { text })) : null);

/**
 * Whether the watcher with this name is the page's own. The server does not tell a watcher its ticket.
 * @param {CompanyModel} model
 * @param {string} name
 */
export const isOwnWatcher = ({ state, name: own }, name) =>
  state.seat === null && name === own && state.spectators.named.filter((one) => one.name === name).length < 2;

export class AudienceList {
  element = h("div", { class: "audience-list", role: "group", "aria-label": t("audience") });

  /** @param {import("../app.js").App} app */
  constructor(app) { this.app = app; }

  /** @param {CompanyModel} model */
  update(model) {
    const { visitors, chat, muted, people } = model.state;
    // A watcher who writes and leaves at once can be muted too.
    const all = /** @type {Visitor[]} */ ([...visitors, ...chat.filter((line) => "ticket" in line)]);
    const watchers = all.filter(({ person, name }, index) => all.findIndex((one) => one.person === person) === index
      && !people.some((seated) => seated === person) && !isOwnWatcher(model, name));
    keyed(this.element, [watchers, muted], () => watchers.length > 0
      && [h("span", { class: "faint", text: t("audience") }), ...watchers.map((one) => this.#buttons(one, muted.includes(one.person)))]);
  }

  /**
   * @param {Visitor} watcher
   * @param {boolean} isMuted
   */
  #buttons({ ticket, person, name }, isMuted) {
    const shown = isMuted ? t("audience.muted") : fitted(name);
    return h("span", { class: "audience-person" },
      h("button", {
        class: "button small", type: "button", title: t("mute"), "aria-label": `${t("mute")}: ${shown}`, "aria-pressed": String(isMuted),
        data: { action: "mute" }, onclick: () => this.app.company.toggleMute(person),
      }, h("bdi", { text: shown }), icon(isMuted ? "muted" : "sound")),
      h("button", {
        class: "round", type: "button", title: t("report"), "aria-label": `${t("report")}: ${shown}`,
        data: { action: "report" }, onclick: () => this.app.open("report", { ticket }),
      }, icon("flag")));
  }
}
