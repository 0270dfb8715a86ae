// Sends the player's moves. A move is `pending` in the model until the table shows or refuses it.

import { applyEvent, isDrawing, isMyTurn } from "./state.js";

/** Returns the model as the views show it: a pending card has left the hand, and the turn is over. */
export function withPendingMove(model) {
  const { state, pending } = model;
  if (pending === "draw") return { ...model, state: { ...state, turn: null } };
  if (!state.cards.includes(pending)) return model;
  const after = applyEvent(state, { type: "played", seat: state.seat, card: pending });
  return { ...model, state: isDrawing(state) ? { ...after, trick: state.trick, burned: pending } : after };
}

export class Moves {
  #app;
  #latest = null;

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
    this.#latest = accepted;
    // A late refusal must not take back the player's next move.
    if (!await accepted && this.#latest === accepted) app.set({ pending: null });
  }
}
