// Texts in Persian and English. Persian is written from right to left and has its own digits. Names
// and codes within a sentence are isolated, so that they do not change the order of the text around
// them.

import { en } from "./en.js";
import { fa } from "./fa.js";
import { site } from "./site.js";

const LANGUAGES = { fa: { ...fa, ...site.fa }, en: { ...en, ...site.en } };
const DIRECTION = { fa: "rtl", en: "ltr" };
let language = "fa";

export const current = () => language;

/// Returns the first of the browser's languages that is supported, or Persian if none is.
export const preferred = (languages = navigator.languages) =>
  languages.map((name) => name.split("-")[0]).find((name) => name in LANGUAGES) ?? "fa";

export function setLanguage(name) {
  language = LANGUAGES[name] ? name : "fa";
  document.documentElement.lang = language;
  document.documentElement.dir = DIRECTION[language];
}

/// Converts digits to those of the language.
export function digits(value, of = language) {
  const text = String(value);
  return of === "fa" ? text.replace(/[0-9]/g, (digit) => "۰۱۲۳۴۵۶۷۸۹"[digit]) : text;
}

/// Converts Persian and Arabic digits in typed text to ASCII.
export const asciiDigits = (text) => text
  .replace(/[۰-۹]/g, (digit) => String(digit.charCodeAt(0) - 0x6f0))
  .replace(/[٠-٩]/g, (digit) => String(digit.charCodeAt(0) - 0x660));

// The greatest widths in em. 24 usual letters of a name and 200 of a message fit, but one letter can be 7 em wide.
const NAME_WIDTH_MAX = 15;
export const MESSAGE_WIDTH_MAX = 240;
// Accents after the third on one letter. Persian needs two, and a tower of them would cover the lines above.
const STACKED = /((?:[\p{Mn}\p{Me}]\p{Cf}*){3})[\p{Mn}\p{Me}\p{Cf}]+/gu;
const PEN_SIZE = 16;
let pen = null;

/// Returns a player's text without towers of accents, and cut to a width. CSS can cut only a whole element,
/// and a name is often a part of a sentence.
export function fitted(text, widthMax = NAME_WIDTH_MAX) {
  if (!pen) {
    pen = document.createElement("canvas").getContext("2d");
    pen.font = `${PEN_SIZE}px ${getComputedStyle(document.body).fontFamily}`;
  }
  const whole = String(text).replace(STACKED, "$1");
  const fits = (some) => pen.measureText(some).width <= widthMax * PEN_SIZE;
  if (fits(whole)) return whole;
  let kept = "";
  for (const letter of whole) {
    if (!fits(kept + letter)) break;
    kept += letter;
  }
  return `${kept}…`;
}

/// Isolate a player's text, whose direction is unknown, and text that always runs from left to right,
/// such as a code.
export const isolate = (text, widthMax) => `\u2068${fitted(text, widthMax)}\u2069`;
export const leftToRight = (text) => `\u2066${text}\u2069`;

/// Returns the text for `key`, with each `{name}` replaced by its value. Numbers use the digits of
/// the language. If `name` is the word "You", the text `key.me` has the verb in the second person. A
/// player's name is isolated, so it never equals that word.
export function t(key, values = {}, of = language) {
  const own = values.name === LANGUAGES[of].you ? LANGUAGES[of][`${key}.me`] : undefined;
  const sentence = own ?? LANGUAGES[of][key] ?? LANGUAGES.en[key] ?? key;
  return sentence.replace(/\{(\w+)\}/g, (whole, name) => {
    const value = values[name];
    if (value === undefined) return whole;
    return typeof value === "number" ? digits(value, of) : value;
  });
}

/// Returns the name to show for a player. The names of bots come from old tales, and each language
/// spells them in its own script.
export function playerName(player) {
  if (!player) return "";
  return player.bot && has(`bot.${player.name}`) ? t(`bot.${player.name}`) : fitted(player.name);
}

export const has = (key) => key in LANGUAGES[language];

/// Returns the text for a number of things. The singular has its own key.
export const counted = (key, n) => t(n === 1 ? `${key}.one` : key, { n });

export function errorText({ code, message = "" }) {
  // Only the site's developer can correct a claim, and needs its name.
  if (code === "auth_claims" && message) return t("error.auth", { code: leftToRight(`${code}: ${message}`) });
  if (has(`error.${code}`)) return t(`error.${code}`);
  return t(String(code).startsWith("auth_") ? "error.auth" : "error.other", { code: isolate(String(code)) });
}

export function rankName(rank, of = language) {
  const named = LANGUAGES[of][`rank.${rank}`];
  return named ?? digits(rank, of);
}

/// Returns a card's name: “queen of spades”, «بی‌بی پیک».
export const cardName = (card, of = language) =>
  t("card", { rank: rankName(card[0], of), suit: t(`suit.${card[1]}`, {}, of) }, of);
