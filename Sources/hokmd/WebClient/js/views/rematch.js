// What follows a match: who is ready for another one, and the buttons.

import { h, keyed, setAttribute, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { t } from "../i18n.js";
import { hasStake } from "../stakes.js";
import { hasPartners, isHost, isOtherPerson, seatsOf, sideOf, teamsOf } from "../state.js";
import { tallyText } from "../tally.js";
import { button } from "./controls.js";
import { face, nameTag, personButton } from "./person.js";
import { openReplay } from "./replay.js";
import { SiteLines, exitLabel } from "./sitelines.js";
import { WatcherBar } from "./watcher.js";

function noteOf({ seats, ready, seat: own }, seat) {
  if (!seats[seat]) return null;
  if (seats[seat].bot) return "bot";
  if (ready.includes(seat)) return "ready";
  if (seat === own) return "you.note";
  return seats[seat].online ? "undecided" : "away";
}

function readiness(app, state, seat) {
  const note = noteOf(state, seat);
  const look = { ready: "ready", undecided: "offline", away: "offline" }[note] ?? "";
  return h("li", { class: `${sideOf(state, seat)} ${look}` },
    face(state, seat, note === "ready" && icon("check", "tick"), isOtherPerson(state, seat) && personButton(app, state.seats[seat], seat)),
    nameTag(state.seats[seat]), note && h("small", { text: t(note) }));
}

export class Rematch {
  constructor(app) {
    this.app = app;
    this.about = h("p", { class: "rematch-about" });
    this.tally = h("p", { class: "match-tally" });
    this.players = h("ul", { class: "readiness" });
    this.watcher = new WatcherBar(app);
    const toggleReady = () => app.company.again(!app.model.state.ready.includes(app.model.state.seat));
    // The next match of a pool begins in the lobby, which shows its terms.
    this.isOfPool = hasStake(app.model.state) && !app.model.state.spectator;
    const next = this.isOfPool && button("match.next", () => app.leave(() => app.home()), { look: "button gold" });
    this.again = button("rematch", toggleReady, { look: next ? "button" : "button gold" });
    this.actions = h("div", { class: "end-actions" });
    this.lines = new SiteLines();
    const parts = app.model.state.ordered ? h("h2", { text: t("ordered.over") })
      : [h("div", {}, h("h2", { text: t("rematch.title") }), this.about, this.tally), this.players, this.watcher.element, this.again, next];
    this.element = h("div", { class: "desk" }, this.lines.element, parts, this.actions);
  }

  update(model) {
    const { app } = this;
    const { state } = model;
    this.watcher.update(model);
    this.lines.update(model);
    this.#countDown(model.status.kind === "open" ? state : { ...state, startsAt: null });
    keyed(this.players, [state.seats, state.badges, state.ready, state.seat], () =>
      teamsOf(state).flatMap((team) => seatsOf(state, team)).map((seat) => readiness(app, state, seat)));
    setText(this.tally, tallyText(model));
    const isReady = state.ready.includes(state.seat);
    this.again.toggleAttribute("hidden", state.spectator);
    setAttribute(this.again, "aria-pressed", String(isReady));
    setText(this.again, t(isReady ? "rematch.ready" : this.isOfPool ? "rematch.free" : "rematch"));
    keyed(this.actions, [isHost(state), state.hands.length], () => [
      isHost(state) && button("partners", () => app.company.reopen(), { symbol: "swap", text: t(hasPartners(state) ? "partners" : "seats") }),
      state.hands.length > 0 && button("replay", () => openReplay(app, app.model.state.hands[0]?.hand ?? 1), { symbol: "eye" }),
      button("home", () => app.leave(), { symbol: "leave", text: exitLabel(state, "leave.short") }),
    ]);
  }

  #countDown(state) {
    clearTimeout(this.timer);
    const left = (state.startsAt ?? 0) - Date.now();
    const where = t(hasPartners(state) ? "rematch.same" : "rematch.same.alone");
    setText(this.about, left > 0 ? `${where} ${t("rematch.in", { n: Math.ceil(left / 1000) })}` : where);
    if (left > 0) this.timer = setTimeout(() => this.element.isConnected && this.#countDown(state), left % 1000 || 1000);
  }
}
