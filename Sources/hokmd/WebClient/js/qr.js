// Encodes a text as a QR code (ISO/IEC 18004): byte mode, error correction level L, versions 1 to 9.

// For each version: the number of blocks, and the data bytes and correction bytes of each block.
const VERSIONS = [[1, 19, 7], [1, 34, 10], [1, 55, 15], [1, 80, 20], [1, 108, 26], [2, 68, 18], [2, 78, 20], [2, 97, 24], [2, 116, 30]];
// Mode, length and terminator.
const OVERHEAD_BYTES = 2;
// Level L and mask 0, with their check bits. Decoders accept any mask, so the encoder does not compare them.
const FORMAT = 0x77c4;
const VERSION_BITS = { 7: 0x07c94, 8: 0x085bc, 9: 0x09a99 };

// Multiplies in GF(256).
function multiply(a, b) {
  let product = 0;
  for (let bit = 7; bit >= 0; bit--) product = (product << 1) ^ ((product >> 7) * 0x11d) ^ (((b >> bit) & 1) * a);
  return product;
}

// Returns the Reed-Solomon correction bytes of a block.
function correction(data, count) {
  let divisor = [1];
  for (let i = 0, root = 1; i < count; i++, root = multiply(root, 2)) {
    divisor = [...divisor, 0].map((term, at, terms) => term ^ multiply(terms[at - 1] ?? 0, root));
  }
  return data.reduce(([first, ...rest], byte) =>
    [...rest, 0].map((term, at) => term ^ multiply(divisor[at + 1], first ^ byte)), Array(count).fill(0));
}

function codewords(bytes, [blockCount, dataBytes, correctionBytes]) {
  // The mode, 4, takes half a byte, which shifts all that follows.
  const data = [4, bytes.length, ...bytes].map((byte, i, all) => ((byte & 15) << 4) | ((all[i + 1] ?? 0) >> 4));
  for (let i = 0; data.length < blockCount * dataBytes; i++) data.push(i % 2 ? 0x11 : 0xec);
  const blocks = Array.from({ length: blockCount }, (_, i) => data.slice(i * dataBytes, (i + 1) * dataBytes))
    .map((block) => [...block, ...correction(block, correctionBytes)]);
  return blocks[0].flatMap((_, i) => blocks.map((block) => block[i]));
}

// Returns the grid with its fixed patterns. The modules that remain for data are null.
function patterns(version) {
  const size = 17 + 4 * version;
  const grid = Array.from({ length: size }, () => Array(size).fill(null));
  const square = (x, y, rings) => grid.forEach((row, j) => row.forEach((old, i) => {
    row[i] = rings[Math.max(Math.abs(i - x), Math.abs(j - y))] ?? old;
  }));
  for (const [x, y] of [[3, 3], [size - 4, 3], [3, size - 4]]) square(x, y, [1, 1, 0, 1, 0]);
  const centres = version === 1 ? [] : version < 7 ? [size - 7] : [6, (size - 1) / 2, size - 7];
  for (const x of centres) for (const y of centres) if (grid[y][x] === null) square(x, y, [1, 0, 1]);
  for (let i = 8; i < size - 8; i++) grid[6][i] = grid[i][6] = 1 - (i % 2);
  for (let i = 0; i < 15; i++) {
    const bit = (FORMAT >> i) & 1;
    grid[i < 6 ? i : i < 8 ? i + 1 : size - 15 + i][8] = bit;
    grid[8][i < 8 ? size - 1 - i : i === 8 ? 7 : 14 - i] = bit;
  }
  grid[size - 8][8] = 1;
  for (let i = 0; version >= 7 && i < 18; i++) {
    const [a, b] = [size - 11 + (i % 3), Math.floor(i / 3)];
    grid[a][b] = grid[b][a] = (VERSION_BITS[version] >> i) & 1;
  }
  return grid;
}

/// Returns the rows of the code, with 1 for a dark module, or null if the text has more than 230 bytes.
export function qrModules(text) {
  const bytes = new TextEncoder().encode(text);
  const index = VERSIONS.findIndex(([blocks, dataBytes]) => bytes.length + OVERHEAD_BYTES <= blocks * dataBytes);
  if (index < 0) return null;
  const words = codewords(bytes, VERSIONS[index]);
  const grid = patterns(index + 1);
  let bit = 0;
  // The data runs up and down in pairs of columns, from the right. It skips column 6.
  for (let right = grid.length - 1, isUp = true; right > 0; right -= right === 8 ? 3 : 2, isUp = !isUp) {
    for (let step = 0; step < grid.length; step++) {
      const y = isUp ? grid.length - 1 - step : step;
      for (const x of [right, right - 1]) {
        if (grid[y][x] !== null) continue;
        grid[y][x] = (((words[bit >> 3] ?? 0) >> (7 - (bit % 8))) ^ (x + y + 1)) & 1;
        bit++;
      }
    }
  }
  return grid;
}
