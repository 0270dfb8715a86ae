// A node that is opened in the table: its last 24 hours and its actions.

import { actionButton, askDrain, askForget, drainObstacle, forgetObstacle } from "../actions.js";
import { resource } from "../api.js";
import { hasMode, isLaunched, isSilent, moment, statusTime } from "../cluster.js";
import { h, joined, text } from "../dom.js";
import { HOUR, byteRate, count, known, latency, mebibytes, percent } from "../format.js";
import { absence } from "../history.js";
import { series, trend } from "../plot.js";
import { state } from "../store.js";
import { nameList, pairs, soft } from "../widgets.js";

function nodeTrends(node) {
  const range = node.uptime_seconds < HOUR ? "live" : "24h";
  const answer = resource(`/v1/nodes/${encodeURIComponent(node.node)}/history?range=${range}`, 60);
  const chart = (title, name, format, top) => trend(title, format(node[name]), series(answer.data, answer.data?.[name]), null, { top });
  const isServer = hasMode(node, "server");
  return h("div",
    h("div.trends",
      isServer ? chart("Players", "players", count)
        : hasMode(node, "balancer") ? chart("Connections", "connections", count) : chart("Network in", "network_in", byteRate),
      chart("CPU", "cpu", percent, 1),
      isServer ? chart("Response time, p99", "commit_p99_seconds", latency) : chart("Memory", "memory_bytes", mebibytes),
      chart("Network out", "network_out", byteRate)),
    absence(answer, "node's charts"));
}

/// `columns` are those of the table that a phone hides.
export function nodeDetails(node, columns) {
  const [noDrain, noForget] = [drainObstacle(node), forgetObstacle(node)];
  return [
    !isSilent(node) && [nodeTrends(node), h("div.phone", pairs(columns.map(([title, , content]) => [title, content(node)])))],
    h("div.row", { key: "actions" },
      actionButton("drain", "Drain…", noDrain, () => askDrain(node)),
      actionButton("forget", "Forget…", noForget, () => askForget(node)),
      soft(joined([
        ...new Set([noDrain, noForget]),
        [nameList(node.modes), state.status.view?.voters.includes(node.node) && ", voter"],
        ["version ", text(node.version)],
        known(node.uptime_seconds) && `started ${moment(statusTime() - node.uptime_seconds)}${isLaunched(node) ? " by the scaler" : ""}`,
      ]))),
  ];
}
