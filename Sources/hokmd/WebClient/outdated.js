// Tells a visitor whose browser lacks what the page needs. This is no module, and has only the oldest syntax.
// The tested features are the newest that the page uses. docs/playing.md names the versions that have them.
if (!("findLast" in [] && "at" in [] && "HTMLDialogElement" in window && "ResizeObserver" in window)) {
  document.body.className = "is-outdated";
}
