// The ways to end early: a claim of the remaining tricks, and conceding the match.

import { nameOf } from "../announce.js";
import { h, setText } from "../dom.js";
import { picture } from "../faces/deck.js";
import { t } from "../i18n.js";
import { sortHand } from "../rules.js";
import { hasStake } from "../stakes.js";
import { canClaim, hasStandIn, isMine, isOtherPerson } from "../state.js";

/** @typedef {import("../app.js").App} EndingApp */
/** @typedef {EndingApp["model"]["state"]} EndingState */

/**
 * Whether the player may lose together with this seat. Of three players, two lose.
 * @param {EndingState} state
 * @param {number} seat
 */
const sharesDefeat = (state, seat) => isMine(state, seat) || (state.seat !== null && state.seats.length === 3);

/** @param {EndingState} state */
function concedeOffer(state) {
  const seat = state.notes.conceding.find((each) => sharesDefeat(state, each));
  if (seat === undefined) return "";
  return state.notes.conceding.some((each) => each === state.seat) ? t("concede.waiting") : t("concede.asked", { name: nameOf(state, seat) });
}

/**
 * @param {EndingApp} app
 * @param {EndingState} state
 */
export function concedeView(app, state) {
  const offer = concedeOffer(state);
  // With a stake, a rival who is away must agree too.
  const isAsked = (/** @type {number} */ seat) => !hasStandIn(state, seat) || (hasStake(state) && !isMine(state, seat));
  const needsOthers = state.seats.some((_, seat) => isOtherPerson(state, seat) && isAsked(seat) && sharesDefeat(state, seat));
  const answer = (/** @type {string} */ action, /** @type {boolean} */ agree) => h("button", {
    class: agree ? "button danger" : "button", type: "button", text: t(action), data: { action }, "data-first": !agree,
    onclick: () => {
      app.open(null);
      if (agree || offer) app.ask({ type: "concede", agree });
    },
  });
  return h("div", { class: "leave" }, h("p", { text: offer || t("concede.sure") }),
    !offer && needsOthers && h("p", { class: "faint", text: t(`concede.needs.${state.seats.length}`) }),
    h("div", { class: "row" }, answer("concede.yes", true), answer("concede.no", false)));
}

/** @param {EndingState & {claimed: {seat: number, cards: string[]}}} state */
export const claimedView = (state) => h("section", { class: "center-card claimed" },
  h("div", { class: "claimed-cards" }, sortHand(state.claimed.cards, state.trump).map((card) => h("span", {}, picture(card)))),
  h("p", { class: "naming", text: t(state.claimed.seat === state.seat ? "claimed.own" : "claimed", { name: nameOf(state, state.claimed.seat) }) }));

/** The button in the player's own line for a claim that holds, or else for an offer to concede. */
export class EndingButton {
  /** @param {EndingApp} app */
  constructor(app) {
    this.app = app;
    const onclick = () => (canClaim(app.model.state) ? app.ask({ type: "claim" }) : app.open("concede"));
    this.element = h("button", { class: "button gold ending", type: "button", onclick });
  }

  /** @param {EndingApp["model"]} model */
  update({ state, pending }) {
    const claims = canClaim(state);
    const about = claims ? t("claim.about") : concedeOffer(state);
    const action = claims ? "claim" : "concede.open";
    this.element.toggleAttribute("hidden", !about || hasStandIn(state) || (claims && Boolean(pending)));
    if (about === this.element.title) return;
    this.element.title = about;
    this.element.dataset.action = action;
    setText(this.element, t(action));
    if (about) this.app.announce(about);
  }
}
