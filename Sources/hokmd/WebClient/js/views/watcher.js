// What a watcher can do: take an open seat, or wait in line for one. Between matches, players also see
// the watchers and the countdown to the bots here.

import { nameOf } from "../announce.js";
import { h, keyed } from "../dom.js";
import { t } from "../i18n.js";
import { partnerOf } from "../rules.js";
import { isArranged } from "../stakes.js";
import { admitsLatecomers, hasPartners, isBetweenMatches, openSeats } from "../state.js";
import { audienceLine, audienceText } from "./audience.js";
import { button } from "./controls.js";
import { BotCountdown } from "./countdown.js";

/**
 * Tells a watcher in line when the seat comes.
 * @param {object} state
 * @param {number[]} open the seats that the line will get
 * @returns {string}
 */
function lineText(state, open) {
  if (state.queued > open.length) return t("line.position", { n: state.queued });
  if (state.options.public) return t("line.public");
  return t(admitsLatecomers(state) ? "line.next.host" : "line.next");
}

/** Returns the seat that this watcher in line would get now, if any. */
const awaitedSeat = ({ latecomers, queued }) => latecomers.waiting[queued - 1]?.seat;

function seatOffer(app, state, seat) {
  const isGold = !state.queued || seat === awaitedSeat(state);
  return h("button", {
    class: isGold ? "button gold" : "button", type: "button", "aria-pressed": state.queued && String(isGold),
    data: { action: "take", seat }, onclick: () => app.company.sit(seat),
  }, state.seats[seat] ? t("seat.take", { name: nameOf(state, seat) }) : t("sit"),
  hasPartners(state) && state.seats[partnerOf(seat)] && h("small", { text: t("seat.with", { name: nameOf(state, partnerOf(seat)) }) }));
}

function offers(app, state) {
  const open = openSeats(state);
  const seats = open.map((seat) => seatOffer(app, state, seat));
  if (!state.queued) return open.length > 0 ? seats : button("line.join", () => app.company.sit(), { look: "button gold" });
  const note = h("p", { class: "line-note", text: lineText(state, open) });
  if (state.options.public) return [note, button("line.skip", () => app.company.searchAgain(false))];
  return open.length > state.queued ? [note, ...seats] : note;
}

export class WatcherBar {
  constructor(app) {
    this.app = app;
    this.audience = h("div", { class: "desk-part" });
    this.countdown = new BotCountdown();
    this.offers = h("div", { class: "watcher" });
    this.element = h("div", { class: "desk-part" }, this.audience, this.countdown.element, this.offers);
  }

  update(model) {
    const { state } = model;
    const audience = isBetweenMatches(state) ? audienceText(model) : "";
    keyed(this.audience, audience, () => audienceLine(audience));
    this.countdown.update(model);
    const isShown = state.spectator && !isArranged(state);
    const key = isShown && [openSeats(state), state.seats.map((player) => player?.name), state.queued, awaitedSeat(state)];
    keyed(this.offers, key, () => isShown && offers(this.app, state));
  }
}
