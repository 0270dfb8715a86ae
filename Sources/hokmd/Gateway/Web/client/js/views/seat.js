// One player at the table: a picture with the countdown around it and the hakem's crown above it.

import { emoteText, nameOf } from "../announce.js";
import { h, keyed, setAttribute, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { portrait, portraitsOf } from "../faces/portraits.js";
import { playerName, t } from "../i18n.js";
import { isMine, placeOf, sideOf } from "../state.js";
import { Ring } from "./ring.js";

const BUBBLE_LASTS = 5000;
// A name with more letters is set in smaller type.
const SHORT_NAME = 8;

// While the cards are drawn, the crown is hidden until the ace has been shown.
const crowned = (state, seat) => state.hakem === seat && state.phase !== "waiting"
  && !(state.phase === "choosing_hakem" && state.draw.length > 0);

export class SeatView {
  /// `offset` counts the seats from the player's own, in the order of play.
  constructor(offset) {
    this.offset = offset;
    this.ring = new Ring();
    this.face = h("div");
    this.crown = h("span", { class: "crown", role: "img", "aria-label": t("hakem"), title: t("hakem") }, icon("crown"));
    this.name = h("bdi", { class: "seat-name" });
    this.note = h("span", { class: "seat-note" });
    this.plate = h("div", { class: "plate" }, this.name, this.note);
    this.count = h("span", { class: "sr" });
    this.bubble = h("div", { class: "bubble", "aria-hidden": "true" });
    this.element = h("div", { class: "seat", role: "group" },
      h("div", { class: "avatar" }, this.face, this.ring.element, this.crown),
      this.plate, this.count, this.bubble);
  }

  update({ state, status }) {
    const seat = ((state.seat ?? 0) + this.offset) % 4;
    const player = state.seats[seat];
    const place = placeOf(state, seat);
    const mine = seat === state.seat;
    // For the player's own seat, the state of the connection is more recent than the table's
    // `online`.
    const away = player && !(mine ? status.kind === "open" : player.online);
    setAttribute(this.element, "class", [
      "seat", `seat-${place}`, sideOf(state, seat),
      player ? "" : "free", state.turn?.seat === seat ? "turn" : "",
      away ? "offline" : "", crowned(state, seat) ? "is-hakem" : "",
    ].filter(Boolean).join(" "));
    const face = portraitsOf(state.seats)[seat];
    keyed(this.face, [face], () => face && portrait(face));
    setText(this.name, player ? playerName(player) : t("seat.free"));
    this.name.classList.toggle("long", this.name.textContent.length > SHORT_NAME);
    const role = crowned(state, seat) ? "hakem" : !mine && isMine(state, seat) && "partner";
    const notes = away ? ["offline"] : [role, player?.bot && "bot"];
    setText(this.note, notes.filter(Boolean).map((key) => t(key).toLowerCase()).join(" · "));
    setAttribute(this.element, "aria-label", player ? nameOf(state, seat) : t("seat.free"));
    const cards = place === "bottom" && !state.spectator ? 0 : state.counts[seat];
    setText(this.count, cards ? t("cards.left", { n: cards }) : "");
    this.ring.update(state.turn?.seat === seat ? state.turn : null);
    this.#bubble(state.said[seat]);
  }

  #bubble(line) {
    if (!line || line === this.line) return;
    this.line = line;
    if (Date.now() - line.at > BUBBLE_LASTS) return;
    setText(this.bubble, line.emote ? emoteText(line.emote) : line.text);
    setAttribute(this.bubble, "dir", "auto");
    this.bubble.classList.toggle("emote", Boolean(line.emote));
    this.bubble.classList.add("open");
    clearTimeout(this.bubbleTimer);
    this.bubbleTimer = setTimeout(() => this.bubble.classList.remove("open"), BUBBLE_LASTS);
  }
}
