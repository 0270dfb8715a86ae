// The page's model, and the methods that change it. Views call them, or those of `moves` and `company`,
// and are rendered after each change. Only this class uses the connection.

import { Connection, applyEvent, initial, reduce } from "../sdk/hokm.js";
import { Account } from "./account.js";
import { sentence } from "./announce.js";
import { Company } from "./company.js";
import { Entries } from "./entries.js";
import { pictureOf } from "./faces/portraits.js";
import { TabHistory } from "./history.js";
import { errorText, t } from "./i18n.js";
import { addressOf, isSeatAt, isTableLink, optionsInText, placeFields } from "./links.js";
import { Moves } from "./moves.js";
import { Pacer } from "./pacer.js";
import { Recorder } from "./recorder.js";
import { Refusals } from "./refusals.js";
import { SeatLink } from "./seatlink.js";
import { Sharing } from "./sharing.js";
import { base, isLocal } from "./site.js";
import { sound } from "./sound.js";
import { isArranged, isEnding, mayForfeit } from "./stakes.js";
import { canPlay, changesBy, earlyCard, isInMatch, isTurnNear, panelIn, remembered } from "./state.js";
import * as storage from "./storage.js";
import { ownTables } from "./tablelist.js";
import { reportVisit } from "./visit.js";
import { siteAddress } from "./wayback.js";

const TOAST_LASTS = 3500;
// How long to wait for the reply to `leave`. A paused room replies only when it continues.
const LEAVE_LASTS = 3000;

const stateOf = ({ room, seat, kept }) => ({ ...initial, ...kept, room, seat });

export class App {
  #connection = null;
  #way = null;
  #pacer;
  #refusals;
  #render;
  #toastTimer = null;
  #wasLost = false;
  #client = null;
  #history = new TabHistory(() => this.#wentBack());
  moves = new Moves(this);
  company = new Company(this);
  account = new Account(this);
  seatLink = new SeatLink(this);
  recorder = new Recorder(this);
  #sharing = new Sharing(this);
  #entries = new Entries(this);

  constructor({ render, announce, now = Date.now }) {
    this.#render = render;
    this.announce = announce;
    this.now = now;
    this.model = {
      screen: "lobby", state: initial, settings: storage.savedSettings(), status: { kind: "idle" },
      invitation: null, kept: null, busy: false, panel: null, toast: null, result: null, refusal: null, early: null,
      pending: null, unread: 0, shown: 0, quick: false, online: navigator.onLine || isLocal,
      name: storage.savedName(), subject: null, wantsSeat: false, user: null, quality: "good", tables: [], note: null,
    };
    this.#pacer = new Pacer({
      show: (item) => this.#show(item), speed: () => this.model.settings.speed,
    });
    this.#refusals = new Refusals(this, {
      pacer: this.#pacer, history: this.#history, connect: (way) => this.#connect(way), disconnect: () => this.#disconnect(),
      joinInvited: (room) => this.#joinInvited(room),
    });
    for (const type of ["online", "offline"]) addEventListener(type, () => this.set({ online: type === "online" }));
  }

  /// Starts for a user or a guest: at this tab's table, at the table `code` or with its invitation, or in the lobby.
  start({ user, code, joins }) {
    storage.selectUser(user);
    this.#client = { key: storage.personKey() };
    this.model = { ...this.model, user, name: user?.name ?? storage.savedName(), refusal: null, tables: ownTables() };
    const seat = storage.seatOfTab();
    const gone = storage.goneTable();
    if (seat && (!code || isSeatAt(seat, code))) return this.resume(seat);
    if (joins) return this.#joinInvited(code);
    if (gone?.room !== code) return this.set({ invitation: code, kept: storage.seatOfBrowser() });
    // An operator may have brought the table back since.
    this.#refusals.askFor(code, storage.forgetGone);
    this.set({ screen: "gone", state: stateOf(gone) });
  }

  set(changes) {
    this.model = { ...this.model, ...changes };
    this.model.early = earlyCard(this.model);
    this.#render(this.model);
    if (this.model.early && canPlay(this.model)) this.moves.play(this.model.early);
    // A seat that is being resumed keeps the entries that it had before the reload.
    if (this.#way?.token && this.model.screen === "lobby" && !("panel" in changes)) return;
    this.#history.setDepth(Number(isInMatch(this.model)) + Number(this.model.panel !== null));
  }

  change(setting, value) {
    storage.keepSetting(setting, value);
    this.set({ settings: { ...this.model.settings, [setting]: value } });
  }

  setName(name) {
    storage.keepName(name);
    this.set({ name });
  }

  /// Returns the name and the picture with which the player takes a seat.
  person(name = this.model.name) { return { name: name || t("player"), picture: pictureOf({ name, picture: this.model.settings.picture }) }; }

  /// Opens a panel, or closes it with null. `subject` is what the panel is about, such as a seat.
  open(panel, subject) {
    this.set({ panel, subject, unread: panel === "chat" ? 0 : this.model.unread });
  }

  toast(text, kind = "plain") {
    clearTimeout(this.#toastTimer);
    this.set({ toast: text ? { text, kind } : null });
    if (text) this.#toastTimer = setTimeout(() => this.set({ toast: null }), TOAST_LASTS);
  }

  // Back closes an open panel. Otherwise it asks before the player leaves a running match.
  #wentBack() {
    this.open(this.model.panel === null && isInMatch(this.model) ? "leave" : null);
  }

  // MARK: Getting a seat

  quick(name, search) {
    this.#entries.searchBegan();
    this.#enter({ type: "quick", ...this.person(name), ...search }, () => this.company.found(search));
  }

  /// Shows the match that has used the user's entry: its table, its result, or that its room has closed.
  showPaidMatch(room, match) {
    this.#enter({ type: "join", room, ...this.person() }, null, { place: room, isReturning: true, isPaid: true });
    this.set({ state: { ...initial, room, terms: { match } } });
  }

  watch(place, { wantsSeat = false } = {}) { this.#enter(this.company.watching(place), () => this.set({ wantsSeat }), { place }); }

  /// Sits down at a table. A friends' table without a room opens with the options that the browser or else `link` has.
  join(place, name, link = location.search) {
    const first = { type: "join", ...placeFields(place), ...this.person(name) };
    if (!isTableLink(place)) return this.#enter(first, null, { place });
    const { bots, ...options } = this.model.tables.find((table) => table.link === place)?.options ?? optionsInText(link);
    this.#enter(first, () => {
      if (bots && this.#way.first.options) this.send({ type: "strength", bots });
      this.recorder.listTable();
    }, { place, options: { ...options, hosted: true, stand_in: true } });
  }

  #joinInvited(place) {
    this.join(place);
    this.set({ invitation: place, kept: null });
  }

  /// Shows that the invitation's table has no room.
  showGone() { this.#refusals.showGone(this.model.invitation); }

  create(name, options, { bots = false, hosted = true } = {}) {
    const first = { type: "create", ...this.person(name), options: { ...options, hosted, stand_in: true } };
    this.#enter(first, () => (bots ? this.company.start() : this.recorder.listTable()));
  }

  /// Returns to a stored seat, or without a token to watching its table.
  resume(seat) {
    this.#connect({ token: seat.token, first: this.company.watching(seat.room), isReturning: true });
    this.set({ state: stateOf(seat), busy: true, refusal: null, kept: null });
  }

  #enter(first, joined, way) {
    this.onJoined = joined ?? null;
    this.#connect({ ...way, first });
    this.set({ state: initial, busy: true, refusal: null, result: null, panel: null, quick: first.type === "quick" });
  }

  // Frames and status changes of a connection that was replaced are ignored.
  #connect(way) {
    this.#disconnect();
    this.#way = way;
    this.#wasLost = false;
    this.token = way.token ?? null;
    this.#connection = new Connection({
      ...way, client: this.#client, auth: () => this.account.token, url: `${location.origin}${base}v1/play`, healthURL: `${base}readyz`,
      onFrame: (frame, asked) => this.#way === way && this.#receive(frame, asked),
      onStatus: (status) => this.#way === way && this.#status(status),
      onQuality: (quality) => this.#way === way && this.set({ quality }),
      isUrgent: () => isTurnNear(this.model.state),
      isPresent: () => this.#entries.isPresent(),
    });
  }

  #disconnect() {
    this.#way = null;
    this.model = { ...this.model, quality: "good" };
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
    this.#history.setAddress(base);
    this.set({
      screen: "lobby", state: initial, status: { kind: "idle" }, busy: false, panel: null,
      result: null, pending: null, invitation: null, unread: 0, kept, wantsSeat: false,
    });
  }

  /// Leaves a table that the player is done with, and tells the site. From a site's match, the way leads back there.
  exit(isToSite = isArranged(this.model.state)) {
    this.account.post("leave", { room: this.model.state.room });
    this.home();
    if (isToSite && siteAddress) location.assign(siteAddress);
  }

  // MARK: At a table

  get roundTrip() { return this.#connection?.roundTrip ?? 0; }

  /// Ends the current pause between two events.
  skip() { this.#pacer.skip(); }

  /// Gives up the seat. If the room did not confirm that, the lobby offers the way back to the
  /// seat.
  async leave(then = () => this.exit()) {
    const { spectator, phase } = this.model.state;
    const token = this.token;
    const way = this.#way;
    const forfeits = isInMatch(this.model) && mayForfeit(this.model.state);
    let isGivenUp = spectator || phase === "over";
    if (!spectator && this.model.status.kind === "open") {
      const late = new Promise((done) => setTimeout(done, LEAVE_LASTS));
      const reply = await Promise.race([this.send({ type: "leave" }), late]);
      isGivenUp ||= reply?.type === "ok";
    }
    // The room tells a user who returns how the match has ended.
    if (isGivenUp && forfeits && this.#way === way) return this.#connect({ token, first: way.first, isReturning: true });
    if (isGivenUp) storage.forgetSeat(token);
    // The player may have gone to another table in the meantime.
    if (this.#way === way) then();
  }

  /// Creates a new table with the same options. If all other players were bots, adds bots.
  another() {
    const { seat, seats, target, options } = this.model.state;
    const alone = seats.every((player, i) => i === seat || player?.bot);
    this.create(seats[seat]?.name ?? this.model.name, { ...options, target }, { bots: alone });
  }

  /// Breaks the connection in the way a network failure would. For tests.
  drop() { this.#connection?.drop(); }

  /// Sends a message to the table, and resolves to the reply.
  send(message, until) {
    return this.#connection
      ? this.#connection.send(message, until)
      : Promise.resolve({ type: "error", code: "unavailable" });
  }

  /// Sends a message, shows its error if there is one, and resolves to whether it was accepted.
  async ask(message, until) {
    const reply = await this.send(message, until);
    // The table's line about a new deal explains an interrupted move.
    const isExplained = reply.code === "interrupted" && this.model.state.isDealtAnew;
    if (reply.type === "error" && !isExplained) this.toast(errorText(reply), "bad");
    return reply.type !== "error";
  }

  // MARK: Messages from the server

  #status(status) {
    const { kind, cause } = status;
    if (this.#way.onFound) return kind === "open" && this.#way.onFound();
    if (kind === "reconnecting" && this.model.screen !== "lobby") this.#wasLost = true;
    if (kind === "open" && this.#wasLost) {
      this.#wasLost = false;
      this.toast(t("reconnected"), "good");
      this.announce(t("reconnected"));
    }
    if (status.code !== undefined && cause !== this.model.status.cause) {
      this.#pacer.push({ type: "disconnected" }, this.now());
      this.announce(t(cause));
    }
    this.set({ status });
    if (status.code !== undefined && cause === "awaiting.room") this.#refusals.checkSeat();
    if (kind === "taken") {
      storage.forgetTab();
      this.set({ screen: "taken", panel: null });
    }
  }

  #receive(frame, asked) {
    const now = this.now();
    if (this.#entries.receive(frame)) return;
    if (frame.type === "notice" && frame.code === "room_lost") {
      this.#refusals.showLoss("lost");
    } else if (frame.type === "shared") {
      this.#sharing.receive(frame.text);
    } else if (isEnding(frame)) {
      this.#end(frame, now);
    } else if (frame.type === "notice" && (frame.code === "removed" || frame.code === "auth_revoked")) {
      storage.forgetSeat(this.token);
      this.home();
      this.set({ refusal: errorText(frame) });
    } else if (frame.type === "seat" && frame.token === null) {
      storage.forgetSeat(this.token);
      this.token = null;
      this.#pacer.push(frame, now);
      this.toast(t("seat.lost"));
    } else if (frame.type === "joined" || frame.type === "seat") {
      const isResume = this.token !== null;
      if (frame.token) this.token = frame.token;
      this.#pacer.push({ ...frame, isResume }, now);
      this.keep();
    } else if (frame.type === "error") {
      const way = this.#way;
      const refuse = () => this.#way === way && this.#refusals.handle(frame, way);
      if (frame.code === "auth_expired") this.account.renew(() => this.#connection?.retry(), refuse);
      else if (!asked) refuse();
    } else if (frame.type !== "ok") {
      this.#pacer.push(frame, now);
    }
  }

  #end(frame, now) {
    const show = () => {
      this.#showFrame(frame, now);
      this.#refusals.showLoss("ended");
      this.#disconnect();
      storage.forgetSeat(this.token);
    };
    if (frame.code === "time_limit") {
      // The hand that has decided the match is shown to its end, and the next deal is not.
      this.#way = null;
      this.#connection?.close();
      return this.#pacer.stopAfter("hand", show);
    }
    this.#pacer.finish();
    show();
  }

  #show({ event, frame, version, at, then }) {
    if (then) return then();
    const before = this.model.state;
    if (version !== undefined) {
      this.set({ state: { ...before, version } });
      this.keep();
      return;
    }
    if (frame) return this.#showFrame(frame, at);
    const state = applyEvent(before, event, at);
    this.set(changesBy(event, state, this.model));
    this.announce(sentence(state, event, before));
    if (this.model.settings.sound) sound(event, this.model.settings.speed);
  }

  #showFrame(frame, at) {
    const wasWatching = this.model.state.spectator;
    const state = reduce(this.model.state, frame, at);
    const changes = { state, panel: panelIn(state, this.model) };
    if (frame.type === "joined") {
      Object.assign(changes, { screen: "table", busy: false, invitation: null });
      // After a resume, a pending move stays pending. Its result follows.
      if (!frame.resumed) Object.assign(changes, { pending: null, early: null, result: state.phase === "over" ? "match" : null });
      changes.state = { ...state, muted: [...new Set([...state.muted, ...storage.savedMuted()])] };
    }
    if (frame.type === "queued" && !state.room) changes.screen = "queue";
    this.set(changes);
    if (frame.type === "joined") {
      const then = this.onJoined;
      this.onJoined = null;
      then?.();
      this.company.connected(frame.isResume);
      reportVisit((message) => this.send(message));
    }
    if (frame.type === "joined" || (frame.type === "seat" && wasWatching)) this.#sharing.offer();
    if (frame.type === "queued" && state.room) this.announce(t("line.position", { n: state.queued }));
    if (frame.type === "waiting") this.announce(t("paused"));
    if (frame.type === "running") this.announce(t("running"));
    if (frame.code === "dealt_anew" || (frame.type === "joined" && state.isDealtAnew)) this.toast(null);
    else if (frame.type === "notice" && !state.ending) {
      this.toast(state.notice.text);
      this.announce(state.notice.text);
    }
    this.keep();
  }

  /// Stores the seat or the watched table, so that it survives a reload.
  keep() {
    const { state } = this.model;
    if (!state.room) return;
    storage.keepSeat({ token: this.token, room: state.room, seat: state.seat, kept: remembered(state) });
    if (this.model.screen === "table") this.#history.setAddress(addressOf(state));
  }
}
