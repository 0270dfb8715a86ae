// Lets a player drag a card from the hand onto the table.

// In pixels. A shorter movement is a tap.
const DRAG_MIN = 24;

/**
 * @param {HTMLElement} hand
 * @param {(card: string) => void} drop is called for a card that is released above the hand
 */
export function allowDrag(hand, drop) {
  /** @type {?{held: HTMLElement, pointer: number, x: number, y: number}} */
  let grip = null;
  let isDragged = false;
  const release = () => {
    grip?.held.classList.remove("dragged");
    grip?.held.style.removeProperty("translate");
    grip = null;
  };
  hand.addEventListener("pointerdown", ({ target, pointerId, button, clientX, clientY }) => {
    const held = /** @type {Element} */ (target).closest(".held");
    release();
    isDragged = false;
    if (held instanceof HTMLElement && button === 0) grip = { held, pointer: pointerId, x: clientX, y: clientY };
  });
  hand.addEventListener("pointermove", ({ pointerId, buttons, clientX, clientY }) => {
    if (grip?.pointer !== pointerId) return;
    if (buttons === 0) return release();
    const [x, y] = [clientX - grip.x, clientY - grip.y];
    // Without the capture, a mouse that leaves the hand sends it no further event.
    if (y < -DRAG_MIN / 4 || isDragged) grip.held.setPointerCapture(pointerId);
    isDragged ||= Math.hypot(x, y) >= DRAG_MIN;
    if (!isDragged) return;
    grip.held.classList.add("dragged");
    grip.held.style.translate = `${x}px ${y}px`;
  });
  hand.addEventListener("pointerup", ({ pointerId, clientY }) => {
    if (grip?.pointer !== pointerId) return;
    const card = isDragged && clientY < hand.getBoundingClientRect().top - DRAG_MIN && grip.held.isConnected && grip.held.dataset.card;
    release();
    if (card) drop(card);
  });
  hand.addEventListener("pointercancel", release);
  // A mouse clicks at the end of a drag, wherever that is. A key clicks without a pointer.
  hand.addEventListener("click", (event) => isDragged && event.detail > 0 && event.stopPropagation(), { capture: true });
}
