// One player at the table: a tile with the first letter of the name, the turn's clock around it,
// and the hakem's crown above it.

import { emoteText, nameOf } from "../announce.js";
import { h, keyed, setAttribute, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { picture } from "../faces/deck.js";
import { playerName, t } from "../i18n.js";
import { teamOf } from "../rules.js";
import { isMine, placeOf } from "../state.js";
import { Ring } from "./ring.js";

const BUBBLE_LASTS = 5000;

// While the cards are drawn, the crown is hidden until the ace has been shown.
const crowned = (state, seat) => state.hakem === seat && state.phase !== "waiting"
  && !(state.phase === "choosing_hakem" && state.draw.length > 0);

export class SeatView {
  constructor(app, seat) {
    this.app = app;
    this.seat = seat;
    this.ring = new Ring();
    this.letter = h("span", { class: "letter", "aria-hidden": "true" });
    this.crown = h("span", { class: "crown", role: "img", "aria-label": t("hakem"), title: t("hakem") }, icon("crown"));
    this.name = h("span", { class: "seat-name" });
    this.note = h("span", { class: "seat-note" });
    this.fan = h("span", { class: "fan", "aria-hidden": "true" });
    this.count = h("span", { class: "sr" });
    this.bubble = h("div", { class: "bubble", "aria-hidden": "true" });
    this.element = h("div", { class: "seat", role: "group" },
      h("div", { class: "avatar" }, this.ring.element, this.letter, this.crown),
      h("div", { class: "plate" }, this.name, this.note), this.fan, this.count, this.bubble);
  }

  update({ state, status }) {
    const { seat } = this;
    const player = state.seats[seat];
    const place = placeOf(state, seat);
    const mine = seat === state.seat;
    // For the player's own seat, the state of the connection is more recent than the table's
    // `online`.
    const away = player && !(mine ? status.kind === "open" : player.online);
    setAttribute(this.element, "class", [
      "seat", `seat-${place}`, `team-${isMine(state, seat) || (state.spectator && teamOf(seat) === 0) ? "ours" : "theirs"}`,
      player ? "" : "free", state.turn?.seat === seat ? "turn" : "",
      away ? "offline" : "", crowned(state, seat) ? "is-hakem" : "",
    ].filter(Boolean).join(" "));
    setText(this.letter, player ? [...playerName(player).trim()][0]?.toUpperCase() ?? "" : "+");
    setText(this.name, player ? playerName(player) : t("seat.free"));
    setAttribute(this.name, "dir", "auto");
    setText(this.note, player ? [mine && t("you"), player.bot && t("bot"), away && t("offline")].filter(Boolean).join(" · ") : "");
    setAttribute(this.element, "aria-label", player ? nameOf(state, seat) : t("seat.free"));
    const cards = place === "bottom" && !state.spectator ? 0 : state.counts[seat];
    setText(this.count, cards ? t("cards.left", { n: cards }) : "");
    keyed(this.fan, String(cards), () => Array.from({ length: cards }, () => picture(null)));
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
