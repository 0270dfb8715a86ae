// One line of advice at the player's own line, with the button that switches hints off.

import { h, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { hintFor } from "../hints.js";
import { cardName, counted, t } from "../i18n.js";
import { discardsLeft, isMyTurn } from "../state.js";
import { button } from "./controls.js";

export class HintView {
  constructor(app) {
    this.app = app;
    this.text = h("span");
    const switchOff = () => {
      app.change("hints", false);
      app.toast(t("hints.again"));
    };
    this.element = h("div", { class: "hint" }, icon("star", "hint-star"), h("p", {}, h("b", { text: `${t("your.turn")}. ` }), this.text),
      button("hints.off", switchOff, { look: "round", symbol: "close", text: null, "aria-label": t("hints.off"), title: t("hints.off") }));
  }

  update(model) {
    const hint = hintFor(model);
    this.element.toggleAttribute("hidden", !hint);
    if (!hint) return;
    // On a low screen, the hint takes the place of the prompt, which has that number.
    const count = hint.reason === "discard" ? `${counted("discard", discardsLeft(model.state))}. ` : "";
    const text = count + t(`hint.${hint.reason}`, { suit: t(`suit.${hint.suit}`) });
    setText(this.text, text);
    if (!isMyTurn(model.state) || model.state.turn === this.turn) return;
    this.turn = model.state.turn;
    // The turn itself is announced first.
    queueMicrotask(() => this.app.announce(hint.card ? t("say.hint", { card: cardName(hint.card), text }) : text));
  }
}
