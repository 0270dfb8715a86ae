// The waiting room: the people at the table, the invitation, the options, and the start.

import { nameOf } from "../announce.js";
import { h, keyed, setText } from "../dom.js";
import { counted, t } from "../i18n.js";
import { linkTo } from "../links.js";
import { isArranged } from "../stakes.js";
import { awaitsPeople, hasPartners, isHost, isHosted, personCount } from "../state.js";
import { tallyText } from "../tally.js";
import { titleText } from "../terms.js";
import { Board } from "./board.js";
import { button, tool } from "./controls.js";
import { inviteView } from "./invite.js";
import { optionsSummary } from "./options.js";
import { remindSwitch } from "./switches.js";
import { WatcherBar } from "./watcher.js";

function noteOf({ state, quick }, free) {
  if (isArranged(state)) return "";
  if (free === 0) return t("start.full");
  if (quick) return t("queue.about");
  return state.options.stand_in ? counted("start.about", free) : t("start.bots");
}

export class WaitingRoom {
  constructor(app, chat) {
    this.app = app;
    this.isArranged = isArranged(app.model.state);
    const board = new Board(app);
    const watcher = new WatcherBar(app);
    this.parts = [board, watcher, chat];
    this.title = h("h1", { tabindex: -1 });
    this.count = h("p");
    this.tally = h("p", { class: "match-tally" });
    this.terms = h("div", { class: "terms-line" });
    this.invitation = h("div", { class: "desk-part" });
    this.awaiting = h("p", { class: "desk-status", text: t("people.about") });
    this.start = h("div", { class: "desk-part" });
    this.note = h("p", { class: "desk-note start-note" });
    this.element = h("div", { class: "stage waiting" },
      h("header", { class: "stage-head" }, tool(app, "menu"), h("div", {}, this.title, this.count), chat.tool, chat.preview.element),
      h("main", { class: "desk-part" }, board.element,
        h("div", { class: "desk" }, this.isArranged ? h("p", { class: "desk-status", text: t("ordered.about") }) : this.invitation,
          h("div", { class: "terms" }, this.tally, this.terms, remindSwitch(app)), watcher.element, this.awaiting, this.start, this.note)),
      chat.element);
  }

  update(model) {
    const { app } = this;
    const { state } = model;
    for (const part of this.parts) part.update(model);
    const name = state.host === null ? null : nameOf(state, state.host);
    const persons = personCount(state);
    const free = state.seats.length - persons;
    const missing = state.seats.filter((player) => !player?.online).length;
    const title = this.isArranged ? "ordered.title" : isHost(state) ? "waiting.own" : name ? "waiting.of" : "waiting.title";
    setText(this.title, titleText(state.terms) || t(title, { name }));
    setText(this.count, this.isArranged ? (missing ? counted("ordered.missing", missing) : "")
      : counted("players", persons) + (free ? t("comma") + counted("seats.free", free) : ""));
    setText(this.note, noteOf(model, free));
    this.awaiting.toggleAttribute("hidden", !awaitsPeople(state) || persons > 1);
    setText(this.tally, tallyText(model));
    keyed(this.invitation, linkTo(state), () => inviteView(app, state));
    const summary = optionsSummary(state);
    const panel = isHost(state) ? "options" : "rules";
    keyed(this.terms, [summary, panel], () =>
      [h("p", { text: summary }), button(panel, () => app.open(panel), { look: "way plain", text: t(`terms.${panel}`) })]);
    const mayStart = !this.isArranged && (isHosted(state) ? isHost(state) : !state.spectator);
    const mayDraw = isHosted(state) && hasPartners(state) && persons > 1;
    const mayWait = state.options.public && !awaitsPeople(state) && persons === 1;
    keyed(this.start, [mayStart || name, mayDraw, mayWait], () => (mayStart
      ? h("div", { class: "start-ways" }, button("start", () => app.company.start(), { look: "button gold" }),
        mayWait && button("people.wait", () => app.company.waitForPeople()),
        mayDraw && button("aces", () => app.ask({ type: "draw_partners" }), { title: t("aces.about") }))
      : name && h("p", { class: "desk-status", text: t("start.by", { name }) })));
  }
}
