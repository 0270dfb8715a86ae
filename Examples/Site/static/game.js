// Shows hokmd's page in the frame, and passes it the user's token.

const frame = /** @type {HTMLIFrameElement} */ (document.getElementById("game"));
const { src = "", room, tokenUrl = "", csrf = "", home = "/" } = frame.dataset;
const gameOrigin = new URL(src).origin;
const isLeague = !tokenUrl.startsWith("/telegram");
const NOTE_ATTEMPTS = 10;
let isAtStake = false;

/** @param {string} id */
function show(id) {
  document.getElementById(id)?.removeAttribute("hidden");
}

/** @param {string} [ticket] replaces the stored one */
function keptTicket(ticket) {
  try {
    if (ticket) sessionStorage.setItem("ticket", ticket);
    return sessionStorage.getItem("ticket") ?? "";
  } catch {
    // A frame may have no storage. The ticket then lasts until the next load.
    if (ticket) frame.dataset.ticket = ticket;
    return frame.dataset.ticket ?? "";
  }
}

/**
 * @param {boolean} isFirst whether the frame has just loaded
 * @param {boolean} needsEntry whether the former token's entry can pay for no match
 */
async function sendToken(isFirst, needsEntry) {
  // Telegram passes `initData` to a mini app in the fragment.
  const initData = new URLSearchParams(location.hash.slice(1)).get("tgWebAppData") ?? "";
  const body = new URLSearchParams({ csrf, init_data: initData, ticket: keptTicket(), needs_entry: needsEntry ? "1" : "" });
  const { token, ticket, room: invited } = await (await fetch(tokenUrl, { method: "POST", body })).json();
  keptTicket(ticket);
  // With "*" as the origin, any page that the frame has moved on to would get the token.
  frame.contentWindow?.postMessage({ type: "auth", token, room: room || (isFirst && invited) || undefined }, gameOrigin);
}

/**
 * Adds what the match has changed at the site to the game's last screen. The site knows that only after the webhook.
 * @param {string} match
 */
async function sendNote(match) {
  for (let attempt = 0; attempt < NOTE_ATTEMPTS; attempt++) {
    const { text } = await (await fetch(`/notes/${encodeURIComponent(match)}`)).json();
    if (text) return frame.contentWindow?.postMessage({ type: "note", match, text }, gameOrigin);
    await new Promise((done) => setTimeout(done, 1000));
  }
}

// A mini app would call Telegram's `enableClosingConfirmation` instead.
addEventListener("beforeunload", (event) => isAtStake && event.preventDefault());

addEventListener("message", ({ source, origin, data }) => {
  if (source !== frame.contentWindow || origin !== gameOrigin) return;
  if (data.type === "ready" || data.type === "expired") sendToken(data.type === "ready", data.entry).catch(() => show("failed"));
  if (!isLeague) return;
  if (data.type === "queued" || data.type === "started") isAtStake = true;
  if (["dequeued", "ended", "leave"].includes(data.type)) isAtStake = false;
  if (data.type === "ended") show("ended");
  if (data.type === "ended" && data.match) sendNote(data.match).catch(() => {});
  if (data.type === "leave") location.assign(home);
});

// The frame loads only now, so that its `ready` can't come before the listener.
frame.src = src;
