// Answers HintJudge.swift with the page's hints. The script `hints` prepares the folder and starts it.

import { spawn } from "node:child_process";
import { resolve } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";

const [folder, ...dealsAndSeed] = process.argv.slice(2);
const [{ hintFor }, { winning }, { applyEvent, initial }] =
  await Promise.all(["hints", "rules", "state"].map((name) => import(resolve(folder, `js/${name}.js`))));

/** Passes the hand's events through the page's reducer, so that the hints get only what a page has. */
function pageState({ players, options, seat, hakem, action, trump, cards, plays, burned, offer }) {
  // The reducer copies the state for each event, so it gets only the fields that these events use.
  let state = { seat, cards: [], counts: [], trick: [], seen: [] };
  for (const card of burned) state = applyEvent(state, { type: "burned", card });
  let next = hakem;
  for (const card of plays) {
    state = applyEvent(state, { type: "played", seat: next, card });
    next = (next + 1) % players;
    if (state.trick.length < players) continue;
    next = winning(state.trick, trump);
    state = applyEvent(state, { type: "trick", winner: next, tricks: initial.tricks });
  }
  const seats = Array(players).fill(null);
  const turn = { seat, action };
  return { ...initial, ...state, phase: "playing", options, seats, hakem, trump: trump || null, cards, offer, turn };
}

const judge = spawn(resolve(folder, "judge"), dealsAndSeed, { stdio: ["pipe", "pipe", "inherit"] });
judge.on("exit", (code) => { process.exitCode = code ?? 1; });
for await (const line of createInterface({ input: judge.stdout })) {
  if (line.startsWith("{")) {
    const hint = hintFor({ state: pageState(JSON.parse(line)), settings: { hints: true }, status: { kind: "open" } });
    judge.stdin.write(`${hint.card ?? hint.suit ?? hint.reason}\n`);
  } else {
    console.log(line);
  }
}
