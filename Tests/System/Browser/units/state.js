const { applyEvent, initial, isMyTurn, ordinalOf, placeOf, reduce } = await import("/js/state.js");

const player = (name, bot = false) => ({ name, bot, online: true });
const tableState = (changes = {}) => ({
  phase: "playing", seats: ["A", "B", "C", "D"].map((name) => player(name)), target: 7, score: [0, 0], hand: 1,
  hakem: 0, trump: "S", cards: ["AS", "KH"], counts: [2, 2, 2, 2], turn: 0, deadline_ms: 9_000, trick: [],
  tricks: [3, 2], commitment: "ab", ply: 20, match: 1, host: null, ready: [], options: {}, ...changes,
});
const joined = (changes = {}, frame = {}) =>
  reduce(initial, { type: "joined", room: "K7M2QX", seat: 0, token: "t", version: 5, resumed: false, state: tableState(changes), ...frame }, 1_000);
const events = (version, ...list) => ({ type: "events", version, events: list });

test("a joined frame shows the table and counts the deadline from now", () => {
  const state = joined();
  equal(state.version, 5);
  equal(state.turn, { seat: 0, action: "play", hand: 1, ply: 20, endsAt: 10_000, lasts: 9_000 });
  equal(isMyTurn(state), true);
  equal(state.spectator, false);
});

test("a frame that was seen already changes nothing", () => {
  const state = joined();
  equal(reduce(state, events(5, { type: "played", seat: 0, card: "AS" }), 0) === state, true);
});

test("a played card leaves the hand, lies on the table and ends the turn", () => {
  const state = reduce(joined(), events(6, { type: "played", seat: 0, card: "AS" }), 0);
  equal(state.cards, ["KH"]);
  equal(state.trick, [{ seat: 0, card: "AS" }]);
  equal(state.counts, [1, 2, 2, 2]);
  equal(state.turn, null);
  equal(state.version, 6);
});

test("another seat's card leaves only its count", () => {
  const state = reduce(joined(), events(6, { type: "played", seat: 2, card: "2S" }), 0);
  equal(state.cards, ["AS", "KH"]);
  equal(state.counts, [2, 2, 1, 2]);
});

test("a trick goes from the table to the last trick", () => {
  let state = joined();
  ["AS", "2S", "3S", "4S"].forEach((card, seat) => { state = applyEvent(state, { type: "played", seat, card }, 0); });
  state = applyEvent(state, { type: "trick", winner: 0, tricks: [4, 2] }, 0);
  equal(state.trick, []);
  equal(state.lastTrick.winner, 0);
  equal(state.lastTrick.cards.length, 4);
  equal(state.tricks, [4, 2]);
});

test("a hand goes to the score sheet with its hakem, trump and commitment", () => {
  const state = applyEvent(joined(), { type: "hand", winner: 1, points: 3, kot: "hakem_kot", score: [0, 3], reveal: { seed: "00" } }, 0);
  const { hand, winner, points, kot, hakem, trump, commitment } = state.hands[0];
  equal([hand, winner, points, kot, hakem, trump, commitment], [1, 1, 3, "hakem_kot", 0, "S", "ab"]);
  equal(state.score, [0, 3]);
});

test("a deal gives the hakem five cards and the others none", () => {
  let state = applyEvent(joined(), { type: "hakem", seat: 3, draw: [] }, 0);
  state = applyEvent(state, { type: "deal", hand: 2, commitment: "cd" }, 0);
  equal(state.counts, [0, 0, 0, 5]);
  equal([state.phase, state.hand, state.trump, state.tricks, state.lastTrick], ["choosing_trump", 2, null, [0, 0], null]);
  state = applyEvent(state, { type: "trump", seat: 3, suit: "H" }, 0);
  equal([state.phase, state.trump, state.counts], ["playing", "H", [13, 13, 13, 13]]);
});

test("a resume with the missed events keeps what the page knows", () => {
  const before = applyEvent(joined(), { type: "said", seat: 1, text: "hi" }, 0);
  const state = reduce(before, { type: "joined", room: "K7M2QX", seat: 0, token: "u", version: 5, resumed: true, state: null }, 0);
  equal(state.cards, before.cards);
  equal(state.chat.length, 1);
});

test("a fresh state after a resume keeps the score sheet of this room only", () => {
  const before = { ...joined(), hands: [{ hand: 1 }] };
  const again = (room) => reduce(before, { type: "joined", room, seat: 0, version: 9, resumed: false, state: tableState() }, 0);
  equal(again("K7M2QX").hands.length, 1);
  equal(again("ZZZZZZ").hands.length, 0);
});

test("a seat that is left is free", () => {
  equal(applyEvent(joined({ phase: "waiting" }), { type: "left", seat: 2 }, 0).seats[2], null);
});

test("the match ends with its winner", () => {
  const state = applyEvent(joined(), { type: "match", winner: 1, score: [2, 7] }, 0);
  equal([state.phase, state.match.winner, state.score], ["over", 1, [2, 7]]);
});

test("a countdown stops without a connection, and continues with the time that the server names", () => {
  const away = [4_000, 60_000].reduce((state, now) => reduce(state, { type: "disconnected" }, now), joined());
  equal(away.turn.left, 6_000);
  const back = (fields) => reduce(away, { type: "joined", room: "K7M2QX", seat: 0, resumed: true, ...fields }, 90_000).turn;
  equal(back({ deadline_ms: 30_000 }), { ...joined().turn, endsAt: 120_000, lasts: 30_000 });
  equal(back({}), joined().turn);
});

test("a countdown stops while the room is paused", () => {
  const paused = reduce(joined(), { type: "waiting", reason: "successor" }, 4_000);
  equal(reduce(paused, { type: "running" }, 20_000).turn, { ...joined().turn, endsAt: 26_000 });
});

test("a later hand is a new deal only if the hand that the page knew has no result", () => {
  const after = (changes) => reduce(joined(), { type: "joined", room: "K7M2QX", state: tableState(changes) }, 0).isDealtAnew;
  equal([{ hand: 2, hands: [] }, { hand: 2, hands: [{ hand: 1 }] }, { hand: 1, hands: [] }, { hand: 2 }].map(after), [true, false, false, false]);
});

test("players count the hands without those that were dealt anew", () => {
  const state = joined({ hand: 5, hands: [{ hand: 2 }, { hand: 4 }] });
  equal([2, 4, 5].map((hand) => ordinalOf(state, hand)), [1, 2, 3]);
});

test("a paused room says so until it goes on", () => {
  const paused = reduce(joined(), { type: "waiting", reason: "successor" }, 0);
  equal(paused.paused, "successor");
  equal(reduce(paused, { type: "running" }, 0).paused, null);
});

test("events and frames of a newer server are passed over", () => {
  const state = joined();
  equal(applyEvent(state, { type: "confetti", seat: 9 }, 0) === state, true);
  equal(reduce(state, { type: "weather" }, 0) === state, true);
});

test("the next player sits on the right, the partner on top", () => {
  const places = (seat) => [0, 1, 2, 3].map((other) => placeOf({ ...initial, seat }, other));
  equal(places(0), ["bottom", "right", "top", "left"]);
  equal(places(3), ["right", "top", "left", "bottom"]);
  equal(places(null), ["bottom", "right", "top", "left"]);
});

test("the chat keeps a hundred lines", () => {
  let state = joined();
  for (let i = 0; i < 130; i++) state = applyEvent(state, { type: "said", seat: 1, text: String(i) }, 0);
  equal([state.chat.length, state.chat[0].text], [100, "30"]);
});

test("the result keeps its players when one of them leaves", () => {
  const state = reduce(joined(), events(6, { type: "match", winner: 0, score: [7, 2] }, { type: "left", seat: 2 }), 0);
  equal([state.seats[2], state.match.seats[2].name], [null, "C"]);
});

test("a player who missed a rematch keeps the chat and drops the old hands", () => {
  const before = { ...joined(), hands: [{ hand: 1, points: 3 }], chat: [{ text: "hi" }] };
  const table = tableState({ match: 2, hands: [{ hand: 1, points: 1 }] });
  const state = reduce(before, { type: "joined", room: "K7M2QX", seat: 0, version: 9, state: table }, 0);
  equal([state.hands[0].points, state.chat.length], [1, 1]);
});

test("a player whose seat was taken watches without cards", () => {
  const state = reduce(joined(), { type: "seat", seat: null, token: null }, 0);
  equal([state.spectator, state.cards], [true, []]);
});

test("muting a player leaves a namesake", () => {
  const state = joined({ seats: ["A", "Ali", "Ali", "D"].map((name) => player(name)) });
  const said = [1, 2].map((seat) => ({ type: "said", seat, text: `from ${seat}` }));
  equal(reduce({ ...state, people: [10, 11, 12, 13], muted: [11] }, events(6, ...said), 0).chat.map(({ text }) => text), ["from 2"]);
});

test("a hand that the page did not see is not the latecomer's", async () => {
  const { asInHand } = await import("/js/lineup.js");
  const state = { ...joined({ hand: 3, hands: [{ hand: 1 }, { hand: 2 }] }), latecomers: { seated: [{ seat: 0, hand: 2 }] } };
  equal([1, 2].map((hand) => asInHand(state, hand)).map(({ seat, seats }) => [seat, seats[0].name === "A"]), [[null, false], [0, true]]);
});
