// Creates the parts of the page and connects them.

import { announcer } from "./announce.js";
import { App } from "./app.js";
import { Attention } from "./attention.js";
import { ScreenLock } from "./awake.js";
import { TurnCall } from "./call.js";
import { h } from "./dom.js";
import { installDeck } from "./faces/deck.js";
import { installPersianZero } from "./faces/zero.js";
import { setLanguage, t } from "./i18n.js";
import { listen } from "./keys.js";
import { withPendingMove } from "./moves.js";
import { TableNews } from "./news.js";
import { unlockSound } from "./sound.js";
import { hasStake } from "./stakes.js";
import { isInMatch } from "./state.js";
import { Taps } from "./taps.js";
import { Root } from "./views/root.js";

if (document.body.className === "is-outdated") throw new Error("this browser is too old for the page");

const region = h("div", { class: "spoken", role: "log", "aria-live": "polite", "aria-relevant": "additions" });
const place = document.getElementById("app");
let root = null;
let language = null;

const app = new App({ announce: announcer(region), render });
const call = new TurnCall(app.announce);
const tableNews = new TableNews(app);
const screenLock = new ScreenLock();
const taps = new Taps();
const attention = new Attention(app);

function render(model) {
  const { settings } = model;
  if (settings.language !== language) {
    language = settings.language;
    setLanguage(language);
    root?.remove();
    root = new Root(app, region);
    place.replaceChildren(root.element);
  }
  document.documentElement.dataset.theme = settings.theme;
  document.documentElement.dataset.deck = settings.deck;
  const shown = withPendingMove(model);
  root.update(shown);
  taps.update(model);
  call.update(shown);
  tableNews.update(model);
  attention.update();
  app.company.update(model);
  app.account.update(model);
  app.recorder.update(model);
  const awaitsDeal = model.screen === "table" && hasStake(model.state) && model.state.phase === "waiting";
  screenLock.update(isInMatch(model) || model.screen === "queue" || awaitsDeal);
}

installDeck(document.body);
installPersianZero();
document.body.append(region);
render(app.model);
listen(app, taps);
for (const type of ["click", "keyup"]) addEventListener(type, () => app.model.settings.sound && unlockSound());
for (const type of ["pointerup", "keydown"]) addEventListener(type, () => app.company.back(), { capture: true });
app.account.start();
// Browsers allow a service worker only over HTTPS and on localhost. The game works without it.
navigator.serviceWorker?.register("worker.js").catch(() => {});

// For tests: gives access to the page's model and its texts.
globalThis.hokm = { get model() { return app.model; }, t, drop: () => app.drop(), isSteady: () => taps.isSteady() };
