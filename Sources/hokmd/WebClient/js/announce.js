// The texts that a screen reader speaks for events, and the live region that speaks them.

import { cardName, counted, digits, isolate, playerName, t } from "./i18n.js";
import { suitOf, winning } from "./rules.js";
import { discardsLeft, hasPartners, hasStandIn, isBetweenMatches, isHost, isMine, isMuted, myTeam, ordinalOf, seatAt, seatsOf, teamsOf } from "./state.js";

export const nameOf = (state, seat) =>
  seat === state.seat ? t("you") : isolate(playerName(state.seats[seat]));

/// Returns the names of the one or two players of the given teams.
export function teamPlayers(state, teams) {
  const players = teams.flatMap((team) => seatsOf(state, team)).map((seat) => state.seats[seat]);
  const [a = "", b] = players.filter(Boolean).map((player) => isolate(playerName(player)));
  return b ? t("team.a", { a, b }) : a;
}

export function teamName(state, team) {
  if (!hasPartners(state)) return nameOf(state, team);
  return state.seat === null ? teamPlayers(state, [team]) : t(team === myTeam(state) ? "us" : "them");
}

/// Returns the headline for the winner of a "hand" or a "match".
export function winnerText(state, what, winner) {
  const team = teamName(state, winner);
  if (!hasPartners(state)) return t(`${what}.won.${winner === state.seat ? "me" : "one"}`, { team });
  return state.seat === null ? t(`${what}.won`, { team }) : t(`${what}.won.${isMine(state, winner) ? "us" : "them"}`);
}

export const pointsText = ({ points, kot }) => t(kot === "none" ? `points.${points}` : `points.${kot}`);

const scoreText = (state, numbers) => teamsOf(state).map((team) => digits(numbers[team])).join(` ${t("score.to")} `);

const SENTENCES = {
  claimed: (state, { seat }) => t(seat === state.seat ? "claimed.own" : "claimed", { name: nameOf(state, seat) }),
  partners: (state, { draw }) => {
    const [hakem, partner] = draw.filter(({ card }) => card[0] === "A").map(({ seat }) => nameOf(state, seat));
    return t("aces.drawn", { hakem, partner });
  },
  seated: (state, { seat }) => t("say.seated", { name: nameOf(state, seat) }),
  left: (state, { seat }, before) => before.seats[seat]?.bot === false && t("say.left", { name: nameOf(before, seat) }),
  presence: (state, { seat, online }, before) => {
    const name = nameOf(state, seat);
    if (hasStandIn(state, seat)) return !hasStandIn(before, seat) && t(seat === state.seat ? "say.stand.in.me" : "say.stand.in", { name });
    if (seat === state.seat) return hasStandIn(before) && !isBetweenMatches(state) && t("reconnected");
    return t(online ? "say.online" : "say.offline", { name });
  },
  host: (state, { seat }) => seat !== null && t(isHost(state) ? "say.host.me" : "say.host", { name: nameOf(state, seat) }),
  moved: (state) => (hasPartners(state) && !state.spectator && state.seats[seatAt(state, 2)]
    ? t("say.partner", { name: nameOf(state, seatAt(state, 2)) }) : t("say.moved")),
  options: () => t("say.options"),
  ready: (state, { seats, starts_ms }, before) => [
    ...seats.filter((seat) => seat !== state.seat && !before.ready.includes(seat)).map((seat) => t("say.ready", { name: nameOf(state, seat) })),
    ...(starts_ms && !before.startsAt ? [t("rematch.in", { n: Math.round(starts_ms / 1000) })] : []),
  ].join(" "),
  paused: (state, { paused }) => t(paused ? "deserted" : "running"),
  no_trump: (state, { seat, call }) => t("say.no_trump", { name: nameOf(state, seat), call: t(`suit.${call}`), about: t(`call.${call}`) }),
  redeal: (state, { seat }) => t("say.redeal", { name: nameOf(state, seat) }),
  burned: (state, { card }) => `${t("stock.burned")}: ${cardName(card)}`,
  cards: (state, { cards }, before) => {
    const added = cards.filter((card) => !before.cards.includes(card));
    return added.length === 1 && t("say.drew", { card: cardName(added[0]) });
  },
  hakem: (state, { seat, draw }) => draw?.length
    ? t("say.draw", { name: nameOf(state, seat), card: cardName(draw.at(-1).card) })
    : t("say.hakem", { name: nameOf(state, seat) }),
  deal: (state, { hand }) => t("say.deal", { n: ordinalOf(state, hand) }),
  trump: (state, { seat, suit }) => t("say.trump", { name: nameOf(state, seat), suit: t(`suit.${suit}`) }),
  played: (state, { seat, card }) => t("say.played", { name: nameOf(state, seat), card: cardName(card) }),
  trick: (state, { winner, tricks }) => t("say.trick", { name: nameOf(state, winner), score: scoreText(state, tricks) }),
  hand: (state, event) =>
    t("say.hand", { result: winnerText(state, "hand", event.winner), points: pointsText(event), score: scoreText(state, event.score) }),
  match: (state, { winner, score }) => winnerText(state, "match", winner) + t("comma") + scoreText(state, score),
  said: (state, { seat, text }) => !isMuted(state, seat) && t("say.said", { name: nameOf(state, seat), text }),
  emoted: (state, { seat, emote }) => !isMuted(state, seat) && t("say.said", { name: nameOf(state, seat), text: emoteText(emote) }),
  turn: (state, { seat, action }) => {
    if (seat !== state.seat || hasStandIn(state)) return "";
    if (action === "discard") return `${t("say.turn")}. ${counted("discard", discardsLeft(state))}`;
    if (action === "draw" && state.offer) return t("say.turn.draw", { card: cardName(state.offer) });
    const best = state.trick.find((play) => play.seat === winning(state.trick, state.trump));
    if (!best) return t(action === "trump" ? "say.turn.trump" : "say.turn");
    const suit = t(`suit.${suitOf(state.trick[0].card)}`);
    return t("say.turn.trick", { suit, name: nameOf(state, best.seat), card: cardName(best.card) });
  },
};

export const EMOTES = ["hello", "bravo", "thanks", "sorry", "wow", "laugh", "hurry", "bye"];
export const emoteText = (emote) => (EMOTES.includes(emote) ? t(`emote.${emote}`) : isolate(emote));

/// Returns the text for `event`, which led from the state `before` to `state`.
export const sentence = (state, event, before) => SENTENCES[event.type]?.(state, event, before) || "";

const KEPT = 6;

/// Returns a function that speaks a text through a polite live region. Each text is a line of its
/// own, and the oldest lines are removed.
export function announcer(region) {
  return (text) => {
    if (!text) return;
    const line = document.createElement("p");
    line.textContent = text;
    region.append(line);
    while (region.childElementCount > KEPT) region.firstElementChild.remove();
  };
}
