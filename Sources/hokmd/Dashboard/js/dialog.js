// The modal dialog, and the question for the token.

import { refresh, request } from "./api.js";
import { h, patch, text } from "./dom.js";
import { state, token, update } from "./store.js";
import { icon, soft } from "./widgets.js";

/// Opens a dialog. `describe` gets the values of its fields at each drawing, so its metrics stay
/// current. It returns { title, body, note, verb, isValid, submit }. `submit` returns why it failed, if so.
/// A dialog without a `verb` only shows something.
export const openDialog = (describe, values = {}) => update({ dialog: { describe, values }, done: null });

const closeDialog = () => update({ dialog: null });

export const field = (label, name, attributes) =>
  h("label", label, h("input", { name, dir: "auto", autocomplete: "off", ...attributes }));

/// `options` is a list of [value, label].
export const menu = (label, name, options, chosen) =>
  h("label", label, h("select", { name }, options.map(([value, title]) =>
    h("option", { key: value, value, selected: value === chosen }, title))));

/// Without a token file, the node lets only root and its own user act.
const isGuest = (status) => status?.operator?.role === "look" && !status.operator.tokens;
export const mustSignIn = () => !state.needsToken && isGuest(state.status);

export const tokenQuestion = ({ secret = "" }) => ({
  title: state.needsToken ? "This admin port needs a token" : mustSignIn() ? "Sign in for actions" : "Use another token",
  body: mustSignIn()
    ? [h("p", "Run ", h("code", "sudo hokmd token"), " on the node's machine."), field("The token that it prints", "secret", { type: "password" })]
    : field("Your token from admin-token-file", "secret", { type: "password" }),
  note: "Kept until you close this tab",
  verb: "Sign in",
  isValid: secret.trim(),
  async submit() {
    const refusal = "The node does not accept this token.";
    if (/[^ -~]/.test(secret)) return refusal;
    const { data, error, reason } = await request("/v1/status", undefined, secret.trim());
    if (error === "unauthorized" || isGuest(data)) return refusal;
    if (error) return reason;
    token.set(secret.trim());
    update({ needsToken: false, askingSince: Date.now() });
    refresh();
  },
});

export function drawDialog(element) {
  if (state.needsToken && state.dialog?.describe !== tokenQuestion) state.dialog = { describe: tokenQuestion, values: {} };
  if (!state.dialog) element.close();
  patch(element, state.dialog && dialogForm(state.dialog));
  if (state.dialog && !element.open) element.showModal();
  element.oncancel = closeDialog;
}

function dialogForm(dialog) {
  const { title, body, note, verb, isValid, submit } = dialog.describe(dialog.values);
  const oninput = ({ target }) => {
    dialog.values[target.name] = target.value;
    update();
  };
  const onsubmit = async (event) => {
    event.preventDefault();
    if (!isValid || dialog.isBusy) return;
    Object.assign(dialog, { isBusy: true, failure: null });
    update();
    Object.assign(dialog, { failure: await submit(), isBusy: false });
    // A failure also reopens a dialog that was closed in the meantime.
    if (dialog.failure) update({ dialog: state.dialog ?? dialog });
    else if (state.dialog === dialog) closeDialog();
  };
  return h("form", { key: dialog.describe.name, oninput, onsubmit },
    h("h2", { id: "question" }, title),
    body,
    h("div.crit", { role: "alert" }, dialog.failure && [icon("crit"), text(dialog.failure)]),
    h("div.row", soft(dialog.isBusy ? "Waiting for the node…" : note), h("span.end"),
      !state.needsToken && h("button", { id: "cancel", type: "button", onclick: closeDialog }, verb ? "Cancel" : "Close"),
      verb && h("button.main", { id: "confirm", disabled: !isValid }, verb)));
}
