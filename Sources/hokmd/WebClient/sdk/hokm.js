// The module for authors of clients. The server links it into one file. hokm.d.ts describes its exports.

import * as transport from "../js/connection.js";
import * as rules from "../js/rules.js";
import * as table from "../js/state.js";

/** @typedef {import("./hokm.js").Frame} Frame */
/** @typedef {import("./hokm.js").Message} Message */
/** @typedef {import("./hokm.js").State} State */
/** @typedef {import("./hokm.js").Status} Status */

// The modules below have no types of their own.
/** @type {Omit<typeof import("./hokm.js"), "Client">} */
const parts = /** @type {never} */ ({ ...transport, ...rules, ...table });

export const Connection = parts.Connection;
export const initial = parts.initial;
export const reduce = parts.reduce;
export const applyEvent = parts.applyEvent;
export const legalCards = parts.legalCards;

/** @typedef {import("./hokm.js").Client} Declared */
/** @implements {Declared} */
export class Client {
  state = initial;
  /** @type {Status} */
  status = { kind: "connecting" };
  /** @type {?string} */
  token;
  /** @type {Promise<State>} */
  joined;
  #connection;
  #onChange;
  /** @type {Set<(reply: Frame) => void>} The callers that wait for a reply. */
  #waiting = new Set();
  /** @type {(state: State) => void} */
  #resolve = () => {};
  /** @type {(error: Error) => void} */
  #reject = () => {};

  /** @param {import("./hokm.js").ClientOptions} options */
  constructor({ url = new URL("../v1/play", import.meta.url), request, token = null, auth, key, onFrame, onChange }) {
    this.token = token;
    this.joined = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    // A caller may read `status` instead.
    this.joined.catch(() => {});
    this.#connection = new Connection({
      url, first: request, token, auth, client: { key },
      onFrame: (frame, isReply) => {
        this.#receive(frame, isReply);
        onFrame?.(frame);
      },
      onStatus: (status) => this.#setStatus(status),
    });
    // The first status arrives before the caller has this object.
    this.#onChange = onChange;
  }

  get legalCards() {
    const { turn, seat, cards, trick } = this.state;
    if (!turn || turn.seat !== seat) return [];
    return turn.action === "play" || turn.action === "discard" ? legalCards(cards, trick) : [];
  }

  /** @param {Message} message */
  send(message) { return this.#ask(message); }

  /** @param {string} card */
  play(card) {
    const { action, hand, ply } = this.state.turn ?? {};
    return this.send({ type: action === "discard" ? "discard" : "play", card, hand, ply });
  }

  /** @param {import("./hokm.js").Suit} suit */
  trump(suit) { return this.#ask({ type: "trump", suit }, this.state.turn?.endsAt); }

  drop() { this.#connection.drop(); }

  close() { this.#end("closed"); }

  /**
   * @param {Message} message
   * @param {?number} [until]
   * @returns {Promise<Frame>}
   */
  #ask(message, until) {
    return new Promise((resolve) => {
      this.#waiting.add(resolve);
      this.#connection.send(message, until).then(resolve).then(() => this.#waiting.delete(resolve));
    });
  }

  /** @param {string} reason */
  #end(reason, message = reason) {
    if (this.status.kind === "closed") return;
    this.#connection.close();
    // A reply that has arrived is passed on first.
    queueMicrotask(() => this.#waiting.forEach((resolve) => resolve({ type: "error", code: "unavailable" })));
    this.#reject(Object.assign(new Error(message), { code: reason }));
    this.#setStatus({ kind: "closed", reason });
  }

  /** @param {Status} status */
  #setStatus(status) {
    this.status = status;
    // The state follows at once, in the frame that opened the connection.
    if (status.kind !== "open") this.#onChange?.(this);
    if (status.kind === "taken") this.#connection.close();
  }

  /**
   * @param {Frame} frame
   * @param {boolean} isReply whether the frame answers a message of `send`
   */
  #receive(frame, isReply) {
    if (this.status.kind === "closed") return;
    const before = this.state, isReturn = this.token !== null;
    this.state = reduce(before, frame, Date.now());
    if (frame.type === "joined" || frame.type === "seat") this.token = frame.token ?? null;
    if (frame.type === "joined") this.#resolve(this.state);
    // A bot may have stood in meanwhile, and would keep the seat.
    if (frame.type === "joined" && isReturn) this.#connection.send({ type: "back" });
    const isRemoved = frame.type === "notice" && ["removed", "auth_revoked", "bad_entry"].includes(String(frame.code));
    const isRefused = frame.type === "error" && !isReply && typeof frame.re === "number" && this.status.kind !== "open";
    if (isRefused || isRemoved || this.state.ending) this.#end(String(frame.code), frame.message);
    else if (this.state !== before) this.#onChange?.(this);
  }
}
