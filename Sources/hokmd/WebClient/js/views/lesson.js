// The guided hand: a visitor plays the last four tricks of a hand, and each step teaches one rule.

import { h, setAttribute, setText } from "../dom.js";
import { picture, suitSign } from "../faces/deck.js";
import { icon } from "../faces/icons.js";
import { medallion } from "../faces/medallion.js";
import { portrait } from "../faces/portraits.js";
import { cardName, t } from "../i18n.js";
import { TRICKS_TO_WIN, legalCards, suitOf, winning } from "../rules.js";
import { SIDES, initial, placeOf } from "../state.js";
import { button } from "./controls.js";

/** @typedef {{seat: number, card: string}} Play */

const TRUMP = "S", HAKEM = 2, FIRST_LEADER = 1, TRICKS_AT_START = 4;
const CARDS = ["3S", "KH", "7H", "6C", "4D"];
const ROLES = ["you", "opponent", "partner", "opponent"];
// Each step has the key of its rule, and perhaps a trick in the order of play. The visitor has seat 0.
const STEPS = [
  { name: "teams", rule: "rules.1" },
  { name: "trick", rule: "rules.trick", trick: ["9H", "4H", "QH", "KH"] },
  { name: "partner", rule: "rules.lead", trick: ["4D", "JD", "AD", "8D"] },
  { name: "suit", rule: "rules.3", trick: ["9C", "AC", "6C", "2C"] },
  { name: "hakem", rule: "rules.2" },
  { name: "trump", rule: "rules.4", trick: ["KD", "3S", "5D", "7D"] },
  { name: "score", rule: "rules.5" },
];
// The milliseconds between two cards of a trick.
const CARD_PAUSE = 300;

/** @param {number} seat */
const placed = (seat) => `at-${placeOf(initial, seat)} ${SIDES[seat % 2]}`;
/** @param {Play} play */
const playText = ({ seat, card }) => `${t(ROLES[seat])}: ${cardName(card)}. `;

/** @param {number} seat */
const player = (seat) => h("div", { class: `lesson-seat ${placed(seat)} ${seat === HAKEM ? "is-hakem" : ""}` },
  h("div", { class: "avatar" }, portrait("robot"), h("span", { class: "crown" }, icon("crown"))), t(ROLES[seat]));

export class Lesson {
  #step = 0;
  #leader = FIRST_LEADER;
  #cards = CARDS;
  #tricks = [TRICKS_AT_START, TRICKS_AT_START];
  /** @type {Play[]} */
  #plays = [];
  #lastButton;
  #scores = h("div", { class: "lesson-scores" });
  #trick = h("div", { class: "trick" });
  #hand = h("div", { class: "lesson-hand", role: "group", "aria-label": t("your.cards") });
  #rule = h("p");
  #spoken = h("p", { class: "sr" });
  #prompt = h("p", { class: "lesson-prompt" });
  #progress = h("span", { class: "faint" });
  #next = button("next", () => this.#dueCard() || this.#begin(this.#step + 1), { look: "button primary", symbol: null });

  /**
   * @param {HTMLElement} rulesButton
   * @param {() => HTMLElement} lastButton Returns the button that replaces "Next" in the last step.
   */
  constructor(rulesButton, lastButton) {
    this.#lastButton = lastButton;
    const badge = h("span", { class: "trump-badge named" }, suitSign(TRUMP), h("small", { text: t("trump") }));
    // The words below the table tell a screen reader all that the picture shows.
    this.element = h("div", { class: "lesson" },
      h("div", { class: "lesson-felt" },
        h("div", { class: "lesson-cloth", "aria-hidden": "true" },
          medallion(), this.#scores, [1, 2, 3].map(player), badge, this.#trick),
        this.#hand),
      h("div", { class: "lesson-words", "aria-live": "polite" }, this.#rule, this.#spoken, this.#prompt),
      h("div", { class: "lesson-foot" }, rulesButton, this.#progress, this.#next));
    this.#begin(0);
  }

  focusTarget() { return this.#dueCard() ? this.#hand.firstElementChild : this.#next; }

  /** Returns the card that the step waits for, if any. */
  #dueCard() { return STEPS[this.#step].trick?.[this.#plays.length]; }

  /** @param {number} step */
  #begin(step) {
    this.#step = step;
    this.#plays = [];
    this.#trick.replaceChildren();
    this.element.dataset.step = STEPS[step].name;
    setText(this.#rule, t(STEPS[step].rule));
    setText(this.#progress, t("lesson.step", { n: step + 1, all: STEPS.length }));
    if (step === STEPS.length - 1) {
      const last = this.#lastButton();
      this.#next.replaceWith(last);
      this.#next = last;
      this.#trick.append(h("div", { class: "hand-card ours" }, h("b", { text: t("hand.won.us") }), h("p", { text: t("points.1") })));
    }
    this.#playOn(`lesson.${STEPS[step].name}`);
  }

  /** @param {string} card */
  #choose(card) {
    const due = this.#dueCard();
    if (!due) return;
    if (card === due) {
      this.#cards = this.#cards.filter((held) => held !== card);
      this.#playOn(`lesson.${STEPS[this.#step].name}.done`);
      return;
    }
    const [lead] = this.#plays;
    const isLegal = legalCards(this.#cards, this.#plays).includes(card);
    const key = !lead ? "lesson.other" : isLegal ? "lesson.loses" : "lesson.illegal";
    setText(this.#prompt, t(key, { card: cardName(card), suit: lead && t(`suit.${suitOf(lead.card)}`) }));
    this.#prompt.classList.add("wrong");
    this.#hand.children[this.#cards.indexOf(due)].classList.add("advised");
  }

  /**
   * Lays the step's cards up to one that the visitor still holds, and gives a full trick to its winner.
   * @param {string} prompt
   */
  #playOn(prompt) {
    const first = this.#plays.length;
    this.#trick.querySelector(".slot")?.remove();
    for (let card = this.#dueCard(); card && !this.#cards.includes(card); card = this.#dueCard()) {
      const seat = (this.#leader + this.#plays.length) % ROLES.length;
      const laid = h("div", { class: `played ${placed(seat)}`, data: { seat } }, picture(card));
      laid.style.animationDelay = `${(this.#plays.length - first) * CARD_PAUSE}ms`;
      this.#trick.append(laid);
      this.#plays.push({ seat, card });
    }
    if (this.#dueCard()) this.#trick.append(h("div", { class: `slot ${placed(0)}` }));
    if (this.#plays.length === ROLES.length) {
      this.#leader = winning(this.#plays, TRUMP);
      this.#tricks[this.#leader % 2] += 1;
      this.#trick.querySelector(`[data-seat="${this.#leader}"]`).classList.add("winning");
    }
    setText(this.#spoken, this.#plays.slice(first).map(playText).join(""));
    setText(this.#prompt, t(prompt));
    this.#prompt.classList.remove("wrong");
    this.#show();
  }

  #show() {
    const isDue = Boolean(this.#dueCard());
    this.#scores.replaceChildren(...this.#tricks.map((won, team) => h("div", { class: SIDES[team] }, t(team ? "them" : "us"),
      h("span", { class: "marks" }, Array.from({ length: TRICKS_TO_WIN }, (_, i) => h("i", { class: i < won ? "mark won" : "mark" }))))));
    this.#hand.replaceChildren(...this.#cards.map((card) => h("button", {
      type: "button", disabled: !isDue, "aria-label": cardName(card), data: { card }, onclick: () => this.#choose(card),
    }, picture(card))));
    setAttribute(this.#next, "aria-disabled", isDue && "true");
    this.focusTarget().focus({ preventScroll: true });
  }
}
