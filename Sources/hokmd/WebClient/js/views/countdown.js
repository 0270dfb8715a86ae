// The time until a waiting table stops waiting for its players.

import { h, setText } from "../dom.js";
import { t } from "../i18n.js";
import { timeText } from "../terms.js";

export class BotCountdown {
  element = h("p", { class: "desk-status countdown", role: "timer" });
  #timer = 0;

  /** @param {import("../news.js").CompanyModel} model */
  update(model) {
    const { state, status } = model;
    clearTimeout(this.#timer);
    const end = state.botsAt ?? state.joinBy;
    this.element.toggleAttribute("hidden", end === null || state.phase !== "waiting" || status.kind !== "open");
    if (this.element.hidden) return;
    const left = (end ?? 0) - Date.now();
    const key = !state.terms ? "bots.in" : state.botsAt ? "join.bots" : state.ordered ? "join.forfeit" : "join.off";
    setText(this.element, t(key, { n: Math.max(1, Math.ceil(left / 1000)), time: timeText(left) }));
    if (left > 0) this.#timer = setTimeout(() => this.element.isConnected && this.update(model), left % 1000 || 1000);
  }
}
