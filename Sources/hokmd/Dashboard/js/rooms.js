// The dialogs that tell what happened in a room, and which rooms a failure has interrupted.

import { resource } from "./api.js";
import { field, openDialog } from "./dialog.js";
import { h, joined, text } from "./dom.js";
import { exactClock, fullDate, midnight, parseTime, plural } from "./format.js";
import { icon, nameList, soft } from "./widgets.js";

const REFRESH_SECONDS = 10;
const ROOMS_SHOWN_MAX = 300;
const FAULTS = { cluster: { mark: "crit", label: "Server side. " }, player: { mark: "warn", label: "Player's side. " } };

/** @typedef {{ data?: any, error?: string | null, reason?: string }} Answer */

/** @param {Answer} answer */
const noAnswer = ({ error, reason }) => h("p", { class: error ? "crit" : "soft" }, error ? text(reason) : "Asking the nodes…");

/** @param {string[]} missing */
const missingNote = (missing) => missing.length > 0 && ["The events of ", nameList(missing), " are missing."];

/** @param {{ code: string }} values */
function roomStory({ code }) {
  const answer = resource(`/v1/rooms/${encodeURIComponent(code)}?timeline=true`, REFRESH_SECONDS);
  const { room, phase, owner, paused, timeline } = answer.data ?? {};
  /** @type {any[]} */
  const events = timeline?.events ?? [];
  const rows = events.map((event, index) => {
    const time = parseTime(event.at);
    const fault = FAULTS[/** @type {keyof FAULTS} */ (event.fault)];
    return [
      midnight(time) !== midnight(parseTime(events[index - 1]?.at)) && h("li.day", fullDate(time)),
      h("li", h("time.soft", exactClock(time)), fault ? icon(fault.mark) : h("span"),
        h("span", fault && h("b", fault.label), text(event.text), soft(" ", text(event.node)))),
    ];
  });
  return {
    title: ["Room ", text(room ?? code)],
    body: timeline
      ? [h("p.soft", phase === "ended" ? "It has ended." : ["It runs on ", text(owner), "."]),
        paused && h("p.crit", "It is paused: ", text(paused), "."), h("ul.events", rows)]
      : noAnswer(answer),
    note: missingNote(timeline?.missing ?? []),
  };
}

/** @param {{ at: string }} values */
function interruptedRooms({ at }) {
  const answer = resource(`/v1/interruptions?at=${encodeURIComponent(at)}`, REFRESH_SECONDS);
  /** @type {string[]} */
  const rooms = answer.data?.rooms ?? [];
  const links = rooms.slice(0, ROOMS_SHOWN_MAX).map((code) =>
    h("button.link", { type: "button", value: code, onclick: () => openDialog(roomStory, { code }) }, text(code)));
  return {
    title: `Rooms that were interrupted at ${exactClock(parseTime(at))}`,
    body: !answer.data ? noAnswer(answer)
      : h("p.rooms", joined(links, " "), rooms.length === 0 && "No node has an event of such a room.",
        rooms.length > links.length && ` and ${plural(rooms.length - links.length, "further room")}`),
    note: missingNote(answer.data?.missing ?? []),
  };
}

/** @param {{ code?: string }} values */
const roomQuestion = ({ code = "" }) => ({
  title: "Find a room",
  body: field("Its code, or the ID of a match", "code"),
  note: "A player finds the code in the table's menu.",
  verb: "Find",
  isValid: code.trim(),
  submit: () => openDialog(roomStory, { code: code.trim() }),
});

export const searchButton = () => h("button", { id: "find-room", onclick: () => openDialog(roomQuestion) }, "Find a room…");

/** @param {{ at: string }} failure an event of the kind `failure` */
export const roomsLink = ({ at }) => h("button.link.rooms", { onclick: () => openDialog(interruptedRooms, { at }) }, "Rooms");
