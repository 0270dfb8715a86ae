// What the operator's options tell the page, and where the page is shown.

/**
 * @typedef {object} Site
 * @property {string[]} [origins] the origins that may frame the page, or `*`
 * @property {boolean} [requiresToken]
 * @property {string} [logo]
 * @property {string} [cardBack]
 * @property {string} [invitation] a link with `{room}` in place of the room code, or `{table}` in place of a table's link
 * @property {string} [home] the address of the site
 * @property {Record<string, string>} [en] replaced texts
 * @property {Record<string, string>} [fa]
 */

/** @type {Site} */
export const site = JSON.parse(document.querySelector("meta[name=hokm]")?.getAttribute("content") ?? "{}");

/** The page's path, below which the server has everything else. It ends in a slash. */
export const base = new URL(".", location.href).pathname;

export const isFramed = parent !== window;

/** A device without a network still reaches a server that runs on it. */
export const isLocal = ["localhost", "127.0.0.1", "[::1]"].includes(location.hostname);
