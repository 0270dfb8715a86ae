// Helpers that build and update the page. Text from the server is only ever inserted as text, never
// as markup.

const SVG = "http://www.w3.org/2000/svg";

function put(element, properties, children) {
  for (const [name, value] of Object.entries(properties ?? {})) {
    if (value === null || value === undefined || value === false) continue;
    if (name === "class") element.setAttribute("class", value);
    else if (name === "text") element.textContent = value;
    else if (name === "data") Object.assign(element.dataset, value);
    else if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
    else element.setAttribute(name, value === true ? "" : String(value));
  }
  for (const child of children.flat()) {
    if (child === null || child === undefined || child === false) continue;
    element.append(child);
  }
  return element;
}

/// Creates an HTML element: h("button", { class, text, data, onclick, … }, …children).
export const h = (tag, properties, ...children) =>
  put(document.createElement(tag), properties, children);

/// Creates an SVG element in the same way.
export const s = (tag, properties, ...children) =>
  put(document.createElementNS(SVG, tag), properties, children);

/// Sets a text, attribute or class only if it has changed, because an update without a change could
/// disturb screen readers and animations.
export function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

export function setAttribute(element, name, value) {
  if (value === null || value === false) element.removeAttribute(name);
  else if (element.getAttribute(name) !== String(value)) element.setAttribute(name, String(value));
}

/// Rebuilds the children of `element` if `key` has changed since the last call. The focus moves to the
/// new control in the same place, if it has the same action.
export function keyed(element, key, build) {
  const text = typeof key === "string" ? key : JSON.stringify(key);
  if (element.__key === text) return false;
  element.__key = text;
  const active = document.activeElement;
  const controls = () => [...element.querySelectorAll("button, input, h1")];
  const index = element.contains(active) ? controls().indexOf(active) : -1;
  element.replaceChildren(...[build()].flat().filter(Boolean));
  const next = index >= 0 && controls()[index];
  if (next && next.dataset.action === active.dataset.action) next.focus({ preventScroll: true });
  return true;
}

/// Restarts the CSS animation that belongs to a class name.
export function animate(element, name) {
  element.classList.remove(name);
  void element.getBoundingClientRect();
  element.classList.add(name);
}

export const prefersStill = () => matchMedia("(prefers-reduced-motion: reduce)").matches;

/// Whether a text field has the keyboard focus.
export const isTyping = () => document.activeElement?.matches("input, textarea") ?? false;

/// Whether the focus is in the hand or nowhere, so that a turn may move it.
export const isFocusFree = () => document.activeElement?.matches("body, .held") ?? true;
