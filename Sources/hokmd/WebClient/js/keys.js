// Keyboard shortcuts of the table screen. They are off while a text field or a dialog is active.

import { isTyping } from "./dom.js";
import { asciiDigits } from "./i18n.js";

const PANELS = { l: "last", c: "chat", s: "sheet" };
// The characters that a Persian keyboard sends for the same keys.
const PERSIAN = { "م": "l", "ز": "c", "س": "s", "پ": "m", "ئ": "m" };

// The buttons in the middle of the table: suits and other calls, or keeping and passing a card.
const CHOICES = ".trump-card button, .draws:not([hidden]) button";

export function listen(app, taps) {
  document.addEventListener("keydown", (event) => {
    if (app.model.screen !== "table" || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === "Escape" && app.model.panel) return app.open(null);
    if (isTyping() || document.querySelector("dialog[open]")) return;
    const key = PERSIAN[event.key] ?? event.key.toLowerCase();
    if (key === "m") return app.change("sound", !app.model.settings.sound);
    if (PANELS[key]) {
      event.preventDefault();
      app.open(app.model.panel === PANELS[key] ? null : PANELS[key]);
      return;
    }
    const digit = asciiDigits(key);
    const index = "1234567890-=".indexOf(digit);
    const suit = digit.length === 1 && document.querySelectorAll(CHOICES)[index];
    if (suit) return suit.click();
    const isDigit = digit.length === 1 && index >= 0;
    if (isDigit || /^(arrow|home|end)/.test(key)) taps.aim();
    if (isDigit) focusCard(index);
    if (key.startsWith("arrow") && alongSuits(event)) return;
    if (key.startsWith("arrow") && !event.target.closest("[role=group], [role=radiogroup]")) focusCard(null);
  });
}

// While the trump is being chosen, the arrow keys move between the suits.
function alongSuits(event) {
  const suits = [...document.querySelectorAll(CHOICES)];
  const at = suits.indexOf(event.target.closest("button"));
  if (at < 0) return false;
  const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key] ?? 0;
  event.preventDefault();
  suits[Math.min(suits.length - 1, Math.max(0, at + step))].focus();
  return true;
}

// Focuses the n-th card of the hand, or the n-th suit while the trump is being chosen. With null,
// returns to the card that had the focus before.
function focusCard(index) {
  const choices = document.querySelectorAll(CHOICES);
  const cards = choices.length > 0 ? choices : document.querySelectorAll(".hand button");
  const target = index === null
    ? [...cards].find((card) => card.tabIndex === 0) ?? cards[0]
    : cards[index];
  target?.focus();
}
