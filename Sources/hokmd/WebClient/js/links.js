// Invitation links: `/?room=CODE` or `/#CODE`. Codes are in Crockford base32, which tolerates
// characters that people confuse.

import { asciiDigits } from "./i18n.js";
import { base, site } from "./site.js";

const CODE = /^[0-9A-HJKMNP-TV-Z]{6}$/;

/// Returns the room code that `text` contains, or null.
export function readCode(text) {
  const code = asciiDigits(String(text ?? "")).toUpperCase().replace(/[\s\u200e\u200f\u2066-\u2069-]/g, "")
    .replace(/O/g, "0").replace(/[IL]/g, "1");
  return CODE.test(code) ? code : null;
}

export const roomInAddress = ({ search, hash }) =>
  readCode(new URLSearchParams(search).get("room")) ?? readCode(hash.slice(1));

const INVITATION = site.invitation ?? `${location.origin}${base}?room={room}`;

export const linkTo = (room) => INVITATION.replaceAll("{room}", room);

/// Returns the room code of an invitation link within a chat message, or null.
export function roomInText(text) {
  const after = text.split(INVITATION.split("{room}")[0])[1] ?? "";
  const found = /^([0-9A-Za-z]{6})\b/.exec(after) ?? /[?&]room=([0-9A-Za-z]{6})\b/.exec(text);
  return found ? readCode(found[1]) : null;
}

/// Returns the room code in what a player typed or pasted: a code, a link, or a message with a link.
export const roomInInput = (text) =>
  readCode(text) ?? roomInText(text) ?? readCode(/\/#([0-9A-Za-z]{6})\b/.exec(text)?.[1]);

/// Shares the link through the system's share dialog or copies it to the clipboard. Resolves to
/// "shared", "copied", "cancelled" or "none". Browsers offer neither way over plain HTTP.
export async function share(room, title, text, onlyCopy) {
  const url = linkTo(room);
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
