// The chat at the table, with ready-made phrases and free text.

import { EMOTES, emoteText } from "../announce.js";
import { h, keyed, setAttribute } from "../dom.js";
import { icon } from "../faces/icons.js";
import { leftToRight, playerName, t } from "../i18n.js";
import { roomInText } from "../links.js";
import { Bubble } from "./bubble.js";
import { tool } from "./controls.js";

const TEXT_MOST = 200;

export class Chat {
  constructor(app) {
    this.app = app;
    this.unread = h("span", { class: "unread", hidden: true });
    this.tool = tool(app, "chat");
    this.tool.append(this.unread);
    // For the screens on which the players have no bubbles of their own.
    this.preview = new Bubble({ withName: true });
    this.lines = h("ol", { class: "lines", tabindex: 0, "aria-label": t("chat") });
    this.field = h("input", {
      class: "chat-field", maxlength: TEXT_MOST, dir: "auto", autocomplete: "off", enterkeyhint: "send",
      "aria-label": t("chat.write"), placeholder: t("chat.write"),
    });
    this.close = h("button", { class: "round chat-close", type: "button", "aria-label": t("close"), onclick: () => app.open(null) }, icon("close"));
    // On a phone, the chat covers the table's own prompt, so it shows a copy.
    this.prompt = h("p", { class: "chat-prompt" });
    this.say = h("form", { class: "say", onsubmit: (event) => this.#say(event) },
      h("div", { class: "emotes", role: "group", "aria-label": t("emotes") }, ...EMOTES.map((emote) =>
        h("button", { class: "emote-button", type: "button", text: emoteText(emote), data: { emote }, onclick: () => app.ask({ type: "emote", emote }) }))),
      h("div", { class: "say-row" }, this.field,
        h("button", { class: "round send", type: "submit", "aria-label": t("send"), title: t("send") }, icon("send"))));
    this.element = h("aside", { class: "chat", "aria-label": t("chat") },
      h("header", { class: "chat-head" }, h("h2", { text: t("chat") }), this.prompt, this.close),
      this.lines, this.say);
  }

  update({ state, panel, unread }) {
    this.unread.toggleAttribute("hidden", unread === 0);
    const opened = panel === "chat";
    if (opened && !this.opened) queueMicrotask(() => this.#first().focus({ preventScroll: true }));
    setAttribute(this.element, "data-open", opened ? "" : null);
    if (opened && !this.opened) this.showNewest();
    this.opened = opened;
    this.say.toggleAttribute("hidden", state.spectator);
    if (state.chat === this.chat && state.muted === this.muted) return;
    this.chat = state.chat;
    this.muted = state.muted;
    const lines = state.chat.filter(({ own, name }) => own || !state.muted.includes(name));
    this.preview.show(opened ? null : lines.at(-1));
    const changed = keyed(this.lines, lines, () => lines.length > 0
      ? lines.map((line) => this.#line(line, state))
      : h("li", { class: "faint chat-empty", text: t("chat.empty") }));
    if (changed) this.showNewest();
  }

  showNewest() { this.lines.scrollTop = this.lines.scrollHeight; }

  // On a phone, focusing the text field would open the keyboard, which covers the messages and the
  // phrases.
  #first() { return matchMedia("(pointer: coarse)").matches ? this.close : this.field; }

  #line({ own: mine, name, bot, text, emote }, state) {
    const room = text && roomInText(text);
    return h("li", { class: `line ${mine ? "mine" : ""}` },
      h("span", { class: "line-name", dir: "auto", text: mine ? t("you") : playerName({ name, bot }) }),
      h("span", { class: `line-text ${emote ? "emote-text" : ""}`, dir: "auto", text: emote ? emoteText(emote) : text }),
      room && room !== state.room && !mine && (state.spectator || state.phase === "over")
        ? h("button", { class: "button small", type: "button", text: t("chat.join", { code: leftToRight(room) }), onclick: () => this.app.company.move(room) })
        : null);
  }

  // If the message did not reach the table, its text returns to the field, unless the player has
  // typed something new.
  async #say(event) {
    event.preventDefault();
    const text = this.field.value.trim();
    if (!text) return;
    this.field.value = "";
    if (!await this.app.ask({ type: "say", text })) this.field.value ||= text;
  }
}
