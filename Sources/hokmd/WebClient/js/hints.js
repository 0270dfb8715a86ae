// Advice for new players. It uses only what the player has seen: the own cards, and those played in this hand.
// `make bench-hints` measures it against the bot `normal`.

import { NO_TRUMP, RANKS, SUITS, legalCards, rankStrength, suitOf, winning } from "./rules.js";
import { hasPartners, hasStandIn, isDrawing, isMine, isMyTurn } from "./state.js";

// Strengths within a suit. From these on, a card of the stock is better than an unknown one with and without a
// trump, the second player covers a card, and a partner's card is not worth a trump.
const KEEP_FROM = 10, KEEP_FROM_NO_TRUMP = 7, COVER_FROM = 8, TRUST_FROM = 10;
const LONG_SUIT = 4;
// The sum of five strengths from which a call without a trump beats a short trump. 30 is average.
const CALL_FROM = 42;

const worth = (card, trump) => rankStrength(card, trump) + (suitOf(card) === trump ? RANKS.length : 0);
const weakestFirst = (cards, trump) => [...cards].sort((a, b) => worth(a, trump) - worth(b, trump));
const ofSuit = (cards, suit) => cards.filter((card) => suitOf(card) === suit);

function trumpAdvice({ cards, options }) {
  // Length counts before the ranks.
  const weight = (suit) => ofSuit(cards, suit).reduce((sum, card) => sum + 100 + rankStrength(card), 0);
  const [suit] = [...SUITS].sort((a, b) => weight(b) - weight(a));
  const strength = (call) => cards.reduce((sum, card) => sum + rankStrength(card, call), 0);
  const [call] = Object.keys(NO_TRUMP).sort((a, b) => strength(b) - strength(a));
  const isCallBetter = options.no_trump && ofSuit(cards, suit).length < LONG_SUIT && strength(call) >= CALL_FROM;
  return isCallBetter ? { reason: "call", suit: call } : { reason: "trump", suit };
}

/// Returns what follows from the cards that the player has seen.
function knowledge({ cards, seen, trick, trump }) {
  const tricks = [...seen, trick];
  const known = [...cards, ...tricks.flat().map(({ card }) => card)];
  const unseen = (suit) => [...RANKS].map((rank) => rank + suit).filter((card) => !known.includes(card));
  const lacks = (seat, suit) => tricks.some((plays) =>
    plays.some((play) => play.seat === seat && suitOf(plays[0].card) === suit && suitOf(play.card) !== suit));
  const mayHoldTrump = (seat) => SUITS.includes(trump) && unseen(trump).length > 0 && !lacks(seat, trump);
  return {
    unseen, mayHoldTrump,
    mayRuff: (seat, suit) => lacks(seat, suit) && mayHoldTrump(seat),
    // The number of cards of its suit that can still beat a card.
    above: (card) => unseen(suitOf(card)).filter((other) => worth(other, trump) > worth(card, trump)).length,
  };
}

function leadAdvice(state, cards) {
  const { trump } = state;
  const { unseen, mayHoldTrump, mayRuff, above } = knowledge(state);
  const opponents = [...state.seats.keys()].filter((seat) => !isMine(state, seat));
  const trumps = ofSuit(cards, trump);
  const canDraw = opponents.some(mayHoldTrump);
  const topTrump = trumps.findLast((card) => above(card) === 0);
  const hasManyTrumps = trumps.length * (state.seats.length - 2) >= unseen(trump).length;
  if (topTrump && hasManyTrumps && canDraw) return { reason: "lead.trump", card: topTrump };
  const plain = cards.filter((card) => suitOf(card) !== trump);
  const safe = plain.filter((card) => !opponents.some((seat) => mayRuff(seat, suitOf(card))));
  const top = safe.findLast((card) => above(card) === 0);
  if (top) return { reason: "lead.top", card: top };
  if (hasPartners(state) && trumps.length >= LONG_SUIT && canDraw) return { reason: "lead.trump", card: trumps[0] };
  const choice = [safe, plain, cards].find((some) => some.length > 0);
  // A player with trumps empties a short suit. Without them, the last cards of a long suit can win.
  const isShortBetter = trumps.length > 0 && plain.length > 0;
  const length = (card) => ofSuit(choice, suitOf(card)).length * (isShortBetter ? 1 : -1);
  const [card] = [...choice].sort((a, b) => length(a) - length(b));
  if (above(card) === 0) return { reason: "lead.top", card };
  return { reason: isShortBetter ? "lead.short" : "lead.low", card };
}

function followAdvice(state, cards) {
  const { trick, trump, seat } = state;
  const { above } = knowledge(state);
  const led = suitOf(trick[0].card);
  const best = trick.find((play) => play.seat === winning(trick, trump));
  const isPartners = isMine(state, best.seat);
  const isLast = trick.length === state.seats.length - 1;
  const low = { reason: isPartners ? "partner" : "lose", card: cards[0] };
  const winners = cards.filter((card) => winning([...trick, { seat, card }], trump) === seat);
  if (winners.length === 0 || (isPartners && isLast)) return low;
  if (suitOf(winners[0]) !== led) {
    const isTrusted = above(best.card) === 0 || worth(best.card, trump) >= TRUST_FROM;
    if (isPartners && isTrusted) return low;
    return { reason: isPartners ? "ruff.partner" : "ruff", card: winners[0] };
  }
  if (isLast) return { reason: "win", card: winners[0] };
  // Of cards with no unseen one between them, the weakest does as well as the strongest.
  const high = winners.find((card) => above(card) === above(winners.at(-1)));
  if (isPartners && above(best.card) === above(high)) return low;
  if (above(high) === 0) return { reason: "top", card: high };
  if (trick.length === 2) return { reason: "high", card: high };
  if (hasPartners(state) && rankStrength(best.card, trump) < COVER_FROM) return { reason: "second", card: cards[0] };
  return { reason: "beat", card: winners[0] };
}

function cardAdvice(state) {
  const cards = weakestFirst(legalCards(state.cards, state.trick), state.trump);
  if (cards.length === 1) return { reason: "only", card: cards[0] };
  return state.trick.length === 0 ? leadAdvice(state, cards) : followAdvice(state, cards);
}

function explanation(state) {
  if (state.phase !== "playing") return "hakem";
  if (isDrawing(state)) return "stock";
  if (!state.lastTrick) return state.seats.length === 3 ? "goal.three" : "goal";
  const { cards, winner } = state.lastTrick;
  return suitOf(cards.find(({ seat }) => seat === winner).card) === suitOf(cards[0].card) ? "taken" : "ruffed";
}

/// Returns `{ reason, card, suit }` for the page's model, or null. `card` or `suit` is the suggested move.
export function hintFor({ state, settings, status }) {
  if (!settings.hints || state.terms?.hints === false || state.spectator || hasStandIn(state) || status.kind !== "open") return null;
  const { cards, trump, offer } = state;
  const keepFrom = SUITS.includes(trump) ? KEEP_FROM : KEEP_FROM_NO_TRUMP;
  switch (isMyTurn(state) && state.turn.action) {
    case "trump": return trumpAdvice(state);
    case "discard": return { reason: "discard", card: weakestFirst(cards, trump)[0] };
    case "draw": return { reason: offer && worth(offer, trump) >= keepFrom ? "keep" : "pass" };
    case "play": return cardAdvice(state);
    default: return { reason: explanation(state) };
  }
}
