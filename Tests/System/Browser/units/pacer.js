const { Pacer } = await import("/js/pacer.js");

// Returns the types of the events that are shown at once, and those that are shown after one tap.
function shown(types, at, ...before) {
  const seen = [];
  const pacer = new Pacer({ show: ({ event }) => event && seen.push(event.type), speed: () => "calm", hidden: () => false });
  for (const frame of before) pacer.push(frame, at);
  pacer.push({ type: "events", version: 1, events: types.map((type) => ({ type })) }, at);
  const first = seen.splice(0);
  pacer.skip();
  pacer.clear();
  return [first, seen];
}

test("a tap skips one pause", () => {
  equal(shown(["played", "trick", "turn"], Infinity), [["played"], ["trick"]]);
});

test("a step that has waited for the result of a hand still gets its pause", () => {
  equal(shown(["deal", "trump", "played"], Date.now() - 4000), [["deal"], ["trump"]]);
});

test("a page that would be more than 8 s behind drops its earliest pauses", () => {
  equal(shown(["played", "trick", "played", "trick", "hand"], Date.now() - 5000), [["played", "trick", "played", "trick"], ["hand"]]);
});

test("the events that a page has missed get no pauses", () => {
  equal(shown(["played", "trick", "turn"], Date.now(), { type: "joined", resumed: true }), [["played", "trick", "turn"], []]);
});
