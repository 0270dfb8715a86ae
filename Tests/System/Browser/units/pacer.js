const { Pacer } = await import("/js/pacer.js");

// Returns the types of the events that are shown at once, and those that are shown after one tap.
function shown(types, at) {
  const seen = [];
  const pacer = new Pacer({ show: ({ event }) => event && seen.push(event.type), speed: () => "calm", hidden: () => false });
  pacer.push({ type: "events", version: 1, events: types.map((type) => ({ type })) }, at);
  const first = seen.splice(0);
  pacer.skip();
  pacer.clear();
  return [first, seen];
}

test("a tap skips one pause", () => {
  equal(shown(["played", "trick", "turn"], Infinity), [["played"], ["trick"]]);
});

test("a page that is behind the server pauses only for results", () => {
  equal(shown(["played", "played", "trick", "hand", "deal"], 0), [["played", "played", "trick"], ["hand"]]);
});
