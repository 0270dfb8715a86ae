// The lobby: the player's name, and the ways to a table.

import { peekAtTables, showsPlayer } from "../directory.js";
import { h, keyed, setText } from "../dom.js";
import { picture } from "../faces/deck.js";
import { icon } from "../faces/icons.js";
import { medallion } from "../faces/medallion.js";
import { PICTURES, portrait } from "../faces/portraits.js";
import { fitted, isolate, leftToRight, t } from "../i18n.js";
import { codeOf, isSeatAt, isTableLink, roomInInput } from "../links.js";
import { isFramed, site } from "../site.js";
import { poolText } from "../terms.js";
import { isReplayLink } from "../wayback.js";
import { tool } from "./controls.js";
import { OwnTables, nameList, presentAt, tableName } from "./owntables.js";
import { practiceWay, startPractice } from "./practice.js";
import { nameField, nameLabel } from "./profile.js";
import { fileControls } from "./saved.js";
import { siteButton } from "./sitelines.js";
import { OpenTables } from "./tables.js";

// Whether a request for a seat is under way. While the server does not answer, the player may
// choose something else.
const isOnTheWay = ({ busy, status }) => busy && status.kind === "connecting";

const hero = () => (site.logo ? h("img", { class: "logo", src: site.logo, alt: "" })
  : h("div", { class: "hero", "aria-hidden": "true" }, ...["AD", "JC", "QH", "KS"].map(picture)));

// A brand's title may be long, so it is shown in one language.
const wordmark = () => (site.en?.title ? h("h1", { class: "wordmark branded", dir: "auto", text: t("title") })
  : h("h1", { class: "wordmark" }, ["en", "fa"].map((lang) => h("span", { lang, text: t("title", {}, lang) }))));

const way = (name, look, symbol, onclick, about) =>
  h("button", { class: `way ${look}`, type: "button", onclick, data: { way: name } }, symbol && icon(symbol),
    h("span", {}, t(name), /large|explained/.test(look) && h("small", { text: about ?? t(`${name}.about`) })));

export class Lobby {
  constructor(app) {
    this.app = app;
    this.mode = "ways";
    this.name = nameField({
      value: app.model.name, oninput: () => this.#showPortrait(),
      onkeydown: ({ key, isComposing }) => key === "Enter" && !isComposing && app.model.invitation && this.#sit(app.model.invitation),
    });
    this.portrait = h("button", {
      class: "own-picture", type: "button", "aria-label": t("picture"), title: t("picture"), data: { tool: "picture" },
      onclick: () => app.open("picture", this.#picture()),
    });
    this.body = h("div", { class: "lobby-body" });
    this.problem = h("p", { class: "problem", role: "alert" });
    this.wayBack = h("div", { class: "way-back" });
    this.tables = new OpenTables(() => this.#leaveInvitation("tables"), (room) => this.#sit(room));
    this.own = new OwnTables(app, (link) => this.#sit(link));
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
      h("div", { class: "lobby-main" }, this.#main(app.model), fileControls(app)));
  }

  #main({ user }) {
    // In a frame, the token is about to arrive.
    if (!this.mayPlay) {
      return h("section", { class: `sheet-card invited ${isFramed ? "late" : ""}` },
        h("h2", { text: t("sign.in") }), h("p", { text: t("error.auth_required") }), this.problem, this.wayBack);
    }
    return [h("h2", { class: "welcome", text: t("welcome") }),
      h("div", { class: "you" }, this.portrait, user ? h("p", { class: "signed" }, h("bdi", { text: fitted(user.name) })) : nameLabel(this.name)),
      this.problem, this.wayBack, this.own.element, this.body];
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
    const isDeadEnd = Boolean(model.refusal) || (!this.mayPlay && !isFramed);
    keyed(this.wayBack, [isDeadEnd], () => (model.user || !this.mayPlay || isReplayLink) && siteButton(this.app, isDeadEnd));
    // An imported file may have brought another name.
    if (model.name !== this.savedName) this.name.value = this.savedName = model.name;
    const tables = this.mode === "ways" && !model.invitation ? model.tables : [];
    this.element.classList.toggle("with-tables", tables.length > 0);
    this.own.update(tables);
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

  // Returns a handler that stores the typed name and goes on. Watching and practising need no name.
  #with(go, { needsName = true } = {}) {
    return () => {
      const { app } = this;
      const name = this.name.value.trim();
      if (needsName && !name) {
        setText(this.problem, t("name.hint"));
        return this.name.focus();
      }
      if (isOnTheWay(app.model)) return;
      if (!app.model.user && name !== app.model.name) app.setName(name);
      go(name);
    };
  }

  #watch(place) { this.#with(() => this.app.watch(place), { needsName: false })(); }

  // A player who already has a seat at this table resumes it. Joining again would take a second seat.
  #sit(place, link) {
    const { kept } = this.app.model;
    if (isSeatAt(kept, place)) this.app.resume(kept);
    else this.#with((name) => this.app.join(place, name, link))();
  }

  #body(model) {
    if (model.invitation) return this.#invited(model);
    if (this.mode === "tables") return h("section", {}, h("div", { class: "tables-head" }, h("h2", { text: t("tables") }), this.#actions()), this.tables.list);
    return this.mode === "join" ? this.#join() : this.#ways(model);
  }

  // The button promises the seat only after a look at the table, and goes away if there is no room.
  #back(kept) {
    const { app } = this;
    const code = leftToRight(kept.room);
    const back = way("return", "large gold", "door", () => app.resume(kept));
    const about = back.querySelector("small");
    setText(about, t("own.code", { code }));
    peekAtTables([kept.kept?.table ?? kept.room], app.account.token, (_, peek) => {
      if (peek && showsPlayer(peek, kept)) setText(about, t("return.about", { code }));
      // At a friends' table, a player who has lost the seat sits down anew.
      else if (peek && (!peek.table || kept.kept?.table) && app.model.kept === kept) app.set({ kept: null });
    });
    return back;
  }

  #ways({ kept, user }) {
    const { app } = this;
    const [quick, short] = [false, true].map((isShort) => this.#with((name) => app.quick(name, { late: true, short: isShort })));
    const nameless = (go) => this.#with(go, { needsName: false });
    // A pool has its own terms, and no short match.
    const terms = user?.pool ? poolText(user.pool) : undefined;
    return h("div", { class: "ways" },
      kept ? this.#back(kept)
        : h("div", { class: "quick-ways" }, way("quick", "large gold", "bolt", quick, terms), !terms && way("quick.short", "outlined explained", null, short)),
      way("friends", "large teal", "people", this.#with((name) => app.create(name, {}))),
      way("join", "outlined", "door", () => this.#show("join")),
      practiceWay(way("bots", "outlined", "robot", nameless((name) => startPractice(app, name))), nameless((name) => app.open("practice", name))),
      kept && h("div", { class: "row" }, way("quick", terms ? "plain explained" : "plain", null, quick, terms), !terms && way("quick.short", "plain", null, short)));
  }

  #actions(...buttons) {
    return h("div", { class: "row" }, ...buttons,
      h("button", { class: "button", type: "button", text: t("back"), onclick: () => this.#leaveInvitation("ways") }));
  }

  #join() {
    // The field shows only the code of a pasted link.
    let pasted = "";
    const text = () => (codeOf(roomInInput(pasted) ?? "") === code.value ? pasted : code.value);
    const code = h("input", {
      id: "code", class: "code", dir: "ltr", autocomplete: "off", autocapitalize: "characters",
      spellcheck: "false", placeholder: "K7M2QX", enterkeyhint: "go",
      oninput: ({ inputType }) => {
        const place = inputType === "insertFromPaste" && roomInInput(code.value);
        if (!place) return;
        pasted = code.value;
        code.value = codeOf(place);
      },
    });
    const read = (go) => () => {
      const room = roomInInput(text());
      setText(this.problem, room ? "" : t("code.bad"));
      if (room) go(room); else code.focus();
    };
    const sit = read((room) => this.#sit(room, text()));
    return h("form", { class: "sheet-card", "aria-label": t("join"), onsubmit: (event) => { event.preventDefault(); sit(); } },
      h("h2", { text: t("join") }),
      h("label", { class: "code-label", for: "code", text: t("code") }), code,
      this.#actions(
        h("button", { class: "button primary", type: "submit", text: t("sit"), data: { action: "sit" } }),
        h("button", { class: "button", type: "button", text: t("watch"), data: { action: "watch" }, onclick: read((room) => this.#watch(room)) })));
  }

  #inviter(place) {
    const { app } = this;
    const code = leftToRight(codeOf(place));
    const own = app.model.tables.find(({ link }) => link === place);
    const title = h("h2", { text: own ? tableName(own) : t("invited", { code }) });
    const people = h("p", { class: "faint" });
    if (!isOnTheWay(app.model)) peekAtTables([place], app.account.token, (_, peek) => {
      if (!peek || !title.isConnected || app.model.busy) return;
      if (!peek.table && !isTableLink(place)) return app.showGone();
      const names = presentAt(peek), host = peek.table?.seats[peek.table.host];
      if (host && !own) setText(title, t("invited.by", { name: isolate(host.name) }));
      setText(people, names.length > 0 ? t("invited.people", { code, people: nameList(names) }) : t("invited.first", { code }));
    });
    return h("div", { class: "inviter", "aria-live": "polite" }, title, people);
  }

  #invited({ invitation: place, kept }) {
    if (isSeatAt(kept, place)) return h("section", { class: "sheet-card invited" }, this.#back(kept), this.#actions());
    return h("section", { class: "sheet-card invited" },
      this.#inviter(place),
      this.#actions(
        h("button", { class: "button primary", type: "button", text: t("sit"), data: { action: "sit" }, onclick: () => this.#sit(place) }),
        h("button", { class: "button", type: "button", text: t("watch"), data: { action: "watch" }, onclick: () => this.#watch(place) })));
  }
}
