// Plays a match with the SDK alone, in a worker, which has no DOM. tsc checks this file against hokm.d.ts.

import { Client, initial, legalCards, reduce } from "./hokm.js";

// The server accepts 20 messages a second.
const STEP = 60;

/** @param {Client} client */
function move(client) {
  const { turn, seat } = client.state;
  if (client.status.kind !== "open" || !turn || turn.seat !== seat) return null;
  return turn.action === "trump" ? client.trump("H") : client.play(client.legalCards[0]);
}

/**
 * @param {Client} client
 * @param {(state: import("./hokm.js").State) => boolean} isDone
 */
async function playUntil(client, isDone) {
  while (!isDone(client.state)) {
    const reply = await move(client);
    if (reply?.type === "error") throw new Error(`a move got ${reply.code}`);
    await new Promise((done) => setTimeout(done, STEP));
  }
}

/** @param {string} auth */
async function play(auth) {
  const lost = new Client({ request: { type: "join", room: "ZZZZZZ" }, auth });
  const refusal = await lost.joined.catch((error) => error.code);

  /** @type {Set<string>} */
  const statuses = new Set();
  const first = new Client({
    request: { type: "create", options: { target: 1 } }, auth: () => auth, onChange: ({ status }) => statuses.add(status.kind),
  });
  const { seats, options } = await first.joined;
  await first.send({ type: "sit", seat: 2 });
  await first.send({ type: "bots" });
  await playUntil(first, ({ lastTrick }) => lastTrick !== null);
  first.drop();
  await playUntil(first, ({ tricks }) => tricks[0] + tricks[1] >= 3);

  let own = initial;
  const second = new Client({ token: first.token, onFrame: (frame) => { own = reduce(own, frame, Date.now()); } });
  await second.joined;
  await playUntil(second, ({ phase }) => phase === "over");
  const { match, score } = second.state;
  const replay = await second.send({ type: "replay", hand: 1 });
  second.close();
  return {
    refusal, name: seats[0]?.name, statuses: [...statuses], hasWon: match !== null && score[match.winner] >= 1,
    target: options.target, seats: [first.state.seat, second.state.seat], replay: replay.type,
    isSame: own.version === second.state.version, legal: legalCards(["AS", "2H"], [{ seat: 1, card: "3H" }]),
    afterClose: (await second.send({ type: "ping" })).code,
  };
}

onmessage = ({ data }) => play(data).then(postMessage, (error) => postMessage(String(error)));
