// The options of a table and its house rules: their summary and the host's form.

import { h, setText } from "../dom.js";
import { digits, errorText, t } from "../i18n.js";
import { bankText, limitText, stakeText, turnSeconds } from "../terms.js";
import { choice } from "./choice.js";
import { button } from "./controls.js";

export const TARGETS = [1, 3, 5, 7, 10, 15];
const TURN_SECONDS = [15, 30, 60, 0];
const SWITCHES = ["no_trump", "redeal"];
const STRENGTHS = ["easy", "normal", "strong"];

/**
 * @param {string} chosen
 * @param {(strength: string) => void} take
 */
export const strengthChoice = (chosen, take) => h("div", { data: { option: "bots" } },
  choice(t("option.bots"), STRENGTHS.map((name) => [name, t(`strength.${name}`)]), chosen, take));

// Returns the text keys of the house rules that are in force.
const houseRules = ({ seats, options }) =>
  [...(seats.length < 4 ? [seats.length] : []), ...SWITCHES.filter((name) => options[name])].map((name) => `house.${name}`);

export function optionsSummary(state) {
  const n = turnSeconds(state);
  const turn = n === undefined ? [] : [t(n ? "terms.turn" : "terms.no.limit", { n })];
  const bots = state.notes.bots === "normal" ? [] : [t(`terms.${state.notes.bots}`)];
  const rules = houseRules(state).map((key) => t(key));
  const times = [...turn, bankText(state), limitText(state, "terms.limit")];
  return [stakeText(state.terms), t("terms.target", { n: state.target }), ...times, ...bots, ...rules].filter(Boolean).join(t("separator"));
}

/**
 * @param {string} name
 * @param {number[]} values
 * @param {(value: number) => string} label
 * @param {number} chosen
 * @param {(change: object) => void} take
 */
export const numberChoice = (name, values, label, chosen, take) => h("div", { data: { option: name } },
  choice(t(`option.${name}`), values.map((n) => [n, label(n)]), chosen, (value) => take({ [name]: value })));

/**
 * Returns the controls for the number of players and the house rules.
 * @param {{players: number, no_trump?: boolean, redeal?: boolean}} options
 * @param {(change: object) => void} take
 */
export function houseChoices(options, take) {
  const about = h("p", { class: "faint small-print", "aria-live": "polite", text: t(`house.${options.players}.about`) });
  const players = numberChoice("players", [4, 3, 2], digits, options.players, (change) => {
    setText(about, t(`house.${change.players}.about`));
    take(change);
  });
  players.append(about);
  const toggle = (name) => h("button", {
    class: "switch", type: "button", role: "switch", "aria-checked": String(Boolean(options[name])), data: { option: name },
    onclick: ({ currentTarget }) => {
      const isOn = currentTarget.getAttribute("aria-checked") !== "true";
      currentTarget.setAttribute("aria-checked", isOn);
      take({ [name]: isOn });
    },
  }, h("span", {}, h("b", { text: t(`house.${name}`) }), h("span", { class: "faint small-print", text: t(`house.${name}.about`) })));
  return [h("h3", { text: t("house") }), players, ...SWITCHES.map(toggle)];
}

export function optionsView(app, state) {
  const draft = { ...state.options, players: state.seats.length };
  let { bots } = state.notes;
  let saved = JSON.stringify([draft, bots]);
  const problem = h("p", { class: "problem", role: "alert" });
  const take = (change) => Object.assign(draft, change);
  // Both requests leave at once, so that neither can come after the start of the match.
  const save = async () => {
    saved = JSON.stringify([draft, bots]);
    if (bots !== app.model.state.notes.bots) app.ask({ type: "strength", bots });
    const reply = await app.company.setOptions({ ...draft });
    if (reply.type === "ok") return true;
    saved = null;
    const text = reply.code === "room_full" ? t("options.too.many") : errorText(reply);
    if (problem.isConnected) setText(problem, text);
    else app.toast(text, "bad");
    return false;
  };
  const onsubmit = async (event) => {
    event.preventDefault();
    if (await save()) app.open(null);
  };
  const onclose = () => saved === JSON.stringify([draft, bots]) || save();
  return h("form", { class: "settings", onsubmit, onclose },
    numberChoice("target", TARGETS, digits, draft.target, take),
    numberChoice("turn_seconds", TURN_SECONDS, (n) => t(n ? "seconds" : "none", { n }), draft.turn_seconds, take),
    strengthChoice(bots, (value) => { bots = value; }),
    houseChoices(draft, take),
    h("div", { class: "row" }, problem, button("save", null, { look: "button primary", type: "submit" })));
}
