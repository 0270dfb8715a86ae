// Stores the page's data in the browser. The seat's token is stored per tab, so that several tabs
// can sit at one table. A copy remains after the browser is closed, and the lobby offers to resume
// that seat. If the storage is blocked or full, the tab's history keeps the data instead.

import { itemsInHistory, keepInHistory } from "./history.js";
import { preferred } from "./i18n.js";
import { base } from "./site.js";
import { summary } from "./state.js";

const SEAT = "hokm.seat";
const GONE = "hokm.gone";
const SEEN = "hokm.seen";
const SETTINGS = "hokm.settings";
const NAME = "hokm.name";
const KEY = "hokm.key";
const VISIT = "hokm.visit";
const TOKEN = "hokm.token", SITE = "hokm.site";
const TABLES = "hokm.tables", REPLAYS = "hokm.replays", MUTED = "hokm.muted";
const MUTED_MOST = 500;
const SEAT_LASTS = 12 * 3600 * 1000;
const SPARE_TIME_STEP = 600 * 1000;

let owner = "";

/** Each signed-in user has seats, tables and a key of their own. `user` is null for a guest. */
export function selectUser(user) { owner = user ? `:${user.id}` : ""; }

// Servers below different paths of one origin share the storage, but no seats.
const place = base === "/" ? "" : base;
const itemOf = (key) => ([SEAT, GONE, SEEN, KEY, TABLES, REPLAYS, MUTED].includes(key) ? key + place + owner : key === TOKEN ? key + place : key);

const spareNameOf = (store, key) => `${store === tab ? "tab" : "browser"} ${itemOf(key)}`;

function read(store, key) {
  // A full storage may still have an older value.
  const spare = itemsInHistory()[spareNameOf(store, key)];
  try { return spare ?? JSON.parse(store().getItem(itemOf(key))); } catch { return null; }
}

/** If the storage refuses `value`, the history gets `spare`, which must change rarely, and the result is false. */
function write(store, key, value, spare = value) {
  const items = itemsInHistory();
  let isRefused = false;
  try {
    if (value === null) store().removeItem(itemOf(key));
    else store().setItem(itemOf(key), JSON.stringify(value));
  } catch { isRefused = true; }
  keepInHistory({ ...items, [spareNameOf(store, key)]: (isRefused ? spare : null) ?? undefined });
  return !isRefused;
}

const tab = () => sessionStorage;
const browser = () => localStorage;

/// Returns `{ token, room, seat, kept }` of this tab, or null. A watcher has no token.
export const seatOfTab = () => read(tab, SEAT);

function recent(key, now) {
  const seat = read(browser, key);
  return seat && now - seat.at < SEAT_LASTS ? seat : null;
}

/// Returns the last seat that a tab of this browser had, or null.
export const seatOfBrowser = (now = Date.now()) => recent(SEAT, now);

/** Returns `{ room, seat, kept }` of the last table that a tab of this browser found gone, or null. */
export const goneTable = (now = Date.now()) => recent(GONE, now);

/** Replaces all seats at the table of `state` by the note that it is gone. */
export function keepGone(state, now = Date.now()) {
  const { room, seat } = state;
  forgetTab();
  if (read(browser, SEAT)?.room === room) write(browser, SEAT, null);
  write(browser, GONE, { room, seat, kept: summary(state), at: now });
}

export const forgetGone = () => write(browser, GONE, null);

/** The ID of the latest match of a pool that this browser has shown to the user. */
export const seenMatch = () => read(browser, SEEN);
export const keepSeenMatch = (match) => write(browser, SEEN, match);

export function keepSeat(seat, now = Date.now()) {
  const brief = { ...seat, kept: summary(seat.kept) };
  write(tab, SEAT, seat, brief);
  if (seat.token) write(browser, SEAT, { ...brief, at: now }, { ...brief, at: now - now % SPARE_TIME_STEP });
}

export function forgetSeat(token) {
  write(tab, SEAT, null);
  if (read(browser, SEAT)?.token === token) write(browser, SEAT, null);
}

/// Forgets the seat in this tab only. After another connection took the seat, the seat is still in
/// use.
export const forgetTab = () => write(tab, SEAT, null);

/** A later visit cannot clear an earlier entry of the history, so Back must not sign that entry's user in. */
export function savedToken() {
  const isSpare = Boolean(itemsInHistory()[spareNameOf(tab, TOKEN)]);
  return isSpare && performance.getEntriesByType("navigation")[0]?.type !== "reload" ? null : read(tab, TOKEN);
}

export const keepToken = (token) => write(tab, TOKEN, token);

export const savedSiteAddress = () => read(tab, SITE);
export const keepSiteAddress = (address) => write(tab, SITE, address);

export const savedName = () => read(browser, NAME) ?? "";

export function keepName(name) {
  // The default for hints depends on the name, and must outlast it.
  keepSetting("hints", savedSettings().hints);
  write(browser, NAME, name);
}

/// Returns the random number by which rooms recognise this person. A tab keeps the one that it started with.
export function personKey() {
  const [high, low] = crypto.getRandomValues(new Uint32Array(2));
  const key = read(tab, KEY) ?? read(browser, KEY) ?? (high >>> 12) * 2 ** 32 + low + 1;
  for (const store of [tab, browser]) write(store, KEY, key);
  return key;
}

// These are too large for the history.
export const savedTables = () => read(browser, TABLES);
export const keepTables = (tables) => write(browser, TABLES, tables, null);
export const savedReplays = () => read(browser, REPLAYS);
export const keepReplays = (replays) => write(browser, REPLAYS, replays, null);

/// The numbers of the muted people, the latest last.
export const savedMuted = () => [read(browser, MUTED)].flat().filter(Number.isInteger);
export const keepMuted = (people) => write(browser, MUTED, [...new Set(people)].slice(-MUTED_MOST), null);

export const savedVisit = () => read(browser, VISIT);
/** A visit has no spare, because each tab would count as a new visitor. */
export const keepVisit = (visit) => write(browser, VISIT, visit, null);

const DEFAULTS = {
  theme: "auto", deck: "two", sound: true, vibration: true, remind: false, speed: "calm", taps: 1, picture: null,
};

/// A browser without a name has never had a seat, so its player gets hints.
export const savedSettings = () => ({ ...DEFAULTS, language: preferred(), hints: !savedName(), ...read(browser, SETTINGS) });
/// Stores only the settings that the player changed. The others follow the browser.
export const keepSetting = (name, value) => write(browser, SETTINGS, { ...read(browser, SETTINGS), [name]: value });
