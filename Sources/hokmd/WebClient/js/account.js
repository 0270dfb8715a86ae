// The page's side of the messages with a site: the site signs the player in, and learns when the player
// is done. The token arrives from the parent window or in the address's fragment.

import { t } from "./i18n.js";
import { readPlace, roomInAddress } from "./links.js";
import { openRecord } from "./replays.js";
import { isFramed, site } from "./site.js";
import { hasStake } from "./stakes.js";
import { isInMatch } from "./state.js";
import { keepToken, savedToken } from "./storage.js";

/** @typedef {{token?: unknown, room?: unknown, language?: unknown, seat?: ?string, replay?: unknown}} SignIn */
/** @typedef {{id: string, name: string, pool: ?object}} User `pool` is the claim `hokm`. */

// How long the parent has to replace an expired token, in milliseconds.
const RENEWAL_WITHIN = 10_000;
const NAME_MOST = 24, NOTE_MOST = 200;

/**
 * Reads a token without checking it. The page only shows the name and the pool's terms, and keeps users'
 * seats apart; the server decides whether the token is valid.
 * @param {string} token
 * @returns {User}
 */
function userOf(token) {
  let claims = null;
  try {
    const text = atob(token.split(".")[1].replace(/-/g, "+").replace(/_/g, "/"));
    claims = JSON.parse(new TextDecoder().decode(Uint8Array.from(text, (byte) => byte.charCodeAt(0))));
  } catch { /* The server's refusal will explain it. */ }
  const name = typeof claims?.name === "string" ? claims.name.replace(/\p{Cc}/gu, " ").trim() : "";
  return { id: String(claims?.sub ?? ""), name: [...name].slice(0, NAME_MOST).join("") || t("player"), pool: claims?.hokm ?? null };
}

/**
 * Returns what the fragment of `url` contains, and removes it from the address and from the history.
 * @param {string} url
 * @returns {?SignIn}
 */
function takeFragment(url) {
  const fields = new URLSearchParams(new URL(url).hash.slice(1));
  if (!fields.has("auth") && !fields.has("seat")) return null;
  history.replaceState(history.state, "", location.pathname + location.search);
  if (!fields.has("auth")) return { seat: fields.get("seat") };
  return { token: fields.get("auth"), room: fields.get("room"), language: fields.get("language") };
}

/** @param {string} url */
const replayIn = (url) => new URLSearchParams(new URL(url).hash.slice(1)).get("replay");

/** A new visit in the same tab may be that of another person, so only a reload keeps the token. */
function isReload() {
  const [visit] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
  return visit !== undefined && visit.type !== "navigate";
}

/** @param {string} origin */
const isAllowed = (origin) => site.origins?.some((allowed) => allowed === "*" || allowed === origin);

export class Account {
  /** @type {?string} */
  token = null;
  #app;
  /** @type {unknown} The language that the site named last. The player may choose another. */
  #language = null;
  /** @type {?{retry: () => void, timer: number}} The request that waits for a new token. */
  #renewal = null;
  #isRenewed = false;
  /** @type {?string} The match whose end was posted last. */
  #ended = null;
  /** @type {?string} The match whose start was posted last. */
  #started = null;
  #isQueued = false;

  /** @param {import("./app.js").App} app */
  constructor(app) { this.#app = app; }

  /** Starts the page for the user that the address names, or as a guest until the parent names one. */
  start() {
    addEventListener("message", ({ source, origin, data }) => {
      if (!isFramed || source !== parent || !isAllowed(origin)) return;
      if (data?.type === "note") this.#takeNote(data);
      if (data?.type !== "auth") return;
      this.#signIn(data);
      this.#showReplay(data.replay);
    });
    addEventListener("hashchange", ({ newURL }) => {
      const fields = takeFragment(newURL);
      if (typeof fields?.seat === "string") this.#app.seatLink.follow(fields.seat);
      else if (fields) this.#signIn(fields);
      this.#showReplay(replayIn(newURL));
    });
    const replay = replayIn(location.href);
    const fields = takeFragment(location.href);
    this.#signIn(fields ?? { token: !isFramed && isReload() ? savedToken() : null }, true);
    if (typeof fields?.seat === "string") this.#app.seatLink.follow(fields.seat);
    this.#showReplay(replay);
    this.post("ready");
  }

  /**
   * @param {string} type
   * @param {object} [fields]
   */
  post(type, fields) {
    if (!isFramed) return;
    // A browser logs an error for each origin that is not the parent's. Not all browsers name that one.
    const known = location.ancestorOrigins?.[0];
    const origins = known && known !== "null" ? [known].filter(isAllowed) : site.origins ?? [];
    for (const origin of origins.includes("*") ? ["*"] : origins) parent.postMessage({ source: "hokm", type, ...fields }, origin);
  }

  /**
   * Asks the parent for a new token, unless the expired one was its answer to the same question.
   * @param {() => void} retry
   * @param {() => void} giveUp
   * @param {{entry?: boolean}} [fields] those of the message
   */
  renew(retry, giveUp, fields) {
    if (this.#renewal) return;
    const canAsk = isFramed && !this.#isRenewed;
    this.#isRenewed = false;
    if (!canAsk) return giveUp();
    const timer = setTimeout(() => {
      this.#renewal = null;
      giveUp();
    }, RENEWAL_WITHIN);
    this.#renewal = { retry, timer };
    this.post("expired", fields);
  }

  /** @param {{screen: string, state: import("../sdk/hokm.js").State, status: import("../sdk/hokm.js").Status}} model */
  update({ screen, state, status }) {
    if (status.kind === "open") this.#isRenewed = false;
    this.#postProgress(screen, state);
    const { room, terms, seat, score, match, matchNumber, ending, outcome } = state;
    const isOver = match && state.phase === "over";
    const key = `${room} ${matchNumber} ${outcome?.seat}`;
    // The site must learn that a match with a stake is over, even if the page has missed how.
    if (!(ending || isOver || (screen === "gone" && hasStake(state))) || key === this.#ended) return;
    this.#ended = key;
    // After a reload, the frame that names a concession comes later than the score.
    const played = Math.max(...score) < state.target ? "conceded" : "completed";
    this.post("ended", {
      room, match: outcome?.match ?? terms?.match ?? null, seat: match && !ending ? match.seat : seat, score,
      reason: ending ?? (isOver ? played : null),
      winner: (ending ? outcome?.winner : match?.winner) ?? null,
    });
  }

  /**
   * Tells the site from when closing the page may cost a stake.
   * @param {string} screen
   * @param {import("../sdk/hokm.js").State} state
   */
  #postProgress(screen, state) {
    const { room, terms, seat, matchNumber } = state;
    const isQueued = screen === "queue" || (this.#isQueued && screen === "table" && state.phase === "waiting");
    const isPlaying = isInMatch({ screen, state });
    if (isQueued !== this.#isQueued && !isPlaying) this.post(isQueued ? "queued" : "dequeued");
    this.#isQueued = isQueued;
    const key = `${room} ${matchNumber}`;
    if (!isPlaying || key === this.#started) return;
    this.#started = key;
    this.post("started", { room, match: terms?.match ?? null, seat });
  }

  /** @param {{text?: unknown, match?: unknown}} fields */
  #takeNote({ text, match }) {
    const { terms } = /** @type {import("../sdk/hokm.js").State} */ (this.#app.model.state);
    if (typeof text === "string") this.#app.set({ note: { match: match ?? terms?.match, text: [...text].slice(0, NOTE_MOST).join("") } });
  }

  /** @param {unknown} key */
  #showReplay(key) {
    if (typeof key === "string" && key) openRecord(this.#app, key);
  }

  /** @param {SignIn} fields */
  #signIn({ token, room, language }, isFirst = false) {
    const app = this.#app;
    if (language !== this.#language && (language === "en" || language === "fa")) {
      this.#language = language;
      app.set({ settings: { ...app.model.settings, language } });
    }
    this.token = typeof token === "string" && token ? token : null;
    if (!isFramed) keepToken(this.token);
    const renewal = this.#renewal;
    this.#renewal = null;
    clearTimeout(renewal?.timer);
    const user = this.token === null ? null : userOf(this.token);
    const { user: before, state } = /** @type {{user: ?User, state: {room: ?string, table: ?string}}} */ (app.model);
    const code = readPlace(room);
    const isSame = !isFirst && user?.id === before?.id;
    if (isSame && user) app.set({ user });
    if (isSame && renewal) {
      this.#isRenewed = true;
      renewal.retry();
    } else if (!isSame || (code && code !== state.room && code !== state.table)) {
      // The address names a user's own table, and is no invitation for the next user.
      const invitation = code ?? (before ? null : roomInAddress(location));
      if (!isFirst) app.home();
      app.start({ user, code: invitation, joins: Boolean(code && user) });
    }
  }
}
