// The dialog "Continue on another device".

import { h, setText } from "../dom.js";
import { leftToRight, t } from "../i18n.js";
import { linkToSeat } from "../seatlink.js";
import { qrCode } from "./invite.js";

/** @param {import("../app.js").App} app */
export function deviceView({ model, token }) {
  // A link would let its holder play under the user's account without signing in.
  if (model.user) return h("p", { text: t("device.user", { code: leftToRight(model.state.room) }) });
  if (!token) return h("p", { text: t("error.not_joined") });
  const link = linkToSeat(token);
  const select = () => { field.select(); };
  const field = h("input", { dir: "ltr", readonly: true, value: link, "aria-label": t("device.link"), onfocus: select, onclick: select });
  const outcome = h("p", { class: "faint", role: "status" });
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(link);
    } catch {
      // Pages have no clipboard API over plain HTTP and in some frames.
      field.focus();
      if (!document.execCommand("copy")) return;
    }
    setText(outcome, t("copied"));
  };
  return h("div", { class: "link device" },
    h("p", { class: "device-warning", text: t("device.warning") }), qrCode(link), h("p", { text: t("device.about") }), field,
    h("div", { class: "row" },
      h("button", { class: "button primary", type: "button", text: t("copy"), data: { action: "device.copy" }, onclick: copy }), outcome));
}
