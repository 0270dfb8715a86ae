// Connects the player to a seat and resumes the seat after a lost connection. This class handles
// only the message envelopes of the protocol. It passes the game's frames to `onFrame` and its own
// state to `onStatus`.

import { OVERLOADED, TOO_MANY, backoff } from "./backoff.js";
import { SilenceWatch } from "./silence.js";

// All times are in milliseconds. A connection attempt may take as long as the wait for an answer.
// Both are so much shorter than the shortest turn that the player can reconnect and still play.
const OPEN_WITHIN = 8_000;
const DOUBT_AFTER = 2_000, ANSWER_WITHIN = 6_000;
const PING_EVERY = 20_000;
/// How many unsent messages are kept for the next connection. The server accepts bursts of 40.
const UNSENT_MOST = 10;
const RESUMABLE = new Set(["play", "trump", "no_trump", "redeal", "discard", "draw"]);
const UNANSWERED = { type: "error", code: "unavailable" };
const INTERRUPTED = { type: "error", code: "interrupted" };
const RESTART = 1012, TRY_LATER = 1013, PUT_OFF = 3001, TAKEN = 4001;
// The refusals after which a returning client tries again, with the close code that ends the attempt.
const PASSING = { unavailable: PUT_OFF, overloaded: OVERLOADED, too_many_tries: TOO_MANY };
// Browsers delay a new socket after many have failed: Chromium by up to 5 s, Firefox by up to 60 s
// (RFC 6455, 7.2.3). So after this many failures in a row, HTTP requests wait for the server.
const FAILED_SOCKETS_MOST = 3;

export class Connection {
  #socket = null;
  #first;
  #client;
  #auth;
  #token;
  #version;
  #isReturning;
  #attempt = 0;
  #overloads = 0;
  #failedSockets = 0;
  // Why there is no connection, as the key of a text.
  #cause = "reconnecting";
  #nextId = 1;
  #greeting = 0;
  #waiting = new Map();
  #unsent = [];
  #timer = null;
  #pinger = null;
  #doubt = null;
  #deadline = null;
  #watch;
  #over = false;
  #joined = false;
  // A watcher who gets a seat receives its cards only with a complete state.
  #needsState = false;

  /// `first` is the message that requests a seat: create, join, quick or watch. To resume a seat
  /// instead, pass null with a `token` and the last `version` seen, or 0 for none. The fields of `client`
  /// are added to both. With a `token` or `isReturning`, the request is repeated while its room is out of reach.
  constructor({ url, healthURL, first = null, token = null, version = 0, isReturning = false, client = {}, auth, onFrame, onStatus, onSilence }) {
    // The watch outlasts a socket, so that a silence which ends in a close is reported in time too.
    this.#watch = onSilence && new SilenceWatch(() => this.#joined && this.#ping(), onSilence);
    this.#isReturning = isReturning || token !== null;
    this.#first = first;
    this.#client = client;
    this.#auth = typeof auth === "function" ? auth : () => auth;
    this.#token = token;
    this.#version = version;
    this.onFrame = onFrame;
    this.onStatus = onStatus;
    this.url = String(url).replace(/^http/, "ws");
    this.healthURL = healthURL;
    this.onWake = () => this.#wake();
    globalThis.addEventListener?.("online", this.onWake);
    globalThis.document?.addEventListener("visibilitychange", this.onWake);
    this.#open();
  }

  get version() { return this.#version; }

  /// Sends a message, or keeps it until the seat is resumed if there is no connection now. The
  /// promise resolves to the reply, which can be an `error`.
  ///
  /// If the connection breaks before the reply to a `play`, the message is sent again after the
  /// resume. Its `hand` and `ply` make this safe. A `trump` has neither, so it is sent again only
  /// until `until`, when its turn ends, and never after a complete state, which may be a new deal. A
  /// move that is not sent again resolves to an error with the code `interrupted`. The server may have
  /// received any other message, so those resolve to an error with the code `unavailable`.
  send(message, until = null) {
    return new Promise((resolve) => {
      const question = { message, until, resolve };
      if (this.#joined && this.#socket.readyState === WebSocket.OPEN) this.#ask(question);
      else if (this.#over || this.#unsent.length >= UNSENT_MOST) resolve(UNANSWERED);
      else this.#unsent.push(question);
    });
  }

  /// Closes the connection but keeps the seat. To give up the seat, send a `leave` message.
  close() {
    this.#over = true;
    this.#silence();
    this.#watch?.reset();
    this.#socket?.close(1000);
    globalThis.removeEventListener?.("online", this.onWake);
    globalThis.document?.removeEventListener("visibilitychange", this.onWake);
  }

  /** Repeats a refused request for a seat. */
  retry() {
    if (!this.#over && !this.#joined) this.#open();
  }

  /// Breaks the connection in the way a network failure would. For tests.
  drop() {
    this.#socket?.close(3000);
  }

  #open() {
    this.#silence();
    this.onStatus(this.#attempt === 0 && !this.#isReturning ? { kind: "connecting" } : { kind: "reconnecting", cause: this.#cause });
    this.#failedSockets++;
    const last = this.#socket;
    const socket = new WebSocket(this.url, "hokm.v1");
    this.#socket = socket;
    last?.close();
    this.#deadline = setTimeout(() => this.#lose(), OPEN_WITHIN);
    socket.onopen = () => this.#socket === socket && this.#opened();
    socket.onmessage = ({ data }) => this.#socket === socket && this.#received(data);
    // Node's library `ws` throws an error that has no listener. A close follows it.
    socket.onerror = () => {};
    socket.onclose = ({ code }) => this.#socket === socket && this.#closed(code);
  }

  #opened() {
    this.#failedSockets = 0;
    const message = this.#token
      ? { type: "resume", token: this.#token, version: this.#needsState ? 0 : this.#version }
      : { ...this.#first, auth: this.#auth() ?? undefined };
    this.#greeting = this.#nextId++;
    this.#write({ ...message, ...this.#client, id: this.#greeting });
    this.#heard();
    this.#pinger = setInterval(() => this.#isWatched || this.#ping(), PING_EVERY);
  }

  get #isWatched() { return this.#watch && this.#joined && globalThis.document?.visibilityState !== "hidden"; }

  #received(data) {
    let frame;
    try { frame = JSON.parse(data); } catch { return; }
    if (this.#isReturning && frame.type === "error" && frame.re === this.#greeting && frame.code in PASSING) {
      this.#lose(PASSING[frame.code]);
      return;
    }
    if (frame.type === "queued") this.#isReturning = true;
    if (frame.type === "joined") this.#take(frame);
    if (frame.type === "seat") {
      this.#needsState ||= !this.#token;
      this.#token = frame.token;
    }
    if (frame.type === "events") {
      if (frame.version <= this.#version) return;
      this.#version = frame.version;
    }
    const asked = this.#waiting.get(frame.re);
    this.#waiting.delete(frame.re);
    this.#heard();
    if (this.#joined && !this.#over) this.#watch?.received();
    asked?.resolve(frame);
    if (frame.type !== "pong") this.onFrame(frame, Boolean(asked));
    if (frame.type === "joined") this.#catchUp(frame.state);
  }

  #take(frame) {
    this.#joined = true;
    this.#watch?.reset();
    this.#needsState = false;
    this.#isReturning = true;
    this.#attempt = this.#overloads = 0;
    this.#cause = "reconnecting";
    // A connection without a token returns as a watcher, also after it has lost a seat.
    this.#first = { type: "watch", room: frame.room, name: this.#first?.name, picture: this.#first?.picture };
    if (frame.token) this.#token = frame.token;
    if (!frame.resumed) this.#version = frame.version;
    this.onStatus({ kind: "open" });
  }

  #ask(question) {
    const id = this.#nextId++;
    this.#waiting.set(id, question);
    this.#write({ ...question.message, id });
    this.#expect();
  }

  #catchUp(state) {
    for (const question of this.#unsent.splice(0)) {
      const { message, until } = question;
      const isOfOtherHand = state && RESUMABLE.has(message.type) && message.hand !== state.hand;
      if (isOfOtherHand || (until !== null && until <= Date.now())) question.resolve(INTERRUPTED);
      else this.#ask(question);
    }
  }

  #closed(code) {
    this.#silence();
    this.#joined = false;
    if (this.#over) return;
    const kept = [];
    for (const question of this.#waiting.values()) {
      if (RESUMABLE.has(question.message.type)) kept.push(question);
      else question.resolve(UNANSWERED);
    }
    this.#waiting.clear();
    this.#unsent.unshift(...kept);
    if (code === TAKEN) {
      this.#over = true;
      this.#watch?.reset();
      for (const question of this.#unsent.splice(0)) question.resolve(UNANSWERED);
      this.onStatus({ kind: "taken" });
      return;
    }
    // After 1000 the room has probably ended. The answer to the next attempt tells for certain.
    if (code === RESTART) this.#cause = "restarting";
    if (this.#cause !== "restarting") this.#cause = code === TRY_LATER || code === PUT_OFF ? "awaiting.room" : "reconnecting";
    this.#retry(code);
    this.onStatus({ kind: "reconnecting", code, cause: this.#cause });
  }

  // A request to a machine that is down can hang, so the next one does not wait for it.
  #retry(code) {
    this.#timer = setTimeout(async () => {
      if (this.#failedSockets < FAILED_SOCKETS_MOST || !this.healthURL) return this.#open();
      this.#retry(code);
      if (await isServerUp(this.healthURL) && this.#timer !== null) this.#open();
    }, backoff(code === OVERLOADED ? this.#overloads++ : this.#attempt++, code));
  }

  #write(message) {
    if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(JSON.stringify(message));
  }

  // A network failure does not close a socket. While a reply is pending, a ping is sent after a
  // short time: the gateway answers it at once, even if the room is paused and replies late.
  #expect() {
    this.#doubt ??= setTimeout(() => this.#ping(), DOUBT_AFTER);
  }

  #ping() {
    this.#write({ type: "ping", id: this.#nextId++ });
    this.#deadline ??= setTimeout(() => this.#lose(), ANSWER_WITHIN);
  }

  #heard() {
    this.#calm();
    if (!this.#joined || this.#waiting.size > 0) this.#expect();
  }

  #calm() {
    clearTimeout(this.#doubt);
    clearTimeout(this.#deadline);
    this.#doubt = null;
    this.#deadline = null;
  }

  // The browser reports the end of a silent socket only much later, or never.
  #lose(code = 1006) {
    const socket = this.#socket;
    this.#socket = null;
    socket.close();
    this.#closed(code);
  }

  // A connection that was opened on another network, or before the device slept, may be dead
  // without an error.
  #wake() {
    if (globalThis.document?.visibilityState === "hidden" || this.#over) return;
    if (this.#timer !== null || this.#socket.readyState === WebSocket.CONNECTING) this.#open();
    else this.#ping();
    if (this.#joined) this.#watch?.restart();
  }

  #silence() {
    clearTimeout(this.#timer);
    clearInterval(this.#pinger);
    this.#timer = null;
    this.#calm();
  }
}

/**
 * A proxy that forwards only some paths answers with 404, and with 502 or 503 while the server is down.
 * @param {string} url
 * @returns {Promise<boolean>}
 */
function isServerUp(url) {
  const request = { method: "HEAD", cache: "no-store", redirect: "manual", signal: AbortSignal.timeout?.(OPEN_WITHIN) };
  return fetch(url, request).then(({ status }) => status < 500, () => false);
}
