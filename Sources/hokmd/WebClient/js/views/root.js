// The page as a whole: one screen at a time, and above it the banner, the toast and the dialogs.

import { h, keyed, setAttribute, setText } from "../dom.js";
import { leftToRight, t } from "../i18n.js";
import { Chat } from "./chat.js";
import { Dialogs } from "./dialogs.js";
import { Lobby } from "./lobby.js";
import { MatchEnd } from "./match.js";
import { endedView, lostView, takenView } from "./notices.js";
import { queueView } from "./queue.js";
import { TableView } from "./table.js";
import { WaitingRoom } from "./waiting.js";

const PHASE_VIEWS = { waiting: WaitingRoom, over: MatchEnd };
// A message with more letters does not fit beside the trick on a phone in landscape.
const SHORT_TOAST = 70;

// A screen is built anew when this key changes.
function keyOf({ screen, state, user }) {
  if (screen === "lobby") return JSON.stringify(user);
  if (screen !== "table") return screen;
  return [state.room, state.phase in PHASE_VIEWS ? state.phase : [state.seat, state.seats.length]].join();
}

export class Root {
  constructor(app, region) {
    this.app = app;
    this.banner = h("div", { class: "banner", role: "status", hidden: true });
    this.toast = h("div", { class: "toast", role: "status" });
    this.messages = h("div", { class: "messages" }, this.banner, this.toast);
    this.place = h("div", { class: "screen" });
    this.dialogs = new Dialogs(app, region);
    this.element = h("div", { class: "root" }, this.place, this.dialogs.element);
    // The screens of a table share the chat, so that a message in the making survives the end of a match.
    this.chat = new Chat(app);
    this.screen = null;
  }

  remove() { this.element.remove(); }

  update(model) {
    const isNew = keyOf(model) !== this.key;
    const inChat = isNew && this.chat.element.contains(document.activeElement) ? document.activeElement : null;
    if (isNew) {
      this.key = keyOf(model);
      this.screen = this.#make(model);
      this.place.replaceChildren(this.screen.element);
      (this.place.querySelector(".felt, .stage-head") ?? this.element).append(this.messages);
    }
    this.screen.update(model);
    if (isNew) {
      this.chat.showNewest();
      // The second call has no effect if the chat is closed on the new screen.
      for (const target of [this.screen.title, inChat]) target?.focus({ preventScroll: true });
    }
    this.dialogs.update(model);
    const trouble = this.#trouble(model);
    setText(this.banner, trouble ?? "");
    this.banner.toggleAttribute("hidden", !trouble);
    this.banner.classList.toggle("long", trouble?.length > SHORT_TOAST);
    keyed(this.toast, model.toast ?? "", () => model.toast
      ? h("p", { class: `toast-text ${model.toast.kind} ${model.toast.text.length > SHORT_TOAST ? "long" : ""}`, text: model.toast.text }) : null);
    setAttribute(this.element, "data-status", model.status.kind);
    this.element.toggleAttribute("data-silent", model.quality === "silent");
  }

  #trouble({ screen, busy, status, state, online, quality }) {
    if (screen === "lobby" && !online) return t("no.network");
    if (screen !== "table" && screen !== "queue") {
      if (!busy || status.kind !== "reconnecting") return null;
      return t(status.cause === "blocked" ? "blocked" : state.room ? "returning" : "connecting");
    }
    if (status.kind === "reconnecting") return t(status.cause);
    if (quality === "silent") return t("silent");
    return state.paused !== null && screen === "table" ? `${t("paused")} (${t("own.code", { code: leftToRight(state.room) })})` : null;
  }

  #make({ screen, state }) {
    switch (screen) {
      case "table": return new (PHASE_VIEWS[state.phase] ?? TableView)(this.app, this.chat);
      case "queue": return queueView(this.app);
      case "taken": return takenView(this.app);
      case "ended": return endedView(this.app);
      case "lost": case "gone": return lostView(this.app, screen);
      default: return new Lobby(this.app);
    }
  }
}
