// What covers what it should not at a table, and what the window cuts off. The body of a function that
// returns findings; empty means all is well.

const findings = [];
const part = (name, element) => ({ name, element, seat: element.closest(".seat"), box: element.getBoundingClientRect() });
const isShown = ({ box }) => box.width > 0 && box.height > 0;
const meet = ({ box: a }, { box: b }) =>
  Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;

// Any player may be the hakem: there is room for everybody's crown.
const seats = [...document.querySelectorAll(".seat")];
const plain = seats.filter((seat) => !seat.classList.contains("is-hakem"));
for (const seat of plain) seat.classList.add("is-hakem");

const parts = [".bar", ".bar button", ".score-side", ".trump-badge", ".last-tool", ".prompt", ".hand", ".cloth .played", ".slot", ".center-card",
  ".own-line > .button", ".watcher", ".hint", ".hint p", ".stage-head > :not(.bubble, .messages)", ".chair > *", ".pairing", ".desk", ".desk button", ".winners", ".match-title", ".finals", ".story"]
  .flatMap((css) => [...document.querySelectorAll(css)].map((element) => part(css, element)));
for (const seat of seats) {
  const place = /seat-(\w+)/.exec(seat.className)[1];
  for (const css of [".avatar", ".crown", ".plate"]) parts.push(part(`${place} ${css}`, seat.querySelector(css)));
}
const shown = parts.filter(isShown);
shown.forEach((one, i) => {
  for (const other of shown.slice(i + 1)) {
    const together = (one.seat !== null && one.seat === other.seat) || one.element.contains(other.element) || other.element.contains(one.element);
    if (!together && meet(one, other)) findings.push(`${one.name} and ${other.name} overlap`);
  }
});

const pieces = [...document.querySelectorAll(".held, .center-card, .dialog[open], .chat, .table button, .desk p")];
for (const { name, box } of [...shown, ...pieces.map((element) => part(element.className, element)).filter(isShown)]) {
  if (box.left < -1 || box.top < -1 || box.right > innerWidth + 1 || box.bottom > innerHeight + 1) findings.push(`${name} is cut off`);
}

for (const seat of plain) seat.classList.remove("is-hakem");
return [...new Set(findings)];
