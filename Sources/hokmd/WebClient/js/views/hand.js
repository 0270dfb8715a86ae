// The player's own cards: one fan if there is room for it, otherwise two rows.

import { h, prefersStill, setAttribute } from "../dom.js";
import { picture } from "../faces/deck.js";
import { hintFor } from "../hints.js";
import { cardName, t } from "../i18n.js";
import { handSize, legalCards, sortHand } from "../rules.js";
import { canPlay } from "../state.js";
import { allowDrag } from "./drag.js";

const RATIO = 336 / 240;
/// The least visible width of a card in one row, in pixels: upright phones, and wider screens.
const STRIP_NARROW = 44, STRIP_WIDE = 34;
const FIRST_PACKET = 5;
/// How far the outermost cards of a fan extend to each side, as a fraction of a card's width.
const LEAN = 0.16;
const SLIDE = { duration: 220, easing: "cubic-bezier(.2, .8, .3, 1)" };

/// Computes the positions of `count` cards of the given width in `room` pixels. Returns rows of {
/// x, y, turn } and the total height.
export function layOut(count, room, width) {
  const height = width * RATIO;
  // Small cards mean a low screen, which has no height for a curved fan.
  const wide = room > 560 && width > 80;
  const one = count < 2 ? width : (room - width * (wide ? 1 + 2 * LEAN : 1)) / (count - 1);
  if (one >= (room < 480 ? STRIP_NARROW : STRIP_WIDE) || count < 4) {
    const step = Math.min(one, width * (wide ? 0.62 : 0.8));
    const start = (room - (step * (count - 1) + width)) / 2;
    const places = Array.from({ length: count }, (_, i) => {
      // A larger hand curves no more than one of 13 cards.
      const off = (i - (count - 1) / 2) * Math.min(1, 13 / count);
      return { x: start + i * step, y: wide ? off * off * 0.5 : 0, turn: wide ? off * 1.1 : 0 };
    });
    const deepest = count > 0 ? places[0].y : 0;
    return { places, height: height + deepest + 4 };
  }
  const upper = Math.ceil(count / 2);
  const drop = height * 0.56;
  const places = Array.from({ length: count }, (_, i) => {
    const row = i < upper ? 0 : 1;
    const inRow = row === 0 ? upper : count - upper;
    const step = Math.min((room - width) / (upper - 1), width * 0.9);
    const start = (room - (step * (inRow - 1) + width)) / 2;
    return { x: start + (row === 0 ? i : i - upper) * step, y: row * drop, turn: 0 };
  });
  return { places, height: height + drop + 4 };
}

export class Hand {
  constructor(app) {
    this.app = app;
    this.cards = new Map();
    this.order = [];
    this.raised = null;
    this.element = h("div", { class: "hand", role: "group", "aria-label": t("your.cards"), dir: "ltr" });
    this.element.addEventListener("keydown", (event) => this.#key(event));
    this.element.addEventListener("focusin", (event) => this.#rove(event.target.closest("button")));
    allowDrag(this.element, (card) => this.#choose(card, true));
    // Rotating or resizing the screen can change the available width, the size of the cards, or
    // both.
    this.sizes = new ResizeObserver(() => this.#place());
    this.sizes.observe(this.element);
  }

  update(model) {
    const { state, early, settings } = model;
    const turn = canPlay(model);
    const legal = new Set(turn ? legalCards(state.cards, state.trick) : state.cards);
    const advised = hintFor(model)?.card;
    const order = this.#sorted(state);
    const changed = order.join() !== this.order.join();
    if (changed || !legal.has(this.raised)) this.raised = null;
    if (changed) this.#set(order);
    for (const card of order) {
      const button = this.cards.get(card);
      const playable = turn && legal.has(card);
      setAttribute(button, "aria-disabled", playable ? null : "true");
      button.classList.toggle("legal", playable);
      button.classList.toggle("illegal", turn && !legal.has(card));
      setAttribute(button, "aria-pressed", early === card && "true");
      button.classList.toggle("advised", advised === card);
      button.classList.toggle("raised", this.raised === card);
    }
    this.taps = settings.taps;
    this.state = state;
    if (changed || this.phase !== state.phase) this.#place();
    this.phase = state.phase;
    if (turn && !this.isTurn) this.#focusPlayable();
    this.isTurn = turn;
    this.early = early;
  }

  // The focus stays where it is if the player is using another part of the page.
  #focusPlayable() {
    const active = document.activeElement;
    const isFree = active === document.body || (this.element.contains(active) && !active.matches(".legal"));
    if (isFree) this.element.querySelector(".legal")?.focus({ preventScroll: true });
  }

  // The remaining cards keep their order during a hand. If they were sorted again, the player could
  // tap a card that has just moved.
  #sorted({ cards, trump }) {
    const left = this.order.filter((card) => cards.includes(card));
    const fresh = trump !== this.trump || left.length < cards.length;
    this.trump = trump;
    return fresh ? sortHand(cards, trump) : left;
  }

  #set(order) {
    const focused = document.activeElement?.closest?.(".hand button");
    const at = focused ? this.order.indexOf(focused.dataset.card) : -1;
    for (const [card, button] of this.cards) {
      if (order.includes(card)) continue;
      this.sizes.unobserve(button);
      button.remove();
      this.cards.delete(card);
    }
    for (const card of order) if (!this.cards.has(card)) this.cards.set(card, this.#button(card));
    const wanted = order.map((card) => this.cards.get(card));
    wanted.forEach((button, i) => {
      const there = this.element.children[i] ?? null;
      if (there !== button) this.element.insertBefore(button, there);
    });
    this.order = order;
    if (at >= 0 && order.length > 0) {
      const next = focused.isConnected ? focused : wanted[Math.min(at, order.length - 1)];
      next.focus({ preventScroll: true });
    }
    const active = wanted.find((button) => button === document.activeElement) ?? wanted[0];
    if (active) this.#rove(active);
  }

  #button(card) {
    const button = h("button", {
      class: "held", type: "button", tabindex: -1, "aria-label": cardName(card), data: { card },
      onclick: () => this.#choose(card),
    }, picture(card));
    this.sizes.observe(button);
    return button;
  }

  #choose(card, isDropped = false) {
    const button = this.cards.get(card);
    if (this.state.phase !== "playing") return;
    if (this.early === card) return isDropped || this.app.moves.playEarly(card);
    if (button.classList.contains("illegal")) {
      this.app.toast(t("error.must_follow_suit"), "bad");
      button.animate([{ translate: "0" }, { translate: "-5px" }, { translate: "5px" }, { translate: "0" }], 220);
      return;
    }
    if (this.taps === 2 && !isDropped && this.raised !== card && matchMedia("(pointer: coarse)").matches) {
      this.raised = card;
      for (const [held, other] of this.cards) other.classList.toggle("raised", held === card);
      return;
    }
    this.raised = null;
    if (this.isTurn) this.app.moves.play(card);
    else this.app.moves.playEarly(card);
  }

  #key(event) {
    const at = this.order.indexOf(event.target.closest("button")?.dataset.card);
    if (at < 0) return;
    const last = this.order.length - 1;
    const to = {
      ArrowLeft: Math.max(0, at - 1), ArrowRight: Math.min(last, at + 1), Home: 0, End: last,
      ArrowUp: Math.max(0, at - 1), ArrowDown: Math.min(last, at + 1),
    }[event.key];
    if (to === undefined) return;
    event.preventDefault();
    this.cards.get(this.order[to]).focus();
  }

  // The whole hand is a single Tab stop. Arrow keys move within it.
  #rove(target) {
    if (!target) return;
    for (const button of this.cards.values()) button.tabIndex = button === target ? 0 : -1;
  }

  #place() {
    const { element } = this;
    const room = element.clientWidth;
    if (room === 0) return;
    const width = parseFloat(getComputedStyle(element).getPropertyValue("--held")) || 84;
    const { places, height } = layOut(this.order.length, room, width);
    // The height stays that of a full hand until the last card, so that the table above does not
    // move.
    const { phase, seats } = this.state;
    const most = phase === "choosing_trump" ? FIRST_PACKET : handSize(seats.length);
    const full = layOut(most, room, width).height;
    element.style.height = `${Math.ceil(full)}px`;
    this.order.forEach((card, i) => {
      const { x, turn } = places[i];
      const y = places[i].y + full - height;
      const button = this.cards.get(card);
      const { style } = button;
      style.setProperty("--x", `${x.toFixed(1)}px`);
      style.setProperty("--y", `${y.toFixed(1)}px`);
      style.setProperty("--turn", `${turn.toFixed(2)}deg`);
      style.zIndex = String(i + 1);
      this.#slide(button, { x, y, turn });
    });
  }

  // The button moves to its new position at once, so that pressing and releasing always hit the
  // same card. Only the picture is animated.
  #slide(button, place) {
    const from = button.__place;
    button.__place = place;
    const moved = from && (Math.abs(from.x - place.x) > 1 || Math.abs(from.y - place.y) > 1);
    if (!moved || prefersStill()) return;
    const step = (x, y, turn) => ({
      transform: `rotate(${-place.turn}deg) translate(${x}px, ${y}px) rotate(${turn}deg)`,
    });
    button.firstChild.animate(
      [step(from.x - place.x, from.y - place.y, from.turn), step(0, 0, place.turn)], SLIDE);
  }
}
