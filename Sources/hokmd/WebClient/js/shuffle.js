// The server's shuffle (Sources/Game/Game/Dealing/Shuffle.swift), so that the page can check that a
// revealed seed gives the cards that were dealt.

import { RANKS, SUITS } from "./rules.js";

const QUARTER_ROUNDS = [
  [0, 4, 8, 12], [1, 5, 9, 13], [2, 6, 10, 14], [3, 7, 11, 15],
  [0, 5, 10, 15], [1, 6, 11, 12], [2, 7, 8, 13], [3, 4, 9, 14],
];
const COUNTER = 12;

// ChaCha20 (RFC 8439) with the nonce of libsodium's randombytes_buf_deterministic.
function* randomBytes(seed) {
  const ascii = (text) => new TextEncoder().encode(text);
  const start = new DataView(Uint8Array.from([...ascii("expand 32-byte k"), ...seed, 0, 0, 0, 0, ...ascii("LibsodiumDRG")]).buffer);
  const input = Uint32Array.from({ length: 16 }, (_, i) => start.getUint32(4 * i, true));
  for (; ; input[COUNTER]++) {
    const words = input.slice();
    const mix = (sum, added, rotated, bits) => {
      words[sum] += words[added];
      const word = words[rotated] ^ words[sum];
      words[rotated] = (word << bits) | (word >>> (32 - bits));
    };
    for (let round = 0; round < 10; round++) {
      for (const [a, b, c, d] of QUARTER_ROUNDS) {
        mix(a, b, d, 16);
        mix(c, d, b, 12);
        mix(a, b, d, 8);
        mix(c, d, b, 7);
      }
    }
    for (const [i, word] of words.entries()) {
      for (const shift of [0, 8, 16, 24]) yield ((word + input[i]) >>> shift) & 255;
    }
  }
}

function below(bound, bytes) {
  for (;;) {
    const byte = bytes.next().value;
    if (byte < 256 - (256 % bound)) return byte % bound;
  }
}

function shuffled(bytes) {
  const pack = SUITS.flatMap((suit) => [...RANKS].map((rank) => rank + suit));
  for (let i = pack.length - 1; i > 0; i--) {
    const j = below(i + 1, bytes);
    [pack[i], pack[j]] = [pack[j], pack[i]];
  }
  return pack;
}

const PACKETS = { 2: [5], 3: [5, 4, 4, 4], 4: [5, 4, 4] };

/// Returns `{ held, stock }`: the cards that the seed's 32 bytes give each seat, and the rest.
export function dealOf(seed, { hakem, players, isRedeal }) {
  const bytes = randomBytes(seed);
  if (isRedeal) shuffled(bytes);
  const stock = shuffled(bytes).filter((card) => players !== 3 || card !== "2C");
  const held = Array.from({ length: players }, () => []);
  for (const packet of PACKETS[players]) {
    for (let offset = 0; offset < players; offset++) held[(hakem + offset) % players].push(...stock.splice(0, packet));
  }
  return { held, stock };
}
