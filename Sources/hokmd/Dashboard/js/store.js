// The page's state. Panels read it, and every change draws the page again.

import { DAY, HOUR } from "./format.js";

export const TABS = {
  overview: { label: "Overview", range: "24h" },
  scaling: { label: "Scaling and cost", range: "7d" },
};

/// `refresh` is the time between two requests, in seconds.
export const RANGES = {
  live: { label: "Live", period: "last hour", seconds: HOUR, refresh: 15 },
  "24h": { label: "24 h", period: "last 24 h", seconds: DAY, refresh: 60 },
  "7d": { label: "7 d", period: "last 7 days", seconds: 7 * DAY, refresh: 120 },
  "35d": { label: "35 d", period: "last 35 days", seconds: 35 * DAY, refresh: 300 },
};

export const state = {
  /// The latest answer to /v1/status, and its arrival by the browser's clock, in milliseconds.
  status: null,
  statusAt: Date.now(),
  /// When the page began to ask: at its start, or when it became visible again.
  askingSince: Date.now(),
  /// What the address says: tab, range, kind (of events), node (opened), policy (drawn), before.
  place: {},
  /// The width in pixels of each chart, by its id.
  widths: {},
  /// The time that the pointer or the arrow keys select in the chart.
  cursor: null,
  /// How many events the list shows unfolded; 0 while it is folded.
  eventsShown: 0,
  /// The time of the decision whose evidence is shown.
  evidence: null,
  dialog: null,
  needsToken: false,
  /// The node's confirmation of the last action.
  done: null,
};

export const changes = new EventTarget();

export function update(values) {
  Object.assign(state, values);
  changes.dispatchEvent(new Event("change"));
}

/// Reads the address, such as #scaling?range=35d. A reload or a shared link shows the same view.
export function readPlace() {
  const [name, query] = location.hash.slice(1).split("?");
  const place = { ...Object.fromEntries(new URLSearchParams(query)), tab: Object.hasOwn(TABS, name) ? name : "overview" };
  if (!Object.hasOwn(RANGES, place.range)) delete place.range;
  update({ place, cursor: null, eventsShown: 0 });
}

/// Changes parts of the address. A null value removes its part.
export function go(values) {
  const { tab, ...rest } = { ...state.place, ...values };
  const query = String(new URLSearchParams(Object.entries(rest).filter(([, value]) => value)));
  window.history.replaceState(null, "", `#${tab}${query && "?"}${query}`);
  readPlace();
}

/// A string in the browser's storage. If the browser forbids storage, it lasts until a reload.
function stored(storage, key) {
  const attempt = (use) => {
    try { return use(window[storage]); } catch { return null; }
  };
  return {
    value: attempt((store) => store.getItem(key)) ?? "",
    set(value) {
      if (value !== this.value) attempt((store) => store.setItem(key, value));
      this.value = value;
    },
  };
}

export const token = stored("sessionStorage", "token");
export const claimedName = stored("localStorage", "operator");
export const lastNodeName = stored("localStorage", "node");
