const { hintFor } = await import("/js/hints.js");
const { initial } = await import("/js/state.js");

// The player has seat 0, and spades are trump.
function advice(cards, played, { action = "play", ...changes } = {}) {
  const trick = played.map((card, i) => ({ seat: 4 - played.length + i, card }));
  const state = { ...initial, seat: 0, phase: "playing", trump: "S", cards, trick, turn: { seat: 0, action }, ...changes };
  return Object.values(hintFor({ state, settings: { hints: true }, status: { kind: "open" } })).join(" ");
}

test("a hint wins a trick as cheaply as possible, and otherwise gives the weakest card", () => {
  equal(advice(["AH", "QH", "3H"], ["5H", "2H", "JH"]), "win QH");
  equal(advice(["AH", "3H"], ["KH"]), "beat AH");
  equal(advice(["AH", "3H"], ["5H", "KH", "JH"]), "partner 3H");
  equal(advice(["KH", "3H", "AS"], ["AH"]), "lose 3H");
  equal(advice(["KS", "3S", "2D"], ["AH"]), "ruff 3S");
  equal(advice(["3S", "9D"], ["AH", "2H", "KS"]), "lose 9D");
  equal(advice(["3H", "AS"], ["AH"]), "only 3H");
});

test("a hint for the lead follows the order of the call", () => {
  equal(advice(["AH", "2D"], []), "lead.top AH");
  equal(advice(["AH", "2D"], [], { trump: "naras" }), "lead.top 2D");
  equal(advice(["2S", "KH", "5D"], []), "lead.low 5D");
});

test("hints prefer a long suit as the trump, and keep trumps", () => {
  equal(advice(["AH", "KH", "2C", "3C", "4C"], [], { action: "trump" }), "trump C");
  equal(advice(["2S", "9H"], [], { action: "discard" }), "discard 9H");
  equal(["2S", "KH", "9H"].map((offer) => advice([], [], { action: "draw", offer })), ["keep", "keep", "pass"]);
});
