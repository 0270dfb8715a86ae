// The middle of a table of two while the players discard and draw: the stock, its top card, and the
// card that the player put away last.

import { h, isFocusFree, keyed, setAttribute } from "../dom.js";
import { picture } from "../faces/deck.js";
import { cardName, t } from "../i18n.js";
import { isMyTurn } from "../state.js";
import { button } from "./controls.js";

const pile = (look, content, caption, card) => h("div", { class: `pile ${look}` },
  content ?? h("div", { class: "card vacant" }), h("small", { text: caption }), card && h("span", { class: "sr", text: cardName(card) }));

export class StockView {
  constructor(app) {
    this.piles = h("div", { class: "piles" });
    this.buttons = [button("keep", () => app.moves.draw(true), { look: "button gold" }), button("pass", () => app.moves.draw(false))];
    this.choices = h("div", { class: "draws" }, this.buttons);
    this.element = h("section", { class: "center-card stock-card" }, this.piles, this.choices);
  }

  update({ state }) {
    const { stock, offer, burned, turn } = state;
    keyed(this.piles, [stock, offer, burned], () => [
      pile("", picture(null), t("cards.left", { n: stock })),
      pile("offer", offer && picture(offer), t("stock.top"), offer),
      pile("", burned && picture(burned), t("stock.burned"), burned),
    ]);
    // The buttons stay between the turns, so that they keep the focus.
    const isDue = isMyTurn(state) && turn.action === "draw";
    if (turn) this.choices.toggleAttribute("hidden", state.spectator || turn.action !== "draw");
    for (const choice of this.buttons) setAttribute(choice, "aria-disabled", !isDue && "true");
    if (isDue && !this.isDue && isFocusFree()) this.buttons[0].focus({ preventScroll: true });
    this.isDue = isDue;
  }
}
