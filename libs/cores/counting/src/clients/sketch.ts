/**
 * Estimates how many distinct clients there are, with the registers of HyperLogLog (Flajolet and others, 2007).
 *
 * A client's key chooses one of 128 registers, which keeps only the longest run of zeros that it has seen in the rest of
 * a key. So a sketch holds no key, and sketches of several members and times merge into one that counts each client once.
 */
const INDEX_BITS = 7;
const REGISTERS = 2 ** INDEX_BITS;
/** The number of values that a register can have in the encoded form. */
const RANKS = 32;
const DIGITS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';
/** HyperLogLog's correction for this number of registers. */
const ALPHA = 0.7213 / (1 + 1.079 / REGISTERS);

/**
 * Turns whatever identifies a client into its key, from the index `from` on. Bytes get the key of their text in Latin-1.
 * All processes get the same key, so that their sketches merge.
 */
export function deriveClientKey(identity: string | Uint8Array, from = 0): number {
  let hash = 0x81_1c_9d_c5 | 0;
  for (let at = from; at < identity.length; at++) {
    const code = typeof identity === 'string' ? identity.charCodeAt(at) : (identity[at] ?? 0);
    hash = Math.imul(hash ^ code, 0x01_00_01_93);
  }
  // FNV-1a is followed by the last step of MurmurHash3, because addresses that differ in one digit must differ in all bits.
  hash = Math.imul(hash ^ (hash >>> 16), 0x85_eb_ca_6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2_b2_ae_35);
  return hash ^ (hash >>> 16);
}

export class ClientSketch {
  private readonly ranks = new Uint8Array(REGISTERS);

  /** Characters that are no digits count as zeros, so any text gives a sketch. */
  static decode(text: string): ClientSketch {
    const sketch = new ClientSketch();
    const readDigit = (at: number): number => Math.max(0, DIGITS.indexOf(text.charAt(at)));
    for (let at = 0; at + 1 < text.length; at += 2) {
      const pair = readDigit(at) * DIGITS.length + readDigit(at + 1);
      sketch.raise(Math.floor(pair / RANKS), pair % RANKS);
    }
    return sketch;
  }

  /** The result is exact for most groups of a few clients, and within a tenth for two in three larger ones. */
  get count(): number {
    let [emptyCount, sum] = [0, 0];
    for (const rank of this.ranks) {
      if (rank === 0) emptyCount += 1;
      sum += 1 / 2 ** rank;
    }
    const estimate = (ALPHA * REGISTERS ** 2) / sum;
    const isSmall = estimate <= 2.5 * REGISTERS && emptyCount > 0;
    return Math.round(isSmall ? REGISTERS * Math.log(REGISTERS / emptyCount) : estimate);
  }

  add(key: number): void {
    this.raise(key & (REGISTERS - 1), Math.clz32(key | (REGISTERS - 1)) + 1);
  }

  merge(other: ClientSketch | undefined): this {
    other?.ranks.forEach((rank, index) => this.raise(index, rank));
    return this;
  }

  /** Writes two digits for each register that is in use. */
  encode(): string {
    let text = '';
    this.ranks.forEach((rank, index) => {
      const pair = index * RANKS + rank;
      if (rank > 0) text += DIGITS.charAt(pair / DIGITS.length) + DIGITS.charAt(pair % DIGITS.length);
    });
    return text;
  }

  private raise(index: number, rank: number): void {
    if (rank > (this.ranks[index] ?? Infinity)) this.ranks[index] = rank;
  }
}
