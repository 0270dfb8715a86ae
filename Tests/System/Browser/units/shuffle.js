const { bytesOf } = await import("/js/commitment.js");
const { dealOf } = await import("/js/shuffle.js");

test("a seed gives the hakem the cards that the server dealt, before and after a new deal", () => {
  const seed = bytesOf("c3f4b45deebf0784a85c07d26b967d3a171f3d8968c9f275f1e707464417df2c");
  const firstFive = (isRedeal) => dealOf(seed, { hakem: 3, players: 4, isRedeal }).held[3].slice(0, 5).sort();
  equal(firstFive(false), ["2D", "6H", "7S", "8S", "9S"]);
  equal(firstFive(true), ["2H", "7H", "9C", "9H", "TH"]);
});
