// What a game site and its moderators wait for: the deliveries of results, and the players' reports.

import { resource } from "../api.js";
import { h, text } from "../dom.js";
import { count, duration, known } from "../format.js";
import { historyOf } from "../history.js";
import { state } from "../store.js";
import { icon, pairs, panel } from "../widgets.js";

/**
 * @typedef {{node: string, role: string, site: ?string, oldest_undelivered_seconds: ?number,
 *   last_failure: ?string, paused_seconds: ?number}} Sender
 */

const REFRESH_SECONDS = 10;

/** @returns {object | false} nothing unless a node has a webhook */
export function deliveriesPanel() {
  if (!(/** @type {{storage?: object}?} */ (state.status)?.storage)) return false;
  /** @type {{undelivered: ?number, keepers: Sender[]} | undefined} */
  const report = resource("/v1/webhooks", REFRESH_SECONDS, true).data;
  const withSite = report?.keepers.filter((node) => node.site) ?? [];
  const sender = withSite.find((node) => node.role === "sender") ?? withSite[0];
  if (!report || !sender) return false;
  return panel("deliveries", "Deliveries to the site, now", null, pairs([
    ["Sent by", [text(sender.node), " to ", text(sender.site)]],
    ["Waiting events", count(report.undelivered)],
    known(sender.oldest_undelivered_seconds) && ["Age of the oldest", duration(sender.oldest_undelivered_seconds)],
    sender.last_failure && ["Last attempt", h("span.warn", icon("warn"), text(sender.last_failure))],
    known(sender.paused_seconds) && ["Paused by the site for", duration(sender.paused_seconds)],
  ]));
}

/** @returns {object} the panel with the number of reported names */
export function reportsPanel() {
  const reported = historyOf("live").data?.totals?.names_reported;
  return panel("reports", "Players’ reports, last hour", null, pairs([["Names reported", count(reported)]]),
    reported > 0 && h("p.foot", "The servers log each one as ", h("code", "name reported"), ", with its room."));
}
