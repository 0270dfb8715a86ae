// The time until bots take the free seats of a waiting table.

import { h, setText } from "../dom.js";
import { t } from "../i18n.js";

export class BotCountdown {
  element = h("p", { class: "desk-status countdown", role: "timer" });
  #timer = 0;

  /** @param {import("../news.js").CompanyModel} model */
  update(model) {
    const { state, status } = model;
    clearTimeout(this.#timer);
    this.element.toggleAttribute("hidden", state.botsAt === null || state.phase !== "waiting" || status.kind !== "open");
    if (this.element.hidden) return;
    const left = (state.botsAt ?? 0) - Date.now();
    setText(this.element, t("bots.in", { n: Math.max(1, Math.ceil(left / 1000)) }));
    if (left > 0) this.#timer = setTimeout(() => this.element.isConnected && this.update(model), left % 1000 || 1000);
  }
}
