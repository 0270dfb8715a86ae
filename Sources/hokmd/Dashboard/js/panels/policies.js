// The policy in force, and what each policy would have cost.

import { actionButton, askSwitch, askSwitchBack, switchObstacle } from "../actions.js";
import { answering, moment, money, policyComparison, scaling } from "../cluster.js";
import { h, text } from "../dom.js";
import { DASH, count, date, duration, known, minutes, parseTime, percent, ratio } from "../format.js";
import { absence } from "../history.js";
import { go, state } from "../store.js";
import { cells, nameList, panel, soft, swatch, table } from "../widgets.js";
import { drawnPolicy } from "./chart.js";
import { backtestNote } from "./costs.js";
import { headlineRow, loadingHeadline } from "./headline.js";

export function policyHeadline() {
  if (!state.status) return loadingHeadline();
  const { acting, policy } = state.status.scaler ?? {};
  const { policy_fallback: fallback, policy_fallback_reason: reason, scaler_mode: mode } = state.status;
  const override = scaling().data?.override;
  const standbys = answering("scaler").map(({ node }) => node).filter((name) => name !== acting);
  const obstacle = switchObstacle();
  const facts = [
    fallback && ["in place of ", text(policy?.name), ", because ", text(reason)],
    mode === "dry-run" && "dry run: nothing is carried out",
    mode === "off" && "the scaler's mode is off",
    override && ["switched", override.by && [" by ", text(override.by)],
      ` until ${override.until ? moment(parseTime(override.until)) : "the file changes"}`],
    policy && [text(policy.file.split("/").at(-1)), policy.node && [" of ", text(policy.node)], `, loaded ${moment(parseTime(policy.loaded_at))}`],
    acting && ["scaler on ", text(acting)],
    standbys.length > 0 && [nameList(standbys), standbys.length > 1 ? " stand by" : " stands by"],
    state.status.seats_reason && [count(state.status.seats_per_server), " seats per server: ", text(state.status.seats_reason)],
  ];
  return headlineRow(acting && mode !== "off" ? ["Policy ", h("i", text(fallback ?? policy?.name)), " decides"] : "No policy decides", facts,
    h("div.row",
      actionButton("switch", "Switch policy…", obstacle, () => askSwitch(drawnPolicy()?.name)),
      override && actionButton("switch-back", "Back to the file…", obstacle, () => askSwitchBack(override)),
      soft(obstacle)));
}

function differenceCell(policy) {
  const change = ratio(policy.cost, policyComparison().inForce?.cost) - 1;
  if (policy.in_force || !known(change)) return DASH;
  return h("span", { class: change < 0 ? "good" : "soft" }, change < 0 ? "−" : "+", percent(Math.abs(change), 1));
}

function choiceCell(policy) {
  if (policy.in_force) return soft("in force");
  if (policy !== drawnPolicy()) return h("span.link.soft", policy.seats ? "draw" : "choose");
  return policy.switchable && actionButton("switch-drawn", "Switch…", switchObstacle(), () => askSwitch(policy.name));
}

const POLICY_COLUMNS = [
  ["Policy", "", (policy) => h("button.plain", { value: policy.name, "aria-pressed": String(policy === drawnPolicy()) },
    swatch(policy === drawnPolicy() ? "backtest" : policy.in_force && "seats"), text(policy.label))],
  ["Cost", "number", (policy) => money(policy.cost)],
  ["Difference", "number", differenceCell],
  ["Short of seats", "number", (policy) => minutes(policy.short_minutes)],
  ["Min. free seats", "number wide", (policy) => percent(policy.least_free)],
  ["Scalings", "number wide", (policy) => count(policy.scalings)],
  ["Reversals", "number wide", (policy) => count(policy.reversals)],
  [h("span.unseen", "Action"), "number wide", choiceCell],
];

export function policiesPanel() {
  const answer = policyComparison();
  const { from, to, computed_at: computed, took_seconds: took } = answer.data ?? {};
  const cheapestFirst = [...answer.policies].sort((one, other) => other.in_force - one.in_force || (one.cost ?? Infinity) - (other.cost ?? Infinity));
  return panel("policies", "What each policy would have cost",
    from && soft(`${date(parseTime(from))} to ${date(parseTime(to))}, with your players`),
    table(POLICY_COLUMNS, cheapestFirst.map((policy) =>
      h("tr.opens", { key: policy.name, class: policy === drawnPolicy() && "chosen", onclick: () => go({ policy: policy.name }) },
        cells(POLICY_COLUMNS, policy)))),
    h("p.foot", computed && `Computed at ${moment(parseTime(computed))} in ${duration(took)}. `, backtestNote()),
    absence(answer, "backtests"));
}
