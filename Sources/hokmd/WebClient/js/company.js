// What a player can do at a table besides playing cards: sit, arrange, start, return, mute, report.

import { t } from "./i18n.js";
import { share } from "./links.js";
import { hasStandIn, isHosted, openSeats } from "./state.js";

export class Company {
  #app;
  #isReturning = false;
  /** @type {?{room: string, seat?: number}} The latest request for a seat as a watcher. */
  #asked = null;

  constructor(app) { this.#app = app; }

  get #state() { return this.#app.model.state; }

  /// Shares the link to this table, or shows it if the browser cannot share.
  async share({ onlyCopy = false } = {}) {
    const how = await share(this.#state.room, t("title"), onlyCopy);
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
  sit(seat) {
    const app = this.#app;
    if (!this.#state.spectator) return app.ask({ type: "sit", seat });
    if (!app.model.name) return app.open("name", seat);
    app.set({ wantsSeat: true });
    this.#asked = { room: this.#state.room, seat };
    return app.ask({ type: "sit", seat, ...app.person() });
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
    if (state.level < 2) return;
    // The news of a stand-in may still be among the missed events.
    if (!state.spectator && isResume && !document.hidden) this.#app.send({ type: "back" });
    if (!state.spectator || !this.#app.model.wantsSeat) return;
    const open = openSeats(state);
    if (open.length === 0 || this.#asked?.room === state.room) this.sit(open.find((seat) => seat === this.#asked?.seat));
  }

  /// Hides or shows a player's messages, on this page only. The name stays valid when seats change.
  toggleMute(name) {
    const { muted } = this.#state;
    const names = muted.includes(name) ? muted.filter((other) => other !== name) : [...muted, name];
    this.#app.set({ state: { ...this.#state, muted: names } });
    this.#app.keep();
  }

  async report(seat) {
    if (await this.#app.ask({ type: "report", seat })) this.#app.toast(t("reported"), "good");
  }
}
