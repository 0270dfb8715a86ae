// Invitation links: `/?room=CODE` or `/#CODE`. Codes are in Crockford base32, which tolerates
// characters that people confuse.
//
// A friends' table also has `&table=LINK`: a secret that begins with the code, and outlasts the room. A *place* is
// that link where the page knows it, and otherwise the code.

import { asciiDigits } from "./i18n.js";
import { base, site } from "./site.js";

/** @typedef {{target?: number, turn_seconds?: number, players?: number, no_trump?: boolean, redeal?: boolean, bots?: string}} LinkOptions */

const CODE_LENGTH = 6;
const CODE = /^[0-9A-HJKMNP-TV-Z]{6}$/, LINK = /^[0-9A-HJKMNP-TV-Z]{18}$/;
// The options with which a table opens again: the default, and the form of the other values.
const OPTIONS = {
  target: [7, /^([1-9]|1\d|2[0-5])$/], turn_seconds: [30, /^(\d|[1-9]\d|[12]\d\d|300)$/], players: [4, /^[23]$/],
  no_trump: [false, /^true$/], redeal: [false, /^true$/], bots: ["normal", /^(easy|strong)$/],
};

export const isTableLink = (place) => typeof place === "string" && LINK.test(place);
export const codeOf = (place) => place.slice(0, CODE_LENGTH);
/// Returns the fields of a `join` or a `watch`.
export const placeFields = (place) => ({ room: codeOf(place), ...(isTableLink(place) && { table: place }) });
/// Whether a stored seat is at that place.
export const isSeatAt = (seat, place) => Boolean(seat && place) && [seat.room, seat.kept?.table].includes(place);

/** @returns {LinkOptions} those of `values` that are valid and differ from their defaults */
export const readOptions = (values) => Object.fromEntries(Object.entries(OPTIONS)
  .filter(([name, [usual, form]]) => form.test(values[name]) && String(values[name]) !== String(usual))
  .map(([name]) => [name, name === "bots" ? String(values[name]) : JSON.parse(values[name])]));

export const optionsOf = (state) => readOptions({ ...state.options, bots: state.notes.bots });
export const optionsInText = (text) => readOptions(Object.fromEntries([...text.matchAll(/[?&](\w+)=(\w+)/g)].map((found) => found.slice(1))));

/// Returns the room code that `text` contains, or null.
export function readCode(text) {
  const code = asciiDigits(String(text ?? "")).toUpperCase().replace(/[\s\u200e\u200f\u2066-\u2069-]/g, "")
    .replace(/O/g, "0").replace(/[IL]/g, "1");
  return CODE.test(code) ? code : null;
}

export const readPlace = (text) => (isTableLink(text) ? text : readCode(text));

const linkInText = (text) => /[?&](?:table|room)=([0-9A-HJKMNP-TV-Z]{18})\b/.exec(text)?.[1] ?? null;

export const roomInAddress = ({ search, hash }) =>
  linkInText(search) ?? readCode(new URLSearchParams(search).get("room")) ?? readCode(hash.slice(1));

const INVITATION = site.invitation ?? `${location.origin}${base}?room={room}`;

/// Returns the page's address at a table.
export const addressOf = (state) =>
  `${base}?${new URLSearchParams({ room: state.room, ...(state.table && { table: state.table, ...optionsOf(state) }) })}`;

export const linkTo = (state) =>
  site.invitation?.replaceAll("{room}", state.room).replaceAll("{table}", state.table ?? state.room) ?? location.origin + addressOf(state);

/// Returns the place of an invitation link within a chat message, or null.
export function roomInText(text) {
  const after = text.split(INVITATION.split(/\{room\}|\{table\}/)[0])[1] ?? "";
  const found = /^([0-9A-Za-z]{6}|\w{18})\b/.exec(after) ?? /[?&]room=([0-9A-Za-z]{6})\b/.exec(text);
  return linkInText(text) ?? (found ? readPlace(found[1]) : null);
}

/// Returns the place in what a player typed or pasted: a code, a link, or a message with a link.
export const roomInInput = (text) =>
  readPlace(text) ?? roomInText(text) ?? readCode(/\/#([0-9A-Za-z]{6})\b/.exec(text)?.[1]);

/// Shares the link through the system's share dialog or copies it to the clipboard. Resolves to
/// "shared", "copied", "cancelled" or "none". Browsers offer neither way over plain HTTP.
export async function share(state, title, text, onlyCopy) {
  const url = linkTo(state);
  if (!onlyCopy && navigator.share && matchMedia("(pointer: coarse)").matches) {
    try {
      await navigator.share({ title, text, url });
      return "shared";
    } catch (error) {
      if (error.name === "AbortError") return "cancelled";
    }
  }
  try { await navigator.clipboard.writeText(text && !onlyCopy ? `${text}\n${url}` : url); return "copied"; } catch { return "none"; }
}
