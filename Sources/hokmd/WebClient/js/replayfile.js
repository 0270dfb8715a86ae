// The file of a saved match: a JSON array of a header and the server's `replay` messages, which
// `hokmd verify` reads too. A reader skips unknown fields and events, so only other changes need a new version.

import { replayOf } from "./replay.js";
import { NO_TRUMP, SUITS, handSize, isCard, winning } from "./rules.js";
import { choiceShape, flagShape, integerShape, listShape, objectShape, optionalShape, shapeIf, textShape } from "./shapes.js";

export const REPLAY_TYPE = "hokm_replay";
const REPLAY_VERSION = 1;
// The longest match has 73 hands of under 200 events.
const REPLAY_HANDS_MOST = 100, REPLAY_EVENTS_MOST = 500;

/** @typedef {import("./shapes.js").Shape} Shape */
/** @typedef {{at: string, type: string, seat: number, card?: ?string, left_ms?: number}} Moment */
/** @typedef {{replays: ReturnType<typeof replayOf>[], names?: (?string)[], moments?: Moment[]}} SavedMatch */

/** @param {number} players */
function recordShape(players) {
  const teams = players === 3 ? 3 : 2;
  const seat = integerShape(0, players - 1), flag = flagShape, text = textShape;
  const card = shapeIf(isCard), cards = listShape(card, 0, 17);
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
 * @param {any} json the content of a file
 * @returns {SavedMatch | "newer" | "empty" | "damaged"} the match, or why there is none
 */
export function readReplayFile([header, ...parts]) {
  if (header.type !== REPLAY_TYPE) return "damaged";
  if (integerShape(1, Infinity)(header.version) > REPLAY_VERSION) return "newer";
  const match = readMatch(parts);
  const seats = header.result?.seats;
  if (match === "damaged" || !seats?.some((/** @type {any} */ one) => one.forfeited)) return match;
  const names = listShape((one) => optionalShape(textShape)(one.name), 2, 4)(seats);
  return { replays: match === "empty" ? [] : match.replays, names, moments: momentsOf(header) };
}

/**
 * Returns what a site's record has about a forfeit, in the order of time: the moves of the unfinished hand, and when
 * players were connected and their clocks ran.
 * @param {any} header
 * @returns {Moment[]}
 */
function momentsOf({ unfinished, presence, clocks = [], result }) {
  const moves = unfinished.flatMap((/** @type {any} */ { hand, events }) =>
    events.filter((/** @type {any} */ event) => event.by).map((/** @type {any} */ event, /** @type {number} */ i) =>
      ({ ...event, type: event.type === "played" ? "played" : "moved", hand, moves: i + 0.5 })));
  const times = clocks.map((/** @type {any} */ clock) => ({ ...clock, type: clock.running ? "started" : "stopped" }));
  const shape = objectShape({
    at: shapeIf((at) => !Number.isNaN(Date.parse(at))), type: textShape, seat: integerShape(0, result.seats.length - 1),
    card: optionalShape(shapeIf(isCard)), left_ms: optionalShape(integerShape(0, 2 ** 31)),
  });
  return [...presence, ...times, ...moves].filter(({ at }) => at)
    .sort((a, b) => Date.parse(a.at) - Date.parse(b.at) || a.hand - b.hand || a.moves - b.moves).map(shape);
}

/**
 * Reads records that may come from anywhere, and checks their deals.
 * @param {any[]} parts
 * @returns {SavedMatch | "empty" | "damaged"}
 */
export function readMatch(parts) {
  try {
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
