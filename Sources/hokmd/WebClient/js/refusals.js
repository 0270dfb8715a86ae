// Decides where the player goes when the server refuses a seat, or when the table is lost.

import { peekAtTables, showsPlayer } from "./directory.js";
import { errorText, t } from "./i18n.js";
import { addressOf, codeOf, isTableLink, placeFields } from "./links.js";
import { isInMatch } from "./state.js";
import { forgetSeat, keepGone } from "./storage.js";

/**
 * @typedef {object} Way A request for a seat.
 * @property {{type: string, room?: string, table?: string, options?: object}} [first]
 * @property {string} [place] the code or the link that the request is for
 * @property {object} [options] those with which a friends' table opens if it has no room
 * @property {boolean} [isReturning]
 * @property {boolean} [isPaid] whether the request is for the match that has used the user's entry
 * @property {() => void} [onFound]
 */
/**
 * @typedef {object} AppParts The private parts of the app that this module needs.
 * @property {import("./pacer.js").Pacer} pacer
 * @property {import("./history.js").TabHistory} history
 * @property {(way: Way) => void} connect
 * @property {() => void} disconnect
 * @property {(place: string) => void} joinInvited
 */

/**
 * Returns the request to send after the refusal of one by a table's link, or null.
 * @param {string} code
 * @param {Way} way
 * @returns {?Way}
 */
function nextTry(code, way) {
  const { first, place, options } = way;
  if (!first || !isTableLink(place)) return null;
  // The connection then repeats the request until the failover is over.
  if (code === "unavailable") return { ...way, isReturning: true };
  if (first.options) return null;
  return code === "no_such_room" && options ? { ...way, first: { ...first, table: place, options } } : null;
}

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

  /**
   * Handles the news that a table has no room. The link of a friends' table still works.
   * @param {string} asked its code or its link
   */
  showGone(asked) {
    const app = this.#app, place = this.#linkOf(asked) ?? asked;
    const hadMatch = app.model.screen === "lost" || isInMatch(app.model);
    if (isTableLink(place) && !hadMatch) return this.#invite(place);
    this.showLoss("gone");
    this.#parts.disconnect();
    if (!isTableLink(place)) {
      keepGone({ ...app.model.state, room: place });
      this.#parts.history.setAddress(addressOf({ room: place }));
    }
    app.set({ status: { kind: "idle" }, pending: null });
  }

  /**
   * Returns the link of that place if it is one, or if it is the code of one of the player's tables.
   * @param {string} [place]
   */
  #linkOf(place) {
    const tables = /** @type {{link: string}[]} */ (this.#app.model.tables);
    return isTableLink(place) ? place : tables.find(({ link }) => codeOf(link) === place)?.link;
  }

  /** @param {string} place */
  #invite(place) {
    const { state } = this.#app.model;
    this.#app.home();
    // A reload must find the table too.
    if (state.table === place) this.#parts.history.setAddress(addressOf(state));
    this.#app.set({ invitation: place });
  }

  /**
   * Finds out whether a table exists, by watching it for a moment. If so, the lobby invites to it.
   * @param {string} place
   * @param {() => void} then
   */
  askFor(place, then) {
    const onFound = () => {
      this.#invite(place);
      then();
    };
    this.#parts.connect({ first: { type: "watch", ...placeFields(place) }, place, isReturning: true, onFound });
  }

  /** A cluster that has lost its keys takes the seat's token for one with newer keys, and puts it off for ever. */
  checkSeat() {
    const app = this.#app, { token, model: { state } } = app;
    if (!token || !state.table) return;
    peekAtTables([state.table], app.account.token, (_, peek) => {
      const isWaiting = app.token === token && app.model.status.kind === "reconnecting";
      if (peek && isWaiting && !showsPlayer(peek, { seat: state.seat, kept: state })) this.handle({ re: 0, code: "bad_token" }, {});
    });
  }

  /**
   * Handles an error that is not the reply to one of `send`'s messages. If it answers the request
   * for a seat, the player got none.
   * @param {{re?: ?number, code: string}} frame
   * @param {Way} way
   * @returns {void}
   */
  handle(frame, way) {
    const app = this.#app, { first, place, onFound } = way;
    if (frame.re === undefined || frame.re === null || app.model.status.kind === "open") return app.toast(errorText(frame), "bad");
    if (app.seatLink.explain(frame)) return;
    // An ordered match may have no watchers.
    if (frame.code === "not_allowed" && onFound) return onFound();
    if (way.isPaid && place) return this.showGone(place);
    // A user's match may be running, and the next socket may reach another balancer.
    if (frame.code === "unavailable" && app.model.user && first?.type === "join") return this.#parts.connect({ ...way, isReturning: true });
    // An order does not name this user, who may still watch.
    if (frame.code === "not_allowed" && first?.type === "join" && place) return app.watch(place);
    if (frame.code === "room_full" && first?.type === "join") return app.watch(place, { wantsSeat: true });
    const next = nextTry(frame.code, way);
    if (next) return this.#parts.connect(next);
    this.#parts.pacer.finish();
    // The room is null for a code that the player has typed.
    const room = app.model.state.table ?? app.model.state.room ?? app.model.invitation ?? this.#linkOf(place) ?? null;
    if (frame.code === "no_such_room" && room && !first?.options) return this.showGone(room);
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
