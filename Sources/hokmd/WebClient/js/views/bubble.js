// Shows a line of the chat for a few seconds.

import { emoteText } from "../announce.js";
import { h, setText } from "../dom.js";
import { MESSAGE_WIDTH_MAX, fitted, isolate } from "../i18n.js";

const BUBBLE_LASTS = 5000;

export class Bubble {
  constructor({ withName = false } = {}) {
    this.withName = withName;
    this.text = h("span", { dir: !withName && "auto" });
    this.element = h("p", { class: "bubble", "aria-hidden": "true" }, this.text);
  }

  show(line) {
    if (line === this.line) return;
    this.line = line;
    const { classList } = this.element;
    clearTimeout(this.timer);
    if (!classList.toggle("open", Boolean(line) && Date.now() - line.at < BUBBLE_LASTS)) return;
    const text = line.emote ? emoteText(line.emote) : line.text;
    setText(this.text, this.withName ? `${isolate(line.name)}: ${isolate(text, MESSAGE_WIDTH_MAX)}` : fitted(text, MESSAGE_WIDTH_MAX));
    classList.toggle("emote", Boolean(line.emote));
    this.timer = setTimeout(() => classList.remove("open"), BUBBLE_LASTS);
  }
}
