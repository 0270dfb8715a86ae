// Sends the player's moves. A move is `pending` in the model until the table shows or refuses it.

import { isMyTurn } from "./state.js";

export class Moves {
  #app;

  constructor(app) { this.#app = app; }

  /// Plays a card, or discards it if the turn asks for that.
  play(card) {
    const type = this.#app.model.state.turn?.action === "discard" ? "discard" : "play";
    this.#send(type, card, { type, card });
  }

  /// Chooses the card that is played as soon as the player's turn comes, or cancels that choice.
  playEarly(card) {
    const { pending, early } = this.#app.model;
    if (!pending) this.#app.set({ early: early === card ? null : card });
  }

  trump(suit) { this.#send("trump", suit, { type: "trump", suit }); }
  noTrump(call) { this.#send("trump", call, { type: "no_trump", call }); }
  redeal() { this.#send("trump", "redeal", { type: "redeal" }); }
  draw(keep) { this.#send("draw", "draw", { type: "draw", keep }); }

  async #send(action, pending, message) {
    const app = this.#app;
    const { state } = app.model;
    if (app.model.pending || !isMyTurn(state) || state.turn.action !== action) return;
    const { hand, ply, endsAt } = state.turn;
    app.set({ pending, early: null });
    const accepted = message.type === "trump" ? app.ask(message, endsAt) : app.ask({ ...message, hand, ply });
    if (!await accepted) app.set({ pending: null });
  }
}
