// Shows a waiting table that its player is there. The table takes the role from a host who does nothing for a minute.

import { isHost, isHosted, personCount } from "./state.js";

// In milliseconds: the time between two signs, and for how long a touch counts.
const SIGN_EVERY = 20_000, TOUCH_LASTS = 300_000;

export class Attention {
  #app;
  #touchedAt;
  #sentAt = -Infinity;
  #timer = 0;

  /** @param {import("./app.js").App} app */
  constructor(app) {
    this.#app = app;
    this.#touchedAt = app.now();
    for (const type of ["pointerup", "keydown"]) addEventListener(type, () => this.#touch(), { capture: true });
    document.addEventListener("visibilitychange", () => this.#touch());
  }

  get #state() { return /** @type {import("../sdk/hokm.js").State} */ (this.#app.model.state); }

  /** Whether players wait for a host at the player's table. */
  get #isAwaited() {
    const state = this.#state;
    return this.#app.model.status.kind === "open" && state.phase === "waiting" && state.seat !== null && isHosted(state) && personCount(state) > 1;
  }

  update() {
    if (!this.#isAwaited || !isHost(this.#state)) {
      clearInterval(this.#timer);
      this.#timer = 0;
    } else {
      this.#timer ||= setInterval(() => this.#app.now() - this.#touchedAt < TOUCH_LASTS && this.#sendSign(), SIGN_EVERY);
    }
  }

  #touch() {
    this.#touchedAt = this.#app.now();
    if (this.#isAwaited && this.#touchedAt - this.#sentAt >= SIGN_EVERY) this.#sendSign();
  }

  #sendSign() {
    if (document.hidden) return;
    this.#sentAt = this.#app.now();
    this.#app.send({ type: "back" });
  }
}
