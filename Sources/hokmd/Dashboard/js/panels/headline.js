// The answer to "is anything wrong?": a headline from the worst alarm, and the alarms.

import { answering, distinct, isOld, members, moment, statusAge } from "../cluster.js";
import { cut, h, joined, text } from "../dom.js";
import { count, duration, known, parseTime, plural } from "../format.js";
import { chosenHistory } from "../history.js";
import { lastNodeName, state } from "../store.js";
import { icon, nameList, soft } from "../widgets.js";

const PATIENCE_SECONDS = 2;

const SEVERITIES = {
  critical: { tone: "crit", word: "Critical", title: "Players are affected" },
  warning: { tone: "warn", word: "Warning", title: "Needs attention" },
  info: { tone: "info", word: "Info" },
};

const severityOf = (alarm) => SEVERITIES[alarm.severity] ?? SEVERITIES.warning;
const alarmCount = (severity) => state.status.alarms.filter((alarm) => severityOf(alarm) === severity).length;

export function verdict() {
  if (isOld()) return { tone: "warn", title: "No current metrics" };
  return [SEVERITIES.critical, SEVERITIES.warning].find(alarmCount) ?? { tone: "good", title: "Everything works" };
}

export const headlineRow = (title, facts, ...controls) =>
  h("div.verdict", { id: "headline" }, h("h1", { "aria-live": "polite" }, title), soft(joined(facts)), controls);

export const loadingHeadline = () => headlineRow("Loading", [
  !state.needsToken && statusAge() >= PATIENCE_SECONDS
    && ["Waiting for ", text(lastNodeName.value || location.host), `, ${duration(statusAge())}`],
]);

export function headline() {
  if (!state.status) return loadingHeadline();
  const { view, last_alarm: last, ready, self, unready_reason: reason } = state.status;
  const { tone, title } = verdict();
  const [critical, warnings] = [SEVERITIES.critical, SEVERITIES.warning].map(alarmCount);
  const [all, alive, versions, zones] = [members(), answering(), distinct("version"), distinct("zone")];
  return headlineRow([icon(tone), title], [
    critical + warnings > 0 && joined([critical && `${critical} critical`, warnings && plural(warnings, "warning")], ", "),
    alive.length < all.length && `${alive.length} of ${all.length} nodes answer`,
    view && `${alive.filter((node) => view.voters.includes(node.node)).length} of ${plural(view.voters.length, "voter")} reachable`,
    view && `view ${count(view.number)}`,
    versions.length > 1 ? ["versions ", nameList(versions.sort())]
      : [text(state.status.version), all.length > 1 && ` on all ${all.length} nodes`],
    zones.length === 1 && zones[0] && ["zone ", text(zones[0])],
    !ready && [text(self), " is not ready: ", text(reason)],
    tone === "good" && last && `last alarm ${moment(parseTime(last.since))}, over after ${duration(last.seconds)}`,
  ]);
}

/// A standby scaler answers in place of one that is out of reach.
function standbyInfo() {
  const { data, error } = chosenHistory();
  const isInReach = !error && answering("scaler").some(({ node }) => node === data?.source);
  if (!isInReach || state.place.range === "live" || state.status.scaler?.acting) return [];
  return [{ name: "history_source", severity: "info", summary: `History comes from ${data.source}, which is not the acting scaler`, todo: "Nothing to do" }];
}

/// A text as a sentence. A node's name keeps its case, and backticks mark commands.
function sentence(words) {
  const isName = members().some(({ node }) => words.startsWith(node));
  const whole = (isName ? words : words.replace(/^./, (letter) => letter.toUpperCase())).replace(/\.?$/, ".");
  return cut(whole).split("`").map((part, index) => index % 2 ? h("code", text(part)) : text(part));
}

function alarmRow(alarm) {
  const { tone, word } = severityOf(alarm);
  const since = parseTime(alarm.since);
  return h("li", { class: `${tone}-back`, key: alarm.name },
    h("b", { class: tone }, icon(tone), word),
    h("span", h("b", sentence(alarm.summary)), " ", soft(alarm.todo && sentence(alarm.todo), " ",
      alarm.name === "no_quorum" && "Rooms continue if both of their servers still answer. Announcements also work.")),
    h("span.number", known(since) && soft(`since ${moment(since)}, ${duration(alarm.age_seconds)} `), h("code", text(alarm.name))));
}

export function alarmList() {
  const alarms = state.status ? [...state.status.alarms, ...standbyInfo()] : [];
  return alarms.length > 0 && h("ul.alarms", { id: "alarms", "aria-label": "Alarms" }, alarms.map(alarmRow));
}
