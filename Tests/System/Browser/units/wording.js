const { en } = await import("/js/en.js");
const { fa } = await import("/js/fa.js");
const { nameOf } = await import("/js/announce.js");
const { t } = await import("/js/i18n.js");

const keysWith = (texts, pattern) => Object.keys(texts).filter((key) => pattern.test(texts[key]));

test("no text suggests a rigged deal, or assumes that a player is a man", () => {
  equal(keysWith(en, /\b(fixed|rigged|predetermined|he|his|him)\b/i), []);
  equal(keysWith(fa, /تعیین.شده|از پیش/), []);
});

test("Persian texts have no bookish words and no Arabic letters", () => {
  equal(keysWith(fa, /نخست|درنگ|فهرست|آهنگ|آغاز|سپس|برگزی|پیکان|هنگام|چنین|پذیر|پس از|پیش از|می‌باشد|نمایید|[يك]/), []);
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
