// "How to play": the rules of the player's table, or those of the usual game on the front page.

import { h } from "../dom.js";
import { counted, has, t } from "../i18n.js";

/**
 * The endings of the text keys that replace a rule at a smaller table.
 * @type {Record<number, string>}
 */
const GUIDE_ENDINGS = { 2: ".two", 3: ".three" };

/** @param {import("../../sdk/hokm.js").State} state */
export function guideView({ room, seats, target, options }) {
  const ending = GUIDE_ENDINGS[seats.length] ?? "";
  const keys = [1, 2, options.redeal && "redeal", seats.length === 2 && "stock", 3, 4, 5, options.no_trump && "no_trump", 6]
    .filter(Boolean).map((name) => `rules.${name}`);
  // The front page has no turn time, and a server of level 1 does not send it.
  const n = options.turn_seconds;
  return h("div", { class: "settings" },
    h("p", { class: "house-rule" }, h("b", { text: `${t(room ? "rules.table" : "rules.usual")}: ` }),
      counted("rules.target", target), n !== undefined && ` ${t(n ? "rules.turn" : "rules.no.limit", { n })}`),
    h("ol", { class: "rules" }, keys.map((key) => h("li", { text: t(has(key + ending) ? key + ending : key) }))));
}
