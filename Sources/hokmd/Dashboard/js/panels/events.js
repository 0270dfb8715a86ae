// The list of events, as sentences with their authors.

import { actionButton, actionObstacle, askAnnounce } from "../actions.js";
import { moment, statusTime } from "../cluster.js";
import { h, text } from "../dom.js";
import { clock, fullDate, midnight, parseTime, plural } from "../format.js";
import { absence, shownEvents, shownRange } from "../history.js";
import { roomsLink, searchButton } from "../rooms.js";
import { RANGES, go, state, update } from "../store.js";
import { choice, icon, panel, soft } from "../widgets.js";

export const EVENT_KINDS = {
  scaling: { label: "Scaling" }, failure: { label: "Failures" }, deploy: { label: "Deploys" }, operator: { label: "Operators" },
};

/// The folded list has so many events, and so many scalings among them.
const FOLDED_EVENTS = 10;
const FOLDED_SCALINGS = 4;
const EVENTS_PER_CLICK = 50;

function eventRow(event, index, events) {
  const until = parseTime(event.until);
  return [
    midnight(event.time) !== midnight(events[index - 1]?.time ?? statusTime()) && h("li.day", fullDate(event.time)),
    h("li", h("time.soft", clock(event.time)), icon(event.mark),
      h("span", text(event.text), until - event.time >= 60 && `, the last at ${clock(until)}`,
        event.by && soft(" by ", text(event.by), event.claimed && " (claimed)"),
        event.kind === "failure" && [soft(" · "), roomsLink(event)])),
  ];
}

function foldNote(hidden) {
  const show = (label, eventsShown) => h("button.link", { id: "fold", onclick: () => update({ eventsShown }) }, label);
  if (!hidden.length) return state.eventsShown > 0 && h("p.foot", show("Show fewer", 0));
  const noun = hidden.every((event) => event.kind === "scaling") ? "scaling" : "event";
  return h("p.foot", `${plural(hidden.length, noun)} since ${moment(hidden.at(-1).time)} ${hidden.length > 1 ? "are" : "is"} hidden. `,
    show(hidden.length > EVENTS_PER_CLICK ? "Show more" : "Show all", (state.eventsShown || FOLDED_EVENTS) + EVENTS_PER_CLICK));
}

export function eventsPanel() {
  const answer = shownEvents();
  const kind = state.place.kind ?? "";
  const events = answer.events.filter((event) => !kind || event.kind === kind);
  const repeated = new Set(kind || state.eventsShown ? [] : events.filter((event) => event.kind === "scaling").slice(FOLDED_SCALINGS));
  const shown = events.filter((event) => !repeated.has(event)).slice(0, state.eventsShown || FOLDED_EVENTS);
  const head = [
    searchButton(),
    actionButton("announce-phone", "Announce…", actionObstacle(), askAnnounce, "phone end"),
    choice("filters", "Kind of events", { "": { label: "All" }, ...EVENT_KINDS }, kind, (chosen) => go({ kind: chosen })),
  ];
  return panel("events", "Events", head,
    h("ul.events", shown.map(eventRow)),
    foldNote(events.filter((event) => !shown.includes(event))),
    answer.data && !events.length && h("p.foot", `None in the ${RANGES[shownRange()].period}.`),
    answer.data?.omitted > 0 && h("p.foot", `The scaler left out ${plural(answer.data.omitted, "older event")}.`),
    absence(answer, "events"));
}
