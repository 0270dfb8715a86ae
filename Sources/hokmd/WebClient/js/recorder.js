// Writes the friends' table at which the player is, and each of its finished matches, into the browser's list.

import { errorText } from "./i18n.js";
import { asInHand } from "./lineup.js";
import { optionsOf, readOptions } from "./links.js";
import { asPlayed, isBetweenMatches, isOtherPerson } from "./state.js";
import { PEOPLE_MOST, changeTable, mergedMatches, ownTables } from "./tablelist.js";

/** @typedef {import("./app.js").App} App */
/** @typedef {import("../sdk/hokm.js").State} State */
/** @typedef {{seats: import("./tablelist.js").PastMatch["seats"]}} HandRecord */

// In milliseconds. The server accepts 20 messages a second, and a match can have 73 hands.
const RECORD_EVERY = 70;

/**
 * Requests the records of the finished match, in the form of a replay file.
 * @param {App} app
 * @returns {Promise<HandRecord[] | string>} the records, or the text of an error
 */
export async function fetchRecords(app) {
  const state = asPlayed(app.model.state);
  const records = [];
  for (const { hand, commitment, dealt } of state.hands) {
    const [record] = await Promise.all([app.send({ type: "replay", hand }), new Promise((done) => setTimeout(done, RECORD_EVERY))]);
    if (record.type === "error") return errorText(record);
    if (record.room !== state.room || record.match !== state.matchNumber) return errorText({ code: "no_replay" });
    const seats = asInHand({ ...state, seats: record.seats }, hand).seats
      .map((/** @type {?import("../sdk/hokm.js").Player} */ one) => one && { name: one.name, bot: one.bot, picture: one.picture ?? null });
    records.push({ ...record, seats, re: undefined, seen: { commitment, dealt } });
  }
  return records;
}

export class Recorder {
  #app;
  #visit = "";
  /** @type {?string} */
  #match = null;
  /** @type {?object} The latest event `options`. */
  #choice = null;

  /** @param {App} app */
  constructor(app) {
    this.#app = app;
    addEventListener("storage", ({ key }) => (!key || key.includes("tables")) && this.reload());
  }

  /** Shows the stored list. */
  reload() { this.#app.set({ tables: ownTables() }); }

  /**
   * Lists the present table. This happens by itself once a friend is there, so a practice match stays out.
   * @param {boolean} [isChosen] whether the room's options count. A friend may have opened it with outdated ones.
   */
  listTable(isChosen = false) {
    const state = /** @type {State} */ (this.#app.model.state);
    if (!state.table) return;
    const present = state.seats.flatMap((player, seat) => (player && isOtherPerson(state, seat) ? [player.name] : []));
    // The seats change a moment before the page learns its new one, and the player is then listed as another person.
    const isOther = (/** @type {string} */ name) => name !== state.seats[state.seat ?? -1]?.name;
    changeTable(state.table, ({ people, options, chosenAt }) => ({
      people: [...new Set([...present, ...people])].filter(isOther).slice(0, PEOPLE_MOST), at: Date.now(),
      options: isChosen || !chosenAt ? optionsOf(state) : readOptions({ ...options, bots: state.notes.bots }),
      chosenAt: isChosen ? Date.now() : chosenAt,
    }));
    // The page may be rendering, so the model changes afterwards.
    queueMicrotask(() => this.reload());
  }

  /** @param {{screen: string, state: State, status: {kind: string}, tables: import("./tablelist.js").OwnTable[], lastEvent?: {type: string}}} model */
  update({ screen, state, status, tables, lastEvent }) {
    if (screen !== "table" || !state.table) return;
    const hasFriend = state.seat !== null && state.seats.some((_, seat) => isOtherPerson(state, seat));
    if (!hasFriend && !tables.some(({ link }) => link === state.table)) return;
    const isPlaying = !isBetweenMatches(state);
    const isChanged = lastEvent?.type === "options" && lastEvent !== this.#choice;
    if (isChanged) this.#choice = lastEvent;
    const visit = JSON.stringify([state.table, state.seat, optionsOf(state), isPlaying, state.seats.map((player) => player?.name)]);
    if (visit !== this.#visit && state.seat !== null) this.listTable(isPlaying || isChanged);
    this.#visit = visit;
    if (state.phase !== "over" || status.kind !== "open" || !state.commitment || state.commitment === this.#match) return;
    this.#match = state.commitment;
    this.#record(state.table, state.commitment, asPlayed(state));
  }

  /**
   * @param {string} link
   * @param {string} id
   * @param {State & {match: {winner: number, at: ?number}}} state
   */
  async #record(link, id, { match, score, seats }) {
    /** @type {(players: State["seats"], records?: object[]) => void} */
    const keep = (players, records) => {
      const result = {
        id, at: Date.now(), winner: match.winner, score: [...score], seats: players.map((one) => one && { name: one.name, bot: one.bot }),
      };
      changeTable(link, ({ matches }) => ({ matches: mergedMatches(matches, [result]) }), records && [{ id, records }]);
      queueMicrotask(() => this.reload());
    };
    // If the page has missed the end, the seats may have changed since. Only the records then show who played.
    if (match.at !== null) keep(seats);
    const records = await fetchRecords(this.#app);
    if (typeof records !== "string" && records.length > 0) keep(/** @type {State["seats"]} */ (records.at(-1)?.seats), records);
  }
}
