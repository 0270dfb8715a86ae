// The running or the latest rollout, with both versions side by side, and its actions.

import { actionButton, openAction, scalerObstacle } from "../actions.js";
import { resource } from "../api.js";
import { moment, statusTime } from "../cluster.js";
import { field, menu } from "../dialog.js";
import { h, joined, text } from "../dom.js";
import { HOUR, count, latency, parseTime, percent, ratio } from "../format.js";
import { state } from "../store.js";
import { cells, clipped, icon, meter, nameList, panel, soft, table } from "../widgets.js";

const STRATEGIES = {
  rolling: "Servers are replaced one by one.",
  canary: "A growing share of new rooms goes to the new version.",
  "blue-green": "A second set of servers is started and checked, and then takes all rooms.",
};

const versionName = (version) => version ? text(version) : "the default version";
const rolloutObstacle = () => scalerObstacle("a rollout");

function rolloutAnswer() {
  if (!state.status?.scaler) return {};
  const entry = resource("/v1/rollout", 60, true);
  if (entry.data?.rollout?.active) Object.assign(entry, { seconds: 4, due: Math.min(entry.due, Date.now() + 4000) });
  return entry;
}

const askRollout = (usual) => openAction("/v1/rollout/start", ({ version = "", strategy }) => ({
  title: "Roll out a version",
  body: [
    field("Version, such as an image’s tag", "version", { autocapitalize: "none" }),
    menu("Strategy", "strategy", Object.keys(STRATEGIES).map((name) => [name, name]), strategy),
    h("p", STRATEGIES[strategy], " Players stay connected. A version that does worse than the old one is rolled back."),
  ],
  verb: ["Roll out ", text(version.trim())],
  isValid: version.trim(),
  obstacle: rolloutObstacle(),
  payload: { version: version.trim(), strategy },
}), { strategy: usual });

function rolloutButtons({ version, from, active, paused, phase }) {
  const button = (verb, ...effect) => actionButton(`rollout-${verb.toLowerCase()}`, `${verb}…`, rolloutObstacle(),
    () => openAction(`/v1/rollout/${verb.toLowerCase()}`, () => ({
      title: [`${verb} the rollout of `, text(version), "?"], body: h("p", effect), verb: `${verb} the rollout`, obstacle: rolloutObstacle(),
    })));
  const isForward = !phase.endsWith("-back");
  return [
    active && (paused ? button("Resume", "It continues at its current step.") : isForward && button("Pause", "It stays at its current step.")),
    isForward && button("Undo", "All rooms go back to ", versionName(from), ". Players stay connected."),
  ];
}

const ROLLOUT_COLUMNS = [
  ["Version", "", (side) => [clipped(side.version ?? "default"), h("span.soft.wide", ` ${side.age}`)]],
  ["Servers", "number", (side) => [count(side.servers), side.starting > 0 && soft(` + ${count(side.starting)}`)]],
  ["Rooms", "gap", (side) => [h("span.wide", meter(side.part)), count(side.rooms)]],
  ["Requests", "number wide", (side) => count(side.requests)],
  ["Errors", "number", (side) => percent(ratio(side.errors, side.requests), 2)],
  ["Response time", "number", (side) => latency(side.response_seconds)],
  ["Crashes", "number", (side) => count(side.crashes)],
];

function rolloutProgress(rollout) {
  const { active, paused, failed, phase, step, steps, share, unmanaged } = rollout;
  const row = (age, version) => h("tr", cells(ROLLOUT_COLUMNS,
    { ...rollout[age], age, version, part: ratio(rollout[age].rooms, rollout.old.rooms + rollout.new.rooms) }));
  const word = paused ? "Paused" : phase.replace("-", " ").replace(/^./, (letter) => letter.toUpperCase());
  return h("div.columns.rollout",
    h("div",
      h("p", icon(failed ? "warn" : phase === "completed" ? "good" : "deploy"), h("b", text(word), ": "), text(rollout.text)),
      active && steps > 1 && phase !== "rolling-back" && h("p", `Step ${count(step)} of ${count(steps)}`,
        share > 0 && `: ${percent(share)} of new rooms`, meter(share ?? ratio(step, steps))),
      unmanaged.length > 0 && h("p.foot", "Not launched by the scaler, so not replaced: ", nameList(unmanaged))),
    active && table(ROLLOUT_COLUMNS, [row("old", rollout.from), row("new", rollout.version)]));
}

/// The overview has the panel only until an hour after a rollout.
export function rolloutPanel() {
  const { data, error } = rolloutAnswer();
  const rollout = data?.rollout;
  const isRecent = rollout?.active || statusTime() - parseTime(rollout?.since) < HOUR;
  if (!data || (!isRecent && state.place.tab !== "scaling")) return null;
  const facts = rollout
    ? [["from ", versionName(rollout.from)], text(rollout.strategy),
      [`started ${moment(parseTime(rollout.started_at))}`, rollout.by && [" by ", text(rollout.by)]]]
    : ["none so far", ["new servers get ", versionName(data.version)]];
  return panel("rollout", ["Rollout", rollout && [" of ", text(rollout.version)]],
    [soft(joined(facts)), h("div.row.end", rollout && rolloutButtons(rollout),
      !rollout?.active && actionButton("rollout-start", "Roll out…", rolloutObstacle(), () => askRollout(data.strategy)))],
    error && h("p.warn", icon("warn"), "The scaler does not answer. This is its last report."),
    rollout && rolloutProgress(rollout));
}
