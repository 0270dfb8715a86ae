// The options of a table and its house rules: their summary and the host's form.

import { h, setText } from "../dom.js";
import { digits, errorText, t } from "../i18n.js";
import { choice } from "./choice.js";
import { button } from "./controls.js";

const TARGETS = [1, 3, 5, 7, 10, 15];
const TURN_SECONDS = [15, 30, 60, 0];
const SWITCHES = ["no_trump", "redeal"];

// Returns the text keys of the house rules that are in force.
const houseRules = ({ seats, options }) =>
  [...(seats.length < 4 ? [seats.length] : []), ...SWITCHES.filter((name) => options[name])].map((name) => `house.${name}`);

export function optionsSummary(state) {
  const n = state.options.turn_seconds;
  const turn = n === undefined ? [] : [t(n ? "terms.turn" : "terms.no.limit", { n })];
  return [t("terms.target", { n: state.target }), ...turn, ...houseRules(state).map((key) => t(key))].join(t("separator"));
}

export function optionsView(app, state) {
  const draft = { ...state.options, players: state.seats.length };
  const aboutPlayers = h("p", { class: "faint small-print", "aria-live": "polite", text: t(`house.${draft.players}.about`) });
  const problem = h("p", { class: "problem", role: "alert" });
  const oneOf = (name, values, label) => h("div", { data: { option: name } },
    choice(t(`option.${name}`), values.map((n) => [n, label(n)]), draft[name], (value) => {
      draft[name] = value;
      setText(aboutPlayers, t(`house.${draft.players}.about`));
    }), name === "players" && aboutPlayers);
  const toggle = (name) => h("button", {
    class: "switch", type: "button", role: "switch", "aria-checked": String(Boolean(draft[name])), data: { option: name },
    onclick: ({ currentTarget }) => {
      draft[name] = !draft[name];
      currentTarget.setAttribute("aria-checked", draft[name]);
    },
  }, h("span", {}, h("b", { text: t(`house.${name}`) }), h("span", { class: "faint small-print", text: t(`house.${name}.about`) })));
  const onsubmit = async (event) => {
    event.preventDefault();
    const reply = await app.company.setOptions(draft);
    if (reply.type === "ok") app.open(null);
    else setText(problem, reply.code === "room_full" ? t("options.too.many") : errorText(reply));
  };
  return h("form", { class: "settings", onsubmit },
    oneOf("target", TARGETS, digits), oneOf("turn_seconds", TURN_SECONDS, (n) => t(n ? "seconds" : "none", { n })),
    h("h3", { text: t("house") }), oneOf("players", [4, 3, 2], digits), SWITCHES.map(toggle),
    problem, button("save", null, { look: "button primary", type: "submit" }));
}
