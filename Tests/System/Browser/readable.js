// Checks that the current screen can be read and used. This is the body of a function that returns findings.
// It measures everything that is painted, so a new control needs no entry here.

const PROTECTED = ".cloth .played, .slot, .center-card, .held .card, .score-side, .trump-badge, .finals, .room-code b";
const IGNORED = ".sr, .spoken, .backdrop, .medallion, .flight, .ring, svg *, input[type=radio]";
// These lie on a player's name or picture for a moment.
const PASSING = ".bubble, .toast, .banner";
// In pixels. The rank of a narrower card is less than 9 px high.
const CARD_WIDTH_MIN = 40;
// A word with at most so many letters must fit into one line.
const SHORT_WORD = 9;
const TOLERANCE = 1.5;

/** @typedef {{left: number, top: number, right: number, bottom: number}} Box */
/** @typedef {{element: Element, box: Box}} Piece */

const findings = new Set();
const viewport = { left: 0, top: 0, right: document.documentElement.clientWidth, bottom: document.documentElement.clientHeight };
// A panel that the player opened may cover the table, so only its content is checked.
const scope = document.querySelector("dialog[open], .chat[data-open]") ?? document.getElementById("app");
const shown = [...scope.querySelectorAll("*")].filter((element) => !element.closest(IGNORED)
  && element.checkVisibility({ visibilityProperty: true }) && getComputedStyle(element).clipPath === "none");

/** @type {(element: Element) => string} */
const label = (element) => (element.classList[0] ? `.${element.classList[0]}` : `${label(element.parentElement)} ${element.localName}`);
/** @type {(element: Element) => Piece} */
const piece = (element) => ({ element, box: element.getBoundingClientRect() });
/** @type {(css: string) => Piece[]} */
const pieces = (css) => shown.filter((element) => element.matches(css)).map(piece);
/** @type {(a: Box, b: Box) => Box} */
const common = (a, b) => ({
  left: Math.max(a.left, b.left), top: Math.max(a.top, b.top), right: Math.min(a.right, b.right), bottom: Math.min(a.bottom, b.bottom),
});
/** @type {(box: Box) => boolean} */
const hasArea = (box) => box.right - box.left > TOLERANCE && box.bottom - box.top > TOLERANCE;
/** @type {(inner: Box, outer: Box, axis: string) => boolean} */
const exceeds = (inner, outer, axis) => TOLERANCE < (axis === "X"
  ? Math.max(outer.left - inner.left, inner.right - outer.right) : Math.max(outer.top - inner.top, inner.bottom - outer.bottom));

/** Returns the lines of an element's own text, without the font's leading. @type {(element: Element) => Piece[]} */
const textLines = (element) => [...element.childNodes].filter((node) => node.data?.trim()).flatMap((node) => {
  const range = new Range();
  range.selectNode(node);
  const half = 0.4 * parseFloat(getComputedStyle(element).fontSize);
  return [...range.getClientRects()].map(({ left, right, top, bottom }) =>
    ({ element, box: { left, right, top: (top + bottom) / 2 - half, bottom: (top + bottom) / 2 + half } }));
});

const clippers = [scope, ...shown].filter((element) => getComputedStyle(element).overflow !== "visible").reverse().map(piece);
/** Returns the ancestors that clip an element, innermost first. @type {(element: Element) => Piece[]} */
const clippersOf = (element) => clippers.filter((clipper) => clipper.element.contains(element));
const foot = scope.matches("dialog") && shown.find((element) => getComputedStyle(element).position === "sticky");
/** What comes before a dialog's main buttons scrolls beneath them. @type {(element: Element) => Box} */
const areaFor = (element) => (foot && foot.compareDocumentPosition(element) === Node.DOCUMENT_POSITION_PRECEDING
  ? { left: -Infinity, top: -Infinity, right: Infinity, bottom: foot.getBoundingClientRect().top } : null);
/** @type {(whole: Piece) => Piece} */
const visiblePart = ({ element, box }) =>
  ({ element, box: [...clippersOf(element).map((clipper) => clipper.box), areaFor(element) ?? box].reduce(common, box) });

/**
 * Whether a part is lost: no ellipsis marks the cut, and scrolling down does not show it.
 * @type {(whole: Piece, axis: string) => boolean}
 */
const isCut = ({ element, box }, axis) => {
  for (const clipper of clippersOf(element)) {
    const style = getComputedStyle(clipper.element);
    if (style.textOverflow === "ellipsis" || style.webkitLineClamp !== "none" || clipper.element.matches(".emotes")) return false;
    if (axis === "Y" && style.overflowY === "auto") return box.top + clipper.element.scrollTop < clipper.box.top - TOLERANCE;
    if (exceeds(box, clipper.box, axis)) return true;
  }
  return (axis === "X" || scope.id !== "app") && exceeds(box, viewport, axis);
};

/** @type {(some: Piece[], others: Piece[], verb: string) => void} */
const keepApart = (some, others, verb) => {
  for (const [index, one] of some.entries()) {
    for (const other of some === others ? others.slice(index + 1) : others) {
      if (!hasArea(common(one.box, other.box)) || one.element.contains(other.element) || other.element.contains(one.element)) continue;
      findings.add(`${label(one.element)} ${verb} ${label(other.element.closest(".held") ?? other.element)}`);
    }
  }
};

const texts = shown.flatMap(textLines);
const controls = pieces("button:not(.held, .cover, .chair), input, a");
const guarded = pieces(PROTECTED);
const surfaces = shown.filter((element) => {
  const style = getComputedStyle(element);
  return element.matches("svg, img, button") || style.backgroundImage !== "none" || style.backgroundColor !== "rgba(0, 0, 0, 0)";
}).map(piece);

keepApart([...surfaces, ...texts].filter(({ element }) => !element.closest(".held")).map(visiblePart), guarded.map(visiblePart), "covers");
const lasting = texts.filter(({ element }) => !element.closest(`${PASSING}, .of-trick`));
for (const group of [pieces(".avatar, .chair .face, .readiness .face"), pieces(".bubble"), controls, lasting]) {
  const parts = group.map(visiblePart);
  keepApart(parts, parts, "overlaps");
}
keepApart(pieces(".bubble, :is(.banner, .toast-text):not(.long)"), controls.filter(({ element }) => element.closest(".table")), "covers");

for (const whole of [...texts, ...controls, ...guarded, ...pieces(".bubble")]) {
  if (isCut(whole, "X") || isCut(whole, "Y")) findings.add(`${label(whole.element)} is cut off`);
}
for (const { element, box } of texts.map(visiblePart)) {
  const frame = element.closest("button:not(.chair), .choice label, .hint, .room-code");
  if (frame && hasArea(box) && ["X", "Y"].some((axis) => exceeds(box, piece(frame).box, axis))) findings.add(`text spills out of ${label(frame)}`);
}
for (const element of new Set(lasting.map((line) => line.element))) {
  const words = element.textContent.trim().split(/[\s-]+/);
  const rows = new Set(lasting.filter((line) => line.element === element).map(({ box }) => Math.round(box.top))).size;
  if (rows > words.length && words.every((word) => word.length <= SHORT_WORD)) findings.add(`a word of ${label(element)} is broken`);
}
for (const { box } of pieces(".cloth .played, .slot")) {
  if (box.right - box.left < CARD_WIDTH_MIN) findings.add(`the trick's cards are ${Math.round(box.right - box.left)} px wide`);
}
for (const { element, box } of pieces(".score-side, .trump-badge")) {
  if (exceeds(box, viewport, "Y")) findings.add(`${label(element)} needs scrolling`);
}
for (const { element } of pieces(".room-code b")) if (textLines(element).length > 1) findings.add("the room code has two lines");
return [...findings];
