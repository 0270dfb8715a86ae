// The controls that save a finished match as a file, and open such a file.

import { h, setText } from "../dom.js";
import { icon } from "../faces/icons.js";
import { errorText, t } from "../i18n.js";
import { asInHand } from "../lineup.js";
import { readReplayFile, replayFileText } from "../replayfile.js";
import { asPlayed } from "../state.js";

/** @typedef {import("../app.js").App} App */

// In milliseconds. The server accepts 20 messages a second, and a match can have 73 hands.
const RECORD_EVERY = 70;
// A browser may read a download only after the player has confirmed it.
const DOWNLOAD_LASTS = 60_000;

let isSavingReplay = false;

/**
 * @param {App} app
 * @returns {Promise<string>} the text of the error, or an empty one
 */
async function downloadReplay(app) {
  const state = asPlayed(app.model.state);
  const { room, hands, matchNumber } = state;
  const records = [];
  for (const { hand, commitment, dealt } of hands) {
    const [record] = await Promise.all([app.send({ type: "replay", hand }), new Promise((done) => setTimeout(done, RECORD_EVERY))]);
    if (record.type === "error") return errorText(record);
    const seats = asInHand({ ...state, seats: record.seats }, hand).seats
      .map((/** @type {?import("../../sdk/hokm.js").Player} */ one) => one && { name: one.name, bot: one.bot, picture: one.picture ?? null });
    records.push({ ...record, seats, re: undefined, seen: { commitment, dealt } });
  }
  const href = URL.createObjectURL(new Blob([replayFileText(records)], { type: "application/json" }));
  h("a", { href, download: `hokm-${room}-${matchNumber}.json` }).click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_LASTS);
  return "";
}

/** @param {App} app */
export function saveReplayControl(app) {
  const problem = h("p", { class: "problem", role: "alert" });
  const onclick = async () => {
    if (isSavingReplay) return;
    isSavingReplay = true;
    const error = await downloadReplay(app).finally(() => { isSavingReplay = false; });
    // The dialog would cover a toast, but a rematch may have closed it.
    if (problem.isConnected) setText(problem, error);
    else if (error) app.toast(error, "bad");
  };
  return [h("button", { class: "button small", type: "button", text: t("file.save"), data: { action: "file.save" }, onclick }), problem];
}

/** @param {App} app */
export function openReplayControl(app) {
  const problem = h("p", { class: "problem", role: "alert" });
  const input = h("input", { type: "file", hidden: true });
  input.addEventListener("change", async () => {
    if (input.files.length === 0) return;
    setText(problem, "");
    const file = await readReplayFile(input.files[0]);
    // The same file can then be chosen again.
    input.value = "";
    if (typeof file === "string") {
      setText(problem, t(`file.${file}`));
      problem.scrollIntoView({ block: "nearest" });
    } else if (input.isConnected) app.open("replay", { file, replay: file.replays[0], step: 0 });
  });
  return h("div", { class: "open-replay" }, problem, input,
    h("button", { class: "way plain", type: "button", data: { action: "file.open" }, onclick: () => input.click() }, icon("eye"), t("file.open")));
}
