// The page's model, and all methods that change it. Views call these methods and are rendered after
// each change. Only this class uses the connection.

import { sentence } from "./announce.js";
import { Connection } from "./connection.js";
import { TabHistory } from "./history.js";
import { has, isolate, t } from "./i18n.js";
import { share } from "./links.js";
import { Pacer } from "./pacer.js";
import { sound } from "./sound.js";
import { applyEvent, canPlay, earlyCard, initial, isInMatch, isMyTurn, reduce } from "./state.js";
import * as storage from "./storage.js";

const TOAST_LASTS = 3500;
// How long to wait for the reply to `leave`. A paused room replies only when it continues.
const LEAVE_LASTS = 3000;

// A device without a network still reaches a server that runs on it.
const isLocal = () => ["localhost", "127.0.0.1", "[::1]"].includes(location.hostname);

const errorText = ({ code }) => (has(`error.${code}`) ? t(`error.${code}`) : t("error.other", { code: isolate(String(code)) }));

export class App {
  #connection = null;
  #way = null;
  #pacer;
  #render;
  #toastTimer = null;
  #wasLost = false;
  #options = null;
  #history = new TabHistory(() => this.#wentBack());

  constructor({ render, announce, now = Date.now }) {
    this.#render = render;
    this.announce = announce;
    this.now = now;
    this.model = {
      screen: "lobby", state: initial, settings: storage.savedSettings(), status: { kind: "idle" },
      invitation: null, kept: null, busy: false, panel: null, toast: null, result: null, refusal: null, early: null,
      pending: null, unread: 0, shown: 0, quick: false, online: navigator.onLine || isLocal(),
    };
    this.#pacer = new Pacer({
      show: (item) => this.#show(item), speed: () => this.model.settings.speed,
    });
    for (const type of ["online", "offline"]) addEventListener(type, () => this.set({ online: type === "online" }));
  }

  /// Starts with this tab's seat, with the invitation in the address, or in the lobby.
  start({ code }) {
    const seat = storage.seatOfTab();
    const kept = storage.seatOfBrowser();
    if (seat?.token && (!code || code === seat.room)) {
      this.resume(seat);
    } else {
      this.set({ invitation: code, kept });
    }
  }

  set(changes) {
    this.model = { ...this.model, ...changes };
    this.model.early = earlyCard(this.model);
    this.#render(this.model);
    if (this.model.early && canPlay(this.model)) this.play(this.model.early);
    // A seat that is being resumed keeps the entries that it had before the reload.
    if (this.#way?.token && this.model.screen === "lobby" && !("panel" in changes)) return;
    this.#history.setDepth(Number(isInMatch(this.model)) + Number(this.model.panel !== null));
  }

  change(setting, value) {
    storage.keepSetting(setting, value);
    this.set({ settings: { ...this.model.settings, [setting]: value } });
  }

  open(panel) {
    this.set({ panel, unread: panel === "chat" ? 0 : this.model.unread });
  }

  toast(text, kind = "plain") {
    clearTimeout(this.#toastTimer);
    this.set({ toast: text ? { text, kind } : null });
    if (text) this.#toastTimer = setTimeout(() => this.set({ toast: null }), TOAST_LASTS);
  }

  /// Shares the link to this table, or shows it if the browser cannot share.
  async share() {
    const how = await share(this.model.state.room, t("title"));
    if (how === "copied") this.toast(t("copied"), "good");
    this.open(how === "none" ? "link" : null);
  }

  // Back closes an open panel. Otherwise it asks before the player leaves a running match.
  #wentBack() {
    this.open(this.model.panel === null && isInMatch(this.model) ? "leave" : null);
  }

  // MARK: Getting a seat

  quick(name) { this.#enter({ type: "quick", name }); }
  watch(room) { this.#enter({ type: "watch", room }); }
  join(room, name, seat) {
    this.#enter({ type: "join", room, name, ...(seat === undefined ? {} : { seat }) });
  }

  create(name, options, { bots = false } = {}) {
    this.#options = { options, bots };
    this.#enter({ type: "create", name, options }, () => bots && this.bots());
  }

  resume({ token, room, seat, version = 0, kept = null }) {
    const state = kept ? { ...initial, ...kept, room, seat } : { ...initial, room, seat };
    this.#connect({ token, version });
    this.set({ state, busy: true, refusal: null, kept: null });
  }

  #enter(first, joined) {
    if (first.name) storage.keepName(first.name);
    this.onJoined = joined ?? null;
    this.#connect({ first });
    this.set({ state: initial, busy: true, refusal: null, result: null, panel: null, quick: first.type === "quick" });
  }

  // Frames and status changes of a connection that was replaced are ignored.
  #connect(way) {
    this.#disconnect();
    this.#way = way;
    this.#wasLost = false;
    this.token = way.token ?? null;
    this.#connection = new Connection({
      ...way,
      onFrame: (frame, asked) => this.#way === way && this.#receive(frame, asked),
      onStatus: (status) => this.#way === way && this.#status(status),
    });
  }

  #disconnect() {
    this.#way = null;
    this.#connection?.close();
    this.#connection = null;
    this.#pacer.clear();
  }

  /// Returns to the lobby. The player loses only the connection and a place in the queue, and can
  /// resume the seat.
  home() {
    this.#disconnect();
    const kept = storage.seatOfBrowser();
    storage.forgetTab();
    this.#history.setAddress("/");
    this.set({
      screen: "lobby", state: initial, status: { kind: "idle" }, busy: false, panel: null,
      result: null, pending: null, invitation: null, unread: 0, kept,
    });
  }

  // MARK: Playing

  async bots() { this.#complain(await this.#send({ type: "bots" })); }

  async play(card) {
    const { turn } = this.model.state;
    if (this.model.pending || !isMyTurn(this.model.state) || turn.action !== "play") return;
    this.set({ pending: card, early: null });
    const reply = await this.#send({ type: "play", card, hand: turn.hand, ply: turn.ply });
    if (reply.type === "error") {
      this.set({ pending: null });
      this.#complain(reply);
    }
  }

  /// Chooses the card that is played as soon as the player's turn comes, or cancels that choice.
  playEarly(card) {
    if (!this.model.pending) this.set({ early: this.model.early === card ? null : card });
  }

  async trump(suit) {
    const { turn } = this.model.state;
    if (this.model.pending || !isMyTurn(this.model.state) || turn.action !== "trump") return;
    this.set({ pending: suit });
    const reply = await this.#send({ type: "trump", suit }, turn.endsAt);
    if (reply.type === "error") {
      this.set({ pending: null });
      this.#complain(reply);
    }
  }

  /// Resolves to whether the table received the message.
  async say(text) {
    const reply = await this.#send({ type: "say", text });
    this.#complain(reply);
    return reply.type === "ok";
  }

  async emote(emote) { this.#complain(await this.#send({ type: "emote", emote })); }

  /// Ends the current pause between two events.
  skip() { this.#pacer.skip(); }

  /// Gives up the seat. If the room did not confirm that, the lobby offers the way back to the
  /// seat.
  async leave() {
    const { spectator, phase } = this.model.state;
    const token = this.token;
    const way = this.#way;
    let isGivenUp = spectator || phase === "over";
    if (!spectator && this.model.status.kind === "open") {
      const late = new Promise((done) => setTimeout(done, LEAVE_LASTS));
      const reply = await Promise.race([this.#send({ type: "leave" }), late]);
      isGivenUp ||= reply?.type === "ok";
    }
    if (isGivenUp) storage.forgetSeat(token);
    // The player may have gone to another table in the meantime.
    if (this.#way === way) this.home();
  }

  /// Creates a new table with the same options. If all other players were bots, adds bots and
  /// returns true.
  another() {
    const { seat, seats, target } = this.model.state;
    const alone = seats.every((player, i) => i === seat || player?.bot);
    const { options } = this.#options ?? { options: { target } };
    this.create(seats[seat]?.name ?? storage.savedName(), options, { bots: alone });
    return alone;
  }

  /// Creates a new table and sends its link to the players of the old one.
  rematch(link) {
    const old = this.#connection;
    this.#connection = null;
    const alone = this.another();
    const then = this.onJoined;
    this.onJoined = () => {
      if (!alone) old?.send({ type: "say", text: t("rematch.said", { link: link(this.model.state.room) }) });
      old?.send({ type: "leave" }).then(() => old.close());
      then?.();
    };
  }

  /// Leaves this table and joins another.
  async move(room) {
    const { seat, seats } = this.model.state;
    const name = seats[seat]?.name ?? storage.savedName();
    await this.leave();
    this.join(room, name);
  }

  /// Breaks the connection in the way a network failure would. For tests.
  drop() { this.#connection?.drop(); }

  #send(message, until) {
    return this.#connection
      ? this.#connection.send(message, until)
      : Promise.resolve({ type: "error", code: "unavailable" });
  }

  #complain(reply) {
    if (reply.type === "error") this.toast(errorText(reply), "bad");
  }

  // MARK: Messages from the server

  #status(status) {
    const { kind } = status;
    if (kind === "reconnecting" && this.model.screen !== "lobby") this.#wasLost = true;
    if (kind === "open" && this.#wasLost) {
      this.#wasLost = false;
      this.toast(t("reconnected"), "good");
      this.announce(t("reconnected"));
    }
    if (kind === "reconnecting" && status.code !== undefined) this.announce(t("reconnecting"));
    this.set({ status });
    if (kind === "taken") {
      storage.forgetTab();
      this.set({ screen: "taken" });
    }
    if (kind === "ended" && this.model.screen !== "lobby" && this.model.state.phase !== "over") {
      this.toast(t("ended"));
      this.home();
    }
  }

  // Handles the loss of a room. If one of its servers returns, the player can resume from the
  // lobby.
  #lost() {
    this.#disconnect();
    storage.forgetTab();
    this.#history.setAddress("/");
    this.toast(null);
    this.set({ screen: "lost", status: { kind: "idle" }, panel: null, result: null, pending: null });
    this.announce(t("lost.title"));
  }

  #receive(frame, asked) {
    const now = this.now();
    if (frame.type === "notice" && frame.code === "room_lost") {
      this.#lost();
    } else if (frame.type === "joined") {
      if (frame.token) this.token = frame.token;
      this.#pacer.push(frame, now);
      this.#keep();
    } else if (frame.type === "error") {
      if (!asked) this.#refused(frame);
    } else if (frame.type !== "ok") {
      this.#pacer.push(frame, now);
    }
  }

  // Handles an error that is not the reply to one of `send`'s messages. If it answers the request
  // for a seat, the player got none.
  #refused(frame) {
    if (frame.re === undefined || frame.re === null || this.model.status.kind === "open") {
      this.#complain(frame);
      return;
    }
    if (["bad_token", "no_such_room"].includes(frame.code)) storage.forgetSeat(this.token);
    const invitation = this.model.invitation;
    this.home();
    this.set({ invitation, refusal: errorText(frame) });
  }

  #show({ event, frame, version, at }) {
    const before = this.model.state;
    if (version !== undefined) {
      this.set({ state: { ...before, version } });
      this.#keep();
      return;
    }
    if (frame) return this.#showFrame(frame, at);
    const state = applyEvent(before, event, at);
    const changes = { state, shown: this.model.shown + 1, lastEvent: event };
    if (event.type === "played" || event.type === "trump" || event.type === "turn") changes.pending = null;
    if (event.type === "hand") changes.result = "hand";
    if (event.type === "match") changes.result = "match";
    if (event.type === "hakem" || event.type === "deal") changes.result = null;
    const heard = event.type === "said" || event.type === "emoted";
    if (heard && event.seat !== state.seat && this.model.panel !== "chat") changes.unread = this.model.unread + 1;
    this.set(changes);
    this.announce(sentence(event.type === "left" ? before : state, event));
    if (this.model.settings.sound) sound(event);
  }

  #showFrame(frame, at) {
    const state = reduce(this.model.state, frame, at);
    const changes = { state };
    if (frame.type === "joined") {
      Object.assign(changes, { screen: "table", busy: false, invitation: null });
      // After a resume, a pending move stays pending. Its result follows.
      if (!frame.resumed) Object.assign(changes, { pending: null, early: null, result: state.phase === "over" ? "match" : null });
      this.#history.setAddress(`/?room=${encodeURIComponent(state.room)}`);
    }
    if (frame.type === "queued") changes.screen = "queue";
    this.set(changes);
    if (frame.type === "joined") {
      const then = this.onJoined;
      this.onJoined = null;
      then?.();
    }
    if (frame.type === "waiting") this.announce(t("paused"));
    if (frame.type === "running") this.announce(t("running"));
    if (frame.type === "notice") {
      this.toast(state.notice.text);
      this.announce(state.notice.text);
    }
    this.#keep();
  }

  #keep() {
    const { state } = this.model;
    if (state.spectator || !this.token || !state.room) return;
    const { hands, chat, lastTrick, hand } = state;
    storage.keepSeat({ token: this.token, room: state.room, seat: state.seat, kept: { hands, chat, lastTrick, hand } });
  }
}
