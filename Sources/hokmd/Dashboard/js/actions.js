// What operators can do. Each action has a dialog that tells its consequences.

import { refresh, request } from "./api.js";
import { answering, hasMode, isLaunched, isOld, isSilent, members, moment, money, policyComparison, statusTime } from "./cluster.js";
import { field, menu, mustSignIn, openDialog } from "./dialog.js";
import { cut, h, text } from "./dom.js";
import { DAY, HOUR, comparison, count, known, minutes, plural, ratio } from "./format.js";
import { claimedName, state, update } from "./store.js";
import { icon } from "./widgets.js";

/// The node's limits.
const ANNOUNCEMENT_BYTES_MAX = 512;
const OPERATOR_BYTES_MAX = 64;

const OVERRIDE_ENDS = [["", "the policy file changes"], [HOUR, "in an hour"], [DAY, "in 24 hours"], [7 * DAY, "in 7 days"]];

const byteLength = (string) => new TextEncoder().encode(string).length;
const isOperatorName = (name) => name && byteLength(name) <= OPERATOR_BYTES_MAX;
const nameField = (value) => field(`Your name, for the audit log (at most ${OPERATOR_BYTES_MAX} bytes)`, "by", { value });
const currentNode = (node) => members().find((member) => member.node === node.node) ?? { ...node, status: "left" };

export const operatorName = () => state.status?.operator?.name ?? claimedName.value;

// Each obstacle is the reason why an action is not possible now, or null.

export function actionObstacle() {
  if (!state.status || isOld()) return "actions need an answer from this node";
  if (mustSignIn()) return "sign in at the top of the page first";
  return state.status.operator?.role === "look" ? "your token is read-only" : null;
}

const changeObstacle = () => actionObstacle() ?? (state.status.quorum ? null : "not possible without a majority of the voters");

export const scalerObstacle = (what) => changeObstacle() ?? (state.status.scaler?.acting ? null : `${what} needs an acting scaler`);
export const switchObstacle = () => scalerObstacle("a switch");

export const forgetObstacle = (node) =>
  changeObstacle() ?? (node.status === "failed" ? null : "only a failed node can be forgotten");

export function drainObstacle(node) {
  if (changeObstacle()) return changeObstacle();
  if (isSilent(node) || node.status === "left") return "only a node that answers can be drained";
  if (!hasMode(node, "server") && !hasMode(node, "balancer")) return "a scaler has nothing to drain";
  return node.state === "draining" ? "it is already draining" : null;
}

export const actionButton = (id, label, obstacle, onclick, kind) =>
  h("button", { id, class: kind, disabled: Boolean(obstacle), title: obstacle, onclick }, label);

/// Opens the dialog of an action. `describe` also returns the request's `payload` and an `obstacle`.
export function openAction(path, describe, initialValues) {
  openDialog((values) => {
    const { payload, obstacle, body, isValid = true, ...rest } = describe(values);
    const by = operatorName() || values.by?.trim();
    return {
      ...rest,
      body: [body, !operatorName() && nameField(), obstacle && h("p.warn", icon("warn"), obstacle)],
      note: by && ["Recorded as ", text(by)],
      isValid: isValid && !obstacle && (operatorName() || isOperatorName(by)),
      async submit() {
        const { data, error, reason } = await request(path, { ...payload, by });
        refresh();
        if (error === "unreachable") return `${reason} It may still have carried out the action.`;
        if (error) return reason ?? error;
        if (!operatorName()) claimedName.set(by);
        update({ done: data.done });
      },
    };
  }, initialValues);
}

export const askName = () => openDialog(({ by }) => ({
  title: "Change your name",
  body: nameField(claimedName.value),
  verb: "Save name",
  isValid: isOperatorName(by.trim()),
  submit: () => claimedName.set(by.trim()),
}), { by: claimedName.value });

export const askAnnounce = () => openAction("/v1/announce", ({ message = "" }) => {
  const left = ANNOUNCEMENT_BYTES_MAX - byteLength(message.trim());
  const readers = plural(state.status.players, "player");
  return {
    title: `Announce to ${readers}`,
    body: [
      field("Text", "message"),
      left < 0 ? h("p.crit", icon("crit"), `${plural(-left, "byte")} too long.`)
        : h("p.soft", `${left} of ${ANNOUNCEMENT_BYTES_MAX} bytes left. Shown once, above the table.`),
    ],
    verb: `Announce to ${readers}`,
    isValid: message.trim() && left >= 0,
    obstacle: actionObstacle(),
    payload: { text: message.trim() },
  };
});

export const askDrain = (chosen) => openAction("/v1/drain", () => {
  const node = currentNode(chosen);
  return {
    title: ["Drain ", text(node.node), "?"],
    body: drainConsequences(node).map((sentence) => h("p", sentence)),
    verb: ["Drain ", text(node.node)],
    obstacle: drainObstacle(node),
    payload: { node: node.node },
  };
});

function drainConsequences(node) {
  const mode = hasMode(node, "server") ? "server" : "balancer";
  const others = answering(mode).filter((other) => other.node !== node.node && other.state === "ready").length;
  const left = `Then ${plural(others, `${mode} is`, `${mode}s are`)} left`;
  if (mode === "balancer") return [`It closes its player port until it restarts, and asks its ${plural(node.connections, "connection")} to move.`, `${left}.`];
  const load = `Its ${plural(node.rooms, "room")} and ${plural(node.players, "player")}`;
  return [
    others ? `${load} move to other servers. The games continue.` : `${load} have no other server to move to.`,
    `${left}. ${replacement(node, others)}`,
  ];
}

function replacement(node, serversLeft) {
  const { wanted, min } = state.status.servers ?? {};
  if (!known(wanted)) return "No scaler replaces it.";
  // The minimum includes the servers that operators started, so it can fall with this one.
  if (wanted === min && !isLaunched(node)) return "The scaler starts another one only if the policy needs more.";
  return `The policy needs ${count(wanted)}, so the scaler ${serversLeft < wanted ? "starts another one" : "does not replace it"}.`;
}

export const askForget = (chosen) => openAction("/v1/forget", ({ typed = "" }) => {
  const node = currentNode(chosen);
  return {
    title: ["Forget ", text(node.node), "?"],
    body: [
      h("p", known(node.silent_seconds) && `It has not answered since ${moment(statusTime() - node.silent_seconds)}. `,
        "If it is still running, it must be restarted to rejoin."),
      field("Type its name", "typed", { autocapitalize: "none" }),
    ],
    verb: ["Forget ", text(node.node)],
    isValid: typed.trim() === node.node,
    obstacle: forgetObstacle(node),
    payload: { node: node.node },
  };
});

export const askSwitch = (proposed) => openAction("/v1/policy/switch", (values) => {
  const { policies, inForce } = policyComparison();
  const others = policies.filter((policy) => policy.switchable && !policy.in_force);
  const policy = others.find(({ name }) => name === values.policy) ?? others[0];
  if (!policy) return { title: "Switch policy", verb: "Switch", obstacle: "the scaler lists no other policy" };
  const factor = ratio(policy.cost, inForce?.cost);
  return {
    title: ["Let ", h("i", text(policy.label)), " decide?"],
    body: [
      h("p", known(policy.wanted_now)
        && `At the current load it needs ${plural(policy.wanted_now, "server")}; the policy in force needs ${count(state.status.servers?.wanted)}. `,
      known(factor) ? `Last week it would have cost ${money(policy.cost)}, ${comparison(factor)} the policy in force, with ${shortage(policy)}.`
        : "Its cost last week is not known."),
      menu("Policy", "policy", others.map(({ name, label }) => [name, cut(label)]), policy.name),
      menu("Until", "seconds", OVERRIDE_ENDS),
    ],
    verb: ["Switch to ", text(policy.name)],
    obstacle: switchObstacle(),
    payload: { policy: policy.name, until: values.seconds ? new Date((statusTime() + Number(values.seconds)) * 1000) : null },
  };
}, { policy: proposed });

export const shortage = (policy) => `${policy.short_minutes > 0 ? minutes(policy.short_minutes) : "no minute"} short of seats`;

export const askSwitchBack = (override) => openAction("/v1/policy/switch", () => ({
  title: "Go back to the policy file?",
  body: h("p", "Then ", h("i", text(override.replaces)), " decides again instead of ", h("i", text(override.policy)), "."),
  verb: "Back to the file",
  obstacle: switchObstacle(),
  payload: { policy: null },
}));
