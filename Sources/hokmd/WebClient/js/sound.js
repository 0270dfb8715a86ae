// Sound effects, generated with Web Audio.

import { SPEEDS, drawStep, pauseAfter } from "./pacer.js";

const VOLUME = 0.3;
// A running audio context uses the CPU even in silence, so it is suspended this many milliseconds
// after the last sound.
const REST_AFTER = 1500;

let context = null;
let rest = null;

function tone({ from, to = from, lasts, volume, type = "sine", after = 0 }) {
  const start = context.currentTime + after;
  const oscillator = context.createOscillator();
  const gain = context.createGain();
  oscillator.type = type;
  oscillator.frequency.setValueAtTime(from, start);
  oscillator.frequency.exponentialRampToValueAtTime(to, start + lasts);
  gain.gain.setValueAtTime(0.0001, start);
  gain.gain.exponentialRampToValueAtTime(volume * VOLUME, start + 0.01);
  gain.gain.exponentialRampToValueAtTime(0.0001, start + lasts);
  oscillator.connect(gain).connect(context.destination);
  oscillator.start(start);
  oscillator.stop(start + lasts);
}

const notes = (pitches, step, lasts) => pitches.forEach((from, i) => tone({ from, lasts, volume: 0.27, after: i * step }));
const card = (volume, after = 0) => tone({ from: 420, to: 160, lasts: 0.09, volume, type: "triangle", after });

const SOUNDS = {
  seated: () => notes([587], 0, 0.25),
  hakem: ({ draw = [] }, pace) => pace > 0 && draw.forEach((_, i) => card(0.3, i * drawStep(draw.length) * pace / 1000)),
  deal: () => [0, 1, 2, 3, 4, 5].forEach((i) => card(0.15, i * 0.05)),
  trump: () => tone({ from: 180, to: 70, lasts: 0.2, volume: 0.7 }),
  no_trump: () => SOUNDS.trump(),
  redeal: () => SOUNDS.deal(),
  played: () => card(0.4),
  discarded: () => card(0.3),
  drew: () => card(0.3),
  call: () => notes([660, 880], 0.12, 0.2),
  trick: () => tone({ from: 240, to: 520, lasts: 0.18, volume: 0.2 }),
  hand: ({ kot }) => notes([523, 659, 784, 1047, 1319].slice(0, kot === "none" ? 3 : 5), 0.1, 0.3),
  match: () => notes([523, 659, 784, 1047], 0.14, 0.5),
};

function wake(lasts = 0) {
  context.resume().catch(() => {});
  clearTimeout(rest);
  rest = setTimeout(() => context.suspend().catch(() => {}), lasts + REST_AFTER);
}

/// Makes sounds possible. Browsers allow this only in the handler of a tap or a key.
export function unlockSound() {
  if (context || navigator.userActivation?.hasBeenActive === false) return;
  try {
    context = new AudioContext();
    wake();
  } catch { /* No audio device: the game is silent. */ }
}

/// Plays the sound of an event, if it has one.
export function sound(event, speed) {
  if (!context || !SOUNDS[event.type]) return;
  wake(pauseAfter(event, speed));
  SOUNDS[event.type](event, SPEEDS[speed]);
}
