// The line at the top of the table about watchers and people who came during the match, and the host's buttons for
// those who wait. During the first trick after a new deal, the line explains that instead. So it does while
// a countdown to a forfeit runs. At a site's table, it also has the stake and the player's time bank.

import { h, keyed } from "../dom.js";
import { isolate, t } from "../i18n.js";
import { admitsLatecomers, isHost, ordinalOf } from "../state.js";
import { bankText, forfeitText, stakeText } from "../terms.js";
import { audienceLine, audienceText, shownName } from "./audience.js";
import { ForfeitCountdown } from "./forfeit.js";

/** @typedef {{ticket: number, name: string, seat: number | null}} Waiting */
/** @typedef {{name: string, seat: number, hand: number, admitted: boolean}} Seated */
/** @typedef {{isDealtAnew: boolean, hands: {hand: number}[], latecomers: {waiting: Waiting[], seated: Seated[]}}} LateState */

// More requests would push the table off a phone's screen. The others follow when these are seated.
const REQUESTS_SHOWN = 2;

export class LatecomerLine {
  /** @param {import("../app.js").App} app */
  constructor(app) {
    this.app = app;
    this.forfeit = new ForfeitCountdown();
    this.element = h("div", { class: "latecomers", role: "status" });
  }

  /** @param {{state: LateState & import("./forfeit.js").ForfeitState} & import("../news.js").CompanyModel} model */
  update(model) {
    /** @type {LateState} */
    const state = model.state;
    const { seated, waiting } = state.latecomers;
    const requests = isHost(state) && admitsLatecomers(state)
      ? waiting.filter(({ seat }) => seat !== null).slice(0, REQUESTS_SHOWN).map((one) => ({ ...one, name: shownName(model.state, one) })) : [];
    // A player who sat down at a deal has seen only the own cards. That is news only if a bot plays them now.
    const { seats, hand: now } = model.state;
    const people = seated.filter(({ seat, hand, admitted }) => admitted || (hand === now && seats[seat]?.bot)).map(({ name, hand, admitted }) =>
      t(admitted ? "late.admitted" : "late.seated", { name: isolate(name), n: ordinalOf(state, hand) }));
    const audience = audienceText(model);
    const terms = [stakeText(model.state.terms), bankText(model.state), ...model.state.forfeiters.map((one) => forfeitText(model.state, one))]
      .filter(Boolean).join(t("separator"));
    const isCounting = model.state.forfeits.length > 0;
    this.forfeit.update(model.state);
    // A screen reader would otherwise read the line each second.
    this.element.setAttribute("aria-live", isCounting ? "off" : "polite");
    keyed(this.element, [people, requests, state.isDealtAnew, audience, terms, isCounting], () => [
      isCounting ? this.forfeit.element : state.isDealtAnew ? h("p", { class: "anew", text: t("dealt.anew") })
        : (terms || audience || people.length > 0) && h("div", {}, terms && h("p", { class: "stake", text: terms }), audienceLine(audience),
          people.length > 0 && h("p", { text: t("late.line", { people: people.join(t("comma")) }) })),
      ...requests.map(({ name, ticket }) => {
        const title = t("late.admit.about", { name: isolate(name) });
        return h("button", {
          class: "button gold small", type: "button", title, data: { action: "late.admit" }, onclick: () => this.app.company.admit(ticket),
        }, t("late.admit"), h("bdi", { text: name }));
      }),
    ]);
  }
}
