// The scaler's decisions, with their results and the metrics behind them.

import { resource } from "../api.js";
import { scaling, statusTime } from "../cluster.js";
import { h, joined, text } from "../dom.js";
import { DASH, byteRate, clock, count, duration, exactClock, fullDate, known } from "../format.js";
import { latency, midnight, parseTime, percent, plural } from "../format.js";
import { absence, chosenHistory } from "../history.js";
import { go, state, update } from "../store.js";
import { cells, clipped, groupRow, icon, panel, soft, table } from "../widgets.js";

const DECISIONS_PER_PAGE = 15;

const EVIDENCE_FORMATS = new Map([
  ["instances", ["servers ready", count]], ["queue_length", ["waiting", count]],
  ["cpu", ["highest CPU", percent]], ["memory", ["highest memory", percent]], ["response_time_p99", ["response time", latency]],
  ["network_in", ["network in", byteRate]], ["network_out", ["network out", byteRate]],
  ["disk_read", ["disk reads", byteRate]], ["disk_write", ["disk writes", byteRate]],
]);

function resultCell({ result }) {
  const time = duration(result?.seconds);
  switch (result?.state) {
    case undefined: return DASH;
    case "ready": return `ready after ${time}`;
    case "gone": return `${plural(result.rooms_moved ?? 0, "room")} moved, gone after ${time}`;
    case "failed": return h("span.crit", icon("fail"), "failed", result.reason && [": ", text(result.reason)]);
    case "superseded": return "reversed by a later decision";
    default: return h("span.info", text(result.state), `, ${time}`);
  }
}

const DECISION_COLUMNS = [
  ["Time", "soft", ({ at }) => h("button.plain", { "aria-expanded": String(state.evidence === at) }, clock(parseTime(at)))],
  ["Servers", "", (decision) => [
    icon(decision.action === "add" ? "up" : "down"),
    known(decision.to) ? `${count(decision.from)} → ${count(decision.to)}` : count(decision.count),
  ]],
  ["Rule", "wide soft", ({ rule }) => clipped(rule ?? DASH)],
  // The reason begins with the change, which has a column of its own.
  ["Why", "wraps", ({ reason }) => text(reason.replace(/^servers [^:]*: /, ""))],
  ["Result", "wide soft wraps", resultCell],
];

async function copyDecision(decision) {
  try {
    await navigator.clipboard.writeText(JSON.stringify(decision, null, 2));
    update({ done: "Copied the decision." });
  } catch {
    window.prompt("The browser refused to copy. Copy the decision from here:", JSON.stringify(decision));
  }
}

function evidenceRow(decision) {
  const figures = Object.entries(decision.figures).map(([name, value]) => {
    const [label, format] = EVIDENCE_FORMATS.get(name) ?? [name.replaceAll("_", " "), (number) => count(number, 2)];
    return [text(label), ` ${format(value)}`];
  });
  return h("tr.chosen", { id: "evidence" }, h("td"), h("td.wraps", { colspan: DECISION_COLUMNS.length - 1 },
    h("div.phone", soft("Result: "), resultCell(decision)),
    soft(`Evidence at ${exactClock(parseTime(decision.at))}: `),
    joined([...figures, h("button.link", { onclick: () => copyDecision(decision) }, "copy as JSON")])));
}

function decisionRows(decision, index, decisions) {
  const day = midnight(parseTime(decision.at));
  const isOpen = state.evidence === decision.at;
  return [
    day !== midnight(index ? parseTime(decisions[index - 1].at) : statusTime()) && groupRow(DECISION_COLUMNS, day, fullDate(day)),
    h("tr.opens", { key: decision.at, onclick: () => update({ evidence: isOpen ? null : decision.at }) }, cells(DECISION_COLUMNS, decision)),
    isOpen && evidenceRow(decision),
  ];
}

export function decisionsPanel() {
  const { before } = state.place;
  const older = before && resource(`/v1/scaling?changes=1&before=${encodeURIComponent(before)}`, 300);
  // The newest decisions stay until the older ones have arrived, so the page keeps its height.
  const answer = older?.data || older?.error ? older : scaling();
  const changed = answer.data?.decisions.filter((decision) => decision.action !== "none") ?? [];
  const shown = changed.slice(0, DECISIONS_PER_PAGE);
  const last = state.status?.scaler?.last_decision;
  // Without a scaler, the route answers with what the node itself knows.
  const missing = absence(answer.error ? answer : { ...chosenHistory(), data: null }, "decisions");
  return panel("decisions", "Decisions", soft("those that changed nothing are left out"),
    last && h("p", soft("Latest: "), text(last.reason)),
    table(DECISION_COLUMNS, shown.map(decisionRows)),
    missing ?? (answer.data && !shown.length && h("p.foot", "No decision has changed the number of servers.")),
    h("div.row.foot",
      (answer.data?.more || changed.length > shown.length)
        && h("button", { id: "older", onclick: () => go({ before: shown.at(-1).at }) }, "Older decisions"),
      before && h("button", { id: "newest", onclick: () => go({ before: null }) }, "Newest decisions")));
}
