// The ways to invite friends: a QR code, the table's code, and its link.

import { h, s } from "../dom.js";
import { t } from "../i18n.js";
import { linkTo } from "../links.js";
import { qrModules } from "../qr.js";
import { button } from "./controls.js";

// The light border that decoders need, in modules.
const QUIET_ZONE = 4;

/// Returns the picture of a QR code, or null if the text is too long.
export function qrCode(text) {
  const rows = qrModules(text);
  if (!rows) return null;
  const size = rows.length + 2 * QUIET_ZONE;
  const d = rows.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x + QUIET_ZONE} ${y + QUIET_ZONE}h1v1h-1z` : ""))).join("");
  return s("svg", { class: "qr", viewBox: `0 0 ${size} ${size}`, "shape-rendering": "crispEdges", "aria-hidden": "true" }, s("path", { d }));
}

export const inviteView = (app, state) => [
  h("div", { class: "scan" }, h("h2", { text: t("invite.title") }), qrCode(linkTo(state)), h("p", { class: "desk-note", text: t("invite.scan") })),
  h("div", { class: "invite" },
    h("div", { class: "room-code" },
      h("p", {}, h("small", { text: t("invite.code") }), h("b", { dir: "ltr", text: state.room })),
      button("copy", () => app.company.share({ onlyCopy: true }), { look: "round", symbol: "copy", text: null, "aria-label": t("copy"), title: t("copy") })),
    button("share", () => app.company.share(), { look: "button teal", symbol: "share", text: t("invite") })),
];

/// Returns the link as text, for browsers that can neither share nor copy it.
export function linkView(state) {
  const select = ({ target }) => target.select();
  return h("div", { class: "link" }, h("label", { for: "link", text: t("share.about") }),
    h("input", { id: "link", dir: "ltr", readonly: true, value: linkTo(state), data: { first: "" }, onfocus: select, onclick: select }));
}
