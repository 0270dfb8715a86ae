// Shows hokmd's page in the frame, and passes it the user's token.

const frame = /** @type {HTMLIFrameElement} */ (document.getElementById("game"));
const { src = "", room, tokenUrl = "", csrf = "" } = frame.dataset;
const gameOrigin = new URL(src).origin;

/** @param {string} id */
function show(id) {
  document.getElementById(id)?.removeAttribute("hidden");
}

async function sendToken() {
  // Telegram passes `initData` to a mini app in the fragment.
  const initData = new URLSearchParams(location.hash.slice(1)).get("tgWebAppData") ?? "";
  const answer = await fetch(tokenUrl, { method: "POST", body: new URLSearchParams({ csrf, init_data: initData }) });
  const { token } = await answer.json();
  // With "*" as the origin, any page that the frame has moved on to would get the token.
  frame.contentWindow?.postMessage({ type: "auth", token, room: room || undefined }, gameOrigin);
}

addEventListener("message", ({ source, origin, data }) => {
  if (source !== frame.contentWindow || origin !== gameOrigin) return;
  if (data.type === "ready" || data.type === "expired") sendToken().catch(() => show("failed"));
  if (data.type === "ended" && room) show("ended");
  if (data.type === "leave" && room) location.assign("/");
});

// The frame loads only now, so that its `ready` can't come before the listener.
frame.src = src;
