// A player's name and picture, and the dialog that a tap on another person opens.

import { h } from "../dom.js";
import { icon } from "../faces/icons.js";
import { portrait, portraitOf } from "../faces/portraits.js";
import { isolate, playerName, t } from "../i18n.js";
import { isBetweenMatches, isHost, placeOf } from "../state.js";
import { item } from "./controls.js";

/// A name with more letters is set in smaller type.
export const SHORT_NAME = 8;

export function nameTag(player, empty = "seat.free") {
  const text = player ? playerName(player) : t(empty);
  return h("bdi", { class: `seat-name ${text.length > SHORT_NAME ? "long" : ""}`, text });
}

/** Returns the picture and the label that a site has given the user on this seat. */
export const badgeOf = ({ seats, badges }, seat) => (seats[seat]?.bot === false && badges?.[seat]) || {};

/** Returns the picture of a seat's player. The drawn one stands in for a site's picture that does not load. */
export function pictureAt(state, seat) {
  const drawn = portrait(portraitOf(state.seats[seat]));
  const src = badgeOf(state, seat).picture;
  return src ? h("img", { class: "portrait photo", src, alt: "", onerror: ({ target }) => target.replaceWith(drawn) }) : drawn;
}

export const face = (state, seat, ...marks) =>
  h("span", { class: "face" }, state.seats[seat] ? pictureAt(state, seat) : icon(state.terms ? "people" : "plus"), marks);

/// Returns an invisible button that covers a person's picture.
export const personButton = (app, player, seat) => h("button", {
  class: "cover", type: "button", "aria-label": t("person.more", { name: isolate(player.name) }), "aria-haspopup": "dialog",
  data: { action: "person", seat }, onclick: () => app.open("person", seat),
});

export function personView(app, state, seat) {
  const { company } = app;
  const person = state.people[seat];
  const closing = (act) => () => {
    app.open(null);
    act();
  };
  const swapText = (player, other) => {
    if (!player) return t(`swap.${placeOf(state, other)}`);
    return other === state.seat ? t("swap.me") : t("swap", { name: isolate(playerName(player)) });
  };
  const arranges = isHost(state) && isBetweenMatches(state);
  const isMuted = state.muted.includes(person);
  return h("div", { class: "items" },
    arranges && state.seats.map((player, other) => other !== seat &&
      item("swap", "swap", closing(() => company.swap(seat, other)), { text: swapText(player, other), "data-seat": other })),
    item(isMuted ? "unmute" : "mute", isMuted ? "sound" : "muted", closing(() => company.toggleMute(person))),
    item("report", "flag", () => app.open("report", typeof person === "number" ? { person } : { seat })),
    arranges && item("remove", "leave", () => app.open("remove", seat)));
}
