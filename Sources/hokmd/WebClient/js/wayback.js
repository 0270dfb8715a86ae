// Where a user who came by a link gets back to the site.

import { base, isFramed, site } from "./site.js";
import { keepSiteAddress, savedSiteAddress } from "./storage.js";

/** A reload loses the referrer, so the tab keeps it. */
function origin() {
  const referrer = /^https?:/.test(document.referrer) ? new URL("/", document.referrer).href : null;
  if (referrer === null || referrer === location.origin + base) return savedSiteAddress();
  keepSiteAddress(referrer);
  return referrer;
}

/** @type {?string} Null in a frame, and if the address is unknown. */
export const siteAddress = isFramed ? null : site.home ?? origin();

/** Such a link is from the site, although it has no token. */
export const isReplayLink = new URLSearchParams(location.hash.slice(1)).has("replay");
