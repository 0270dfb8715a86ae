// Numbers and times as text. A value that is not a finite number becomes a dash.
// Times are seconds since 1970, shown in UTC.

export const DASH = "–";
export const HOUR = 3600;
export const DAY = 24 * HOUR;
export const known = Number.isFinite;

const numberFormats = new Map();

/// Creating a format is slow, so each is kept.
function formatted(value, options) {
  const key = JSON.stringify(options);
  if (!numberFormats.has(key)) numberFormats.set(key, new Intl.NumberFormat("en", options));
  return numberFormats.get(key).format(value);
}

const orDash = (format) => (value, ...rest) => known(value) ? format(value, ...rest) : DASH;
const withUnit = (value, unit, digits) => `${count(value, digits)}\u00a0${unit}`;

/// NaN if either is unknown or `whole` is 0.
export const ratio = (part, whole) => known(part) && whole > 0 ? part / whole : NaN;

export const count = orDash((value, digits = 0) => formatted(value, { maximumFractionDigits: digits }));
export const plural = (value, one, many = one + "s") => `${count(value)} ${value === 1 ? one : many}`;
export const percent = orDash((share, digits) => withUnit(share * 100, "%", digits));
/// A share of successes. It is rounded down, so that 100 % means all.
export const successRate = (good, all, digits = 1) => percent(Math.floor(ratio(good * 10 ** (digits + 2), all)) / 10 ** (digits + 2), digits);
export const mebibytes = orDash((bytes) => withUnit(bytes / 2 ** 20, "MiB"));
export const kilobytes = orDash((bytes) => count(bytes / 1000, bytes < 10000 ? 1 : 0));
export const byteRate = orDash((bytes) => `${kilobytes(bytes)}\u00a0KB/s`);
export const minutes = orDash((value) => withUnit(Math.ceil(value), "min"));
export const latency = orDash((seconds) =>
  seconds < 1 ? withUnit(seconds * 1000, "ms", seconds < 0.01 ? 1 : 0) : duration(seconds));

export const duration = orDash((seconds) => {
  const whole = (size, unit, within = Infinity) => withUnit(Math.floor(seconds % within / size), unit);
  if (seconds < 60) return withUnit(Math.max(0, seconds), "s", seconds < 10 ? 1 : 0);
  if (seconds < HOUR) return whole(60, "min");
  if (seconds < DAY) return `${whole(HOUR, "h")} ${whole(60, "min", HOUR)}`;
  return `${whole(DAY, "d")} ${whole(HOUR, "h", DAY)}`;
});

/// "4 % more than" or "as much as", for the ratio of two amounts.
export function comparison(factor) {
  const change = factor - 1;
  return Math.abs(change) < 0.005 ? "the same as" : `${percent(Math.abs(change))} ${change > 0 ? "more" : "less"} than`;
}

/// An amount with its symbol, if `currency` is a code of ISO 4217.
export const amount = orDash((value, currency, digits) => formatted(value, {
  minimumFractionDigits: digits, maximumFractionDigits: digits,
  ...(/^[A-Z]{3}$/.test(currency) && { style: "currency", currency }),
}));

export const parseTime = (rfc3339) => Date.parse(rfc3339) / 1000;
export const midnight = (time) => Math.floor(time / DAY) * DAY;

/// A part of "Tue, 22 Dec 2026 17:40:12 GMT".
const timePart = (from, to) => orDash((time) => new Date(time * 1000).toUTCString().slice(from, to));
export const weekday = timePart(0, 3);
export const clock = timePart(17, 22);
export const exactClock = timePart(17, 25);
export const date = (time) => timePart(5, 11)(time).replace(/^0/, "");
export const fullDate = (time) => `${weekday(time)} ${date(time)}`;
