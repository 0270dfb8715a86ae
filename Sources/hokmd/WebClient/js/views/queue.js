// The screen of a player who waits for a table.

import { h, setText } from "../dom.js";
import { suitSign } from "../faces/deck.js";
import { counted, t } from "../i18n.js";
import { clockText } from "../terms.js";

/** @param {import("../app.js").App} app */
export function queueView(app) {
  const pool = /** @type {?{pool: ?{title?: unknown, bots?: unknown}}} */ (app.model.user)?.pool;
  const began = app.now();
  const progress = h("p", { class: "quiet-text", role: "status" });
  const waited = h("p", { class: "waited", role: "timer" });
  const element = h("main", { class: "quiet" },
    h("div", { class: "turning", "aria-hidden": "true" }, ...["S", "H", "C", "D"].map((suit) => suitSign(suit))),
    h("h1", { text: t("queue.title") }),
    typeof pool?.title === "string" && h("p", { class: "site-title", dir: "auto", text: pool.title }),
    progress, waited,
    h("p", { class: "faint", text: t(pool?.bots === false ? "queue.people" : "queue.about") }),
    h("button", { class: "button", type: "button", text: t("cancel"), onclick: () => app.home() }));
  const tick = () => {
    const time = app.now() - began;
    setText(waited, t("queue.waited", { time: clockText(Math.floor(time / 1000)) }));
    setTimeout(() => element.isConnected && tick(), 1000 - time % 1000);
  };
  tick();
  /** @param {{state: import("../../sdk/hokm.js").State}} model */
  const update = ({ state: { queued, missing } }) => setText(progress,
    missing === null ? t("queue.position", { n: queued ?? 1 }) : missing > 0 ? counted("queue.missing", missing) : t("queue.drawing"));
  return { element, update };
}
