// The cards in the middle of the table: the current trick, the cards drawn to choose the hakem, and
// for a moment the finished trick, until it moves to its winner.

import { nameOf } from "../announce.js";
import { h, keyed, prefersStill, setAttribute } from "../dom.js";
import { picture, suitSign } from "../faces/deck.js";
import { cardName, t } from "../i18n.js";
import { SPEEDS, drawStep } from "../pacer.js";
import { placeOf, sideOf } from "../state.js";
import { suitOf, winning } from "../rules.js";
import { towards } from "./flights.js";

// A finished trick rests, slides under the winning card, and flies to its side's marks. Milliseconds.
const REST = 900, SLIDE = 180, FLY = 260;

export class TrickView {
  constructor() {
    this.element = h("ul", { class: "trick", "aria-label": t("trick.now") });
    this.slot = h("div", { hidden: true });
    this.cards = new Map();
    this.taken = null;
  }

  update({ state, settings }) {
    this.pace = SPEEDS[settings.speed] ?? 1;
    this.#markNext(state);
    if (state.phase === "choosing_hakem" && state.draw.length > 0) return this.#draw(state);
    if (this.drawn) {
      this.drawn = null;
      this.#clear();
    }
    if (state.lastTrick !== this.last) this.#over(state, settings);
    if (state.trick.length > 0 || !this.taken) this.#show(state.trick, state);
  }

  // Marks the place of the next card, with the suit that was led.
  #markNext(state) {
    const { turn, trick } = state;
    this.slot.toggleAttribute("hidden", turn?.action !== "play");
    if (this.slot.hidden) return;
    setAttribute(this.slot, "class", `slot at-${placeOf(state, turn.seat)} ${sideOf(state, turn.seat)}`);
    const led = trick[0] && suitOf(trick[0].card);
    keyed(this.slot, [led], () => led && suitSign(led));
  }

  // Shows exactly the cards of `plays`. Cards that are already shown stay unchanged.
  #show(plays, state) {
    if (plays.length > 0 && this.taken) this.#gather();
    const keys = new Set(plays.map(({ seat, card }) => `${seat}${card}`));
    for (const [key, element] of this.cards) {
      if (keys.has(key)) continue;
      element.remove();
      this.cards.delete(key);
    }
    plays.forEach(({ seat, card }) => {
      const key = `${seat}${card}`;
      if (this.cards.has(key)) return;
      const element = this.#card(seat, card, state);
      this.cards.set(key, element);
      this.element.append(element);
    });
    const best = plays.length > 1 ? winning(plays, state.trump) : null;
    for (const { seat, card } of plays) {
      this.cards.get(`${seat}${card}`).classList.toggle("winning", seat === best);
    }
  }

  #card(seat, card, state) {
    return h("li", { class: `played at-${placeOf(state, seat)} ${sideOf(state, seat)}`, data: { card, seat } },
      picture(card), h("span", { class: "sr", text: `${nameOf(state, seat)}: ${cardName(card)}` }));
  }

  // Shows the finished trick for a moment and then moves it to its winner.
  #over(state, settings) {
    const isNew = state.lastTrick && this.last !== undefined && this.cards.size > 0;
    this.last = state.lastTrick;
    clearTimeout(this.timer);
    if (!isNew || settings.speed === "instant") {
      this.taken = null;
      return;
    }
    const { cards, winner } = state.lastTrick;
    this.taken = null;
    this.#show(cards, state);
    this.taken = sideOf(state, winner);
    this.timer = setTimeout(() => this.#gather(), REST * this.pace);
  }

  #gather() {
    clearTimeout(this.timer);
    const marks = document.querySelector(`.score-side.${this.taken} .marks`);
    const cards = [...this.cards.values()];
    const best = cards.find((card) => card.classList.contains("winning"));
    this.taken = null;
    this.cards.clear();
    for (const card of cards) {
      if (prefersStill() || document.hidden || !marks || !best) {
        card.remove();
        continue;
      }
      card.animate([
        { transform: towards(card, best), opacity: 1, offset: SLIDE / (SLIDE + FLY), easing: "ease-in" },
        { transform: `${towards(card, marks)} scale(.15)`, opacity: 0 },
      ], { duration: (SLIDE + FLY) * this.pace, fill: "forwards" }).onfinish = () => card.remove();
    }
  }

  #clear() {
    clearTimeout(this.timer);
    this.taken = null;
    this.cards.clear();
    this.element.replaceChildren();
  }

  // Deals one card after another to each seat until the first ace.
  #draw(state) {
    if (this.drawn === state.draw) return;
    this.#clear();
    this.drawn = state.draw;
    const step = prefersStill() ? 0 : drawStep(state.draw.length);
    state.draw.forEach(({ seat, card }, i) => {
      const element = this.#card(seat, card, state);
      element.style.animationDelay = `${i * step * this.pace}ms`;
      if (card[0] === "A") element.classList.add("winning");
      this.element.append(element);
    });
  }
}

/// Returns the last trick as a small picture of the table, for its dialog.
export function lastTrick(state) {
  const { lastTrick: last } = state;
  if (!last) return h("p", { class: "faint", text: t("last.trick.none") });
  return h("div", { class: "last-trick" },
    h("ul", { class: "trick still" }, ...last.cards.map(({ seat, card }) =>
      h("li", { class: `played at-${placeOf(state, seat)} ${sideOf(state, seat)} ${seat === last.winner ? "winning" : ""}` },
        picture(card), h("span", { class: "sr", text: `${nameOf(state, seat)}: ${cardName(card)}` })))),
    h("p", { class: "last-winner", text: nameOf(state, last.winner) }));
}
