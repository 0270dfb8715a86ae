// The bar at the top: tabs, the node that answers, the time, and the operator.

import { actionButton, actionObstacle, askAnnounce, askName, operatorName } from "../actions.js";
import { statusAge, statusTime } from "../cluster.js";
import { mustSignIn, openDialog, tokenQuestion } from "../dialog.js";
import { h } from "../dom.js";
import { duration, exactClock } from "../format.js";
import { TABS, state } from "../store.js";
import { clipped } from "../widgets.js";

export function topBar() {
  const { status, place } = state;
  const changeOperator = status?.operator?.name ? () => openDialog(tokenQuestion) : askName;
  return h("div.top",
    h("span.brand", status ? clipped(status.cluster) : "hokmd"),
    h("nav", Object.entries(TABS).map(([tab, { label }]) =>
      h("a", { href: `#${tab}`, "aria-current": tab === place.tab && "page" }, label))),
    status && h("div.end",
      h("span.wide", "Node ", clipped(status.self)),
      h("span", `${exactClock(statusTime() + statusAge())} UTC`, h("span.wide", `, updated ${duration(statusAge())} ago`)),
      actionButton("announce", "Announce…", actionObstacle(), askAnnounce, "wide"),
      mustSignIn() && h("button", { id: "sign-in", onclick: () => openDialog(tokenQuestion) }, "Sign in…"),
      !mustSignIn() && operatorName() && h("button.plain", { id: "operator", title: "Change the operator", onclick: changeOperator },
        clipped(operatorName()), status.operator?.role === "look" && h("span.wide", ", read-only"))));
}
