// The table screen: the scores, the felt with the players, the trick and the hand, and the chat.

import { h, setAttribute } from "../dom.js";
import { icon } from "../faces/icons.js";
import { medallion } from "../faces/medallion.js";
import { t } from "../i18n.js";
import { hasStandIn, isMyTurn, placeOf } from "../state.js";
import { Center } from "./center.js";
import { button, tool } from "./controls.js";
import { EndingButton } from "./ending.js";
import { Flights } from "./flights.js";
import { Hand } from "./hand.js";
import { HintView } from "./hint.js";
import { LatecomerLine } from "./latecomers.js";
import { Prompt } from "./prompt.js";
import { Recap } from "./recap.js";
import { Scoreboard } from "./scoreboard.js";
import { SeatView } from "./seat.js";
import { SoundSwitch } from "./switches.js";
import { TrickView } from "./trick.js";
import { WatcherBar } from "./watcher.js";

export class TableView {
  constructor(app, chat) {
    const { state } = app.model;
    const [own, ...others] = state.seats.map((_, offset) => new SeatView(app, offset));
    const scoreboard = new Scoreboard(state);
    const recap = new Recap();
    const sound = new SoundSwitch(app);
    const trick = new TrickView();
    const flights = new Flights();
    const hand = new Hand(app);
    const watcher = new WatcherBar(app);
    const latecomers = new LatecomerLine(app);
    const prompt = new Prompt(chat.prompt);
    this.center = new Center(app);
    this.hint = new HintView(app);
    this.ending = new EndingButton(app);
    this.parts = [this.hint, this.ending, scoreboard, recap, sound, own, ...others, prompt, trick, this.center, hand, watcher, latecomers, chat, flights];
    own.plate.append(prompt.element);

    this.back = button("im.back", () => app.company.back(), { look: "button gold" });
    this.light = h("div", { class: "light" });
    this.last = h("button", { class: "last-tool", type: "button", data: { tool: "last" }, onclick: () => app.open("last") },
      icon("last"), t("last.trick"));
    this.element = h("div", { class: "table", data: { players: state.seats.length } },
      h("header", { class: "bar" }, tool(app, "menu"), scoreboard.element, chat.tool,
        h("div", { class: "more-tools" }, sound.element, tool(app, "sheet")), recap.element),
      h("main", { class: "felt", "aria-label": t("table") },
        h("h1", { class: "sr", text: t("title") }), h("div", { class: "backdrop" }, this.light), latecomers.element,
        h("div", { class: "cloth", onclick: () => app.skip() },
          h("div", { class: "ornament" }, medallion()),
          others.map((seat) => seat.element), trick.slot, trick.element, this.center.element, flights.element),
        h("div", { class: "own-line" }, own.element, this.hint.element, this.back, this.ending.element, this.last),
        h("div", { class: "tray" }, hand.element, watcher.element)),
      chat.element);
  }

  update(model) {
    const { state } = model;
    for (const part of this.parts) part.update(model);
    setAttribute(this.light, "data-place", state.turn && placeOf(state, state.turn.seat));
    this.last.toggleAttribute("hidden", !state.lastTrick || hasStandIn(state));
    this.back.toggleAttribute("hidden", !hasStandIn(state));
    const { classList } = this.element;
    classList.toggle("centered", !this.center.element.hidden);
    classList.toggle("my-turn", isMyTurn(state));
    classList.toggle("can-end", !this.ending.element.hidden);
    // The own line has no room for both.
    if (!this.ending.element.hidden) this.hint.element.hidden = true;
    classList.toggle("hinted", !this.hint.element.hidden);
    classList.toggle("absent", hasStandIn(state));
    classList.toggle("chatting", model.panel === "chat");
    classList.toggle("spectating", state.spectator);
    classList.toggle("paused", state.paused !== null || model.status.kind !== "open");
  }
}
