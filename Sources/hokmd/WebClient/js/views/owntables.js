// "Your tables" on the front page, with the people who are at each one now.

import { peekAtTables } from "../directory.js";
import { h, keyed, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { isolate, leftToRight, t } from "../i18n.js";
import { codeOf } from "../links.js";

/** @typedef {import("../tablelist.js").OwnTable} OwnTable */

// In milliseconds. Each look at a table with players costs the server a connection.
const PEEK_EVERY = 15_000;

/** @param {string[]} names */
export const nameList = (names) => names.map((name) => isolate(name)).join(t("comma"));

/** @param {OwnTable} table */
export const tableName = ({ name, people, link }) => (name ? isolate(name)
  : t(people.length > 0 ? "own.with" : "own.code", { people: nameList(people), code: leftToRight(codeOf(link)) }));

/** @param {import("../directory.js").Peek} [peek] */
export const presentAt = (peek) => peek?.table?.seats.flatMap((one) => (one && !one.bot && one.online ? [one.name] : [])) ?? [];

export class OwnTables {
  element = h("section", { class: "own-tables" });
  #app;
  #sit;
  /** @type {Map<string, HTMLElement>} Each table's line about its people. */
  #lines = new Map();
  #timer = 0;

  /**
   * @param {import("../app.js").App} app
   * @param {(link: string) => void} sit
   */
  constructor(app, sit) {
    this.#app = app;
    this.#sit = sit;
  }

  /** @param {OwnTable[]} tables */
  update(tables) {
    keyed(this.element, tables.map((table) => [table.link, tableName(table)]), () => {
      const isSame = tables.every(({ link }) => this.#lines.has(link));
      this.#lines = new Map(tables.map(({ link }) => [link, this.#lines.get(link) ?? h("small", { text: "\u00a0" })]));
      if (!isSame) this.#peekAfter(0);
      return tables.length > 0 && [h("h2", { text: t("own.tables") }), h("ul", {}, tables.map((table) => this.#row(table)))];
    });
  }

  /** @param {OwnTable} table */
  #row(table) {
    const { link } = table;
    const about = t("own.about", { table: tableName(table) });
    return h("li", {},
      h("button", { class: "item", type: "button", data: { action: `sit ${link}` }, onclick: () => this.#sit(link) },
        h("span", { text: tableName(table) }), this.#lines.get(link)),
      h("button", {
        class: "round", type: "button", "aria-label": about, title: about, data: { action: `standings ${link}` },
        onclick: () => this.#app.open("standings", link),
      }, icon("sheet")));
  }

  /** @param {number} delay */
  #peekAfter(delay) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#peek(), delay);
  }

  async #peek() {
    if (!this.element.isConnected) return;
    if (document.hidden) return document.addEventListener("visibilitychange", () => this.#peekAfter(0), { once: true });
    const links = this.element.offsetParent ? [...this.#lines.keys()] : [];
    await peekAtTables(links, this.#app.account.token, (link, peek) => {
      const line = this.#lines.get(link), names = presentAt(peek);
      if (!line) return;
      line.classList.toggle("present", names.length > 0);
      setText(line, names.length > 0 ? t("own.present", { people: nameList(names) }) : peek ? t("own.empty") : "\u00a0");
    });
    this.#peekAfter(PEEK_EVERY);
  }
}
