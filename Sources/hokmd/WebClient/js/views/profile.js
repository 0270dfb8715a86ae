// The player's own name and picture.

import { h } from "../dom.js";
import { PICTURES, portrait } from "../faces/portraits.js";
import { t } from "../i18n.js";
import { button } from "./controls.js";

const NAME_MOST = 24;

export const nameField = (attributes) => h("input", {
  id: "name", class: "name", maxlength: NAME_MOST, autocomplete: "nickname", dir: "auto",
  enterkeyhint: "done", placeholder: t("name.hint"), spellcheck: "false", ...attributes,
});

export const nameLabel = (field) => h("label", { class: "name-label", for: "name" }, h("span", { text: t("your.name") }), field);

export const pictureView = (app, chosen) => h("div", { class: "pictures" }, PICTURES.map((name, index) => h("button", {
  type: "button", "aria-label": t(`picture.${name}`), "aria-pressed": String(index === chosen),
  "data-picture": index, "data-first": index === chosen,
  onclick: () => {
    app.open(null);
    app.change("picture", index);
  },
}, portrait(name))));

// What the watcher has typed. It is no name until the watcher sits down with it.
let typed = "";

/// Asks a watcher for a name, and then takes `seat`.
export function nameView(app, seat) {
  const oninput = () => { typed = field.value; };
  const field = nameField({ value: typed, oninput, required: true, pattern: ".*\\S.*", "data-first": true });
  const onsubmit = (event) => {
    event.preventDefault();
    app.setName(field.value.trim());
    app.open(null);
    app.company.sit(seat);
  };
  return h("form", { class: "settings", onsubmit }, nameLabel(field), button("sit", null, { look: "button primary", type: "submit" }));
}
