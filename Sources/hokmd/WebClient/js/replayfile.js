// The file of a saved match: a JSON array of a header and the server's `replay` messages, which
// `hokmd verify` reads too. A reader skips unknown fields and events, so only other changes need a new version.

import { replayOf } from "./replay.js";
import { NO_TRUMP, SUITS, handSize, isCard, winning } from "./rules.js";

const REPLAY_TYPE = "hokm_replay", REPLAY_VERSION = 1;
// The longest match has 73 hands of under 200 events. The size allows for indentation and UTF-16.
const REPLAY_BYTES_MOST = 8 << 20, REPLAY_HANDS_MOST = 100, REPLAY_EVENTS_MOST = 500;
// A name has 24 characters, and each may take several code units.
const REPLAY_TEXT_MOST = 200;

/** @typedef {(value: any) => any} Shape Returns the known parts of a value, or throws if the value is not valid. */
/** @typedef {{replays: ReturnType<typeof replayOf>[]}} SavedMatch */

/** @type {(isValid: (value: any) => boolean) => Shape} */
const shapeIf = (isValid) => (value) => {
  if (!isValid(value)) throw new TypeError("invalid value in a replay");
  return value;
};
/** @type {(least: number, most: number) => Shape} */
const integerShape = (least, most) => shapeIf((value) => Number.isInteger(value) && value >= least && value <= most);
/** @type {(values: unknown[]) => Shape} */
const choiceShape = (values) => shapeIf((value) => values.includes(value));
/** @type {(shape: Shape) => Shape} */
const optionalShape = (shape) => (value) => (value === null || value === undefined ? null : shape(value));
/** @type {(shape: Shape, least: number, most: number) => Shape} */
const listShape = (shape, least, most) => (value) =>
  shapeIf((list) => Array.isArray(list) && list.length >= least && list.length <= most)(value).map(shape);
/** @type {(fields: Record<string, Shape>) => Shape} */
const objectShape = (fields) => (value) => Object.fromEntries(Object.entries(fields).map(([name, shape]) => [name, shape(value[name])]));

/** @param {number} players */
function recordShape(players) {
  const teams = players === 3 ? 3 : 2;
  const seat = integerShape(0, players - 1), flag = choiceShape([true, false]);
  const card = shapeIf(isCard), cards = listShape(card, 0, 17);
  const text = shapeIf((value) => typeof value === "string" && value.length <= REPLAY_TEXT_MOST);
  /** @type {Record<string, Record<string, Shape>>} */
  const events = {
    hakem: { seat }, deal: { commitment: text }, cards: { seat, cards }, played: { seat, card }, drew: { seat, kept: flag },
    trump: { suit: choiceShape(SUITS) }, no_trump: { call: choiceShape(Object.keys(NO_TRUMP)) },
    trick: { winner: seat, tricks: listShape(integerShape(0, 17), teams, teams) },
    hand: {
      winner: integerShape(0, teams - 1), points: integerShape(1, 3), kot: choiceShape(["none", "kot", "hakem_kot"]),
      reveal: objectShape({ seed: text }),
    },
  };
  return objectShape({
    room: text, hand: integerShape(1, 2 ** 31),
    seats: listShape(optionalShape(objectShape({ name: text, bot: flag, picture: optionalShape(integerShape(0, 255)) })), players, players),
    // The type becomes a key of objects, so it may not be the name of one of their built-in members.
    events: listShape((event) => objectShape({ type: shapeIf((type) => !(text(type) in {})), ...events[event.type] })(event), 1, REPLAY_EVENTS_MOST),
    seen: optionalShape(objectShape({ commitment: optionalShape(text), dealt: optionalShape(objectShape({ seat: optionalShape(seat), cards })) })),
  });
}

/**
 * Whether each trick takes one card from each player and goes to the strongest. A damaged event looks like an unknown one.
 * @param {{trump: string, steps: {held: string[][], trick: object[], winner: ?number}[]}} replay
 */
const hasWholeTricks = ({ steps, trump }) => steps.every(({ held, trick, winner }, step) =>
  winner === winning(trick, trump) && held.every((cards) => cards.length === handSize(held.length) - step));

/**
 * @param {object[]} records each with `seen`: the commitment and the cards that the page received during the hand
 */
export const replayFileText = (records) =>
  `[${[{ type: REPLAY_TYPE, version: REPLAY_VERSION }, ...records].map((part) => JSON.stringify(part)).join(",\n")}]\n`;

/**
 * Reads a file that may come from anywhere, and checks its deals.
 * @param {Blob} file
 * @returns {Promise<SavedMatch | "large" | "foreign" | "newer" | "empty" | "damaged">} the match, or why there is none
 */
export async function readReplayFile(file) {
  if (file.size > REPLAY_BYTES_MOST) return "large";
  try {
    const bytes = new Uint8Array(await file.arrayBuffer());
    // Editors on Windows may save the file as UTF-16.
    const encoding = bytes[0] === 0xff || bytes[1] === 0 ? "utf-16le" : bytes[0] === 0xfe || bytes[0] === 0 ? "utf-16be" : "utf-8";
    if (!new TextDecoder(encoding).decode(bytes).includes(REPLAY_TYPE)) return "foreign";
    const [header, ...parts] = JSON.parse(new TextDecoder(encoding, { fatal: true }).decode(bytes));
    if (header.type !== REPLAY_TYPE) return "damaged";
    if (integerShape(1, Infinity)(header.version) > REPLAY_VERSION) return "newer";
    if (parts.length === 0) return "empty";
    const players = integerShape(2, 4)(parts[0].seats.length);
    /** @type {{hand: number, seen: ?object}[]} */
    const records = listShape(recordShape(players), 1, REPLAY_HANDS_MOST)(parts);
    if (records.some(({ hand }, i) => i > 0 && hand <= records[i - 1].hand)) return "damaged";
    const replays = records.map((record) => replayOf(record, record.seen));
    // An unfair deal is shown with its verdict.
    return replays.every((replay) => !replay.isFair || hasWholeTricks(replay)) ? { replays } : "damaged";
  } catch {
    return "damaged";
  }
}
