// The words for the terms of a site's table, and for the ways in which its match ends.

import { nameOf, winnerText } from "./announce.js";
import { counted, digits, isolate, t } from "./i18n.js";
import { hasStake, mayForfeit } from "./stakes.js";
import { hasPartners, isMine } from "./state.js";

/** @typedef {import("../sdk/hokm.js").State} State */

// The seconds after which a match with a stake stops waiting at a table without a time limit.
const TURN_MOST = 600;

/** @param {number} milliseconds */
export function timeText(milliseconds) {
  const n = Math.max(1, Math.ceil(milliseconds / 1000));
  return n <= 120 ? t("seconds", { n }) : counted("minutes", Math.ceil(n / 60));
}

/** @param {number} seconds */
export const clockText = (seconds) => `${digits(Math.floor(seconds / 60))}:${digits(Math.floor(seconds % 60 / 10))}${digits(seconds % 10)}`;

/** @param {?{title?: unknown}} [terms] those of a table, or the claim `hokm` */
export const titleText = (terms) => (terms?.title ? `\u2068${terms.title}\u2069` : "");

/**
 * @param {State} state
 * @param {string} key
 */
export const limitText = ({ terms, score }, key) =>
  (terms?.time_limit_ms ? t(key, { time: timeText(terms.time_limit_ms), share: timeText(terms.time_limit_ms / score.length) }) : "");

/** @param {?{stake?: unknown}} [terms] those of a table, or the claim `hokm` */
export const stakeText = (terms) => (terms?.stake ? t("stake", { stake: isolate(terms.stake) }) : "");

/**
 * Returns the seconds for a turn: 0 without a limit, and undefined on the front page.
 * @param {State} state
 */
export const turnSeconds = (state) => (state.options.turn_seconds === 0 && hasStake(state) ? TURN_MOST : state.options.turn_seconds);

/**
 * Returns what is left of the player's time bank, or for a watcher what each player begins with.
 * @param {State} state
 */
export function bankText(state) {
  if (!mayForfeit(state)) return "";
  return t("bank", { time: timeText(state.banks[state.seat ?? -1] ?? state.terms?.time_bank_ms ?? 0) });
}

/** @param {State} state */
export function turnRule(state) {
  const n = turnSeconds(state);
  if (n === undefined) return "";
  if (mayForfeit(state)) return t("rules.turn.forfeit", { n, time: timeText(state.terms?.time_bank_ms ?? 0) });
  return t(n ? "rules.turn" : "rules.no.limit", { n });
}

/** @param {State} state */
export function leaveQuestion(state) {
  if (!mayForfeit(state)) return t(hasStake(state) ? "leave.counts" : "leave.sure");
  return t(state.phase === "waiting" ? "leave.no_show" : hasPartners(state) ? "leave.forfeit.both" : "leave.forfeit");
}

/**
 * Returns the line below "Play now" for a user whose token names a pool. The server checks the claim.
 * @param {{options?: {target?: unknown}, on_absence?: unknown, stake?: unknown, title?: unknown}} claim
 */
export const poolText = (claim) =>
  [titleText(claim), stakeText(claim), t("terms.target", { n: Number(claim.options?.target ?? 7) }), claim.on_absence === "forfeit" && t("terms.forfeit")]
    .filter(Boolean).join(t("separator"));

/**
 * @param {State} state
 * @param {import("../sdk/hokm.js").Forfeiter} forfeiter
 */
export const forfeitText = (state, { seat, name, cause }) =>
  t(`forfeit.${cause}`, { name: seat === state.seat ? nameOf(state, seat) : name ? isolate(name) : t("forfeit.player") });

/**
 * Returns the title and the sentences of the screen after an early end.
 * @param {State} state
 * @returns {[string, string[]]}
 */
export function endingTexts(state) {
  const { ending, outcome, seat } = state;
  const winner = outcome?.winner ?? null;
  if (!outcome || (winner === null && outcome.forfeits.length === 0)) return [t(`ended.${ending}`), [t(`ended.${ending}.about`)]];
  const lines = outcome.forfeits.map((one) => forfeitText(state, one));
  if (ending === "time_limit") lines.push(t("ended.time_limit"));
  if (winner === null) lines.push(t(outcome.final ? "ended.no.winner" : "ended.others.play"));
  if (outcome.forfeits.some((one) => one.seat === seat)) return [t("ended.forfeit.own"), lines];
  if (winner === null) return [t(`ended.${ending}`), lines];
  return [seat === null || isMine(state, winner) ? winnerText(state, "match", winner) : t("ended.lost"), lines];
}
