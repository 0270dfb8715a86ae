// The link that moves a guest's seat to another device. The seat's token is in the fragment, which
// browsers send to no server. The person's key outlasts the table, so the link does not contain it.

import { errorText, t } from "./i18n.js";
import { base } from "./site.js";
import { seatOfTab } from "./storage.js";

// The server closes the socket after an oversized message, and the page would retry without end.
const SEAT_TOKEN_MOST = 500;

/** @param {string} token */
export const linkToSeat = (token) => `${location.origin}${base}#seat=${encodeURIComponent(token)}`;

export class SeatLink {
  #app;
  /** @type {?{token: string, former: ?object}} The link's token, and the seat that this tab had before. */
  #attempt = null;

  /** @param {import("./app.js").App} app */
  constructor(app) { this.#app = app; }

  /** @param {string} text the token in a link */
  follow(text) {
    const app = this.#app;
    const token = text.slice(0, SEAT_TOKEN_MOST) || "-";
    this.#attempt = { token, former: seatOfTab() };
    app.home();
    app.onJoined = () => {
      this.#attempt = null;
      const { seats, seat } = app.model.state;
      if (!app.model.name && seat !== null) app.setName(seats[seat]?.name ?? "");
    };
    app.resume({ token, room: null, seat: null });
  }

  /**
   * Explains the refusal of a link, and returns false for any other. A bad link must not cost the tab its own seat.
   * @param {{code: string}} error
   */
  explain(error) {
    const app = this.#app, attempt = this.#attempt;
    this.#attempt = null;
    if (!attempt || attempt.token !== app.token) return false;
    const refusal = ["bad_token", "no_such_room"].includes(error.code) ? t("device.outdated") : errorText(error);
    app.home();
    app.set({ refusal });
    app.onJoined = attempt.former && (() => app.toast(refusal, "bad"));
    if (attempt.former) app.resume(attempt.former);
    return true;
  }
}
