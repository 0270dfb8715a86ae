// The front page's count of players, and its list of open public tables.

import { pollDirectory } from "../directory.js";
import { h, keyed } from "../dom.js";
import { PICTURES, portrait } from "../faces/portraits.js";
import { counted, digits, isolate, t } from "../i18n.js";

/** @typedef {import("../directory.js").ListedTable} ListedTable */

/**
 * @param {ListedTable} table
 * @param {() => void} onclick
 */
function listedTable({ room, target, hand, score, open, players }, onclick) {
  const progress = hand ? score.map((points) => digits(points)).join(` ${t("score.to")} `) : t("tables.new");
  // Each table has an action of its own, so that `keyed` never moves the focus to another table.
  return h("li", {}, h("button", { class: "item", type: "button", data: { action: room }, onclick },
    h("span", { class: "listed-faces" }, players.map(({ picture }) => portrait(PICTURES[picture] ?? PICTURES[0]))),
    h("span", {}, players.map(({ name }) => isolate(name ?? t("player"))).join(t("comma")),
      h("small", { text: [counted("seats.free", open), t("terms.target", { n: target }), progress].join(t("separator")) }))));
}

export class OpenTables {
  /** The element keeps its size without a count, so that the buttons below it stay in place. */
  count = h("div", { class: "online" });
  list = h("ul", { class: "open-tables" });
  /** @type {string[]} The rooms in the order shown. New ones go last, so that no row moves under a finger. */
  #rooms = [];

  /**
   * @param {() => void} openList
   * @param {(room: string) => void} join
   */
  constructor(openList, join) {
    pollDirectory(this.count, (directory) => {
      const tables = this.#ordered(directory?.tables ?? []);
      const text = directory && (directory.online ? t("online", { n: directory.online }) : t("online.none"))
        + (tables.length ? t("separator") + counted("tables.open", tables.length) : "");
      keyed(this.count, [text], () => text && (tables.length
        ? h("button", { class: "button small", type: "button", text, data: { action: "tables" }, onclick: openList })
        : h("p", { text })));
      // WebKit does not notice when an element stops being `:empty` inside `:has()`.
      this.count.parentElement?.classList.toggle("counted", Boolean(text));
      keyed(this.list, tables, () => (tables.length
        ? tables.map((table) => listedTable(table, () => join(table.room)))
        : h("li", { class: "faint", text: t("tables.none") })));
    });
  }

  /** @param {ListedTable[]} tables */
  #ordered(tables) {
    const rooms = new Set([...(this.list.isConnected ? this.#rooms : []), ...tables.map(({ room }) => room)]);
    const ordered = [...rooms].flatMap((room) => tables.find((table) => table.room === room) ?? []);
    this.#rooms = ordered.map(({ room }) => room);
    return ordered;
  }
}
