// The least that a game server with Redis does for a move: it stores the room, waits for Redis's replica, and tells
// the room's seats. It has no rules, pings, bots or disks.
//
//     relay.mjs PORT REDIS_PORT
import { createRequire } from "node:module";
import process from "node:process";

// Only `require` searches the folders of Debian's packages.
const load = createRequire(import.meta.url);
const { WebSocketServer } = load("ws");
const { createClient } = load("redis");

/** @typedef {{ name: string, seats: { send(text: string): void }[], state: { version: number, cards: string[] } }} Room */

const [port, redisPort] = process.argv.slice(2).map(Number);
const redis = createClient({ socket: { host: "127.0.0.1", port: redisPort } });
/** @type {Map<string, Room>} */
const rooms = new Map();
/** @type {{ room: Room, move: string }[]} */
const waiting = [];
let isCommitting = false;

/** One WAIT serves all moves that have come during the previous one. */
async function commit() {
  isCommitting = true;
  while (waiting.length > 0) {
    const moves = waiting.splice(0);
    const writes = moves.map(({ room }) => redis.set(room.name, JSON.stringify(room.state)));
    await Promise.all([...writes, redis.sendCommand(["WAIT", "1", "0"])]);
    for (const { room, move } of moves) {
      for (const seat of room.seats) seat.send(move);
    }
  }
  isCommitting = false;
}

/**
 * @param {string} name
 * @returns {Room}
 */
function roomOf(name) {
  const room = rooms.get(name) ?? { name, seats: [], state: { version: 0, cards: Array(52).fill("AS") } };
  rooms.set(name, room);
  return room;
}

redis.connect().then(() => {
  new WebSocketServer({ host: "127.0.0.1", port }).on("connection", (socket, request) => {
    // The crowds of all proxies use the same numbers for their rooms.
    const room = roomOf(`${request.headers["x-proxy"]}${request.url}`);
    room.seats.push(socket);
    socket.on("close", () => room.seats.splice(room.seats.indexOf(socket), 1));
    socket.on("error", () => socket.terminate());
    socket.on("message", (move) => {
      room.state.version += 1;
      waiting.push({ room, move: move.toString() });
      if (!isCommitting) commit();
    });
  });
  process.stdout.write("listening\n");
});
