// The positions of the pips on number cards, for a card of 240 by 336.

const L = 112, C = 146, R = 180;
const TOP = 58, MIDDLE = 168, QUARTER = 96;

const turned = (y) => 336 - y;

export const PIPS = {
  A: [[C, MIDDLE]],
  2: [[C, TOP], [C, turned(TOP)]],
  3: [[C, TOP], [C, MIDDLE], [C, turned(TOP)]],
  4: [[L, TOP], [R, TOP], [L, turned(TOP)], [R, turned(TOP)]],
  5: [[L, TOP], [R, TOP], [C, MIDDLE], [L, turned(TOP)], [R, turned(TOP)]],
  6: [[L, TOP], [R, TOP], [L, MIDDLE], [R, MIDDLE], [L, turned(TOP)], [R, turned(TOP)]],
  7: [[L, TOP], [R, TOP], [C, 112], [L, MIDDLE], [R, MIDDLE], [L, turned(TOP)], [R, turned(TOP)]],
  8: [[L, TOP], [R, TOP], [C, 112], [L, MIDDLE], [R, MIDDLE], [C, turned(112)],
    [L, turned(TOP)], [R, turned(TOP)]],
  9: [[L, TOP], [R, TOP], [L, 131], [R, 131], [C, MIDDLE], [L, turned(131)], [R, turned(131)],
    [L, turned(TOP)], [R, turned(TOP)]],
  T: [[L, TOP], [R, TOP], [C, QUARTER], [L, 131], [R, 131], [L, turned(131)], [R, turned(131)],
    [C, turned(QUARTER)], [L, turned(TOP)], [R, turned(TOP)]],
};
