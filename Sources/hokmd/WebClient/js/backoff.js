// Computes how long to wait before the next connection attempt, in milliseconds. The wait doubles
// from `base` up to `most`, and half of it is random, so that clients do not all return to a
// restarted gateway at once.

const LIMITS = { base: 300, most: 10_000, overloaded: 5_000 };

/// `attempt` counts from 0. `code` is the close code of the lost connection.
export function backoff(attempt, code, random = Math.random) {
  const least = code === 1013 || code === 4008 ? LIMITS.overloaded : LIMITS.base;
  const whole = Math.min(LIMITS.most, least * 2 ** Math.min(attempt, 10));
  return Math.round(whole / 2 + (whole / 2) * random());
}
