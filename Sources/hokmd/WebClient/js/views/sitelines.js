// What the page shows of a site around its matches: the title, the stake, the site's own line, and the way back.

import { h, keyed } from "../dom.js";
import { t } from "../i18n.js";
import { isFramed } from "../site.js";
import { isArranged } from "../stakes.js";
import { stakeText } from "../terms.js";
import { siteAddress } from "../wayback.js";
import { button } from "./controls.js";

/** @typedef {import("../app.js").App} App */
/** @typedef {import("../../sdk/hokm.js").State} State */

/**
 * Returns the label of the button that leaves a table for good.
 * @param {State} state
 * @param {string} usual the key of the label at a table that the player has chosen
 */
export const exitLabel = (state, usual) => t(isArranged(state) && (siteAddress || isFramed) ? "site.back" : usual);

/**
 * Returns the front page's button to the site, or false. In a frame, the site is around the page, so only a dead end has it.
 * @param {App} app
 * @param {boolean} isDeadEnd
 */
export const siteButton = (app, isDeadEnd) => (isFramed ? isDeadEnd : Boolean(siteAddress))
  && button("site.back", () => app.exit(true), { look: isDeadEnd ? "button primary" : "way plain", symbol: null });

/** The lines below the result of a site's match. The site's own line may come later than the result. */
export class SiteLines {
  element = h("div", { class: "site-lines", "aria-live": "polite" });

  /** @param {{state: State, note: ?{match: unknown, text: string}}} model */
  update({ state: { terms }, note }) {
    const own = note && note.match === terms?.match ? note.text : "";
    keyed(this.element, [terms, own], () => [
      terms?.title && h("p", { class: "site-title", dir: "auto", text: terms.title }),
      terms?.stake && h("p", { text: stakeText(terms) }),
      own && h("p", { class: "site-note", dir: "auto", text: own }),
    ]);
  }
}
