// The parts of a table's state that only the matches of a site have: their terms and their early ends.

/** @typedef {import("../sdk/hokm.js").State} State */
/** @typedef {{terms?: State["terms"]}} Origin */

// The last two are for a user who returns without a seat.
const ENDINGS = ["forfeit", "no_show", "abandoned", "cancelled", "time_limit", "completed", "conceded"];

/**
 * Whether the frame ends a site's match for its receiver.
 * @param {import("../sdk/hokm.js").Frame} frame
 */
export const isEnding = ({ type, code }) => type === "notice" && ENDINGS.includes(String(code));

/**
 * Applies such a frame. A bot has the seat of a user who has left, but the result is about the user.
 * @param {State} state
 * @param {{code: string, result?: import("../sdk/hokm.js").Outcome}} frame
 */
export function ended(state, { code, result }) {
  if (!result) return { ...state, ending: code, turn: null };
  const seats = state.seats.map((player, seat) => {
    const name = result.forfeits.find((one) => one.seat === seat)?.name;
    return name ? { name, bot: false, online: false } : player;
  });
  return { ...state, ending: code, turn: null, outcome: result, score: result.score, seats, seat: result.seat ?? state.seat };
}

/**
 * Whether a site or its matchmaker has chosen the players.
 * @param {Origin} state
 */
export const isArranged = ({ terms }) => Boolean(terms);

/**
 * Whether the site may pay out on this match.
 * @param {Origin} state
 */
export const hasStake = ({ terms }) => Boolean(terms?.match);

/** @param {Origin} state */
export const mayForfeit = ({ terms }) => terms?.on_absence === "forfeit";
