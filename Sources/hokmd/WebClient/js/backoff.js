// Computes how long to wait before the next connection attempt, in milliseconds. The wait doubles
// from `base` up to `most`, and half of it is random, so that clients do not all return to a
// restarted gateway at once.

const LIMITS = { base: 300, eager: 2_000, most: 10_000 };
// A room can return for ten minutes. This many attempts take at least as long.
const EAGER_ATTEMPTS = 600;
/** The close code with which the page gives up an attempt that the server refused because of its load. */
export const OVERLOADED = 3002;
export const TOO_MANY = 4008;
/** These stand for a socket that does not get through to a running server, before and after the player had a seat. */
export const BLOCKED = "blocked";
export const BLOCKED_AGAIN = "blocked again";
// A `resume` never gets `overloaded`, so its long waits cost no player a seat.
const AFTER_REFUSAL = {
  [OVERLOADED]: [10_000, 80_000], [TOO_MANY]: [5_000, LIMITS.most], [BLOCKED]: [10_000, 60_000], [BLOCKED_AGAIN]: [10_000, 15_000],
};

/// `attempt` counts from 0. `code` is the close code of the lost connection.
export function backoff(attempt, code, random = Math.random) {
  const [least, most] = AFTER_REFUSAL[code] ?? [LIMITS.base, attempt >= EAGER_ATTEMPTS ? LIMITS.most : LIMITS.eager];
  const whole = Math.min(most, least * 2 ** Math.min(attempt, 10));
  return Math.round(whole / 2 + (whole / 2) * random());
}
