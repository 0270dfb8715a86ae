// The replay of a finished match: one trick at a time, with the cards of all players open. The model's
// `subject` is `{ replay, step }`, and has the `file` if the match is a saved one.

import { nameOf, pointsText, teamName, winnerText } from "../announce.js";
import { h } from "../dom.js";
import { picture, suitSign } from "../faces/deck.js";
import { icon } from "../faces/icons.js";
import { cardName, digits, errorText, t } from "../i18n.js";
import { asInHand } from "../lineup.js";
import { replayOf } from "../replay.js";
import { sortHand } from "../rules.js";
import { asPlayed, ordinalOf, seatAt, sideOf, teamsOf } from "../state.js";
import { button } from "./controls.js";
import { face, nameTag } from "./person.js";
import { saveReplayControl } from "./saved.js";

const tableOf = (state, { seats, hand }) => ({ ...(state.match ? asInHand(asPlayed(state), hand) : state), seats });
// A file can be made up as a whole, so its check shows less than that of a match that the page saw.
const verdictOf = ({ isFair }, file) => t(file ? (isFair ? "file.fair" : "file.unfair") : isFair ? "verified" : "verify.failed");
/** Returns the state of the match that is replayed. A file may be another player's, so all players have their names. */
const replayedState = (state, file) => (file ? { seat: null, hands: file.replays } : state);

function caption(table, { steps, result, hakem }, step) {
  if (step === 0) return t("replay.lead", { name: nameOf(table, hakem) });
  if (step === steps.length - 1) return winnerText(table, "hand", result.winner) + t("comma") + pointsText(result);
  return teamsOf(table).map((team) => `${teamName(table, team)} ${digits(steps[step].tricks[team])}`).join(t("separator"));
}

/// Requests the record of a hand and shows its deal.
export async function openReplay(app, hand) {
  const { panel } = app.model;
  if (app.model.state.hands.length === 0) return app.toast(t("file.empty"));
  const record = await app.send({ type: "replay", hand });
  const { state } = app.model;
  if (app.model.panel !== panel || state.phase !== "over") return;
  if (record.type === "error") return app.toast(errorText(record), "bad");
  const { seats } = asInHand({ ...state, seats: record.seats }, hand);
  showDeal(app, state, replayOf({ ...record, seats }, state.hands.find((seen) => seen.hand === hand)));
}

function showDeal(app, state, replay, file) {
  app.open("replay", { file, replay, step: 0 });
  app.announce(`${t("hand.number", { n: ordinalOf(state, replay.hand) })}. ${verdictOf(replay, file)}`);
}

function changeHand(app, by) {
  const { subject } = app.model;
  const state = replayedState(app.model.state, subject.file);
  const next = state.hands[ordinalOf(state, subject.replay.hand) - 1 + by];
  if (next && subject.file) showDeal(app, state, next, subject.file);
  else if (next) openReplay(app, next.hand);
}

function changeTrick(app, by) {
  const { file, replay } = app.model.subject;
  const step = app.model.subject.step + by;
  if (step === replay.steps.length) changeHand(app, 1);
  if (!replay.steps[step]) return;
  app.open("replay", { file, replay, step });
  const table = tableOf(replayedState(app.model.state, file), replay);
  const plays = replay.steps[step].trick.map(({ seat, card }) => t("say.played", { name: nameOf(table, seat), card: cardName(card) }));
  app.announce([...plays, caption(table, replay, step)].join(". "));
}

/// The arrows to the sides change the trick, Page Up and Page Down the hand.
export function replayKey(app, event) {
  const right = document.dir === "rtl" ? -1 : 1;
  const [change, by] = {
    ArrowRight: [changeTrick, right], ArrowLeft: [changeTrick, -right], PageDown: [changeHand, 1], PageUp: [changeHand, -1],
  }[event.key] ?? [];
  if (!change || event.altKey) return;
  event.preventDefault();
  change(app, by);
}

function stepper(what, label, change, isFirst, isLast) {
  const arrow = (way, by, isEnd) => button(`${way}.${what}`, () => change(by), {
    look: `button arrow ${way}`, symbol: "next", text: null, "aria-label": t(`${way}.${what}`), "aria-disabled": isEnd && "true",
    "data-first": what === "trick" && by > 0,
  });
  return h("div", { class: `stepper of-${what}` }, arrow("previous", -1, isFirst), h("p", {}, label), arrow("next", 1, isLast));
}

function playerRow(table, { steps, trump, hakem }, step, seat) {
  const { held, trick, winner } = steps[step];
  const card = trick.find((play) => play.seat === seat)?.card;
  const cards = sortHand(steps[0].held[seat], trump).filter((one) => held[seat].includes(one));
  const notes = [seat === hakem && "hakem", seat === trick[0]?.seat && "replay.led", seat === winner && "replay.took"];
  return h("li", { class: sideOf(table, seat), data: { seat } },
    h("p", {}, face(table, seat), nameTag(table.seats[seat]),
      h("small", { text: notes.filter(Boolean).map((key) => t(key).toLowerCase()).join(t("separator")) })),
    h("div", { class: `replay-play ${seat === winner ? "best" : ""}` },
      card ? [picture(card), h("span", { class: "sr", text: cardName(card) })] : h("div", { class: "card vacant" })),
    h("div", { class: "open-hand", role: "img", "aria-label": [t("cards.left", { n: cards.length }), ...cards.map((one) => cardName(one))].join(t("comma")) },
      cards.map(picture)));
}

export function replayView(app, live, { file, replay, step }) {
  const state = replayedState(live, file);
  const { trump, steps, isFair } = replay;
  const hand = ordinalOf(state, replay.hand), hands = state.hands.length;
  const table = tableOf(state, replay);
  const tricks = steps.length - 1;
  const verdict = isFair ? "fair" : "unfair";
  return h("div", { class: "replay" },
    stepper("hand", [h("b", { text: t("replay.hand", { n: hand, all: hands }) }), h("small", {}, `${t("trump")}: ${t(`suit.${trump}`)}`, suitSign(trump))],
      (by) => changeHand(app, by), hand === 1, hand === hands),
    h("ul", { class: "replay-players" }, table.seats.map((_, offset) => playerRow(table, replay, step, seatAt(table, offset)))),
    stepper("trick", [h("b", { text: t(step ? "replay.trick" : "replay.deal", { n: step, all: tricks }) }), h("small", { text: caption(table, replay, step) })],
      (by) => changeTrick(app, by), step === 0, step === tricks && hand === hands),
    h("div", { class: "replay-foot" },
      h("p", { class: `verdict ${verdict}` }, icon(verdict), " ", verdictOf(replay, file)), !file && saveReplayControl(app)));
}
