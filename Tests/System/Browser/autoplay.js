// Presses the page's buttons in the player's turns while `autoplay.wanted(state)` holds, so that several
// pages play at the same time. The argument is the seed of its choices.

// The server accepts 20 messages a second.
const STEP = 60;
let seed = arguments[0];
globalThis.autoplay = { wanted: () => false };
setInterval(() => {
  const { state, pending } = hokm.model;
  if (pending || state.turn?.seat !== state.seat || !autoplay.wanted(state)) return;
  // The page lets a player who chooses with the keys move without a pause.
  document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "Home", bubbles: true }));
  if (!hokm.isSteady()) return;
  const buttons = document.querySelectorAll(".held.legal, .trumps button, .trump-card button, .draws button:not([aria-disabled])");
  seed = (seed * 48271) % 2147483647;
  buttons[seed % buttons.length]?.click();
}, STEP);
