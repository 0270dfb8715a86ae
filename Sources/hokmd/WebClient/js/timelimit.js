// Limits the time of a request. The oldest supported browsers lack `AbortSignal.timeout`.

/**
 * @template Result
 * @param {number} limit in milliseconds
 * @param {(signal: AbortSignal) => Promise<Result>} request
 * @returns {Promise<?Result>} null after any failure
 */
export async function tryWithin(limit, request) {
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), limit);
  try {
    return await request(controller.signal);
  } catch {
    return null;
  } finally {
    clearTimeout(timer);
  }
}
