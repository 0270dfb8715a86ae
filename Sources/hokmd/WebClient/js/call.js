// Calls the player whose turn it is, or who has waited for people: by the tab's title, a vibration, a sound, and a notification if
// the page is hidden. Each works only where the browser offers it.

import { t } from "./i18n.js";
import { isFramed } from "./site.js";
import { sound } from "./sound.js";
import { awaitsPeople, hasStandIn, isInMatch, isMyTurn, personCount } from "./state.js";

const VIBRATION = 80;
// Screen readers announce the remaining time once, this many seconds before the deadline.
const WARNING_SECONDS = 10;

// Browsers refuse notifications to a frame of another origin.
export const canRemind = () => !isFramed && "Notification" in globalThis && "serviceWorker" in navigator;
export const isReminding = (settings) => settings.remind && canRemind() && Notification.permission === "granted";

/// Switches "Remind me" on or off. Only this function asks for the browser's permission.
export async function setReminder(app, isWanted) {
  const isAllowed = isWanted && await Notification.requestPermission() === "granted";
  app.change("remind", isAllowed);
  if (isWanted && !isAllowed) app.toast(t("remind.blocked"), "bad");
  return isAllowed;
}

const words = (state) => t(awaitsPeople(state) ? "people.came" : hasStandIn(state) ? "stand.in" : state.turn.action === "trump" ? "call.trump" : "your.turn");

export class TurnCall {
  #model = null;
  // Identifies the player's current turn, so that a reconnect does not call twice.
  #key = null;
  #turn = null;
  #warning = null;
  // The room whose notification is shown, or null.
  #notified = null;
  #notifications = Promise.resolve();

  constructor(announce) {
    this.announce = announce;
    document.addEventListener("visibilitychange", () => document.hidden || this.#withdraw());
  }

  update(model) {
    this.#model = model;
    const { state } = model;
    const isAwaited = model.screen === "table" && state.seat !== null && !model.quick && awaitsPeople(state) && personCount(state) > 1;
    const isMine = isAwaited || (isInMatch(model) && (isMyTurn(state) || hasStandIn(state)));
    const title = isMine ? `● ${words(state)} – ${t("title")}` : t("title");
    if (document.title !== title) document.title = title;
    // An absent player is called once, and not for each turn of the bot.
    const turn = hasStandIn(state) ? null : state.turn;
    const key = isMine ? [state.room, turn?.hand, turn?.action, turn?.ply].join() : null;
    this.#warnOf(isMine && !model.early ? turn : null);
    if (key === this.#key) return;
    this.#key = key;
    this.#withdraw();
    if (isMine && !model.early) this.#call();
  }

  #call() {
    const { state, settings } = this.#model;
    // Browsers refuse to vibrate before the first tap.
    if (settings.vibration && navigator.userActivation?.hasBeenActive !== false) navigator.vibrate?.(VIBRATION);
    if (settings.sound) sound({ type: "call" });
    if (document.hidden && isReminding({ remind: settings.remind || awaitsPeople(state) })) this.#notify(state);
  }

  // A turn's countdown can stop, and continue with another deadline.
  #warnOf(turn) {
    if (turn === this.#turn) return;
    this.#turn = turn;
    clearTimeout(this.#warning);
    if (!turn || turn.left !== undefined) return;
    const delay = (turn.endsAt ?? 0) - Date.now() - WARNING_SECONDS * 1000;
    if (delay > 0) this.#warning = setTimeout(() => this.announce(t("say.time", { n: WARNING_SECONDS })), delay);
  }

  #notify(state) {
    this.#notified = state.room;
    this.#withWorker((worker) => worker.showNotification(words(state), {
      body: t("title"), tag: state.room, renotify: true, icon: document.querySelector("[rel=apple-touch-icon]").href,
    }));
  }

  #withdraw() {
    const tag = this.#notified;
    if (tag === null) return;
    this.#notified = null;
    this.#withWorker(async (worker) => (await worker.getNotifications({ tag })).forEach((shown) => shown.close()));
  }

  // Phones show notifications only through a service worker. The steps run in order, so that closing
  // one turn's notification cannot close the next.
  #withWorker(step) {
    this.#notifications = this.#notifications.then(() => navigator.serviceWorker.ready).then(step).catch(() => {});
  }
}
