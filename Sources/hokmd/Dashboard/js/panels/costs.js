// What the servers cost: for each day, for each unit, and with the suggested policy.

import { shortage } from "../actions.js";
import { costs, moment, money, policyComparison, roundMoney } from "../cluster.js";
import { h, text } from "../dom.js";
import { DAY, date, fullDate, known, parseTime, percent, plural } from "../format.js";
import { absence } from "../history.js";
import { caption, gridValues, rule, scale, valueAxis } from "../plot.js";
import { state } from "../store.js";
import { pairs, panel, soft } from "../widgets.js";

function unitCosts() {
  const { data } = costs();
  if (data && !known(data.today)) return h("p.foot", "The policy has no prices. Set ", h("code", "cost.pricePerInstanceHour"), " there.");
  return [
    pairs([
      ["For 1,000 player-hours", money(data?.per_1000_player_hours)],
      ["For 1,000 matches", money(data?.per_1000_matches)],
      known(data?.revenue_per_1000_matches) && ["Revenue from 1,000 matches", money(data.revenue_per_1000_matches)],
      data?.revenue_field && ["Revenue in 7 days", [money(data.revenue_week), data.results && `, ${plural(data.results.completed, "completed match", "completed matches")}`]],
      known(data?.fixed_per_day) && ["Plus balancers and scalers", `${money(data.fixed_per_day)} a day`],
    ]),
    data && !known(data.fixed_per_day)
      && h("p.foot", "Balancers and scalers are missing from these costs. Set ", h("code", "cost.fixedPerHour"), " in the policy."),
    absence(costs(), "costs"),
  ];
}

export const weeklyCostPanel = () => panel("costs", "Cost, last 7 days", null, unitCosts());

function dailyBars({ days, budget, forecast }) {
  const priced = days.map((day) => ({ ...day, time: parseTime(day.day) })).filter((day) => known(day.time) && known(day.cost));
  if (!priced.length) return null;
  const today = priced.at(-1).time;
  const from = Math.min(priced[0].time, today - 6 * DAY);
  const most = Math.max(...priced.map((day) => day.cost));
  const top = Math.max(...[most, budget, forecast, 0.1].filter(known));
  const [left, right, bottom] = [44, state.widths.days ?? 300, 128];
  const [x, y] = [scale(from, today + DAY, left, right), scale(0, top, bottom, 16)];
  const width = x(from + DAY) - left;
  const bar = (kind, time, cost, title) =>
    h("rect", { class: kind, x: x(time), y: y(cost), width: width * 0.86, height: bottom - y(cost) }, h("title", title));
  const isLabelled = ({ time }) => width > 40 || (today - time) / DAY % 7 === 2;
  return h("div.plot", { id: "days" },
    h("svg.chart", { height: bottom + 22, role: "img", "aria-label": `Cost of ${plural(priced.length, "day")}, at most ${money(most)}` },
      valueAxis(gridValues(top, 3), roundMoney, { y, left, right }),
      known(forecast) && bar("area", today, forecast, `${money(forecast)} expected by midnight`),
      priced.map((day) => bar("up", day.time, day.cost,
        `${fullDate(day.time)}: ${money(day.cost)}, ${plural(day.matches_completed, "match", "matches")}`)),
      priced.filter(isLabelled).map(({ time }) => caption(date(time), x(time) + width * 0.43, bottom + 14, "middle")),
      known(budget) && [rule("budget", left, y(budget), right, y(budget)), caption(`budget ${roundMoney(budget)}`, right, y(budget) - 5, "end")]));
}

export const dailyCostPanel = () => panel("costs", "Cost of each day", null, costs().data && dailyBars(costs().data), unitCosts());

/// Compares the backtest with the real cost, which shows how far the other results can be trusted.
export function backtestNote() {
  const { data, inForce } = policyComparison();
  if (!data) return null;
  if (data.begins_at) return `Suggestions begin on ${date(parseTime(data.begins_at))}, when the scaler has nine days of history.`;
  if (!data.computed_at) return "The scaler has not compared the policies yet.";
  if (!known(data.deviation)) return "No cost is on record to check the backtest against.";
  const deviation = percent(Math.abs(data.deviation), 1);
  return `The backtest gives ${money(inForce?.cost)} for the policy in force; ${money(data.spent)} were spent, so it is ${deviation} off.`;
}

export function suggestionBox() {
  const { data, inForce, named } = policyComparison();
  const policy = named(data?.suggestion);
  if (!policy || !inForce) return h("p.foot", data?.computed_at && "No other policy is suggested. ", backtestNote());
  return h("div.box", { id: "suggestion" },
    h("p", h("b", "Policy ", h("i", text(policy.label)), ` would have cost ${percent(1 - policy.cost / inForce.cost)} less`),
      ` last week, ${money(policy.cost)} instead of ${money(inForce.cost)}, with ${shortage(policy)}.`),
    h("div.row", h("a.button", { href: "#scaling" }, "Compare policies"), soft(`computed ${moment(parseTime(data.computed_at))}`)),
    h("p.foot", backtestNote()));
}
