// The file that takes a player's name, tables, matches and mutes to another device. It lacks the person's key and all
// seats, so its holder cannot play as that person.

import { PICTURES } from "./faces/portraits.js";
import { integerShape, listShape, objectShape, optionalShape, textShape } from "./shapes.js";
import { keepMuted, savedMuted } from "./storage.js";
import { TABLES_MOST, TABLES_VERSION, mergeTables, ownReplays, ownTables, replayShape, tableShape } from "./tablelist.js";

export const TABLES_TYPE = "hokm_tables";

const fileShape = objectShape({
  name: textShape, picture: optionalShape(integerShape(0, PICTURES.length - 1)),
  muted: listShape(integerShape(0, Number.MAX_SAFE_INTEGER), 0, Infinity),
  tables: listShape(tableShape, 0, TABLES_MOST), replays: listShape(replayShape, 0, Infinity),
});

/** @param {import("./app.js").App} app */
export const tablesFileText = ({ model }) => JSON.stringify({
  type: TABLES_TYPE, version: TABLES_VERSION, name: model.name, picture: model.settings.picture, muted: savedMuted(),
  tables: ownTables(), replays: ownReplays(),
});

/**
 * Adds the file's content to what the browser has. It throws before any change if the file is damaged.
 * @param {import("./app.js").App} app
 * @param {any} json
 * @returns {"imported" | "newer" | "unkept"}
 */
export function importTables(app, json) {
  if (integerShape(1, Infinity)(json.version) > TABLES_VERSION) return "newer";
  const { name, picture, muted, tables, replays } = fileShape(json);
  if (!mergeTables(tables, replays)) return "unkept";
  keepMuted([...muted, ...savedMuted()]);
  if (name && !app.model.user) app.setName(name);
  if (picture !== null) app.change("picture", picture);
  app.recorder.reload();
  return "imported";
}
