// Makes the browsers of friends agree on their table's past matches, which no server keeps.
//
// A player who sits down sends an *offer*: the IDs of the matches that the browser has. Each other player answers with
// the matches that are missing there, and with an offer that is not answered by another. Any player can invent
// matches, so they are marked, and never displace those that the browser has seen.

import { flagShape, listShape, objectShape, optionalShape, shapeIf } from "./shapes.js";
import { isOtherPerson } from "./state.js";
import { changeTable, matchShape, mergedMatches, ownTables } from "./tablelist.js";

/** @typedef {import("./tablelist.js").PastMatch} PastMatch */
/** @typedef {{has: string, isAnswer: boolean}} Offer `has` is the beginnings of the IDs in a row. */

// A message may have 4,096 bytes, and the server accepts 20 a second. The time is in milliseconds.
const MATCHES_PER_MESSAGE = 5, MESSAGE_EVERY = 150;
// An ID is a hash, so its beginning is enough. The word filter skips a hash that is longer than a name.
const ID_LENGTH = 26, NAME_LENGTH_MOST = 24;

const sharedShape = objectShape({
  matches: optionalShape(listShape(matchShape, 1, MATCHES_PER_MESSAGE)),
  offer: optionalShape(objectShape({ has: shapeIf((has) => typeof has === "string"), isAnswer: flagShape })),
});

/** @param {{id: string}} match */
const shortID = ({ id }) => id.slice(0, ID_LENGTH);

/** @param {PastMatch} match */
const couldBeReal = ({ id, seats }) => /^[0-9a-f]{64}$/.test(id) && seats.every((one) => !one || [...one.name].length <= NAME_LENGTH_MOST);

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
    this.#send({ offer: { has: table.matches.map(shortID).join(""), isAnswer } });
  }

  /** @param {string} text from another player's client, which may send anything */
  receive(text) {
    const link = this.#state.table;
    if (!link) return;
    /** @type {{matches: ?PastMatch[], offer: ?Offer}} */
    let shared;
    try { shared = sharedShape(JSON.parse(text)); } catch { return; }
    // A time in the future would keep a match in front of all later ones.
    const added = shared.matches?.filter(couldBeReal).map((match) => ({ ...match, at: Math.min(match.at, Date.now()), isShared: true }));
    if (added && this.#table) changeTable(link, ({ matches }) => ({ matches: mergedMatches(matches, added) }));
    if (shared.offer) this.#answer(shared.offer);
    this.#app.recorder.reload();
  }

  /** @param {Offer} offer */
  #answer({ has, isAnswer }) {
    const missing = this.#table?.matches.filter((match) => !has.includes(shortID(match))) ?? [];
    if (!isAnswer) this.offer(true);
    while (missing.length > 0) this.#send({ matches: missing.splice(0, MATCHES_PER_MESSAGE) });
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
