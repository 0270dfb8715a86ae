// The dialog for a site's record of a forfeited match: what happened when.

import { h } from "../dom.js";
import { cardName, current, has, isolate, t } from "../i18n.js";
import { button } from "./controls.js";

/**
 * @param {import("../app.js").App} app
 * @param {import("../replayfile.js").SavedMatch} file
 */
export function recordView(app, file) {
  const { names = [], moments = [], replays } = file;
  const lines = moments.filter(({ type }) => has(`record.${type}`)).map(({ at, type, seat, card, left_ms }) => {
    const name = names[seat];
    const values = { name: name ? isolate(name) : t("player"), card: card && cardName(card), n: Math.ceil((left_ms ?? 0) / 1000) };
    return h("li", { data: { moment: type } }, h("time", { text: new Date(at).toLocaleTimeString(current()) }), t(`record.${type}`, values));
  });
  return h("div", { class: "settings" },
    replays.length > 0 && button("replay", () => app.open("replay", { file, replay: replays[0], step: 0 }), { symbol: "eye" }),
    h("ol", { class: "moments" }, lines));
}
