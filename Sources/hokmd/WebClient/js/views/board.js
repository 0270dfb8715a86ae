// The table of the waiting room, with a chair for each seat.

import { h, keyed } from "../dom.js";
import { medallion } from "../faces/medallion.js";
import { isolate, t } from "../i18n.js";
import { isArranged } from "../stakes.js";
import { hasPartners, isHost, isMine, isMuted, isOtherPerson, openSeats, placeOf, seatAt, sideOf } from "../state.js";
import { button } from "./controls.js";
import { badgeOf, face, nameTag } from "./person.js";

function noteOf(state, seat) {
  const player = state.seats[seat];
  if (seat === state.seat) return "you.note";
  if (openSeats(state).includes(seat)) return "seat.tap";
  if (!player) return null;
  if (!player.online) return "away";
  if (isMuted(state, seat)) return "muted";
  if (state.spectator) return null;
  return isMine(state, seat) ? "your.partner" : "opponent";
}

function chair(app, state, seat, note) {
  const player = state.seats[seat];
  const { label } = badgeOf(state, seat);
  const words = [label && isolate(label), note && t(note)].filter(Boolean).join(t("separator"));
  const onclick = note === "seat.tap" ? () => app.company.sit(seat) : isOtherPerson(state, seat) && (() => app.open("person", seat));
  return h(onclick ? "button" : "div", {
    class: `chair chair-${placeOf(state, seat)} ${sideOf(state, seat)} ${player ? "" : "free"} ${note === "away" ? "offline" : ""}`,
    data: { seat }, onclick,
  }, face(state, seat, seat === state.host && h("span", { class: "tag", text: t("host") })), nameTag(player, isArranged(state) ? "seat.expected" : "seat.free"), words && h("small", { text: words }));
}

export class Board {
  constructor(app) {
    this.app = app;
    this.baize = h("div", { class: "baize" }, medallion());
    this.chairs = [0, 1, 2, 3].map(() => h("div"));
    this.pairing = button("pairing", () => app.company.changePartners(), { look: "pairing", symbol: "swap" });
    this.element = h("div", { class: "floor" }, h("div", { class: "board" }, this.baize, this.chairs, this.pairing));
  }

  update({ state }) {
    const count = state.seats.length;
    this.baize.classList.toggle("paired", hasPartners(state));
    this.pairing.toggleAttribute("hidden", !(isHost(state) && hasPartners(state) && state.seats.filter(Boolean).length > 1));
    this.chairs.forEach((place, offset) => {
      const seat = seatAt(state, offset);
      const note = noteOf(state, seat);
      keyed(place, [count, seat, state.seats[seat], badgeOf(state, seat), note, seat === state.host], () => offset < count && chair(this.app, state, seat, note));
    });
  }
}
