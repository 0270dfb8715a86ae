// The controls that save a finished match or the player's tables as a file, and open such a file.

import { h, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { t } from "../i18n.js";
import { fetchRecords } from "../recorder.js";
import { REPLAY_TYPE, readReplayFile, replayFileText } from "../replayfile.js";
import { showSavedMatch } from "../replays.js";
import { TABLES_TYPE, importTables, tablesFileText } from "../tablesfile.js";

/** @typedef {import("../app.js").App} App */

// In milliseconds. A browser may read a download only after the player has confirmed it.
const DOWNLOAD_LASTS = 60_000;
// The longest match has 73 hands of under 200 events. The size allows for indentation and UTF-16.
const FILE_BYTES_MOST = 8 << 20;

let isSavingReplay = false;

/**
 * @param {string} name
 * @param {string} text
 */
function download(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: "application/json" }));
  h("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_LASTS);
}

/** @param {App} app */
export function saveReplayControl(app) {
  const problem = h("p", { class: "problem", role: "alert" });
  const onclick = async () => {
    if (isSavingReplay) return;
    isSavingReplay = true;
    const { room, matchNumber } = app.model.state;
    const records = await fetchRecords(app).finally(() => { isSavingReplay = false; });
    const error = typeof records === "string" ? records : "";
    if (typeof records !== "string") download(`hokm-${room}-${matchNumber}.json`, replayFileText(records));
    // The dialog would cover a toast, but a rematch may have closed it.
    if (problem.isConnected) setText(problem, error);
    else if (error) app.toast(error, "bad");
  };
  return [h("button", { class: "button small", type: "button", text: t("file.save"), data: { action: "file.save" }, onclick }), problem];
}

/**
 * Reads a file that may come from anywhere. It imports a file of tables.
 * @param {App} app
 * @param {Blob} file
 * @returns {Promise<import("../replayfile.js").SavedMatch | string>} the match, or the ending of a text's key
 */
async function readFile(app, file) {
  if (file.size > FILE_BYTES_MOST) return "large";
  try {
    const bytes = new Uint8Array(await file.arrayBuffer());
    // Editors on Windows may save the file as UTF-16.
    const encoding = bytes[0] === 0xff || bytes[1] === 0 ? "utf-16le" : bytes[0] === 0xfe || bytes[0] === 0 ? "utf-16be" : "utf-8";
    const text = new TextDecoder(encoding).decode(bytes);
    if (!text.includes(REPLAY_TYPE) && !text.includes(TABLES_TYPE)) return "foreign";
    const json = JSON.parse(new TextDecoder(encoding, { fatal: true }).decode(bytes));
    return json.type === TABLES_TYPE ? importTables(app, json) : readReplayFile(json);
  } catch {
    return "damaged";
  }
}

/**
 * The front page's controls. CSS hides the one for moving while there are no tables.
 * @param {App} app
 */
export function fileControls(app) {
  const problem = h("p", { class: "problem", role: "alert" });
  const input = h("input", { type: "file", hidden: true });
  input.addEventListener("change", async () => {
    if (input.files.length === 0) return;
    setText(problem, "");
    const file = await readFile(app, input.files[0]);
    // The same file can then be chosen again.
    input.value = "";
    if (file === "imported") app.toast(t("file.imported"), "good");
    else if (typeof file === "string") {
      setText(problem, t(`file.${file}`));
      problem.scrollIntoView({ block: "nearest" });
    } else if (input.isConnected) showSavedMatch(app, file);
  });
  /** @type {(action: string, symbol: string, onclick: () => void) => HTMLElement} */
  const control = (action, symbol, onclick) => h("button", { class: "way plain", type: "button", data: { action }, onclick }, icon(symbol), t(action));
  return h("div", { class: "open-replay" }, problem, input,
    control("file.open", "eye", () => input.click()), control("moving", "device", () => app.open("moving")));
}

/** @param {App} app */
export const movingView = (app) => h("div", { class: "settings" },
  h("p", { text: t("moving.about", { open: t("file.open") }) }), h("p", { class: "faint", text: t("moving.warning") }),
  h("button", {
    class: "button primary", type: "button", text: t("file.save"), data: { action: "moving.save" },
    onclick: () => download("hokm-tables.json", tablesFileText(app)),
  }));
