// The requests that the holder of a match's replay key sends to the server: for its record, and to report a player.

import { errorText, t } from "./i18n.js";
import { readReplayFile } from "./replayfile.js";
import { base } from "./site.js";
import { tryWithin } from "./timelimit.js";

// In milliseconds. The server answers sooner, or closes the connection.
const ANSWER_WITHIN = 15_000;

/**
 * @param {string} path
 * @param {string} method
 * @returns {Promise<?{status: number, text: string}>} null after a failure of the network
 */
const request = (path, method) => tryWithin(ANSWER_WITHIN, async (signal) => {
  const response = await fetch(`${base}v1/replays/${path}`, { method, signal });
  return { status: response.status, text: await response.text() };
});

/**
 * Shows a match: its timeline if it was forfeited, and otherwise its first hand.
 * @param {import("./app.js").App} app
 * @param {import("./replayfile.js").SavedMatch} file
 */
export function showSavedMatch(app, file) {
  if (file.moments) app.open("record", file);
  else app.open("replay", { file, replay: file.replays[0], step: 0 });
}

/**
 * @param {import("./app.js").App} app
 * @param {string} key
 */
export async function openRecord(app, key) {
  const { screen } = app.model;
  const answer = await request(encodeURIComponent(key), "GET");
  if (app.model.screen !== screen) return;
  const file = answer?.status === 200 ? readReplayFile(JSON.parse(answer.text)) : null;
  if (file && typeof file !== "string") return showSavedMatch(app, file);
  const problem = file ? t(`file.${file}`) : answer?.status === 404 ? t("record.missing") : errorText({ code: "unavailable" });
  if (screen === "lobby") app.set({ refusal: problem });
  else app.toast(problem, "bad");
}

/**
 * Reports a player of a match that has ended early.
 * @param {import("./app.js").App} app
 * @param {string} key
 * @param {number} seat
 * @param {string} reason
 */
export async function reportAfterEnd(app, key, seat, reason) {
  const answer = await request(`${encodeURIComponent(key)}/report?seat=${seat}&reason=${reason}`, "POST");
  if (answer?.status === 200) app.toast(t("reported"), "good");
  else app.toast(answer?.status === 404 ? t("report.late") : errorText({ code: "unavailable" }), "bad");
}
