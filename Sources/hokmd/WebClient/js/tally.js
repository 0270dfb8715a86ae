// The tally of a table's matches in words.

import { nameOf, teamName } from "./announce.js";
import { digits, t } from "./i18n.js";
import { teamOf, teamsOf } from "./state.js";

/**
 * Returns the wins of the two sides if all players' results fit them, and otherwise each player's, as after
 * a change of partners. The text is empty before the first result.
 * @param {import("../sdk/hokm.js").State} state
 */
export function tallyText(state) {
  const people = state.notes.tally.flatMap((entry, seat) => (entry && state.seats[seat] ? [{ ...entry, seat }] : []));
  if (!people.some(({ won, lost }) => won + lost > 0)) return "";
  const teams = teamsOf(state);
  const wins = people.map(({ won, lost, seat }) => teams.map((team) => (team === teamOf(state, seat) ? won : lost)));
  const parts = teams.length === 2 && new Set(wins.map(String)).size === 1
    ? teams.map((team, i) => `${teamName(state, team)}\u00a0${digits(wins[0][i])}`)
    : people.map(({ won, lost, seat }) => t("tally.person", { name: nameOf(state, seat), won, of: won + lost }));
  return t("tally", { wins: parts.join(t("comma")) });
}
