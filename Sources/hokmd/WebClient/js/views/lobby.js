// The lobby: the player's name, and the ways to a table.

import { peekAtTable } from "../directory.js";
import { h, keyed, setText } from "../dom.js";
import { picture } from "../faces/deck.js";
import { icon } from "../faces/icons.js";
import { medallion } from "../faces/medallion.js";
import { PICTURES, portrait } from "../faces/portraits.js";
import { isolate, leftToRight, t } from "../i18n.js";
import { roomInInput } from "../links.js";
import { isFramed, site } from "../site.js";
import { tool } from "./controls.js";
import { practiceWay, startPractice } from "./practice.js";
import { nameField, nameLabel } from "./profile.js";
import { openReplayControl } from "./saved.js";
import { OpenTables } from "./tables.js";

// Whether a request for a seat is under way. While the server does not answer, the player may
// choose something else.
const isOnTheWay = ({ busy, status }) => busy && status.kind === "connecting";

const hero = () => (site.logo ? h("img", { class: "logo", src: site.logo, alt: "" })
  : h("div", { class: "hero", "aria-hidden": "true" }, ...["AD", "JC", "QH", "KS"].map(picture)));

// A brand's title may be long, so it is shown in one language.
const wordmark = () => (site.en?.title ? h("h1", { class: "wordmark branded", dir: "auto", text: t("title") })
  : h("h1", { class: "wordmark" }, ["en", "fa"].map((lang) => h("span", { lang, text: t("title", {}, lang) }))));

const way = (name, look, symbol, onclick, values) =>
  h("button", { class: `way ${look}`, type: "button", onclick, data: { way: name } }, symbol && icon(symbol),
    h("span", {}, t(name, values), /large|explained/.test(look) && h("small", { text: t(`${name}.about`, values) })));

export class Lobby {
  constructor(app) {
    this.app = app;
    this.mode = "ways";
    this.name = nameField({ value: app.model.name, oninput: () => this.#showPortrait() });
    this.portrait = h("button", {
      class: "own-picture", type: "button", "aria-label": t("picture"), title: t("picture"), data: { tool: "picture" },
      onclick: () => app.open("picture", this.#picture()),
    });
    this.body = h("div", { class: "lobby-body" });
    this.problem = h("p", { class: "problem", role: "alert" });
    this.tables = new OpenTables(() => this.#leaveInvitation("tables"), (room) => this.#with((name) => app.join(room, name))());
    this.mayPlay = !site.requiresToken || Boolean(app.model.user);
    this.element = h("main", { class: "lobby" },
      h("header", { class: "brand" },
        h("div", { class: "lobby-top" },
          h("div", {}, tool(app, "settings"), tool(app, "rules", "help")),
          h("button", {
            class: "button small", type: "button", lang: this.#other(), onclick: () => app.change("language", this.#other()),
          }, icon("globe"), this.#other() === "fa" ? "فارسی" : "English")),
        medallion(), hero(), wordmark(),
        h("p", { class: "tagline", text: t("tagline") }), this.mayPlay && this.tables.count),
      h("div", { class: "lobby-main" }, this.#main(app.model), openReplayControl(app)));
  }

  #main({ user }) {
    // In a frame, the token is about to arrive.
    if (!this.mayPlay) {
      return h("section", { class: `sheet-card invited ${isFramed ? "late" : ""}` },
        h("h2", { text: t("sign.in") }), h("p", { text: t("error.auth_required") }));
    }
    return [h("h2", { class: "welcome", text: t("welcome") }),
      h("div", { class: "you" }, this.portrait, user ? h("p", { class: "signed" }, h("bdi", { text: user.name })) : nameLabel(this.name)),
      this.problem, this.body];
  }

  #picture() { return this.app.person(this.name.value.trim()).picture; }

  #showPortrait() {
    const name = PICTURES[this.#picture()];
    keyed(this.portrait, name, () => [portrait(name), icon("pencil")]);
  }

  #other() { return this.app.model.settings.language === "fa" ? "en" : "fa"; }

  update(model) {
    this.#showPortrait();
    this.element.classList.toggle("busy", isOnTheWay(model));
    if (model.refusal !== this.refusal) setText(this.problem, model.refusal ?? "");
    this.refusal = model.refusal;
    const key = [this.mode, model.invitation, model.kept?.room ?? null];
    keyed(this.body, key, () => this.mayPlay && this.#body(model));
  }

  #show(mode) {
    this.mode = mode;
    setText(this.problem, "");
    this.update(this.app.model);
    this.body.querySelector("input, button")?.focus();
  }

  #leaveInvitation(mode) {
    this.app.set({ invitation: null });
    this.#show(mode);
  }

  // A watcher needs no name. With an empty field, the table only counts the watcher.
  #watch(room) {
    const name = this.name.value.trim();
    if (!this.app.model.user && name !== this.app.model.name) this.app.setName(name);
    this.app.watch(room);
  }

  // Returns the name. If there is none, focuses the field and returns null.
  #named() {
    const name = this.name.value.trim();
    if (name) return name;
    setText(this.problem, t("name.hint"));
    this.name.focus();
    return null;
  }

  #with(go) {
    return () => {
      const name = this.#named();
      if (name && !isOnTheWay(this.app.model)) go(name);
    };
  }

  #body(model) {
    if (model.invitation) return this.#invited(model);
    if (this.mode === "tables") return h("section", {}, h("div", { class: "tables-head" }, h("h2", { text: t("tables") }), this.#actions()), this.tables.list);
    return this.mode === "join" ? this.#join() : this.#ways(model);
  }

  #back(kept) {
    return way("return", "large gold", "door", () => this.app.resume(kept), { code: leftToRight(kept.room) });
  }

  #ways({ kept }) {
    const { app } = this;
    const [quick, short] = [false, true].map((isShort) => this.#with((name) => app.quick(name, { late: true, short: isShort })));
    return h("div", { class: "ways" },
      kept ? this.#back(kept)
        : h("div", { class: "quick-ways" }, way("quick", "large gold", "bolt", quick), way("quick.short", "outlined explained", null, short)),
      way("friends", "large teal", "people", this.#with((name) => app.create(name, {}))),
      way("join", "outlined", "door", () => this.#show("join")),
      practiceWay(way("bots", "outlined", "robot", this.#with((name) => startPractice(app, name))), this.#with((name) => app.open("practice", name))),
      kept && h("div", { class: "row" }, way("quick", "plain", null, quick), way("quick.short", "plain", null, short)));
  }

  #actions(...buttons) {
    return h("div", { class: "row" }, ...buttons,
      h("button", { class: "button", type: "button", text: t("back"), onclick: () => this.#leaveInvitation("ways") }));
  }

  #join() {
    const code = h("input", {
      id: "code", class: "code", dir: "ltr", autocomplete: "off", autocapitalize: "characters",
      spellcheck: "false", placeholder: "K7M2QX", enterkeyhint: "go",
      oninput: ({ inputType }) => {
        if (inputType === "insertFromPaste") code.value = roomInInput(code.value) ?? code.value;
      },
    });
    const read = (go) => () => {
      const room = roomInInput(code.value);
      setText(this.problem, room ? "" : t("code.bad"));
      if (room) go(room); else code.focus();
    };
    const sit = read((room) => this.#with((name) => this.app.join(room, name))());
    return h("form", { class: "sheet-card", "aria-label": t("join"), onsubmit: (event) => { event.preventDefault(); sit(); } },
      h("h2", { text: t("join") }),
      h("label", { class: "code-label", for: "code", text: t("code") }), code,
      this.#actions(
        h("button", { class: "button primary", type: "submit", text: t("sit"), data: { action: "sit" } }),
        h("button", { class: "button", type: "button", text: t("watch"), data: { action: "watch" }, onclick: read((room) => this.#watch(room)) })));
  }

  #inviter(room) {
    const code = leftToRight(room);
    const title = h("h2", { text: t("invited", { code }) });
    const people = h("p", { class: "faint" });
    if (!isOnTheWay(this.app.model)) peekAtTable(room, this.app.account.token, ({ seats, host }) => {
      const names = seats.filter((player) => player && !player.bot).map(({ name }) => isolate(name));
      if (seats[host]) setText(title, t("invited.by", { name: isolate(seats[host].name) }));
      if (names.length > 0) setText(people, t("invited.people", { code, people: names.join(t("comma")) }));
    });
    return h("div", { class: "inviter", "aria-live": "polite" }, title, people);
  }

  // A player who already has a seat at this table resumes it. Joining again would take a second
  // seat.
  #invited({ invitation: room, kept }) {
    if (kept?.room === room) return h("section", { class: "sheet-card invited" }, this.#back(kept), this.#actions());
    return h("section", { class: "sheet-card invited" },
      this.#inviter(room),
      this.#actions(
        h("button", { class: "button primary", type: "button", text: t("sit"), data: { action: "sit" }, onclick: this.#with((name) => this.app.join(room, name)) }),
        h("button", { class: "button", type: "button", text: t("watch"), data: { action: "watch" }, onclick: () => this.#watch(room) })));
  }
}
