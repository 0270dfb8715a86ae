// The ornament on the felt: two rings of petals, as in the middle of a carpet.

import { s } from "../dom.js";

const PETALS = 16;
const PETAL = "M94.2-18.7Q147.1-29.3 188 0Q147.1 29.3 94.2 18.7M58.8-11.7Q90.2-17.9 118 0Q90.2 17.9 58.8 11.7";

export const medallion = () => s("svg", { class: "medallion", viewBox: "-200 -200 400 400", "aria-hidden": "true" },
  Array.from({ length: PETALS }, (_, i) => s("path", { d: PETAL, transform: `rotate(${i * 360 / PETALS})` })),
  [60, 192, 197].map((r) => s("circle", { r })));
