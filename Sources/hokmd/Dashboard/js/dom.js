// Panels describe elements with `h`, and `patch` makes the document match the description. Elements
// are kept, so an update disturbs neither focus nor selection. No string is ever parsed as markup.

const TEXT_LENGTH_MAX = 200;
const SVG_NAMESPACE = document.getElementById("icons").namespaceURI;

class Description {
  constructor(tag, attributes, children) {
    Object.assign(this, { tag, attributes, children });
  }
}

const flatten = (children) => [children].flat(Infinity).filter((child) => child || child === 0);

/// Describes an element: h("td.soft", { colspan: 2 }, …children). The attributes are optional.
/// `key` or `id` identifies an element whose position among its siblings can change.
export function h(selector, ...children) {
  const [tag, ...classes] = selector.split(".");
  const attributes = children[0]?.constructor === Object ? children.shift() : {};
  const names = flatten([classes, attributes.class]).join(" ");
  return new Description(tag, { ...attributes, class: names || null }, flatten(children));
}

export function cut(value) {
  const letters = [...String(value ?? "")];
  return letters.length > TEXT_LENGTH_MAX ? letters.slice(0, TEXT_LENGTH_MAX - 1).join("") + "…" : letters.join("");
}

/// Text from a node. <bdi> keeps right-to-left text from reordering the sentence around it.
export const text = (value) => h("bdi", cut(value));

/// The parts that are present, with a separator between them.
export const joined = (parts, separator = " · ") =>
  parts.filter(Boolean).map((part, index) => [index > 0 && separator, part]);

export function patch(parent, children) {
  const counts = new Map();
  const wanted = new Map(flatten(children).map((child) => {
    const kind = child instanceof Description ? `${child.tag} ${child.attributes.key ?? child.attributes.id}` : "";
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
    return [`${kind} ${counts.get(kind)}`, child];
  }));
  const kept = new Map();
  for (const node of [...parent.childNodes]) {
    if (wanted.has(node.identity)) kept.set(node.identity, node);
    else node.remove();
  }
  let next = parent.firstChild;
  for (const [identity, child] of wanted) {
    const node = kept.get(identity) ?? Object.assign(createNode(child, parent), { identity });
    if (child instanceof Description) {
      setAttributes(node, child.attributes);
      patch(node, child.children);
    } else if (node.textContent !== String(child)) {
      node.textContent = child;
    }
    if (node === next) next = node.nextSibling;
    else parent.insertBefore(node, next);
  }
}

function createNode(child, parent) {
  if (!(child instanceof Description)) return document.createTextNode("");
  return document.createElementNS(child.tag === "svg" ? SVG_NAMESPACE : parent.namespaceURI, child.tag);
}

function setAttributes(element, attributes) {
  const before = element.described ?? {};
  element.described = attributes;
  for (const name of Object.keys({ ...before, ...attributes })) {
    const value = attributes[name] ?? false;
    if (name === "key" || attributes[name] === before[name]) continue;
    if (name.startsWith("on")) element[name] = value || null;
    // The Content-Security-Policy forbids the attribute, and allows the CSSOM.
    else if (name === "style") element.style.cssText = value || "";
    else if (value === false || (typeof value === "number" && !Number.isFinite(value))) element.removeAttribute(name);
    else element.setAttribute(name, value === true ? "" : value);
  }
}
