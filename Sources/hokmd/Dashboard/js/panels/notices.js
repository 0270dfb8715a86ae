// Notices for the page's special states: old metrics, no players, no scaler, and a finished action.

import { addresses, answering, hasAlarm, hasMode, isOld, members, moment, statusAge, statusTime } from "../cluster.js";
import { h, joined, text } from "../dom.js";
import { duration, exactClock, parseTime, plural } from "../format.js";
import { chosenHistory } from "../history.js";
import { state, update } from "../store.js";
import { icon } from "../widgets.js";

const OTHER_NODES_MAX = 4;

/// An address on all interfaces is reached at the host of the member's gossip address.
const reachable = (address, member) => address.replace(/^(0\.0\.0\.0|\[::\])(?=:)/, () => member.gossip.replace(/:\d+$/, ""));

function adminLink(name, member) {
  const address = member?.admin && reachable(member.admin, member);
  return /^[\w.:[\]-]+:\d+$/.test(address) ? h("a", { href: `//${address}/` }, text(name)) : text(name);
}

export function oldNotice() {
  // The addresses must be loaded while the node still answers.
  const listed = addresses();
  if (!isOld()) return null;
  const others = answering().filter((node) => node.node !== state.status.self)
    .sort((one, other) => hasMode(one, "server") - hasMode(other, "server")).slice(0, OTHER_NODES_MAX)
    .map(({ node }) => adminLink(node, listed.find((member) => member.node === node)));
  return h("p.notice.warn-back", { id: "old" }, icon("warn"),
    // A screen reader should not announce each second.
    h("b", text(state.status.self), " has not answered", h("span", { "aria-hidden": "true" }, ` for ${duration(statusAge())}`), "."),
    ` These metrics are from ${exactClock(statusTime())}.`,
    others.length > 0 && [" Try another node: ", joined(others, ", "), "."]);
}

export const doneNotice = () => state.done && h("div.box.done.row", { id: "done" },
  h("span", icon("good"), text(state.done)), h("button", { onclick: () => update({ done: null }) }, "Close"));

export function emptyNotice() {
  const { status } = state;
  if (!status?.quorum || status.players || status.rooms.total || status.connections) return null;
  const doors = addresses().filter((member) => member.players && member.status === "alive" && hasMode(member, "balancer") && member.state !== "draining")
    // Gossip has only the port. The node itself also has the interface.
    .map((member) => [h("code", text(reachable(member.node === status.self && status.addresses.players || member.players, member))), " (", text(member.node), ")"]);
  return h("p.box", { id: "empty" }, h("b", "No player is connected."),
    ` ${plural(status.servers?.ready, "server is", "servers are")} ready. `,
    doors.length > 0 && ["Players connect to ", joined(doors, ", "), "."],
    !answering("balancer").length && "Players need a balancer to connect to.");
}

export function scalerNotice() {
  const { data, error, reason } = chosenHistory();
  const { status } = state;
  if (!error || error === "unreachable") return null;
  const box = (...content) => h("p.box", { id: "no-scaler" }, content);
  if (!data && !hasAlarm("no_scaler") && !members().some((node) => hasMode(node, "scaler"))) {
    return box(h("b", "No scaler runs in this cluster,"), " so there is no history beyond the last hour, no cost and no scaling. ",
      h("code", "hokmd --mode scaler --join ", text(status.addresses.gossip?.replace(/^0\.0\.0\.0/, "HOST"))));
  }
  const since = parseTime(status.alarms.find((alarm) => alarm.name === "no_scaler")?.since);
  return box(h("b", since ? `No scaler has answered since ${moment(since)}.` : "No scaler answers."),
    data ? " The chart continues with what " : " The chart shows the last hour that ", text(status.self), " measured itself. ",
    status.scaler?.acting ? ["Reason: ", text(reason)] : "Servers stay as they are.");
}
