// The dialogs above the page: one at a time, named by the model's `panel`.

import { h, isTyping, keyed, setAttribute, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { isolate, leftToRight, t } from "../i18n.js";
import { isArranged, mayForfeit } from "../stakes.js";
import { asPlayed, isBetweenMatches, isHost, isInMatch } from "../state.js";
import { leaveQuestion, stakeText, titleText } from "../terms.js";
import { button, item } from "./controls.js";
import { guideView } from "./guide.js";
import { deviceView } from "./device.js";
import { concedeView } from "./ending.js";
import { linkView } from "./invite.js";
import { optionsSummary, optionsView } from "./options.js";
import { personView } from "./person.js";
import { practiceView } from "./practice.js";
import { nameView, pictureView } from "./profile.js";
import { recordView } from "./record.js";
import { replayKey, replayView } from "./replay.js";
import { reportView } from "./report.js";
import { movingView } from "./saved.js";
import { settingsView } from "./settings.js";
import { sheetView } from "./sheet.js";
import { standingsView } from "./standings.js";
import { lastTrick } from "./trick.js";

// The keys of the titles that differ from their panel's name.
const TITLES = { last: "last.trick", link: "share", name: "welcome" };

export class Dialogs {
  /// `region` is the live region that speaks to screen readers.
  constructor(app, region) {
    this.app = app;
    this.region = region;
    this.title = h("h2", { id: "dialog-title" });
    this.body = h("div", { class: "dialog-body" });
    this.close = h("button", { class: "round dialog-close", type: "button", "aria-label": t("close"), onclick: () => this.#shut() }, icon("close"));
    this.element = h("dialog", { class: "dialog", "aria-labelledby": "dialog-title" },
      h("header", { class: "dialog-head" }, this.title, this.close), this.body);
    this.element.addEventListener("cancel", (event) => { event.preventDefault(); this.#shut(); });
    this.element.addEventListener("click", (event) => { if (event.target === this.element) this.#shut(); });
    this.element.addEventListener("keydown", (event) => this.#key(event));
  }

  #shut() { this.app.open(null); }

  // The key that opens a panel also closes it.
  #key(event) {
    if (this.name === "replay") replayKey(this.app, event);
    const panel = { l: "last", s: "sheet" }[event.key.toLowerCase()];
    if (panel && panel === this.name && !event.target.closest("input")) {
      event.preventDefault();
      event.stopPropagation();
      this.#shut();
    }
  }

  update(model) {
    const { state, subject } = model;
    const name = model.panel === "chat" ? null : model.panel;
    // However a dialog ends, its form may keep what the player has changed.
    if (name !== this.name) this.body.firstChild?.dispatchEvent(new Event("close"));
    if (name === null) {
      if (this.element.open) {
        this.element.close();
        this.#speakIn(document.body);
      }
      this.name = null;
      // A form starts anew when it is opened again.
      keyed(this.body, "", () => null);
      return;
    }
    const key = [name, subject, model.settings, name === "sheet" && state.hands, name === "last" && state.lastTrick,
      name === "person" && [state.seats, isHost(state), isBetweenMatches(state)], state.room, state.options, ["menu", "leave"].includes(name) && state.phase === "waiting"];
    if (name === "device") key.push(this.app.token);
    key.push(name === "concede" && state.notes.conceding, name === "menu" && isInMatch(model));
    keyed(this.body, key, () => this.#build(name, model));
    // The keyboard must be able to scroll a long text.
    setAttribute(this.body, "tabindex", ["rules", "sheet", "last", "record"].includes(name) && 0);
    setText(this.title, name === "person" ? isolate(state.seats[subject].name) : t(TITLES[name] ?? name));
    this.element.dataset.dialog = name;
    // While the player is typing, no button gets the focus, because the next key could press it.
    const first = isTyping() ? null : this.body.querySelector("[data-first]");
    if (!this.element.open && this.element.isConnected) {
      this.element.showModal();
      this.#speakIn(this.element);
    }
    if (this.name !== name) (first ?? this.close).focus({ preventScroll: true });
    if (this.name !== name) this.body.scrollTop = 0;
    this.name = name;
  }

  // A screen reader reads only the open dialog, so the live region must move into it. Its old texts
  // are removed first, because they would be spoken again.
  #speakIn(place) {
    this.region.replaceChildren();
    place.append(this.region);
  }

  #build(name, { state, settings, subject }) {
    const { app } = this;
    switch (name) {
      case "settings": return settingsView(app, settings);
      case "sheet": return sheetView(asPlayed(state));
      case "last": return lastTrick(asPlayed(state));
      case "rules": return guideView(state, app);
      case "options": return optionsView(app, state);
      case "practice": return practiceView(app, subject);
      case "concede": return concedeView(app, state);
      case "picture": return pictureView(app, subject);
      case "name": return nameView(app, subject);
      case "person": return personView(app, state, subject);
      case "replay": return replayView(app, state, subject);
      case "report": return reportView(app, state, subject);
      case "record": return recordView(app, subject);
      case "device": return deviceView(app);
      case "standings": return standingsView(app, subject);
      case "moving": return movingView(app);
      case "link": return linkView(state);
      case "leave": return this.#confirm(name, `${leaveQuestion(state)} ${stakeText(state.terms)}`.trim(), "stay", () => app.leave());
      case "remove": return this.#confirm(name, t("remove.sure", { name: isolate(state.seats[subject].name) }), "cancel", () => {
        this.#shut();
        app.company.remove(subject);
      });
      default: return this.#menu(state);
    }
  }

  #menu(state) {
    const { app } = this;
    const opening = (panel, symbol = panel) => item(TITLES[panel] ?? panel, symbol, () => app.open(panel));
    const mayMiss = Boolean(state.ordered) && mayForfeit(state) && state.phase === "waiting" && !state.spectator;
    return h("div", { class: "items" },
      h("p", { class: "faint", text: `${titleText(state.terms) || t("own.code", { code: leftToRight(state.room) })}${t("separator")}${optionsSummary(state)}` }),
      !isArranged(state) && item("share", "share", () => app.company.share()),
      !state.spectator && opening("device"),
      state.phase !== "waiting" && [opening("sheet"), opening("last")],
      app.model.tables.some(({ link }) => link === state.table) && item("standings", "crown", () => app.open("standings", state.table)),
      opening("rules", "help"), opening("settings"),
      isInMatch(app.model) && opening("concede", "flag"),
      item("leave", "leave", () => (isInMatch(app.model) || mayMiss ? app.open("leave") : app.leave())));
  }

  #confirm(action, question, refusal, act) {
    return h("div", { class: "leave" }, h("p", { text: question }),
      h("div", { class: "row" },
        button(`${action}-now`, act, { look: "button danger", text: t(action) }),
        button(refusal, () => this.#shut(), { "data-first": true })));
  }
}
