// Movements across the table that only illustrate an event: the deal, and the trump on its way to the
// scores. The table is complete without them.

import { h, prefersStill } from "../dom.js";
import { picture, suitSign } from "../faces/deck.js";
import { SPEEDS } from "../pacer.js";
import { placeOf } from "../state.js";

// All times are in milliseconds.
const SUIT_RESTS = 600, SUIT_FLIES = 300;
const PACKET_FLIES = 250, PACKET_EVERY = 70;
// The packets of a deal, by the number of players. Each of four players gets 5, 4 and 4 cards.
const PACKETS = { 2: 2, 3: 12, 4: 12 };

/// Returns the transform that moves the middle of `element` onto that of `target`.
export function towards(element, target) {
  const [from, to] = [element, target].map((one) => one.getBoundingClientRect());
  return `translate(${to.x - from.x + (to.width - from.width) / 2}px, ${to.y - from.y + (to.height - from.height) / 2}px)`;
}

export class Flights {
  constructor() {
    this.element = h("div", { "aria-hidden": "true" });
  }

  update({ state, settings, shown, lastEvent }) {
    const isNew = this.shown !== undefined && shown !== this.shown;
    this.shown = shown;
    this.pace = SPEEDS[settings.speed];
    // A tap may have ended the pause for the deal.
    if (state.trick.length > 0) this.element.replaceChildren();
    if (!isNew || !this.pace || prefersStill() || document.hidden) return;
    if (lastEvent.type === "deal") this.#packet(state, 0, 0);
    if (!["trump", "no_trump"].includes(lastEvent.type)) return;
    this.#fly(h("div", { class: "flight named-suit" }, suitSign(state.trump)), ".trump-badge", { rests: SUIT_RESTS, flies: SUIT_FLIES });
    for (let i = 1; i < PACKETS[state.seats.length]; i++) this.#packet(state, i, SUIT_RESTS + i * PACKET_EVERY);
  }

  #packet(state, index, delay) {
    const target = `.seat-${placeOf(state, (state.hakem + index) % state.seats.length)} .avatar`;
    this.#fly(h("div", { class: "flight" }, picture(null)), target, { delay, flies: PACKET_FLIES });
  }

  #fly(element, target, { delay = 0, rests = 0, flies }) {
    this.element.append(element);
    const start = { opacity: 1, transform: "none" };
    const end = { opacity: 0.6, transform: `${towards(element, document.querySelector(target))} scale(.35)` };
    const timing = { delay: delay * this.pace, duration: (rests + flies) * this.pace };
    element.animate([start, { ...start, offset: rests / (rests + flies), easing: "ease-in" }, end], timing).onfinish = () => element.remove();
  }
}
