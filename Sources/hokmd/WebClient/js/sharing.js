// Makes the browsers of friends agree on their table's past matches and options, which no server keeps.
//
// A player who sits down sends an *offer*: the IDs of the matches that the browser has, and its options. Each other
// player answers with the matches that are missing there, and with an offer that is not answered by another.

import { optionsOf, readOptions } from "./links.js";
import { flagShape, listShape, objectShape, optionalShape, textShape } from "./shapes.js";
import { isHost, isOtherPerson } from "./state.js";
import { MATCHES_MOST, changeTable, matchShape, mergedMatches, ownTables, timeShape } from "./tablelist.js";

/** @typedef {import("./tablelist.js").OwnTable} OwnTable */
/** @typedef {{has: string[], options: import("./links.js").LinkOptions, chosenAt: ?number, isAnswer: boolean}} Offer */

// A message may have 4,096 bytes, and the server accepts 20 a second. The time is in milliseconds.
const MATCHES_PER_MESSAGE = 5, MESSAGE_EVERY = 150;
// An ID is a hash, so its beginning is enough.
const ID_LENGTH = 12;

const sharedShape = objectShape({
  matches: optionalShape(listShape(matchShape, 1, MATCHES_PER_MESSAGE)),
  offer: optionalShape(objectShape({
    has: listShape(textShape, 0, MATCHES_MOST), options: readOptions, chosenAt: optionalShape(timeShape), isAnswer: flagShape,
  })),
});

/** @param {{id: string}} match */
const shortID = ({ id }) => id.slice(0, ID_LENGTH);

export class Sharing {
  #app;
  /** Resolves when the earlier messages have left. */
  #sending = Promise.resolve();

  /** @param {import("./app.js").App} app */
  constructor(app) { this.#app = app; }

  get #state() { return /** @type {import("../sdk/hokm.js").State} */ (this.#app.model.state); }

  get #table() { return ownTables().find(({ link }) => link === this.#state.table); }

  offer(isAnswer = false) {
    const state = this.#state, table = this.#table;
    if (!table || state.seat === null || !state.seats.some((_, seat) => isOtherPerson(state, seat))) return;
    this.#send({ offer: { has: table.matches.map(shortID), options: table.options, chosenAt: table.chosenAt, isAnswer } });
  }

  /** @param {string} text from another player's client, which may send anything */
  receive(text) {
    const link = this.#state.table;
    if (!link) return;
    /** @type {{matches: ?OwnTable["matches"], offer: ?Offer}} */
    let shared;
    try { shared = sharedShape(JSON.parse(text)); } catch { return; }
    // A time in the future would keep a match or options in front of all later ones.
    const added = shared.matches?.map((match) => ({ ...match, at: Math.min(match.at, Date.now()) }));
    if (added) changeTable(link, ({ matches }) => ({ matches: mergedMatches(matches, added) }));
    if (shared.offer) this.#answer(link, shared.offer);
    this.#app.recorder.reload();
  }

  /**
   * @param {string} link
   * @param {Offer} offer
   */
  #answer(link, { has, options, chosenAt, isAnswer }) {
    const time = Math.min(chosenAt ?? 0, Date.now());
    changeTable(link, (own) => (time > (own.chosenAt ?? 0) ? { options, chosenAt: time } : {}));
    const missing = this.#table?.matches.filter((match) => !has.includes(shortID(match))) ?? [];
    if (!isAnswer) this.offer(true);
    while (missing.length > 0) this.#send({ matches: missing.splice(0, MATCHES_PER_MESSAGE) });
    this.#restoreOptions();
  }

  /** The host may have opened the room by an old link, or have missed an evening. */
  #restoreOptions() {
    const state = this.#state, table = this.#table;
    if (!table?.chosenAt || !isHost(state) || state.phase !== "waiting") return;
    const [own, room] = [table.options, optionsOf(state)].map((options) => readOptions({ ...options, bots: undefined }));
    if (JSON.stringify(own) !== JSON.stringify(room)) this.#app.send({ type: "options", options: own });
  }

  /** @param {object} content */
  #send(content) {
    const link = this.#state.table;
    this.#sending = this.#sending.then(() => {
      if (this.#state.table !== link) return;
      this.#app.send({ type: "share", text: JSON.stringify(content) });
      return new Promise((done) => setTimeout(done, MESSAGE_EVERY));
    });
  }
}
