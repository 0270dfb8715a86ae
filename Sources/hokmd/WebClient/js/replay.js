// Turns the server's record of a hand into the steps of a replay, and checks its deal.

import { bytesOf, isAsPromised } from "./commitment.js";
import { dealOf } from "./shuffle.js";

const first = (record, type) => record.events.find((event) => event.type === type);

// The first step has the cards before the lead, and each later one a trick and the cards left.
function stepsOf({ seats, events }) {
  const steps = [{ held: seats.map(() => []), trick: [], winner: null, tricks: null }];
  let trick = [];
  for (const event of events) {
    if (event.type === "cards") steps[0].held[event.seat] = event.cards;
    if (event.type === "played") trick.push(event);
    if (event.type !== "trick") continue;
    const held = steps.at(-1).held.map((cards) => cards.filter((card) => !trick.some((play) => play.card === card)));
    steps.push({ held, trick, winner: event.winner, tricks: event.tricks });
    trick = [];
  }
  return steps;
}

// Whether the seed opens the commitment, and every card that a seat held or played comes from it.
function isFair(record, seen) {
  const { reveal } = first(record, "hand");
  const commitment = seen?.commitment ?? first(record, "deal").commitment;
  if (!isAsPromised({ hand: record.hand, commitment, reveal }, record.room)) return false;
  const redeal = record.events.findIndex(({ type }) => type === "redeal");
  const { held, stock } = dealOf(bytesOf(reveal.seed),
    { hakem: first(record, "hakem").seat, players: record.seats.length, isRedeal: redeal >= 0 });
  for (const { type, seat, kept, card, cards } of record.events.slice(redeal + 1)) {
    if (type === "drew") held[seat].push(stock.splice(0, 2)[kept ? 0 : 1]);
    const shown = { cards, played: [card] }[type] ?? [];
    if (!shown.every((each) => held[seat].includes(each))) return false;
  }
  return seen?.dealt?.cards.every((card) => held[seen.dealt.seat].includes(card)) ?? true;
}

/// Reads a `replay` message. `seen` is the hand as this page saw it, if it did. The record must agree with
/// its commitment and its cards, because the server could have made the record later.
export const replayOf = (record, seen) => ({
  hand: record.hand, seats: record.seats, hakem: first(record, "hakem").seat,
  trump: first(record, "trump")?.suit ?? first(record, "no_trump").call,
  result: first(record, "hand"), steps: stepsOf(record), isFair: isFair(record, seen),
});
