// The countdown around a player's picture. It moves once a second, and not at all while the page is
// hidden. A smooth animation would make the browser paint 60 frames a second for the whole match.

import { s, setAttribute } from "../dom.js";

const STEP = 1000;
// The ring changes its colour when this fraction of the time is left.
const HURRY = 0.25;

export class Ring {
  #turn = null;
  #lead = 0;
  #timer = null;
  #frame = null;

  constructor() {
    this.arc = s("circle", { cx: 32, cy: 32, r: 29, pathLength: 100, class: "ring-time" });
    this.element = s("svg", { class: "ring", viewBox: "0 0 64 64", "aria-hidden": "true" },
      s("circle", { cx: 32, cy: 32, r: 29, class: "ring-track" }), this.arc);
  }

  /// `turn` is this seat's turn, or null. The countdown ends `lead` milliseconds before it.
  update(turn, lead) {
    if (turn === this.#turn) return;
    this.#turn = turn;
    this.#lead = lead;
    clearTimeout(this.#timer);
    cancelAnimationFrame(this.#frame);
    this.#draw();
  }

  #draw() {
    const { endsAt, lasts, left: stoppedWith } = this.#turn ?? {};
    const left = lasts ? Math.max(0, (stoppedWith ?? endsAt - Date.now()) - this.#lead) : 0;
    const fraction = lasts ? Math.min(1, left / lasts) : 1;
    setAttribute(this.arc, "stroke-dashoffset", (100 - 100 * fraction).toFixed(1));
    this.arc.classList.toggle("hurry", fraction <= HURRY);
    if (left === 0 || stoppedWith !== undefined) return;
    // A hidden page gets no animation frame until it is visible again.
    this.#timer = setTimeout(() => {
      this.#frame = requestAnimationFrame(() => this.element.isConnected && this.#draw());
    }, Math.min(STEP, left));
  }
}
