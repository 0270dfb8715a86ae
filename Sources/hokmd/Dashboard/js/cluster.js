// Facts about the cluster that several panels need.

import { resource } from "./api.js";
import { amount, clock, date, midnight, parseTime } from "./format.js";
import { state } from "./store.js";

const OLD_SECONDS = 10;

/// The time of the status by the node's clock. The browser's clock may be wrong.
export const statusTime = () => parseTime(state.status?.now) || state.statusAt / 1000;
export const statusAge = () => Math.floor((Date.now() - state.statusAt) / 1000);
export const isOld = () => Boolean(state.status) && Date.now() - Math.max(state.statusAt, state.askingSince) > OLD_SECONDS * 1000;

/// A time of day, with its date unless it is today.
export const moment = (time) => midnight(time) === midnight(statusTime()) ? clock(time) : `${date(time)} ${clock(time)}`;

export const members = () => state.status?.nodes.filter((node) => node.status !== "left") ?? [];
export const isSilent = (node) => ["suspect", "failed"].includes(node.status);
export const hasMode = (node, mode) => node.modes.includes(mode);
export const answering = (mode) => members().filter((node) => !isSilent(node) && (!mode || hasMode(node, mode)));
export const distinct = (field) => [...new Set(members().map((node) => node[field]))];
export const hasAlarm = (name) => state.status.alarms.some((alarm) => alarm.name === name);

export const addresses = () => resource("/v1/members", 300, true).data?.members ?? [];
export const costs = () => resource("/v1/costs", 300);
export const scaling = () => resource("/v1/scaling?changes=1", 60, true);
export const isLaunched = (node) => scaling().data?.instances.some((instance) => instance.node === node.node);

/// The scaler's comparison of policies, with the policy in force and a lookup by name.
export function policyComparison() {
  const isShown = state.place.tab === "scaling";
  const entry = resource("/v1/policies", isShown ? 60 : 300, isShown);
  const policies = entry.data?.policies ?? [];
  return {
    ...entry, policies,
    inForce: policies.find((policy) => policy.in_force),
    named: (name) => policies.find((policy) => policy.name === name),
  };
}

export const money = (value, digits = 2) => amount(value, state.status?.cost?.currency ?? costs().data?.currency, digits);
/// Without decimals if there are none, as for a budget.
export const roundMoney = (value) => money(value, Number.isInteger(value) ? 0 : 2);
