// Requests to the admin port. The page polls the status, and those routes that its last drawing used.

import { lastNodeName, state, token, update } from "./store.js";

/// With this interval, a hundred pages send about 30 requests a second in all.
const STATUS_SECONDS = 4;
/// A node caches a scaler's answers for 10 seconds, and waits 5 seconds for one.
const CACHE_SECONDS = 10;
const GET_SECONDS_MAX = 8;
/// The admin port gives up after 30 seconds.
const POST_SECONDS_MAX = 35;
const RETRY_SECONDS = 30;
/// Browsers open six connections to a host. Slow routes must leave some for the status and actions.
const PENDING_MAX = 3;
const RESOURCES_MAX = 40;

const statusPoll = { due: 0, pending: false };
const resources = new Map();
const usedPaths = new Set();

const after = (seconds) => Date.now() + seconds * 1000;

/// Returns { data } or { error, reason }. A request with a body is a POST.
export async function request(path, body, bearer = token.value) {
  try {
    const response = await fetch(path, {
      method: body ? "POST" : "GET",
      body: JSON.stringify(body),
      headers: { ...(body && { "Content-Type": "application/json" }), ...(bearer && { Authorization: `Bearer ${bearer}` }) },
      signal: AbortSignal.timeout((body ? POST_SECONDS_MAX : GET_SECONDS_MAX) * 1000),
    });
    const data = await response.json();
    return response.ok ? { data } : { error: data.error ?? "unavailable", reason: data.reason };
  } catch {
    return { error: "unreachable", reason: "The node did not answer." };
  }
}

/// Returns the latest { data, error, reason } of a route, and has it refreshed every `seconds`. The
/// data remain after an error. A route that `followsChanges` is also refreshed when the cluster changes.
export function resource(path, seconds, followsChanges = false) {
  if (!resources.has(path)) resources.set(path, { due: 0 });
  usedPaths.add(path);
  return Object.assign(resources.get(path), { seconds, followsChanges });
}

/// Called before each drawing.
export function releaseResources() {
  for (const path of resources.keys()) {
    if (resources.size > RESOURCES_MAX && !usedPaths.has(path)) resources.delete(path);
  }
  usedPaths.clear();
}

/// Called after an action, to show its effect.
export function refresh() {
  statusPoll.due = 0;
  expireResources();
}

/// Until `cachedUntil`, an answer can be older than the change, so such a request is repeated.
function expireResources(all = false) {
  for (const entry of resources.values()) {
    if (all || entry.followsChanges || entry.error) Object.assign(entry, { due: 0, cachedUntil: after(CACHE_SECONDS) });
  }
}

/// Sends the requests that are due.
export function poll() {
  if (document.hidden || state.needsToken) return;
  const isDue = (entry) => !entry.pending && entry.due <= Date.now();
  if (isDue(statusPoll)) loadStatus();
  if (!state.status) return;
  const free = PENDING_MAX - [...resources.values()].filter((entry) => entry.pending).length;
  for (const path of [...usedPaths].filter((used) => isDue(resources.get(used))).slice(0, free)) loadResource(path);
}

const fingerprint = ({ view, quorum, servers, scaler, nodes }) => JSON.stringify([
  view?.number, quorum, servers, scaler?.acting, scaler?.policy, nodes.map((node) => node.status),
]);

async function loadStatus() {
  Object.assign(statusPoll, { pending: true, due: after(STATUS_SECONDS) });
  const { data, error } = await request("/v1/status");
  statusPoll.pending = false;
  if (!data) return update({ needsToken: error === "unauthorized" });
  if (state.status && fingerprint(state.status) !== fingerprint(data)) {
    expireResources(state.status.scaler?.acting !== data.scaler?.acting);
  }
  lastNodeName.set(data.self);
  update({ status: data, statusAt: Date.now() });
}

async function loadResource(path) {
  const entry = resources.get(path);
  const mayBeCached = Date.now() < entry.cachedUntil;
  Object.assign(entry, { pending: true, due: after(mayBeCached ? CACHE_SECONDS + 1 : entry.seconds) });
  Object.assign(entry, { pending: false, error: null }, await request(path));
  if (entry.error) entry.due = Math.min(entry.due, after(RETRY_SECONDS));
  update();
}
