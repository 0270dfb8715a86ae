const { en } = await import("/js/en.js");
const { fa } = await import("/js/fa.js");
const { nameOf } = await import("/js/announce.js");
const { MESSAGE_WIDTH_MAX, fitted, t } = await import("/js/i18n.js");

const keysWith = (texts, pattern) => Object.keys(texts).filter((key) => pattern.test(texts[key]));

test("no text suggests a rigged deal, or assumes that a player is a man", () => {
  equal(keysWith(en, /\b(fixed|rigged|predetermined|he|his|him)\b/i), []);
  equal(keysWith(fa, /تعیین.شده|از پیش/), []);
});

test("Persian texts have no bookish words and no Arabic letters", () => {
  equal(keysWith(fa, /نخست|درنگ|فهرست|آهنگ|آغاز|سپس|برگزی|پیکان|هنگام|چنین|پذیر|پس از|پیش از|می‌باشد|نمایید|[يك]/), []);
});

test("Persian texts address the player politely, and have one word for a match", () => {
  equal(keysWith(fa, /(?<![\p{L}\u200c])(چی|دیگه|یواش|دمت|بیا|بده|کن|نگهش|مسابقه)(?!\p{L})/u), []);
});

test("no Persian text has a dash, which reads as a range beside a number", () => {
  equal(keysWith(fa, /[-–—]/), []);
});

test("usual names and messages are shown whole, with their accents", () => {
  const names = ["Mohammad Reza of Isfahan", "سید محمدحسین طباطبایی‌فر", "مُحَمَّدِ خانهٔ ما", "Nguyễn Thị".normalize("NFD"),
    "1️⃣ 👨‍👩‍👧", "🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}"];
  for (const name of names) equal(fitted(name), name);
  equal(fitted("W".repeat(200), MESSAGE_WIDTH_MAX), "W".repeat(200));
});

test("a letter keeps three accents, also with invisible characters between them", () => {
  equal(fitted(`a${"\u0301".repeat(20)}b`), "a\u0301\u0301\u0301b");
  equal(fitted(`a${"\u0301\u200d".repeat(10)}b`), `a${"\u0301\u200d".repeat(3)}b`);
});

test("a text has the same placeholders in both languages", () => {
  const placeholders = (text) => text?.match(/\{\w+\}/g)?.sort();
  for (const key of Object.keys(en)) equal(placeholders(fa[key]), placeholders(en[key]), key);
});

test("each announcement that can be about the player has a form in the second person", () => {
  // These have no verb, or the page uses them only for other players.
  const excused = ["say.said", "say.offline", "say.online", "say.partner", "say.ready", "say.turn.trick"];
  const keys = keysWith(en, /\{name\}/).filter((key) => key.startsWith("say.") && !excused.includes(key));
  equal(keys.filter((key) => !(`${key}.me` in en)), [], "the list of keys without .me");
  for (const key of keys) {
    const [english, persian] = [t(key, { name: en.you }, "en"), t(key, { name: fa.you }, "fa")];
    equal(/\bYou \w+s\b|\w You\b/.test(english), false, english);
    equal(/ید(?!\p{L})/u.test(persian), true, persian);
  }
});

test("another player with the name You stays in the third person", () => {
  const name = nameOf({ seat: 0, seats: [null, { name: en.you }] }, 1);
  equal(t("say.hakem", { name }, "en"), `${name} is the hakem`);
});
