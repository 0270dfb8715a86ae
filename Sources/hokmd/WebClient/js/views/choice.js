// A group of radio buttons that looks like a switch.

import { h } from "../dom.js";

let made = 0;

/// `choices` is a list of [value, label]. `take` is called with the chosen value.
export function choice(label, choices, chosen, take) {
  const name = `choice-${made++}`;
  return h("fieldset", { class: "choice" },
    h("legend", { text: label }),
    h("div", { class: "choice-row" }, ...choices.map(([value, text], i) => {
      const id = `${name}-${i}`;
      const input = h("input", { type: "radio", id, name, value: String(value), checked: value === chosen, onchange: () => take(value) });
      return [input, h("label", { for: id, text })];
    }).flat()));
}
