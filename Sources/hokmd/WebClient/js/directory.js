// What the front page can find out without a seat: the open public tables, and the people at an invitation's table.

import { Connection } from "../sdk/hokm.js";
import { base } from "./site.js";
import { tryWithin } from "./timelimit.js";

/**
 * @typedef {object} ListedTable
 * @property {string} room
 * @property {number} target
 * @property {number} hand 0 before the match
 * @property {number[]} score
 * @property {number} open the seats that a newcomer can still get
 * @property {{name: ?string, picture: number}[]} players a site's users have no name here
 */
/** @typedef {{online: number, tables: ListedTable[]}} Directory */
/** @typedef {Pick<import("../sdk/hokm.js").State, "seats" | "host">} InvitingTable */

// In milliseconds. A server that is in trouble, or too old for the list, gets fewer requests.
const DIRECTORY_EVERY = 4000, DIRECTORY_RETRY_AFTER = 30_000, DIRECTORY_WITHIN = 8000;

/** @returns {Promise<?Directory>} null after any failure */
const fetchDirectory = () => tryWithin(DIRECTORY_WITHIN, async (signal) => {
  const response = await fetch(`${base}v1/lobby`, { cache: "no-store", signal });
  const directory = await response.json();
  return Number.isInteger(directory.online) && Array.isArray(directory.tables) ? directory : null;
});

/**
 * Polls while the page is visible, until `element` has left it.
 * @param {Element} element
 * @param {(directory: ?Directory) => void} show
 */
export function pollDirectory(element, show) {
  /** @returns {Promise<void>} */
  const poll = async () => {
    if (!element.isConnected) return;
    if (document.hidden) return document.addEventListener("visibilitychange", poll, { once: true });
    const directory = await fetchDirectory();
    setTimeout(poll, directory ? DIRECTORY_EVERY : DIRECTORY_RETRY_AFTER);
    show(directory);
  };
  setTimeout(poll);
}

/**
 * Watches a table for a moment, without a name. A name in the link would be simpler, but any sender could forge it.
 * @param {string} room
 * @param {?string} auth
 * @param {(table: InvitingTable) => void} show is not called after a failure
 */
export function peekAtTable(room, auth, show) {
  const connection = new Connection({
    url: `${location.origin}${base}v1/play`, first: { type: "watch", room }, client: { level: 2 }, auth,
    onFrame: (frame) => {
      connection.close();
      if (frame.type === "joined") show(/** @type {InvitingTable} */ (frame.state));
    },
    onStatus: ({ kind }) => {
      if (kind === "reconnecting") connection.close();
    },
  });
}
