const { optionsInText, roomInInput } = await import("/js/links.js");

test("a code is found in what people paste", () => {
  for (const text of [
    "k7m-2qx", "\u200fK۷M۲QX ", "https://play.example/?room=K7M2QX", "play.example/#k7m2qx",
    "Come and play: https://play.example/?from=chat&room=K7M2QX&x=1.",
  ]) equal(roomInInput(text), "K7M2QX", text);
});

test("a link without a whole code gives none", () => {
  for (const text of ["", "https://play.example/", "/?room=K7M2Q", "/?room=K7M2QXX", "/#K7M2QU"]) {
    equal(roomInInput(text), null, text);
  }
});

test("a table's link is kept whole, and its options only if they are valid", () => {
  const link = "https://play.example/?room=K7M2QX&table=K7M2QX0123456789AB&target=3&players=9&bots=strong&public=true";
  equal(roomInInput(`Tonight: ${link}.`), "K7M2QX0123456789AB");
  equal(optionsInText(link), { target: 3, bots: "strong" });
  equal(roomInInput("/?room=K7M2QX&table=K7M2QX01234"), "K7M2QX", "a cut link");
});
