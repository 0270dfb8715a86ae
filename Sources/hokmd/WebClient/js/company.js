// What a player can do at a table besides playing cards: sit, arrange, start, return, mute, report.

import { canRemind } from "./call.js";
import { t } from "./i18n.js";
import { placeFields, share } from "./links.js";
import { isArranged } from "./stakes.js";
import { hasStandIn, isHosted, openSeats } from "./state.js";
import { keepMuted, savedMuted } from "./storage.js";

// How long a newcomer waits at a paused table before the next search, in milliseconds. By then the lobby no
// longer offers that table.
const PAUSED_TABLE_WAIT = 3000;

/** @typedef {{late: boolean, short: boolean}} Search The fields of `quick`. */

export class Company {
  #app;
  #isReturning = false;
  #isQueuedByLobby = false;
  #searchTimer = null;

  constructor(app) { this.#app = app; }

  get #state() { return this.#app.model.state; }

  /// Shares the link to this table, or shows it if the browser cannot share.
  async share({ onlyCopy = false } = {}) {
    const { seat, seats } = this.#state;
    const name = seats[seat]?.name ?? this.#app.model.name;
    const how = await share(this.#state, t("title"), name && t("invite.text", { name, title: t("title") }), onlyCopy);
    if (how === "copied") this.#app.toast(t("copied"), "good");
    this.#app.open(how === "none" ? "link" : null);
  }

  /// Leaves this table and joins another.
  async move(room) {
    const app = this.#app;
    const { seat, seats } = this.#state;
    const name = seats[seat]?.name ?? app.model.name;
    await app.leave(() => app.home());
    app.join(room, name);
  }

  /// Starts the match. A table without a host starts as soon as bots have filled it.
  start() { this.#app.ask({ type: isHosted(this.#state) ? "start" : "bots" }); }

  again(ready) { this.#app.ask({ type: "again", ready }); }

  remove(seat) { this.#app.ask({ type: "remove", seat }); }

  /// Resolves to the server's reply.
  setOptions(options) { return this.#app.send({ type: "options", options }); }

  /// Takes a seat. Without `seat`, a watcher takes any seat or joins the line.
  async sit(seat) {
    const app = this.#app;
    if (!this.#state.spectator) return app.ask({ type: "sit", seat });
    if (!app.model.name) return app.open("name", seat);
    this.#keepRequest({ ...this.#state.seatRequest, seat });
    const isAccepted = await app.ask({ type: "sit", seat, ...app.person() });
    if (!isAccepted && app.model.status.kind === "open" && !this.#state.queued) this.#keepRequest(null);
  }

  /**
   * Stores a watcher's request for a seat, which is repeated after a lost connection or a reload.
   * @param {?{seat?: number, search?: Search}} seatRequest
   */
  #keepRequest(seatRequest) {
    this.#app.set({ state: { ...this.#state, seatRequest }, wantsSeat: false });
    this.#app.keep();
  }

  /**
   * Returns the request to watch a table, with the player's name if there is one.
   * @param {?string} place
   */
  watching(place) { return { type: "watch", ...placeFields(place ?? ""), ...(this.#app.model.name && this.#app.person()) }; }

  /**
   * Gives a watcher a name. The table takes it only with a new connection.
   * @param {string} name
   */
  introduce(name) {
    this.#app.setName(name);
    this.#app.resume({ room: this.#state.room, seat: null, kept: this.#state });
  }

  /**
   * Handles the reply to `quick`. At a running table, the player is in line already.
   * @param {Search} search
   */
  found(search) {
    this.#isQueuedByLobby = this.#state.spectator;
    if (this.#isQueuedByLobby) this.#keepRequest({ search });
  }

  /**
   * Leaves the line of a public table for another table.
   * @param {boolean} late whether that one may be running too
   */
  searchAgain(late) {
    const search = { ...this.#state.seatRequest?.search, late };
    this.#app.home();
    this.#app.quick(this.#app.model.name, search);
  }

  /** Leaves a public table whose bots are about to come, for one at which they come only with another person. */
  async waitForPeople() {
    const app = this.#app;
    const { target } = this.#state;
    if (canRemind()) Notification.requestPermission();
    await app.leave(() => app.create(app.model.name, { target, public: true }, { hosted: false }));
  }

  /** A paused table has no next deal, so a player whom the lobby has sent there searches again. */
  update({ screen, state }) {
    if (screen === "table" && state.deserted && state.seatRequest?.search) {
      this.#searchTimer ??= setTimeout(() => this.searchAgain(true), PAUSED_TABLE_WAIT);
    } else {
      clearTimeout(this.#searchTimer);
      this.#searchTimer = null;
    }
  }

  /**
   * Lets a watcher in line take a seat before the next deal.
   * @param {number} ticket
   */
  admit(ticket) { this.#app.ask({ type: "admit", ticket }); }

  swap(one, other) { this.#arrange((seat) => (seat === one ? other : seat === other ? one : seat)); }

  /// Rotates the three other seats, so that each of their players becomes the partner in turn.
  changePartners() {
    const own = this.#state.seat;
    this.#arrange((seat) => (own + [0, 3, 1, 2][(seat - own + 4) % 4]) % 4);
  }

  /// Opens the waiting room for all players after a match.
  reopen() { this.#arrange((seat) => seat); }

  #arrange(oldSeatOf) {
    this.#app.ask({ type: "arrange", seats: this.#state.seats.map((_, seat) => oldSeatOf(seat)) });
  }

  /// Takes over from the bot that stands in, if there is one.
  async back() {
    if (this.#isReturning || !hasStandIn(this.#state)) return;
    this.#isReturning = true;
    await this.#app.send({ type: "back" });
    this.#isReturning = false;
  }

  /// Restores what a lost connection has ended: the player's own play, or a watcher's place in line.
  connected(isResume) {
    const state = this.#state;
    // The news of a stand-in may still be among the missed events. A pool's table learns that its deal has come.
    if (!state.spectator && (isResume || state.terms?.pool) && !document.hidden) this.#app.send({ type: "back" });
    const asks = state.spectator && !isArranged(state) && !this.#isQueuedByLobby && (state.seatRequest || this.#app.model.wantsSeat);
    this.#isQueuedByLobby = false;
    if (asks) this.sit(openSeats(state).find((seat) => seat === state.seatRequest?.seat));
  }

  /// Hides or shows a person's messages, and a watcher's name, in this browser only.
  toggleMute(person) {
    const { muted } = this.#state;
    const toggled = (people) => people.filter((other) => other !== person).concat(muted.includes(person) ? [] : person);
    keepMuted(toggled(savedMuted()));
    this.#app.set({ state: { ...this.#state, muted: toggled(muted) } });
    this.#app.keep();
  }

  /// `target` has the `reason`, and a `person`, a player's `seat` or a watcher's `ticket`.
  async report(target) {
    if (await this.#app.ask({ type: "report", ...target })) this.#app.toast(t("reported"), "good");
  }
}
