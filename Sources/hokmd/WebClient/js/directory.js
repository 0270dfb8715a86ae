// What the front page can find out without a seat: the open public tables, and the people at a friends' table.

import { placeFields } from "./links.js";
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
/** @typedef {{table: ?Pick<import("../sdk/hokm.js").State, "seats" | "host">}} Peek `table` is null if there is no room. */

// In milliseconds. A server that is in trouble gets fewer requests.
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
 * Resolves to the socket's next event of that type, or to null if it closes or is slow.
 * @param {WebSocket} socket
 * @param {string} type
 * @returns {Promise<any>}
 */
const nextEvent = (socket, type) => new Promise((resolve) => {
  socket.addEventListener(type, resolve, { once: true });
  socket.addEventListener("close", () => resolve(null), { once: true });
  setTimeout(resolve, DIRECTORY_WITHIN, null);
});

/**
 * Watches each table for a moment, without a name. Names in a link would be simpler, but any sender could forge them.
 * @param {string[]} places
 * @param {?string} auth
 * @param {(place: string, peek?: Peek) => void} show gets no `peek` after a failure
 */
export async function peekAtTables(places, auth, show) {
  /** @type {?WebSocket} A refusal leaves it usable, so all tables without a room share one. */
  let socket = null;
  let id = 0;
  for (const place of places) {
    socket ??= new WebSocket(`${location.origin.replace("http", "ws")}${base}v1/play`, "hokm.v1");
    if (socket.readyState === WebSocket.CONNECTING) await nextEvent(socket, "open");
    let frame = null;
    if (socket.readyState === WebSocket.OPEN) {
      socket.send(JSON.stringify({ type: "watch", id: ++id, ...placeFields(place), auth: auth ?? undefined }));
      frame = JSON.parse((await nextEvent(socket, "message"))?.data ?? "null");
    }
    if (frame?.type !== "error") {
      socket.close(1000);
      socket = null;
    }
    show(place, frame?.type === "joined" || frame?.code === "no_such_room" ? { table: frame.state ?? null } : undefined);
  }
  socket?.close(1000);
}

/**
 * Whether the player of a stored seat is still at the table.
 * @param {Peek} peek
 * @param {{seat: ?number, kept?: Pick<import("../sdk/hokm.js").State, "seats">}} stored
 */
export const showsPlayer = ({ table }, { seat, kept }) =>
  Boolean(table?.seats.some((one) => one && !one.bot && one.name === kept?.seats[seat ?? -1]?.name));
