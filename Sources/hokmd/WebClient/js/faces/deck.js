// The pack of cards as SVG symbols. They are created once, and every card on the page refers to one
// of them.

import { s } from "../dom.js";
import { RANKS, SUITS, isCard, rankOf, suitOf } from "../rules.js";
import { site } from "../site.js";
import { court, courtDefinitions } from "./courts.js";
import { PIPS } from "./pips.js";
import { RANK_STROKES, RANK_TURNED } from "./ranks.js";
import { SUIT_PATHS } from "./suits.js";

const WIDTH = 240, HEIGHT = 336;
const PAPER = "#fffdf7", EDGE = "#d9cfba", GOLD = "#d8a23c";

function pip(suit, x, y, size, turned = false) {
  const turn = turned ? `rotate(180 ${x} ${y}) ` : "";
  return s("path", {
    d: SUIT_PATHS[suit], fill: "currentColor",
    transform: `${turn}translate(${x - size / 2} ${y - size / 2}) scale(${size / 100})`,
  });
}

function index(rank, suit) {
  const turn = RANK_TURNED.has(rank) ? " rotate(180 18 26.500)" : "";
  return s("g", {},
    s("path", {
      d: RANK_STROKES[rank], transform: `translate(13 18) scale(1.3)${turn}`, fill: "none",
      stroke: "currentColor", "stroke-width": 7.4, "stroke-linecap": "round", "stroke-linejoin": "round",
    }),
    pip(suit, 37, 122, 46));
}

const star = (size) => [0, 45].map((angle) => s("rect", {
  x: 138 - size, y: 180 - size, width: 2 * size, height: 2 * size, fill: "none", stroke: GOLD,
  "stroke-width": 2, transform: `rotate(${angle} 138 180)`,
}));

function middle(rank, suit) {
  if ("KQJ".includes(rank)) return [court(rank), s("g", { transform: "rotate(180 120 168)" }, index(rank, suit))];
  if (rank === "A") return [...star(62), pip(suit, 138, 180, 98)];
  return PIPS[rank].map(([x, y]) => pip(suit, x, y, PIPS[rank].length > 8 ? 40 : 46, y > HEIGHT / 2));
}

const blank = () => s("rect", {
  x: 1.5, y: 1.5, width: WIDTH - 3, height: HEIGHT - 3, rx: 18, fill: PAPER, stroke: EDGE, "stroke-width": 3,
});

const face = (card) => s("symbol", { id: `card-${card}`, viewBox: `0 0 ${WIDTH} ${HEIGHT}` },
  blank(), ...middle(rankOf(card), suitOf(card)),
  index(rankOf(card), suitOf(card)));

const lattice = () => s("pattern", { id: "lattice", width: 48, height: 48, patternUnits: "userSpaceOnUse", x: 0, y: 0 },
  s("rect", { width: 48, height: 48, fill: "#14504f" }),
  s("g", { fill: "none", stroke: "#d9b566", "stroke-width": 1.6 },
    s("rect", { x: 11, y: 11, width: 26, height: 26 }),
    s("rect", { x: 11, y: 11, width: 26, height: 26, transform: "rotate(45 24 24)" }),
    s("path", { d: "M24 0v6M24 42v6M0 24h6M42 24h6M0 0l11 11M48 0L37 11M0 48l11-11M48 48L37 37" })),
  s("circle", { cx: 24, cy: 24, r: 5, fill: "#d9b566" }));

const brandBack = () => s("pattern", { id: "lattice", x: 12, y: 12, width: 216, height: 312, patternUnits: "userSpaceOnUse" },
  s("image", { href: site.cardBack, width: 216, height: 312, preserveAspectRatio: "xMidYMid slice" }));

const back = () => s("symbol", { id: "card-back", viewBox: `0 0 ${WIDTH} ${HEIGHT}` },
  blank(),
  s("rect", { x: 12, y: 12, width: 216, height: 312, rx: 11, fill: "url(#lattice)" }),
  !site.cardBack && s("rect", { x: 18, y: 18, width: 204, height: 300, rx: 8, fill: "none", stroke: "#d9b566", "stroke-width": 2 }));

/// Adds the symbols of the pack to the page.
export function installDeck(parent) {
  const symbols = SUITS.flatMap((suit) => [...RANKS].map((rank) => face(rank + suit)));
  const suits = Object.keys(SUIT_PATHS).map((suit) =>
    s("symbol", { id: `suit-${suit}`, viewBox: "0 0 100 100" },
      s("path", { d: SUIT_PATHS[suit], fill: "currentColor" })));
  parent.append(s("svg", { class: "deck", width: 0, height: 0, "aria-hidden": "true", focusable: "false" },
    s("defs", {}, courtDefinitions(), site.cardBack ? brandBack() : lattice(), ...symbols, back(), ...suits)));
}

/// Returns the picture of a card. `null` and invalid cards are shown face down.
export function picture(card) {
  const name = isCard(card) ? card : "back";
  return s("svg", {
    class: `card ${name === "back" ? "" : `suit-${suitOf(name)}`}`,
    viewBox: `0 0 ${WIDTH} ${HEIGHT}`, "aria-hidden": "true", focusable: "false",
  }, s("use", { href: `#card-${name}` }));
}

/// Returns the symbol of a suit.
export const suitSign = (suit, name = "sign") => s("svg", {
  class: `${name} suit-${suit}`, viewBox: "0 0 100 100", "aria-hidden": "true", focusable: "false",
}, s("use", { href: `#suit-${suit}` }));
