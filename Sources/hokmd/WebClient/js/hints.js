// Advice for new players. It uses only what the player sees: the own cards and the trick.

import { SUITS, legalCards, rankStrength, suitOf, winning } from "./rules.js";
import { hasStandIn, isDrawing, isMine, isMyTurn } from "./state.js";

const STRONGEST = 12;
// From this strength on, a card of the stock is better than an unknown one.
const WORTH_KEEPING = 10;

const worth = (card, trump) => rankStrength(card, trump) + (suitOf(card) === trump ? STRONGEST + 1 : 0);
const cheapest = (cards, trump) => [...cards].sort((a, b) => worth(a, trump) - worth(b, trump))[0];

function bestSuit(cards) {
  // Length counts before the ranks.
  const weight = (suit) => cards.filter((card) => suitOf(card) === suit).reduce((sum, card) => sum + 100 + rankStrength(card), 0);
  return [...SUITS].sort((a, b) => weight(b) - weight(a))[0];
}

function cardAdvice(state) {
  const { cards, trick, trump, seat } = state;
  const legal = legalCards(cards, trick);
  const low = cheapest(legal, trump);
  if (legal.length === 1) return { reason: "only", card: low };
  if (trick.length === 0) {
    const top = cheapest(cards.filter((card) => rankStrength(card, trump) === STRONGEST), trump);
    return top ? { reason: "lead.top", card: top } : { reason: "lead.low", card: low };
  }
  if (isMine(state, winning(trick, trump))) return { reason: "partner", card: low };
  const card = cheapest(legal.filter((one) => winning([...trick, { seat, card: one }], trump) === seat), trump);
  if (!card) return { reason: "lose", card: low };
  if (suitOf(card) !== suitOf(trick[0].card)) return { reason: "ruff", card };
  return { reason: trick.length === state.seats.length - 1 ? "win" : "beat", card };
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
  if (!settings.hints || state.spectator || hasStandIn(state) || status.kind !== "open") return null;
  const { cards, trump, offer } = state;
  switch (isMyTurn(state) && state.turn.action) {
    case "trump": return { reason: "trump", suit: bestSuit(cards) };
    case "discard": return { reason: "discard", card: cheapest(cards, trump) };
    case "draw": return { reason: offer && worth(offer, trump) >= WORTH_KEEPING ? "keep" : "pass" };
    case "play": return cardAdvice(state);
    default: return { reason: explanation(state) };
  }
}
