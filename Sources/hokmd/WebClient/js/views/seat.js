// One player at the table: a picture with the countdown around it and the hakem's crown above it.

import { nameOf } from "../announce.js";
import { h, keyed, setAttribute, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { portrait, portraitOf } from "../faces/portraits.js";
import { isolate, playerName, t } from "../i18n.js";
import { hasStandIn, isMine, isMuted, isOtherPerson, placeOf, seatAt, sideOf } from "../state.js";
import { Bubble } from "./bubble.js";
import { SHORT_NAME, badgeOf, personButton, pictureAt } from "./person.js";
import { Ring } from "./ring.js";

// While the cards are drawn, the crown is hidden until the ace has been shown.
const crowned = (state, seat) => state.hakem === seat && !(state.phase === "choosing_hakem" && state.draw.length > 0);

export class SeatView {
  /// `offset` counts the seats from the player's own, in the order of play.
  constructor(app, offset) {
    this.app = app;
    this.offset = offset;
    this.ring = new Ring();
    this.face = h("div");
    this.crown = h("span", { class: "crown", role: "img", "aria-label": t("hakem"), title: t("hakem") }, icon("crown"));
    this.name = h("bdi", { class: "seat-name" });
    this.note = h("span", { class: "seat-note" });
    this.plate = h("div", { class: "plate" }, this.name, this.note);
    this.count = h("span", { class: "sr" });
    this.bubble = new Bubble();
    this.badge = h("span", { class: "bot-badge" }, portrait("robot"));
    this.slow = offset === 0 && h("span", { class: "slow-sign", role: "img", "aria-label": t("slow"), title: t("slow") }, icon("signal"));
    this.cover = h("div");
    this.element = h("div", { class: "seat", role: "group" },
      h("div", { class: "avatar" }, this.face, this.ring.element, this.crown, this.badge, this.slow, this.cover),
      this.plate, this.count, this.bubble.element);
  }

  update({ state, status, quality }) {
    const seat = seatAt(state, this.offset);
    const player = state.seats[seat];
    const place = placeOf(state, seat);
    const mine = seat === state.seat;
    // For the player's own seat, the state of the connection is more recent than the table's
    // `online`.
    const away = player && !(mine ? status.kind === "open" : player.online);
    const isReplaced = hasStandIn(state, seat);
    this.badge.toggleAttribute("hidden", !isReplaced);
    setAttribute(this.element, "class", [
      "seat", `seat-${place}`, sideOf(state, seat),
      player ? "" : "free", state.turn?.seat === seat ? "turn" : "",
      away || (isReplaced && !mine) ? "offline" : "", crowned(state, seat) ? "is-hakem" : "",
    ].filter(Boolean).join(" "));
    const { picture, label } = badgeOf(state, seat);
    keyed(this.face, [player && portraitOf(player), picture], () => player && pictureAt(state, seat));
    setText(this.name, player ? playerName(player) : t("seat.free"));
    this.name.classList.toggle("long", this.name.textContent.length > SHORT_NAME);
    const role = crowned(state, seat) ? "hakem" : !mine && isMine(state, seat) && "partner";
    const notes = isReplaced ? ["away.bot"] : away ? ["offline"] : [role, player?.bot && "bot", isMuted(state, seat) && "muted"];
    const words = notes.filter(Boolean).map((key) => t(key).toLowerCase()).join(t("separator"));
    // The line has no room for both, and the crown and the seat's place also show the role.
    setText(this.note, label && !away && !isReplaced && !isMuted(state, seat) ? isolate(label) : words);
    setAttribute(this.element, "aria-label", player ? nameOf(state, seat) : t("seat.free"));
    const cards = place === "bottom" && !state.spectator ? 0 : state.counts[seat];
    setText(this.count, cards ? t("cards.left", { n: cards }) : "");
    // The turn took half a round trip to get here, and the move needs the other half.
    this.ring.update(state.turn?.seat === seat ? state.turn : null, mine ? this.app.roundTrip : 0);
    if (this.slow) this.slow.toggleAttribute("hidden", quality === "good" || status.kind !== "open");
    this.bubble.show(isMuted(state, seat) ? null : state.said[seat]);
    keyed(this.cover, [player?.name, isOtherPerson(state, seat)], () => isOtherPerson(state, seat) && personButton(this.app, player, seat));
  }
}
