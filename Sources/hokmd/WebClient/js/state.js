// The state of the table as this seat may see it, updated by a pure reducer: (state, frame, now) ->
// state. A frame is a message from the server. `now` is the time in milliseconds, used only for
// deadlines.

import { handSize, legalCards } from "./rules.js";
import { ended, isArranged, isEnding } from "./stakes.js";

export const CHAT_KEPT = 100;
// The server takes reports of as many watchers who have gone.
const VISITORS_KEPT = 16;

const FIRST_PACKET = 5, STOCK = 42;

// The part of the state that each match starts anew. `trump` is a suit, or a call without a trump. `seen` has the
// tricks of this hand that the page has shown, and each card that the player has discarded as a trick of its own.
function newMatch(players) {
  const none = Array(players === 3 ? 3 : 2).fill(0);
  return {
    score: none, hand: 0, hakem: null, trump: null, cards: [], counts: Array(players).fill(0),
    turn: null, trick: [], tricks: none, commitment: null, draw: [], lastTrick: null, seen: [], hands: [],
    stock: 0, offer: null, burned: null, redealt: false, returned: null, dealt: null,
    began: null, match: null, ready: [], startsAt: null, deserted: false, isDealtAnew: false,
    claimable: null, claimed: null, isDrawingPartners: false,
  };
}

export const initial = Object.freeze({
  notes: { bots: "normal", tally: [], conceding: [], conceded: false },
  room: null, table: null, seat: null, spectator: false, version: 0, host: null, options: {}, matchNumber: 1,
  phase: null, seats: [null, null, null, null], target: 7, ...newMatch(4),
  chat: [], said: [null, null, null, null], muted: [], paused: null, notice: null, queued: null,
  latecomers: { waiting: [], seated: [] }, ordered: null, terms: null, ending: null, outcome: null,
  people: [], badges: [], visitors: [], missing: null, timeLeft: [],
  spectators: { count: 0, named: [], chat: false }, botsAt: null, joinBy: null, seatRequest: null,
  forfeits: [], banks: [], forfeiters: [],
});

/** Returns what the page needs if the table is gone: its last score, and the terms for a new one. */
export const summary = ({ table, phase, seats, score, target, options, ordered, terms }) =>
  ({ table, phase, seats, score, target, options, ordered, terms });

/// Returns the parts of the state that the server may not send again after a reload.
export const remembered = ({ hands, chat, lastTrick, seen, hand, matchNumber, began, match, muted, ...rest }) =>
  ({ hands, chat, lastTrick, seen, hand, matchNumber, began, match, muted, seatRequest: rest.seatRequest, ...summary(rest) });

/// Applies a frame from the server, or the page's own `disconnected`. Frames without news of the table
/// leave the state unchanged.
export function reduce(state, frame, now) {
  switch (frame.type) {
    case "joined": return joined(state, frame, now);
    case "events": {
      if (frame.version <= state.version) return state;
      const after = frame.events.reduce((table, event) => applyEvent(table, event, now), state);
      return { ...after, version: frame.version };
    }
    case "seat": {
      const cards = frame.seat === null ? [] : state.cards;
      return { ...state, seat: frame.seat, spectator: frame.seat === null, queued: null, seatRequest: null, cards };
    }
    case "queued": return { ...state, queued: frame.position, missing: frame.missing ?? null };
    case "latecomers": return { ...state, latecomers: { waiting: frame.waiting, seated: frame.seated } };
    case "countdown": return { ...state, botsAt: clock(frame.bots_ms, now).endsAt, joinBy: clock(frame.join_ms, now).endsAt };
    case "forfeit": {
      const forfeits = frame.seats.map(({ seat, in_ms }) => ({ seat, at: now + in_ms }));
      return { ...state, forfeits, banks: frame.banks_ms ?? [], forfeiters: frame.forfeits ?? [] };
    }
    case "people": return { ...state, people: frame.seats, badges: frame.badges ?? [] };
    case "time_limit": return { ...state, timeLeft: frame.left_s };
    case "spectators": {
      const gone = state.visitors.filter(({ person }) => !frame.named.some((one) => one.person === person));
      const visitors = [...frame.named, ...gone].slice(0, VISITORS_KEPT);
      return { ...state, visitors, spectators: { count: frame.count, named: frame.named, chat: frame.chat } };
    }
    case "spectator_said": {
      const { name, ticket, person, text, emote } = frame;
      if (state.muted.includes(person)) return state;
      return { ...state, chat: [...state.chat, { seat: null, name, ticket, person, text, emote, at: now }].slice(-CHAT_KEPT) };
    }
    case "disconnected": return { ...state, turn: stopped(state.turn, now) };
    case "waiting": return { ...state, paused: String(frame.reason ?? ""), turn: stopped(state.turn, now) };
    case "running": return { ...state, paused: null, turn: continued(state.turn, state.turn?.left, now) };
    case "deadline": return { ...state, turn: continued(state.turn, frame.deadline_ms, now) };
    case "table": return { ...state, notes: frame };
    case "claimable": return { ...state, claimable: frame };
    case "notice":
      if (isEnding(frame)) return ended(state, frame);
      if (frame.code === "dealt_anew") return { ...state, isDealtAnew: true };
      return { ...state, notice: { text: String(frame.text ?? ""), at: now } };
    default: return state;
  }
}

/** Stops a turn's countdown. It then has the milliseconds that are `left`. */
const stopped = (turn, now) => (turn?.lasts ? { ...turn, left: turn.left ?? Math.max(0, turn.endsAt - now) } : turn);

/** Continues a turn's countdown with `left` milliseconds, or else towards its old deadline. */
function continued(turn, left, now) {
  if (!turn) return turn;
  return { ...turn, left: undefined, ...(typeof left === "number" && { endsAt: now + left, lasts: Math.max(turn.lasts, left) }) };
}

function joined(state, frame, now) {
  const seat = frame.seat ?? null;
  const here = {
    room: frame.room, table: frame.table ?? null,
    seat, spectator: seat === null, queued: null, paused: null, ordered: frame.ordered ?? null, terms: frame.terms ?? null,
    // A watcher's `sit` is answered on the same connection, whose list stays valid.
    spectators: state.spectator && seat !== null ? state.spectators : initial.spectators,
    botsAt: null, joinBy: null, forfeits: [], seatRequest: seat === null ? state.seatRequest : null,
  };
  // The seat was resumed without a gap: the missed events follow.
  if (frame.resumed && !frame.state) return { ...state, ...here, turn: continued(state.turn, frame.deadline_ms, now) };
  const table = frame.state;
  const matchNumber = table.match;
  // What the page knows of this room and of this match, and the new state does not contain.
  const { chat, muted, latecomers, people, badges, visitors } = state.room === frame.room ? state : initial;
  const known = state.room === frame.room && state.matchNumber === matchNumber ? state : initial;
  const next = {
    ...initial, ...here, version: frame.version, matchNumber, chat, muted, latecomers, people, badges, visitors,
    phase: table.phase, seats: table.seats, target: table.target, score: table.score,
    hand: table.hand, hakem: table.hakem, trump: table.trump ?? table.no_trump ?? null, cards: table.cards ?? [],
    counts: table.counts, trick: table.trick ?? [], tricks: table.tricks,
    commitment: table.commitment ?? null, notes: (state.room === frame.room ? state : initial).notes,
    stock: table.stock ?? 0, offer: table.offer ?? null, redealt: Boolean(table.redealt),
    host: table.host, options: table.options, deserted: Boolean(table.paused),
    ready: table.ready, startsAt: clock(table.starts_ms, now).endsAt,
    hands: table.hands?.map((row) => handOf(row, known.hands)) ?? known.hands, began: known.began,
    lastTrick: known.hand === table.hand ? known.lastTrick : null, dealt: { seat, cards: table.cards ?? [] },
    seen: known.hand === table.hand ? known.seen : [],
    // Watchers get no notice of a new deal. It shows in a hand that is over without a result.
    isDealtAnew: known.hand > 0 && known.hand < table.hand && Boolean(table.hands?.every(({ hand }) => hand < known.hand)),
  };
  const match = table.phase === "over" ? known.match ?? resultOf(next, leader(table.score), null) : null;
  // After a concession, the table shows the target as the winner's score.
  const played = (team) => next.hands.reduce((sum, { winner, points }) => sum + (winner === team ? points : 0), 0);
  const score = match && table.hands ? table.score.map((_, team) => played(team)) : table.score;
  return { ...next, match, score, turn: turnOf(next, table, now) };
}

// A hand that the page has seen also has its commitment and its seed.
const handOf = (row, seen) => seen.find(({ hand }) => hand === row.hand) ?? { ...row, trump: row.trump ?? row.no_trump };

const leader = (score) => score.indexOf(Math.max(...score));

// The result has a copy of the seats, because players can leave or move while it is shown.
const resultOf = ({ seats, seat }, winner, at) => ({ winner, seats, seat, at });

function turnOf(state, table, now) {
  if (table.turn === null || table.turn === undefined) return null;
  return {
    seat: table.turn,
    action: table.action ?? (state.phase === "choosing_trump" ? "trump" : "play"),
    hand: state.hand, ply: table.ply, ...clock(table.deadline_ms, now),
  };
}

function clock(milliseconds, now) {
  if (milliseconds === null || milliseconds === undefined) return { endsAt: null, lasts: null };
  return { endsAt: now + milliseconds, lasts: milliseconds };
}

const replaced = (list, index, value) => list.map((old, i) => (i === index ? value : old));

/// Applies one event of an `events` frame.
export function applyEvent(state, event, now) {
  const apply = EVENTS[event.type];
  return apply ? apply(state, event, now) : state;
}

const withCount = ({ counts }, seat, change) => replaced(counts, seat, Math.max(0, counts[seat] + change));

function called(state, trump) {
  const players = state.seats.length;
  const counts = state.seats.map(() => (players === 2 ? FIRST_PACKET : handSize(players)));
  return { ...state, phase: "playing", trump, turn: null, counts, stock: players === 2 ? STOCK : 0 };
}

const EVENTS = {
  seated: (state, { seat, name, bot, picture }) => ({
    ...state, seats: replaced(state.seats, seat, { name, bot: Boolean(bot), online: true, picture }),
  }),

  presence: (state, { seat, online, stand_in, open }) => state.seats[seat]
    ? { ...state, seats: replaced(state.seats, seat, { ...state.seats[seat], online, stand_in, open }) }
    : state,

  host: (state, { seat }) => ({ ...state, host: seat }),

  moved: (state, { seats }) => ({
    ...state, seats: state.seats.map((_, seat) => state.seats[seats[seat] ?? seat] ?? null), said: initial.said,
  }),

  options: (state, { options }) => {
    const seats = Array.from({ length: options.players ?? 4 }, (_, seat) => state.seats[seat] ?? null);
    return { ...state, ...newMatch(seats.length), phase: "waiting", options, target: options.target, seats };
  },

  ready: (state, { seats, starts_ms }, now) => ({ ...state, ready: seats, startsAt: clock(starts_ms, now).endsAt }),

  rematch: (state, { match }) => ({
    ...state, ...newMatch(state.seats.length), phase: "waiting", matchNumber: match, forfeits: [], forfeiters: [], timeLeft: [],
    terms: state.terms && {
      ...state.terms, match: null, pool: null, stake: null, title: null, on_absence: "bot", time_bank_ms: null, time_limit_ms: null, bots: true,
    },
  }),

  paused: (state, { paused, deadline_ms }, now) => ({
    ...state, deserted: paused, turn: state.turn && { ...state.turn, ...clock(deadline_ms, now) },
  }),

  // Before the match, the seat becomes free. During the match, a `seated` event follows for the bot
  // that takes over.
  left: (state, { seat }) => ({ ...state, seats: replaced(state.seats, seat, null) }),

  // These two come as frames, and the pacer shows them like events.
  partners: (state, { draw }) => ({ ...state, phase: "choosing_hakem", draw, isDrawingPartners: true }),
  claimed: (state, claimed) => ({ ...state, claimed, turn: null }),

  hakem: (state, { seat, draw }, now) => ({
    ...state, phase: "choosing_hakem", botsAt: null, joinBy: null, hakem: seat, trump: null, turn: null,
    draw: state.isDrawingPartners ? [] : draw ?? [], isDrawingPartners: false,
    trick: [], cards: [], counts: state.seats.map(() => 0), began: state.hand === 0 ? now : state.began,
  }),

  deal: (state, { hand, commitment }) => ({
    ...state, phase: "choosing_trump", hand, commitment: commitment ?? null,
    trump: null, trick: [], tricks: state.tricks.map(() => 0), cards: [], draw: [], lastTrick: null, seen: [],
    redealt: false, dealt: null, burned: null, counts: state.seats.map((_, seat) => (seat === state.hakem ? FIRST_PACKET : 0)),
  }),

  cards: (state, { cards }) => ({
    ...state, cards: [...cards], dealt: { seat: state.seat, cards }, counts: replaced(state.counts, state.seat, cards.length),
  }),

  turn: (state, event, now) => ({
    ...state, returned: null,
    turn: {
      seat: event.seat, action: event.action, hand: event.hand, ply: event.ply,
      ...clock(event.deadline_ms, now),
      // The rest of the deadline is for the pauses before the turn is shown.
      ...(event.deadline_ms > state.options.turn_seconds * 1000 && { lasts: state.options.turn_seconds * 1000 }),
    },
  }),

  trump: (state, { suit }) => called(state, suit),
  no_trump: (state, { call }) => called(state, call),
  redeal: (state, { cards }) => ({ ...state, turn: null, redealt: true, returned: cards, cards: [], dealt: null }),
  discarded: (state, { seat }) => ({ ...state, turn: null, counts: withCount(state, seat, -1) }),
  drew: (state, { seat, stock }) => ({ ...state, turn: null, stock, offer: null, counts: withCount(state, seat, 1) }),
  burned: (state, { card }) => ({ ...state, burned: card, seen: [...state.seen, [{ seat: state.seat, card }]] }),
  offer: (state, { card }) => ({ ...state, offer: card }),

  played: (state, { seat, card }) => ({
    ...state, turn: null, claimed: null,
    trick: [...state.trick, { seat, card }],
    cards: seat === state.seat ? state.cards.filter((held) => held !== card) : state.cards,
    counts: withCount(state, seat, -1),
  }),

  trick: (state, { winner, tricks }) => ({
    ...state, tricks, trick: [], isDealtAnew: false, lastTrick: { winner, cards: state.trick }, seen: [...state.seen, state.trick],
  }),

  hand: (state, { winner, points, kot, score, reveal }) => ({
    ...state, score, turn: null,
    hands: [...state.hands, {
      hand: state.hand, winner, points, kot, score, hakem: state.hakem, trump: state.trump,
      tricks: state.tricks, commitment: state.commitment, reveal: reveal ?? null, dealt: state.dealt,
      lineup: { seats: state.seats, seat: state.seat },
    }],
  }),

  match: (state, { winner, score, conceded = false }, now) => ({
    ...state, phase: "over", score, turn: null, match: resultOf(state, winner, now),
    notes: { ...state.notes, conceded },
  }),

  said: (state, { seat, text }, now) => speak(state, { seat, text: String(text), at: now }),
  emoted: (state, { seat, emote }, now) => speak(state, { seat, emote: String(emote), at: now }),
};

function speak(state, line) {
  if (isMuted(state, line.seat)) return state;
  const { name = "", bot = false } = state.seats[line.seat] ?? {};
  return {
    ...state,
    chat: [...state.chat, { ...line, name, bot, person: state.people[line.seat], own: line.seat === state.seat }].slice(-CHAT_KEPT),
    said: replaced(state.said, line.seat, line),
  };
}

const PLACES = { 2: ["bottom", "top"], 3: ["bottom", "right", "left"], 4: ["bottom", "right", "top", "left"] };

/// Returns a seat's position on the page. The player's own seat is at the bottom and the next one
/// in turn is on the right. Spectators see the table from seat 0.
export const placeOf = ({ seat: own, seats: { length } }, seat) => PLACES[length][(seat - (own ?? 0) + length) % length];
/// Returns the seat that plays `offset` turns after the one at the bottom.
export const seatAt = (state, offset) => ((state.seat ?? 0) + offset) % state.seats.length;
const seatsInOrder = (state) => state.seats.map((_, offset) => seatAt(state, offset));

export const hasPartners = (state) => state.seats.length === 4;
export const teamOf = (state, seat) => (hasPartners(state) ? seat % 2 : seat);
export const myTeam = (state) => teamOf(state, state.seat ?? 0);
/// Returns all teams, the player's own first.
export const teamsOf = (state) => [...new Set(seatsInOrder(state).map((seat) => teamOf(state, seat)))];
export const seatsOf = (state, team) => seatsInOrder(state).filter((seat) => teamOf(state, seat) === team);
export const isMine = (state, seat) => state.seat !== null && teamOf(state, seat) === myTeam(state);
export const isMyTurn = (state) => state.turn !== null && state.turn.seat === state.seat;
/** Whether the player is on turn, or may be next. */
export const isTurnNear = (state) => state.seat !== null && [state.seat, seatAt(state, state.seats.length - 1)].includes(state.turn?.seat);
export const canClaim = (state) => isMyTurn(state) && state.claimable?.hand === state.turn.hand && state.claimable?.ply === state.turn.ply;

/** Returns the number by which players count a hand. The server's numbers skip a hand that was dealt anew. */
export const ordinalOf = ({ hands }, hand) => hands.filter((row) => row.hand < hand).length + 1;

export const isBetweenMatches = ({ phase }) => phase === "waiting" || phase === "over";
export const isHosted = (state) => Boolean(state.options.hosted);
export const isHost = (state) => state.host !== null && state.host === state.seat;
export const admitsLatecomers = (state) => isHosted(state) && !state.options.public;
/** Whether a public table waits for people, and calls no bots by itself. */
export const awaitsPeople = ({ phase, options }) => phase === "waiting" && options.public === true && options.bots_after === null;
export const personCount = ({ seats }) => seats.filter((player) => player && !player.bot).length;
export const isOtherPerson = (state, seat) => seat !== state.seat && state.seats[seat]?.bot === false;
export const isMuted = (state, seat) => isOtherPerson(state, seat) && state.muted.includes(state.people[seat]);
export const isMutedWatcher = ({ muted, visitors }, watcher) =>
  muted.includes((visitors.find(({ ticket }) => ticket === watcher.ticket) ?? watcher).person);
export const hasStandIn = (state, seat = state.seat) => Boolean(state.seats[seat]?.stand_in);

/// Returns the seats that this player or watcher may take now.
export function openSeats(state) {
  const maySit = !isArranged(state) && (isBetweenMatches(state) || (state.spectator && state.options.stand_in));
  const isOpen = (player) => !player || player.bot || (state.spectator && player.open);
  return maySit ? seatsInOrder(state).filter((seat) => isOpen(state.seats[seat])) : [];
}

/// Returns the state with the seats as they were at the end of the match, if it is over.
export const asPlayed = (state) => (state.match ? { ...state, seats: state.match.seats, seat: state.match.seat } : state);

/// Whether the page's model shows a running match in which the player has a seat.
export const isInMatch = ({ screen, state }) =>
  screen === "table" && state.seat !== null && ![null, "waiting", "over"].includes(state.phase);

export const SIDES = ["ours", "theirs", "third"];
/// Returns the class name for the colour of a seat or a team.
export const sideOf = (state, seat) => SIDES[teamsOf(state).indexOf(teamOf(state, seat))];

const isMyCardDue = (state) => isMyTurn(state) && ["play", "discard"].includes(state.turn.action);

/// Whether the two players of a table are discarding or drawing.
export const isDrawing = (state) => state.phase === "playing" && state.stock > 0;
/// The number of cards that the player has yet to discard.
export const discardsLeft = ({ cards, seat, hakem }) => cards.length - (seat === hakem ? 2 : 3);

/// Whether the page's model lets the player play or discard a card now.
export const canPlay = ({ state, status }) => isMyCardDue(state) && status.kind === "open";

// These panels are about the person in the seat `model.subject`.
const PERSON_PANELS = ["person", "remove"];

/// Returns the model's open panel, or null if in the next `state` its person has left the seat or its
/// match has been replaced.
export function panelIn(state, { panel, subject, state: before }) {
  if (panel === "replay" && !subject.file) return state.phase === "over" && state.matchNumber === before.matchNumber ? panel : null;
  if (panel === "concede") return isBetweenMatches(state) || state.spectator ? null : panel;
  const isSame = isOtherPerson(state, subject) && state.seats[subject].name === before.seats[subject]?.name;
  return PERSON_PANELS.includes(panel) && !isSame ? null : panel;
}

/** Returns the changes of the page's model by an event that has led to `state`. */
export function changesBy(event, state, model) {
  const changes = { state, shown: model.shown + 1, lastEvent: event, panel: panelIn(state, model) };
  if (event.type === "played" || event.type === "trump" || event.type === "turn") changes.pending = null;
  if (event.type === "hand") changes.result = "hand";
  if (event.type === "match") changes.result = "match";
  if (["hakem", "deal", "rematch"].includes(event.type)) changes.result = null;
  if (event.type === "match") changes.pending = null;
  if (state.chat !== model.state.chat && event.seat !== state.seat && model.panel !== "chat") changes.unread = model.unread + 1;
  return changes;
}

/// Returns the card that the player chose before the turn, or null if that choice no longer holds.
export function earlyCard({ state, early }) {
  const cards = isMyCardDue(state) ? legalCards(state.cards, state.trick) : state.cards;
  return state.phase === "playing" && !isDrawing(state) && cards.includes(early) ? early : null;
}
