// The chat at the table, with ready-made phrases and free text.

import { EMOTES, emoteText } from "../announce.js";
import { h, keyed, setAttribute, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { MESSAGE_WIDTH_MAX, fitted, leftToRight, playerName, t } from "../i18n.js";
import { codeOf, roomInText } from "../links.js";
import { watcherName } from "../news.js";
import { AudienceList, isOwnWatcher } from "./audience.js";
import { Bubble } from "./bubble.js";
import { tool } from "./controls.js";
import { nameField } from "./profile.js";

const TEXT_MOST = 200;
// A reader who is within so many pixels of the end follows the new lines.
const NEAR_END = 24;

/**
 * Returns what the foot of the chat offers. The table drops a watcher's name that it refuses.
 * @param {import("../news.js").CompanyModel} model
 * @returns {"say" | "name" | "closed"}
 */
function chatAccess({ state: { spectator, spectators }, name, user }) {
  if (!spectator) return "say";
  if (!spectators.chat) return "closed";
  return user || spectators.named.some((one) => one.name === name) ? "say" : "name";
}

export class Chat {
  constructor(app) {
    this.app = app;
    this.unread = h("span", { class: "unread", hidden: true });
    this.tool = tool(app, "chat");
    this.tool.append(this.unread);
    // For the screens on which the players have no bubbles of their own.
    this.preview = new Bubble({ withName: true });
    this.lines = h("ol", { class: "lines", tabindex: 0, "aria-label": t("chat") });
    this.shown = [];
    this.field = h("input", {
      class: "chat-field", maxlength: TEXT_MOST, dir: "auto", autocomplete: "off", enterkeyhint: "send",
      "aria-label": t("chat.write"), placeholder: t("chat.write"),
    });
    this.close = h("button", { class: "round chat-close", type: "button", "aria-label": t("close"), onclick: () => app.open(null) }, icon("close"));
    // On a phone, the chat covers the table's own prompt, so it shows a copy.
    this.prompt = h("p", { class: "chat-prompt" });
    this.freeText = h("div", { class: "say-row" }, this.field,
      h("button", { class: "round send", type: "submit", "aria-label": t("send"), title: t("send") }, icon("send")));
    this.say = h("form", { class: "say", onsubmit: (event) => this.#say(event) },
      h("div", { class: "emotes", role: "group", "aria-label": t("emotes") }, ...EMOTES.map((emote) =>
        h("button", { class: "emote-button", type: "button", text: emoteText(emote), data: { emote }, onclick: () => app.ask({ type: "emote", emote }) }))),
      this.freeText);
    this.audience = new AudienceList(app);
    this.name = nameField({ id: "chat-name", class: "chat-field", required: true, pattern: ".*\\S.*", placeholder: t("your.name") });
    this.nameAbout = h("label", { for: "chat-name" });
    this.feet = {
      say: this.say,
      name: h("form", { class: "say", onsubmit: (event) => this.#introduce(event) }, this.nameAbout,
        h("div", { class: "say-row" }, this.name, h("button", { class: "round send", type: "submit", "aria-label": t("save") }, icon("send")))),
      closed: h("p", { class: "faint chat-closed", text: t("chat.closed") }),
    };
    this.element = h("aside", { class: "chat", "aria-label": t("chat") },
      h("div", {}, h("header", { class: "chat-head" }, h("h2", { text: t("chat") }), this.prompt, this.close), this.audience.element),
      this.lines, Object.values(this.feet));
  }

  update(model) {
    const { state, panel, unread } = model;
    this.unread.toggleAttribute("hidden", unread === 0);
    const opened = panel === "chat";
    // The chat has its final height only after the whole screen is updated.
    if (opened && !this.opened) queueMicrotask(() => {
      this.#first().focus({ preventScroll: true });
      this.showNewest();
    });
    setAttribute(this.element, "data-open", opened ? "" : null);
    this.opened = opened;
    this.audience.update(model);
    this.freeText.toggleAttribute("hidden", state.terms?.chat === false);
    const access = chatAccess(model);
    for (const [name, foot] of Object.entries(this.feet)) foot.toggleAttribute("hidden", name !== access);
    setText(this.nameAbout, t(model.name && !model.busy ? "chat.name.other" : "chat.name"));
    if (state.chat === this.chat && state.muted === this.muted && access === this.access) return;
    this.access = access;
    if (this.isIntroducing && access !== "closed") {
      this.isIntroducing = false;
      this.#first().focus({ preventScroll: true });
    }
    this.chat = state.chat;
    this.muted = state.muted;
    const lines = state.chat.filter(({ own, person }) => own || !state.muted.includes(person));
    const last = opened ? null : lines.at(-1);
    this.preview.show(last?.seat === null ? { ...last, name: watcherName(last.name) } : last);
    const keepPlace = lines.at(-1)?.own && lines.at(-1) !== this.shown.at(-1) ? null : this.#place();
    const changed = keyed(this.lines, [lines, access], () => lines.length > 0
      ? lines.map((line) => this.#line(line, state))
      : h("li", { class: "faint chat-empty", text: t(access === "say" ? "chat.empty" : "chat.none") }));
    this.shown = lines;
    if (changed && !keepPlace?.()) this.showNewest();
  }

  /**
   * Returns null if the reader is at the end. Otherwise it returns a function that scrolls back to the
   * line that is being read, and returns whether the chat still has it.
   */
  #place() {
    const list = this.lines;
    if (list.scrollHeight - list.scrollTop - list.clientHeight < NEAR_END) return null;
    const topOf = (index) => list.children[index].getBoundingClientRect().top - list.getBoundingClientRect().top;
    const visible = this.shown.map((line, index) => ({ line, top: topOf(index) })).filter(({ top }) => top >= 0);
    return () => {
      const kept = visible.find(({ line }) => this.shown.includes(line));
      if (kept) list.scrollTop += topOf(this.shown.indexOf(kept.line)) - kept.top;
      return Boolean(kept);
    };
  }

  showNewest() { this.lines.scrollTop = this.lines.scrollHeight; }

  // On a phone, focusing the text field would open the keyboard, which covers the messages and the
  // phrases.
  #first() { return (!matchMedia("(pointer: coarse)").matches && this.feet[this.access].querySelector(".say-row:not([hidden]) input")) || this.close; }

  #introduce(event) {
    event.preventDefault();
    this.isIntroducing = true;
    this.app.company.introduce(this.name.value.trim());
  }

  #line({ own, seat, name, bot, text, emote }, state) {
    const room = text && roomInText(text);
    const isWatcher = seat === null;
    const mine = isWatcher ? isOwnWatcher(this.app.model, name) : own;
    return h("li", { class: `line ${mine ? "mine" : isWatcher ? "watching" : ""}` },
      h("span", { class: "line-name", dir: !isWatcher && "auto", text: isWatcher ? watcherName(name) : mine ? t("you") : playerName({ name, bot }) }),
      h("span", { class: `line-text ${emote ? "emote-text" : ""}`, dir: "auto", text: emote ? emoteText(emote) : fitted(text, MESSAGE_WIDTH_MAX) }),
      room && codeOf(room) !== state.room && !mine && (state.spectator || state.phase === "over")
        ? h("button", { class: "button small", type: "button", text: t("chat.join", { code: leftToRight(codeOf(room)) }), onclick: () => this.app.company.move(room) })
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
