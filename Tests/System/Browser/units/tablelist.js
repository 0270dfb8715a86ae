const { changeTable, mergedMatches, ownReplays, ownTables, standingsOf } = await import("/js/tablelist.js");

const linkOf = (n) => `K7M2QX${String(n).padStart(12, "0")}`;
const person = (name) => ({ name, bot: false });
const match = (n, seats = [person("A"), person("B")], score = [7, 2]) => ({ id: `m${n}`, at: n, winner: 0, score, seats });

function withEmptyStorage(body) {
  const clear = () => ["hokm.tables", "hokm.replays"].forEach((key) => localStorage.removeItem(key));
  clear();
  try { body(); } finally { clear(); }
}

test("standings follow the people through other partners and table sizes", () => {
  const matches = [
    match(1, [..."ABCD"].map(person)), match(2, [person("A"), person("C"), person("B"), { name: "D", bot: true }]),
    { ...match(3, [..."ABC"].map(person), [1, 2, 7]), winner: 2 },
  ];
  equal(standingsOf({ matches }).map(Object.values), [["A", 2, 1], ["C", 2, 1], ["B", 1, 2], ["D", 0, 1]]);
});

test("beyond its limits, the list loses unused tables, old matches and old replays first", () => withEmptyStorage(() => {
  for (let n = 0; n < 105; n++) {
    const replays = n > 94 ? [{ id: `m${n}`, records: ["x".repeat(300_000)] }] : [];
    changeTable(linkOf(0), ({ matches }) => ({ at: 0, matches: mergedMatches(matches, [match(n), match(n)]) }), replays);
  }
  for (let n = 1; n < 25; n++) changeTable(linkOf(n), () => ({ at: n }));
  const tables = ownTables();
  equal([tables.length, tables[0].link, tables[19].link], [20, linkOf(24), linkOf(0)]);
  equal([tables[19].matches.length, tables[19].matches[99].id], [100, "m5"]);
  equal(ownReplays().map(({ id }) => id), ["m104", "m103", "m102"]);
}));

test("a damaged table costs no other, and a later release's list stays as it is", () => withEmptyStorage(() => {
  changeTable(linkOf(1), () => ({}));
  const { list } = JSON.parse(localStorage["hokm.tables"]);
  localStorage["hokm.tables"] = JSON.stringify({ version: 1, list: [null, { link: 5 }, ...list] });
  equal(ownTables(), list);
  const later = localStorage["hokm.tables"] = JSON.stringify({ version: 2, list });
  changeTable(linkOf(2), () => ({}));
  equal(localStorage["hokm.tables"], later);
}));
