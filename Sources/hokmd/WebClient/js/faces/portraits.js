// The players' pictures, in a box of 64 by 64.

import { s } from "../dom.js";

const SHAPES = {
  cat: [
    ["rect", { width: 64, height: 64, fill: "#bcd9d6" }],
    ["path", { d: "M14 31L16.5 11.5L29 21ZM50 31L47.5 11.5L35 21Z", fill: "#f7f2e8" }],
    ["path", { d: "M18.5 24L19.5 16L25.5 21ZM45.5 24L44.5 16L38.5 21Z", fill: "#eab5a4" }],
    ["path", { d: "M10 41C9 27 19 19.5 32 19.5S55 27 54 41C53 52 43 57 32 57S11 52 10 41Z", fill: "#f7f2e8" }],
    ["path", { d: "M29 20h6l-1 8h-4ZM22.5 21.5l4-1l.5 6ZM41.5 21.5l-4-1l-.5 6Z", fill: "#dccdb4" }],
    ["ellipse", { cx: 23, cy: 38, rx: 4.6, ry: 5, fill: "#4b93a6" }],
    ["ellipse", { cx: 41, cy: 38, rx: 4.6, ry: 5, fill: "#4b93a6" }],
    ["ellipse", { cx: 23, cy: 38, rx: 1.7, ry: 3.9, fill: "#1b2a30" }],
    ["ellipse", { cx: 41, cy: 38, rx: 1.7, ry: 3.9, fill: "#1b2a30" }],
    ["path", { d: "M29.5 43.5h5L32 46.5Z", fill: "#d9806e" }],
    ["path", { d: "M32 46.5v2.5M32 49q-3 3-6 1M32 49q3 3 6 1", fill: "none", stroke: "#6a5a4c", "stroke-width": 1.5, "stroke-linecap": "round" }],
  ],
  bird: [
    ["rect", { width: 64, height: 64, fill: "#f6cfbf" }],
    ["path", { d: "M6 52L30 47L60 50", stroke: "#7a5639", "stroke-width": 3.5, fill: "none", "stroke-linecap": "round" }],
    ["path", { d: "M12 45L5 33L17 36Z", fill: "#1e5f68" }],
    ["path", { d: "M11 40C13 26 24 22 32 23C33 15 39 11 45 12.5C51 14 53 19 51.5 25C50 41 40 49 28 49C19 49 12 46 11 40Z", fill: "#2a7f88" }],
    ["path", { d: "M36 48C46 44 50.5 34 51.5 25C46 29 38 30 34 38C32 43 33 47 36 48Z", fill: "#f3e2c0" }],
    ["path", { d: "M14 39C18 31 27 30 34 34C30 42 22 44 14 39Z", fill: "#1b5a64" }],
    ["path", { d: "M51.5 18L60 21.5L51.5 24Z", fill: "#e2a13a" }],
    ["circle", { cx: 45, cy: 19.5, r: 2.6, fill: "#fff" }],
    ["circle", { cx: 45.5, cy: 19.5, r: 1.5, fill: "#1b2a30" }],
    ["path", { d: "M44 12.5C43 9 45 6.5 48 6C47 8.5 48 11 47 13Z", fill: "#1e5f68" }],
  ],
  tulip: [
    ["rect", { width: 64, height: 64, fill: "#e9d8ee" }],
    ["path", { d: "M32 58V34", stroke: "#4d8a4f", "stroke-width": 3.5 }],
    ["path", { d: "M32 57C20 55 15 46 14 36C24 38 31 46 32 57ZM32 57C44 55 49 46 50 36C40 38 33 46 32 57Z", fill: "#5c9d5c" }],
    ["path", { d: "M18 12C24 14 27 17 32 9C37 17 40 14 46 12C49 26 44 38 32 38S15 26 18 12Z", fill: "#d2414a" }],
    ["path", { d: "M32 9C38 18 39 30 32 38C25 30 26 18 32 9Z", fill: "#e8686a" }],
  ],
  tea: [
    ["rect", { width: 64, height: 64, fill: "#cfe0b8" }],
    ["ellipse", { cx: 32, cy: 52, rx: 21, ry: 5, fill: "#fffaf0" }],
    ["ellipse", { cx: 32, cy: 51, rx: 14, ry: 2.6, fill: "#d9cbb0" }],
    ["path", { d: "M21 12H43C43 22 37.5 26 37.5 31C37.5 36 42.5 40 42 46C41.6 49.5 38 51 32 51S22.4 49.5 22 46C21.5 40 26.5 36 26.5 31C26.5 26 21 22 21 12Z", fill: "#fff", opacity: 0.75 }],
    ["path", { d: "M22 18H42C41 24 37 26.5 37 31C37 36.5 41.5 40 41 45.5C40.6 48.5 37.5 49.5 32 49.5S23.4 48.5 23 45.5C22.5 40 27 36.5 27 31C27 26.5 23 24 22 18Z", fill: "#b9501f" }],
    ["ellipse", { cx: 32, cy: 18, rx: 10, ry: 1.9, fill: "#da7a3c" }],
    ["path", { d: "M26 23C27.5 27 29.5 28 29.5 31", stroke: "#f0a56b", "stroke-width": 1.8, fill: "none", "stroke-linecap": "round" }],
  ],
  robot: [
    ["rect", { width: 64, height: 64, fill: "#41666a" }],
    ["path", { d: "M32 12v8", stroke: "#c9dcd8", "stroke-width": 3 }],
    ["circle", { cx: 32, cy: 11, r: 3.5, fill: "#e6c071" }],
    ["rect", { x: 14, y: 20, width: 36, height: 28, rx: 9, fill: "#c9dcd8" }],
    ["rect", { x: 19, y: 27, width: 26, height: 12, rx: 6, fill: "#1f4145" }],
    ["circle", { cx: 26, cy: 33, r: 2.6, fill: "#8fe0d4" }],
    ["circle", { cx: 38, cy: 33, r: 2.6, fill: "#8fe0d4" }],
    ["path", { d: "M9 30v8M55 30v8", stroke: "#c9dcd8", "stroke-width": 4, "stroke-linecap": "round" }],
  ],
  fish: [
    ["rect", { width: 64, height: 64, fill: "#bfe3ee" }],
    ["path", { d: "M42 32C48 22 56 20 60 22C57 28 57 36 60 42C56 44 48 42 42 32Z", fill: "#f08a3c" }],
    ["path", { d: "M22 19C28 11 36 13 38 21Z", fill: "#f08a3c" }],
    ["path", { d: "M5 33C10 21 24 17 34 22C42 26 45 30 46 32C43 38 36 45 26 45C16 45 9 41 5 33Z", fill: "#e35b2c" }],
    ["path", { d: "M22 24C27 30 27 37 22 43", stroke: "#f7b27c", "stroke-width": 2, fill: "none" }],
    ["path", { d: "M29 33q4-4 8 0M29 39q4-3 7-1M29 27q4-3 7 0", stroke: "#f7b27c", "stroke-width": 1.6, fill: "none" }],
    ["circle", { cx: 14.5, cy: 30, r: 3.2, fill: "#fff" }],
    ["circle", { cx: 14, cy: 30, r: 1.7, fill: "#1b2a30" }],
  ],
  moon: [
    ["rect", { width: 64, height: 64, fill: "#27477a" }],
    ["path", { d: "M40 10A23 23 0 1 0 54 42A19 19 0 1 1 40 10Z", fill: "#f5d98b" }],
    ["path", { d: "M46 20l1.8 4.2l4.2 1.8l-4.2 1.8L46 32l-1.8-4.2L40 26l4.2-1.8Z", fill: "#fff4d0" }],
    ["circle", { cx: 18, cy: 14, r: 1.5, fill: "#fff4d0" }],
    ["circle", { cx: 54, cy: 14, r: 1.3, fill: "#fff4d0" }],
  ],
  pomegranate: [
    ["rect", { width: 64, height: 64, fill: "#f7e3b0" }],
    ["path", { d: "M27 21L23 9L29 12.5L32 7L35 12.5L41 9L37 21Z", fill: "#9c2230" }],
    ["ellipse", { cx: 32, cy: 37, rx: 20, ry: 19, fill: "#c42b38" }],
    ["path", { d: "M37 25C50 30 49 46 35 51C28 43 29 32 37 25Z", fill: "#fbe9d4" }],
    ["path", { d: "M37 31v1M41.500 35v1M35 37v1M40 41v1M35.500 44v1", stroke: "#9c2230", "stroke-width": 4, "stroke-linecap": "round" }],
    ["path", { d: "M17 35q1-8 8-11", stroke: "#e8686a", "stroke-width": 2.5, fill: "none", "stroke-linecap": "round" }],
  ],
};
/// The pictures of persons, in the order of their numbers in the protocol.
export const PICTURES = Object.keys(SHAPES).filter((name) => name !== "robot");

/// Returns the number of a person's picture. Without a choice, it follows from the name.
export const pictureOf = ({ name, picture }) =>
  (PICTURES[picture] ? picture : [...name].reduce((sum, letter) => sum + letter.codePointAt(0), 0) % PICTURES.length);

/// Returns the name of the picture of a person or a bot.
export const portraitOf = (player) => (player.bot ? "robot" : PICTURES[pictureOf(player)]);

export const portrait = (name) => s("svg", { class: "portrait", viewBox: "0 0 64 64", "aria-hidden": "true" },
  SHAPES[name].map(([tag, attributes]) => s(tag, attributes)));
