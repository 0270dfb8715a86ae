// The watchers of a table: one line for each screen, and the chat's list with a button that mutes each of them.

import { h, keyed } from "../dom.js";
import { icon } from "../faces/icons.js";
import { counted, isolate, t } from "../i18n.js";

/** @typedef {import("../news.js").CompanyModel} CompanyModel */

/**
 * Returns who waits for a seat and who only watches, or "". Older servers report only the line.
 * @param {CompanyModel} model
 */
export function audienceText({ state: { spectators, latecomers: { waiting } }, unnamed = 0 }) {
  const inLine = waiting.map(({ name }) => isolate(name));
  const others = spectators.named.filter(({ ticket }) => !waiting.some((one) => one.ticket === ticket)).map(({ name }) => isolate(name));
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
    const { spectators, chat, muted } = model.state;
    // A watcher who writes and leaves at once can be muted too.
    const people = spectators.chat ? [...spectators.named, ...chat.filter(({ seat }) => seat === null)] : [];
    const names = [...new Set(people.map(({ name }) => name))].filter((name) => !isOwnWatcher(model, name));
    keyed(this.element, [names, muted], () => names.length > 0 && [h("span", { class: "faint", text: t("audience") }), ...names.map((name) =>
      h("button", {
        class: "button small", type: "button", title: t("mute"), "aria-label": `${t("mute")}: ${name}`, "aria-pressed": String(muted.includes(name)),
        onclick: () => this.app.company.toggleMute(name),
      }, h("bdi", { text: name }), icon(muted.includes(name) ? "muted" : "sound")))]);
  }
}
