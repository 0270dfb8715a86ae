// Tells the player about the people around the table: a new host, a new watcher, a watcher's message, and the bots
// that are about to come. It compares states, so it also finds what changed while the connection was lost.

import { emoteText } from "./announce.js";
import { isolate, t } from "./i18n.js";
import { isMutedWatcher } from "./state.js";

/** @typedef {{ticket: number, name: string, person: number | string}} Visitor A watcher with a name, who may have gone. */
/** @typedef {{muted: (number | string)[], visitors: Visitor[], latecomers: {waiting: {ticket: number, name: string}[]}}} Company */
/**
 * @typedef {object} CompanyModel The part of the page's model that concerns the people around a table.
 * @property {import("../sdk/hokm.js").State & Company} state
 * @property {{kind: string}} status
 * @property {string} name
 * @property {?string} panel
 * @property {number} unread
 * @property {number} [unnamed] how many watchers without a name are shown
 */

// Each opened invitation watches for a moment, so a watcher without a name counts only after these milliseconds.
const UNNAMED_SHOWN_AFTER = 2500;
// A watcher who keeps returning under new names causes at most this many messages at one table.
const ARRIVALS_MOST = 16;

/** @param {string} name */
export const watcherName = (name) => t("audience.name", { name: isolate(name) });

export class TableNews {
  #app;
  /** @type {?CompanyModel["state"]} */
  #before = null;
  #host = "";
  /** @type {Set<string>} */
  #arrived = new Set();
  #unnamed = 0;
  #timer = 0;

  /** @param {import("./app.js").App} app */
  constructor(app) { this.#app = app; }

  /** @param {CompanyModel} model */
  update(model) {
    const { state } = model;
    const before = this.#before;
    if (state === before) return;
    this.#before = state;
    this.#countUnnamed(model);
    if (state.room !== before?.room) {
      this.#host = "";
      this.#arrived.clear();
    }
    // Within a frame that moves the seats, the host's seat is briefly that of another player.
    const news = [state.version !== before?.version && this.#newHost(state), this.#arrivals(state)].filter(Boolean);
    // The page is being rendered, so the model changes afterwards.
    if (news.length > 0) queueMicrotask(() => this.#app.toast(news.join(" ")));
    if (state.room !== before?.room) return;
    if (state.botsAt && !before.botsAt) this.#app.announce(t("bots.in", { n: Math.ceil((state.botsAt - Date.now()) / 1000) }));
    const line = state.chat.at(-1);
    if (line?.seat !== null || state.chat === before.chat) return;
    this.#app.announce(t("say.said", { name: watcherName(line.name), text: line.emote ? emoteText(line.emote) : line.text }));
    if (model.panel !== "chat") queueMicrotask(() => this.#app.set({ unread: model.unread + 1 }));
  }

  /** @param {CompanyModel["state"]} state */
  #newHost({ host, seat, seats, options }) {
    const name = host !== null && options.hosted && seats[host]?.name;
    if (!name) return null;
    const last = this.#host;
    this.#host = `${host === seat} ${name}`;
    return last && last !== this.#host && t(host === seat ? "host.new.me" : "host.new", { name: isolate(name) });
  }

  /** @param {CompanyModel["state"]} state */
  #arrivals(state) {
    const { spectators, latecomers, seat } = state;
    if (this.#arrived.size >= ARRIVALS_MOST) return null;
    const names = [...spectators.named, ...latecomers.waiting].filter((one) => !isMutedWatcher(state, one))
      .map(({ name }) => name).filter((name) => !this.#arrived.has(name));
    for (const name of names) this.#arrived.add(name);
    return seat !== null && names.length > 0 && t("audience.arrived", { name: isolate(names.at(-1)) });
  }

  /** @param {CompanyModel} model */
  #countUnnamed({ state: { spectators }, unnamed: shown = 0 }) {
    const unnamed = spectators.count - spectators.named.length;
    if (unnamed === this.#unnamed) return;
    this.#unnamed = unnamed;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#app.set({ unnamed }), unnamed > shown ? UNNAMED_SHOWN_AFTER : 0);
  }
}
