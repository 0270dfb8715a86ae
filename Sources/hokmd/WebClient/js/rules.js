// The rules that the page needs for its hints. The server checks every move.

export const SUITS = ["S", "H", "D", "C"];
export const RANKS = "23456789TJQKA";
/// The calls that replace a trump suit, each with its ranks from the weakest to the strongest.
export const NO_TRUMP = { saras: RANKS, naras: "AKQJT98765432", tak_naras: "KQJT98765432A" };
export const TRICKS_TO_WIN = 7;

export const rankOf = (card) => card[0];
export const suitOf = (card) => card[1];
export const partnerOf = (seat) => (seat + 2) % 4;
/// Returns a card's strength within its suit, from 0 to 12.
export const rankStrength = (card, trump) => (NO_TRUMP[trump] ?? RANKS).indexOf(rankOf(card));
/// The number of cards with which each player starts the first trick.
export const handSize = (players) => (players === 3 ? 17 : 13);
/// Whether a hakem with these cards may ask for a new deal.
export const isWeak = (cards) => cards.every((card) => !"JQKA".includes(rankOf(card)));

export const isCard = (text) =>
  typeof text === "string" && text.length === 2 && RANKS.includes(text[0]) && SUITS.includes(text[1]);

/// Returns the cards of `hand` that may be played on `trick`: players must follow suit.
export function legalCards(hand, trick) {
  if (trick.length === 0) return [...hand];
  const led = suitOf(trick[0].card);
  const following = hand.filter((card) => suitOf(card) === led);
  return following.length > 0 ? following : [...hand];
}

/// Returns the seat that currently wins the trick, or null. `trump` is a suit or a key of `NO_TRUMP`.
export function winning(trick, trump) {
  if (trick.length === 0) return null;
  const led = suitOf(trick[0].card);
  const strength = ({ card }) => {
    const rank = rankStrength(card, trump);
    if (suitOf(card) === trump) return 100 + rank;
    return suitOf(card) === led ? rank : -1;
  };
  return trick.reduce((best, play) => (strength(play) > strength(best) ? play : best)).seat;
}

/// Sorts a hand as players hold it: trump first, then the other suits with alternating colours
/// where possible, each from the strongest card down.
export function sortHand(cards, trump) {
  const held = new Set(cards.map(suitOf));
  const order = suitOrder(SUITS.filter((suit) => held.has(suit)), trump);
  return [...cards].sort(
    (a, b) =>
      order.indexOf(suitOf(a)) - order.indexOf(suitOf(b)) ||
      rankStrength(b, trump) - rankStrength(a, trump));
}

const isRed = (suit) => suit === "H" || suit === "D";

function suitOrder(suits, trump) {
  let best = suits;
  let fewest = Infinity;
  for (const order of permutations(suits)) {
    const clashes = order.filter((suit, i) => i > 0 && isRed(suit) === isRed(order[i - 1])).length;
    const away = trump && order.includes(trump) ? order.indexOf(trump) * 10 : 0;
    if (clashes + away < fewest) [best, fewest] = [order, clashes + away];
  }
  return best;
}

function permutations(items) {
  if (items.length < 2) return [items];
  return items.flatMap((item, i) =>
    permutations([...items.slice(0, i), ...items.slice(i + 1)]).map((rest) => [item, ...rest]));
}
