// The tally of a table's matches in words.

import { nameOf, teamName } from "./announce.js";
import { digits, t } from "./i18n.js";
import { teamOf, teamsOf } from "./state.js";
import { standingsOf } from "./tablelist.js";

/**
 * Returns the wins of the two sides if all players' results fit them, and otherwise each player's, as after
 * a change of partners. The text is empty before the first result.
 * @param {{state: import("../sdk/hokm.js").State, tables: import("./tablelist.js").OwnTable[]}} model
 */
export function tallyText({ state, tables }) {
  const standings = standingsOf(tables.find(({ link }) => link === state.table));
  const people = state.seats.flatMap((player, seat) => {
    if (!player || player.bot) return [];
    // The browser has the earlier evenings, but the room may have matches that this page has missed.
    const ofRoom = state.notes.tally[seat] ?? { won: 0, lost: 0 };
    const kept = standings.find(({ name }) => name === player.name) ?? ofRoom;
    return [{ ...(kept.won + kept.lost > ofRoom.won + ofRoom.lost ? kept : ofRoom), seat }];
  });
  if (!people.some(({ won, lost }) => won + lost > 0)) return "";
  const teams = teamsOf(state);
  const wins = people.map(({ won, lost, seat }) => teams.map((team) => (team === teamOf(state, seat) ? won : lost)));
  const parts = teams.length === 2 && new Set(wins.map(String)).size === 1
    ? teams.map((team, i) => `${teamName(state, team)}\u00a0${digits(wins[0][i])}`)
    : people.map(({ won, lost, seat }) => t("tally.person", { name: nameOf(state, seat), won, of: won + lost }));
  return t("tally", { wins: parts.join(t("comma")) });
}
