const { hintFor } = await import("/js/hints.js");
const { applyEvent, initial } = await import("/js/state.js");

// The player has seat 0, and spades are trump.
function advice(cards, played, { action = "play", ...changes } = {}) {
  const trick = played.map((card, i) => ({ seat: (changes.seats?.length ?? 4) - played.length + i, card }));
  const state = { ...initial, seat: 0, phase: "playing", trump: "S", cards, trick, turn: { seat: 0, action }, ...changes };
  return Object.values(hintFor({ state, settings: { hints: true }, status: { kind: "open" } })).join(" ");
}

test("a hint wins a trick as cheaply as possible, and otherwise gives the weakest card", () => {
  equal(advice(["AH", "QH", "3H"], ["5H", "2H", "JH"]), "win QH");
  equal(advice(["AH", "3H"], ["KH"]), "top AH");
  equal(advice(["AH", "3H"], ["5H", "KH", "JH"]), "partner 3H");
  equal(advice(["KH", "3H", "AS"], ["AH"]), "lose 3H");
  equal(advice(["KS", "3S", "2D"], ["AH"]), "ruff 3S");
  equal(advice(["3S", "9D"], ["AH", "2H", "KS"]), "lose 9D");
  equal(advice(["3H", "AS"], ["AH"]), "only 3H");
});

// Returns an earlier trick that the player led.
const earlier = (...cards) => cards.map((card, seat) => ({ seat, card }));

test("before an opponent's last card, a hint overtakes a partner's card that may lose", () => {
  equal(advice(["AH", "KH", "2H"], ["5H", "3H"]), "top KH");
  equal(advice(["KH", "9H", "2H"], ["5H", "3H"]), "high KH");
  equal(advice(["QH", "JH", "7H"], ["5H", "6H"]), "high JH");
  equal(advice(["3S", "9D"], ["5H", "3H"]), "ruff.partner 3S");
  equal(advice(["2H", "3H", "AH"], ["TH", "QH"], { trump: "naras" }), "top 3H");
});

test("a hint leaves the trick to a partner's card that is as good as the player's", () => {
  equal(advice(["AH", "2H"], ["KH", "3H"]), "partner 2H");
  equal(advice(["QH", "2H"], ["JH", "3H"]), "partner 2H");
  equal(advice(["3S", "9D"], ["AH", "3H"]), "partner 9D");
  equal(advice(["AH", "2H"], ["QH", "3H"], { seen: [earlier("4H", "KH", "5H", "6H")] }), "partner 2H");
});

test("the second player covers a high card, and saves strong cards only with a partner", () => {
  equal(advice(["KH", "2H"], ["QH"]), "beat KH");
  equal(advice(["KH", "2H"], ["5H"]), "second 2H");
  equal(advice(["KH", "2H"], ["5H"], { seats: [null, null, null] }), "beat KH");
  equal(advice(["KH", "6H", "2H"], ["5H"], { seats: [null, null] }), "win 6H");
});

test("a hint for the lead uses the earlier tricks", () => {
  equal(advice(["KH", "2D"], [], { seen: [earlier("AH", "2H", "3H", "4H")] }), "lead.top KH");
  equal(advice(["KH", "2D"], [], { seen: [earlier("AH", "2C", "3H", "4H")] }), "lead.low 2D");
  equal(advice(["2S", "9H", "3D", "4D"], []), "lead.short 9H");
  equal(advice(["9H", "3D", "4D"], []), "lead.low 3D");
  equal(advice(["AS", "9S", "5S", "3S", "2S", "AD"], []), "lead.trump AS");
});

test("the page remembers the tricks and the own discards until the next deal", () => {
  const events = [{ type: "burned", card: "2C" }, { type: "played", seat: 0, card: "AH" }, { type: "played", seat: 1, card: "2H" },
    { type: "trick", winner: 0, tricks: [1, 0] }];
  const state = events.reduce((before, event) => applyEvent(before, event), { ...initial, seat: 0 });
  equal(state.seen, [earlier("2C"), earlier("AH", "2H")]);
  equal(applyEvent(state, { type: "deal", hand: 2 }).seen, []);
});

test("a hint for the lead follows the order of the call", () => {
  equal(advice(["AH", "2D"], []), "lead.top AH");
  equal(advice(["AH", "2D"], [], { trump: "naras" }), "lead.top 2D");
  equal(advice(["2S", "KH", "5D"], []), "lead.short 5D");
});

test("hints prefer a long suit as the trump, and keep trumps", () => {
  equal(advice(["AH", "KH", "2C", "3C", "4C"], [], { action: "trump" }), "trump C");
  const low = ["2H", "3H", "2C", "4C", "3D"];
  equal([false, true].map((no_trump) => advice(low, [], { action: "trump", options: { no_trump } })), ["trump C", "call naras"]);
  equal(advice(["2S", "9H"], [], { action: "discard" }), "discard 9H");
  equal(["2S", "KH", "9H"].map((offer) => advice([], [], { action: "draw", offer })), ["keep", "keep", "pass"]);
});
