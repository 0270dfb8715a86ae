// The table of nodes: their health, and how the games are spread over them.

import { answering, distinct, hasMode, isSilent, members, scaling } from "../cluster.js";
import { h } from "../dom.js";
import { DASH, byteRate, count, duration, kilobytes, known, latency, mebibytes, percent, plural, ratio } from "../format.js";
import { go, state } from "../store.js";
import { cells, clipped, groupRow, icon, meter, panel, soft, table } from "../widgets.js";
import { nodeDetails } from "./node.js";

const mainMode = (node) => ["server", "balancer"].find((mode) => hasMode(node, mode)) ?? "scaler";
const isOpened = (node) => state.place.node === node.node && !node.isLaunching;
const nodeAlarm = (node) => state.status.alarms.find((alarm) => alarm.node === node.node && alarm.severity !== "info");

/// The button is for the keyboard. Its click reaches the row's handler.
const nameCell = (node) => node.isLaunching ? clipped(node.node)
  : h("button.plain", { value: node.node, "aria-expanded": String(isOpened(node)) }, clipped(node.node));

function stateCell(node) {
  if (isSilent(node)) {
    const [tone, word] = node.status === "failed" ? ["crit", "no answer"] : ["warn", "suspect"];
    return h("span", { class: tone }, icon(tone), word, known(node.silent_seconds) && `, ${duration(node.silent_seconds)}`);
  }
  if (nodeAlarm(node)) return [icon("warn"), clipped(node.state), ", alarm"];
  return [node.state === "ready" ? icon("good") : icon("ring", "info"), clipped(node.state)];
}

/// No server can have more players than the cluster.
function seatsOfOne() {
  const { seats, seats_per_server: each } = state.status ?? {};
  return seats > 0 && seats < each ? seats : each;
}

function loadCell(node) {
  const { scaler, quorum } = state.status;
  const mode = mainMode(node);
  const [name, limit] = mode === "server" ? ["players", seatsOfOne()] : ["connections", node.connections_max];
  if (node.isLaunching) return soft("has not joined yet");
  if (isSilent(node)) return soft(node.before && mode !== "scaler" ? `${count(node.before[name])} before` : DASH);
  if (mode === "scaler") return soft(!quorum ? "cannot act" : scaler?.acting === node.node ? "acts" : "stands by");
  return [meter(ratio(node[name], limit)), count(node[name])];
}

function nodeColumns() {
  const seats = seatsOfOne();
  const unlessEqual = (title, name) => distinct(name).length > 1 && [title, "wide soft", (node) => clipped(node[name] || DASH)];
  const gauge = (title, content, kind = "number") => [title, `wide ${kind}`, (node) => isSilent(node) ? DASH : content(node)];
  return [
    ["Node", "", nameCell],
    unlessEqual("Zone", "zone"),
    unlessEqual("Version", "version"),
    ["State", "", stateCell],
    [known(seats) ? `Players, of ${count(seats)}` : "Players", "", loadCell],
    ["Rooms", "number", (node) => hasMode(node, "server") ? count((node.before ?? node).rooms) : DASH],
    gauge("CPU", (node) => [known(node.cpu) && h("span.wide", meter(node.cpu)), percent(node.cpu)], "gap"),
    gauge("Memory", (node) => mebibytes(node.memory_bytes)),
    gauge("Network in / out", (node) => known(node.network_in) ? `${kilobytes(node.network_in)} / ${byteRate(node.network_out)}` : DASH),
    gauge("Disk", (node) => known(node.disk_read) ? byteRate(node.disk_read + node.disk_write) : DASH),
    gauge("p99", (node) => latency(node.commit_p99_seconds)),
    gauge("Up", (node) => duration(node.uptime_seconds), "number soft"),
  ].filter(Boolean);
}

/// Servers that the scaler has launched and that are not members yet.
function launching() {
  if (!(state.status?.servers?.starting > 0)) return [];
  return (scaling().data?.instances ?? [])
    .filter((launch) => launch.state === "launching" && !members().some(({ node }) => node === (launch.node ?? launch.instance)))
    .map((launch) => ({ node: launch.instance, state: "starting", modes: ["server"], uptime_seconds: launch.age_seconds, isLaunching: true }));
}

function nodeGroups() {
  const [servers, balancers, scalers] = ["server", "balancer", "scaler"]
    .map((mode) => [...launching(), ...answering()].filter((node) => mainMode(node) === mode));
  const silent = members().filter(isSilent);
  const ready = servers.filter((node) => node.state === "ready").length;
  const limits = [...new Set(balancers.map((node) => node.connections_max))];
  return [
    [silent, `${plural(silent.length, "node does", "nodes do")} not answer`],
    [servers, `${plural(servers.length, "server")}, ${ready === servers.length ? "all" : ready} ready`],
    [balancers, `${plural(balancers.length, "balancer")} · connections${limits.length === 1 && limits[0] ? `, of ${count(limits[0])}` : ""}`],
    [scalers, plural(scalers.length, "scaler")],
  ];
}

const nameOrder = new Intl.Collator("en", { numeric: true });
const urgency = (node) => nodeAlarm(node) ? 2 : Number(node.state !== "ready");
const troubleFirst = (one, other) => urgency(other) - urgency(one) || nameOrder.compare(one.node, other.node);

function nodeRows(node, columns) {
  const back = node.status === "failed" ? "crit-back" : isSilent(node) || nodeAlarm(node) ? "warn-back" : isOpened(node) && "chosen";
  const onclick = () => go({ node: isOpened(node) ? null : node.node });
  return [
    h("tr.opens", { key: `node ${node.node}`, class: back, onclick }, cells(columns, node)),
    isOpened(node) && h("tr.details", { key: `details ${node.node}` },
      h("td", { colspan: columns.length }, nodeDetails(node, columns.filter(([, kind]) => kind.includes("wide"))))),
  ];
}

export function nodesPanel() {
  const columns = nodeColumns();
  return panel("nodes", "Nodes", h("span.soft.wide", "a click shows a node’s last 24 hours and its actions"),
    table(columns, nodeGroups().map(([nodes, title], index) =>
      nodes.length > 0 && [groupRow(columns, index, title), nodes.sort(troubleFirst).map((node) => nodeRows(node, columns))])));
}
