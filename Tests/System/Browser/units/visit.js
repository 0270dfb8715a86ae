const { reportVisit } = await import("/js/visit.js");

test("a visit is reported once a calendar day, and again if the server did not accept it", async () => {
  localStorage.removeItem("hokm.visit");
  const sent = [];
  for (const [day, hour, type] of [[1, 8, "error"], [1, 9, "ok"], [1, 23, "ok"], [2, 0, "ok"], [9, 12, "ok"], [8, 12, "ok"]]) {
    await reportVisit(async (message) => sent.push(message) && { type }, new Date(2020, 2, day, hour));
  }
  localStorage.removeItem("hokm.visit");
  equal(sent.map(({ days }) => days), [null, null, 1, 7]);
  equal(new Set(sent.map(({ visitor }) => visitor)).size, 1);
});
