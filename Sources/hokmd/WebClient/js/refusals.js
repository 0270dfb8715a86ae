// Decides where the player goes when the server refuses a seat, or when the table is lost.

import { errorText, t } from "./i18n.js";
import { base } from "./site.js";
import { forgetSeat, keepGone } from "./storage.js";

/** @typedef {{first?: {type: string, room?: string}, isReturning?: boolean, onFound?: () => void}} Way A request for a seat. */
/**
 * @typedef {object} AppParts The private parts of the app that this module needs.
 * @property {import("./pacer.js").Pacer} pacer
 * @property {import("./history.js").TabHistory} history
 * @property {(way: Way) => void} connect
 * @property {() => void} disconnect
 * @property {(room: ?string) => void} joinInvited
 */

export class Refusals {
  #app;
  #parts;

  /**
   * @param {import("./app.js").App} app
   * @param {AppParts} parts
   */
  constructor(app, parts) {
    this.#app = app;
    this.#parts = parts;
  }

  /**
   * Replaces the table by a notice.
   * @param {"lost" | "gone" | "ended"} screen A lost room may still return.
   */
  showLoss(screen) {
    this.#parts.pacer.finish();
    this.#app.toast(null);
    this.#app.set({ screen, panel: null, busy: false, invitation: null });
  }

  /** @param {string} room */
  #gone(room) {
    this.showLoss("gone");
    this.#parts.disconnect();
    keepGone({ ...this.#app.model.state, room });
    this.#parts.history.setAddress(`${base}?room=${room}`);
    this.#app.set({ status: { kind: "idle" }, pending: null });
  }

  /**
   * Finds out whether a table exists, by watching it for a moment. If so, the lobby invites to it.
   * @param {string} room
   * @param {() => void} then
   */
  askFor(room, then) {
    const onFound = () => {
      this.#app.home();
      this.#app.set({ invitation: room });
      then();
    };
    this.#parts.connect({ first: { type: "watch", room }, isReturning: true, onFound });
  }

  /**
   * Handles an error that is not the reply to one of `send`'s messages. If it answers the request
   * for a seat, the player got none.
   * @param {{re?: ?number, code: string}} frame
   * @param {Way} way
   * @returns {void}
   */
  handle(frame, { first, onFound }) {
    const app = this.#app;
    if (frame.re === undefined || frame.re === null || app.model.status.kind === "open") return app.toast(errorText(frame), "bad");
    if (app.seatLink.explain(frame)) return;
    // An ordered match may have no watchers.
    if (frame.code === "not_allowed" && onFound) return onFound();
    if (frame.code === "room_full" && first?.type === "join") return app.watch(first.room, { wantsSeat: true });
    this.#parts.pacer.finish();
    // The room is null for a code that the player has typed.
    const room = app.model.state.room ?? app.model.invitation;
    if (frame.code === "no_such_room" && room) return this.#gone(room);
    if (frame.code === "bad_token" && room) {
      // The seat or the whole table is gone.
      forgetSeat(app.token);
      // A user gets the seat without its token. From the table, that would take it from the user's other device unasked.
      if (app.model.user && ["lobby", "taken"].includes(app.model.screen)) return this.#parts.joinInvited(room);
      const refusal = app.model.screen === "taken" ? t("device.moved") : errorText(frame);
      this.askFor(room, () => app.set({ refusal }));
      return app.keep();
    }
    app.home();
    app.set(frame.code === "not_allowed" ? { refusal: t("error.not_invited") } : { invitation: room, refusal: errorText(frame) });
  }
}
