// The friends' tables and their matches, which only the browser keeps. Each change reads the storage anew, because
// another tab may have written it. A reader skips unknown fields, so only other changes need a new version.

import { isTableLink, readOptions } from "./links.js";
import { flagShape, integerShape, listShape, objectShape, optionalShape, shapeIf, textShape } from "./shapes.js";
import { keepReplays, keepTables, savedReplays, savedTables } from "./storage.js";

/**
 * @typedef {object} PastMatch
 * @property {string} id the commitment of its last hand
 * @property {number} at milliseconds since 1970
 * @property {number} winner
 * @property {number[]} score
 * @property {(?{name: string, bot: boolean})[]} seats
 * @property {?boolean} [isShared] whether only another player's browser has told of it
 */
/**
 * @typedef {object} OwnTable
 * @property {string} link
 * @property {?string} name null unless the player has chosen one
 * @property {string[]} people the other players, the latest first
 * @property {import("./links.js").LinkOptions} options
 * @property {?number} chosenAt when the options were last set, or played with; null if the player has seen neither
 * @property {number} at when the player was there last
 * @property {PastMatch[]} matches the latest first
 */
/** @typedef {{id: string, records: object[]}} KeptReplay */

export const TABLES_VERSION = 1;
export const TABLES_MOST = 20;
export const MATCHES_MOST = 100;
export const PEOPLE_MOST = 3;
// In characters: about 25 matches to 7 points. Safari gives a site 2.5 million.
const REPLAYS_MOST = 1_000_000;

export const timeShape = integerShape(0, 8.64e15);
export const matchShape = objectShape({
  id: textShape, at: timeShape, winner: integerShape(0, 2), score: listShape(integerShape(0, 99), 2, 3),
  seats: listShape(optionalShape(objectShape({ name: textShape, bot: flagShape })), 2, 4), isShared: optionalShape(flagShape),
});
export const tableShape = objectShape({
  link: shapeIf(isTableLink), name: optionalShape(textShape), people: listShape(textShape, 0, PEOPLE_MOST),
  options: readOptions, chosenAt: optionalShape(timeShape), at: timeShape, matches: listShape(matchShape, 0, MATCHES_MOST),
});
// The records are checked when the replay is opened.
export const replayShape = objectShape({ id: textShape, records: shapeIf(Array.isArray) });

/**
 * Returns the valid entries of a stored list.
 * @param {any} stored
 * @param {import("./shapes.js").Shape} shape
 * @returns {any[]}
 */
function entriesOf(stored, shape) {
  if (stored?.version !== TABLES_VERSION || !Array.isArray(stored.list)) return [];
  return stored.list.flatMap((/** @type {unknown} */ entry) => {
    try { return [shape(entry)]; } catch { return []; }
  });
}

/** @returns {OwnTable[]} the latest first */
export const ownTables = () => entriesOf(savedTables(), tableShape);
/** @returns {KeptReplay[]} the latest first */
export const ownReplays = () => entriesOf(savedReplays(), replayShape);

// After a rollback, the data of the later release must stay as it is.
const isOfLaterRelease = () => savedTables()?.version > TABLES_VERSION;

/**
 * @template {{at: number}} Entry
 * @param {Entry[]} list
 */
const latestFirst = (list) => [...list].sort((a, b) => b.at - a.at);

/**
 * @param {OwnTable[]} tables
 * @param {KeptReplay[]} [added]
 * @returns {boolean} false if the browser refuses to store the tables
 */
function store(tables, added = []) {
  if (isOfLaterRelease()) return false;
  const list = latestFirst(tables);
  while (list.length > TABLES_MOST) {
    // A table at which the browser has seen no match goes first, unless it is the latest.
    const unused = list.map(({ matches }) => matches.some(({ isShared }) => !isShared)).lastIndexOf(false);
    list.splice(unused > 0 ? unused : -1, 1);
  }
  const stored = ownReplays(), known = [...stored, ...added];
  const replays = latestFirst(list.flatMap(({ matches }) => matches)).flatMap(({ id }) => known.find((one) => one.id === id) ?? []);
  let size = 0;
  const fitting = replays.filter((replay) => (size += JSON.stringify(replay).length) <= REPLAYS_MOST);
  const keepFitting = () => (added.length === 0 && fitting.length === stored.length) || keepReplays({ version: TABLES_VERSION, list: fitting });
  // In a full storage, the oldest replays make room.
  while (!(keepFitting() && keepTables({ version: TABLES_VERSION, list }))) {
    if (!fitting.pop()) return false;
  }
  return true;
}

/**
 * Changes a table's entry, or adds one.
 * @param {string} link
 * @param {(table: OwnTable) => Partial<OwnTable>} change
 * @param {KeptReplay[]} [replays]
 */
export function changeTable(link, change, replays) {
  const tables = ownTables();
  const table = tables.find((one) => one.link === link) ?? { link, name: null, people: [], options: {}, chosenAt: null, at: Date.now(), matches: [] };
  store([{ ...table, ...change(table) }, ...tables.filter((one) => one !== table)], replays);
}

/** @param {string} link */
export const forgetTable = (link) => store(ownTables().filter((table) => table.link !== link));

/**
 * Returns the matches of both lists, each once. Shared matches get only the room that the others leave.
 * @param {PastMatch[]} kept
 * @param {PastMatch[]} added
 */
export function mergedMatches(kept, added) {
  const all = [...kept, ...added];
  const [seen, shared] = [all.filter(({ isShared }) => !isShared), all.filter(({ isShared }) => isShared)];
  const unique = [...seen, ...shared].filter(({ id }, i, list) => list.findIndex((one) => one.id === id) === i);
  const ranked = [seen, shared].flatMap((kind) => latestFirst(unique.filter((match) => kind.includes(match))));
  return latestFirst(ranked.slice(0, MATCHES_MOST));
}

/**
 * Adds the tables of another device. Of a table that both have, the later visit decides the name and the options.
 * @param {OwnTable[]} added
 * @param {KeptReplay[]} replays
 */
export function mergeTables(added, replays) {
  /** @type {Map<string, OwnTable>} */
  const merged = new Map();
  for (const table of latestFirst([...ownTables(), ...added])) {
    const later = merged.get(table.link) ?? table;
    merged.set(table.link, { ...later, name: later.name ?? table.name, matches: mergedMatches(later.matches, table.matches) });
  }
  return store([...merged.values()], replays);
}

/**
 * Returns each person's results, the best first. A name identifies a person, since it outlasts a device and the servers.
 * @param {OwnTable} [table]
 */
export function standingsOf(table) {
  /** @type {Map<string, {name: string, won: number, lost: number}>} */
  const rows = new Map();
  for (const { seats, winner, score } of table?.matches ?? []) {
    seats.forEach((player, seat) => {
      if (!player || player.bot) return;
      const row = rows.get(player.name) ?? { name: player.name, won: 0, lost: 0 };
      row[seat % score.length === winner ? "won" : "lost"]++;
      rows.set(player.name, row);
    });
  }
  return [...rows.values()].sort((a, b) => b.won - a.won || a.lost - b.lost);
}
