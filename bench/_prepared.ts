/** Requests that are encoded once. Only the digits of their keys change from send to send. */

import { encodeCommand } from "./_client.ts";

/** Stands for a random key, named as `loadKeys` names them. */
export const RANDOM_KEY = "key:############";

/** The keys that a load chooses from, by number. */
export interface KeyRange {
  readonly firstKey: number;
  readonly keyCount: number;
}

const ZERO = 0x30;
const SEED = 0x2545f491;

/** Commands that are sent in one write. */
export class PreparedRequests {
  readonly commandCount: number;
  readonly #bytes: Uint8Array<ArrayBuffer>;
  /** The offset of the last digit of each key. */
  readonly #keyEnds: readonly number[];
  readonly #keys: KeyRange;
  /** Digits of the highest key number; those before them stay 0. */
  readonly #digitCount: number;
  /** State of the xorshift32 generator that chooses keys. */
  readonly #random = Int32Array.of(SEED);

  constructor(commands: readonly (readonly string[])[], keys: KeyRange) {
    const text = commands
      .map((words) => new TextDecoder().decode(encodeCommand(...words)))
      .join("");
    this.commandCount = commands.length;
    this.#keyEnds = [...text.matchAll(new RegExp(RANDOM_KEY, "g"))]
      .map(({ index }) => index + RANDOM_KEY.length - 1);
    this.#bytes = new TextEncoder().encode(
      text.replaceAll(RANDOM_KEY, RANDOM_KEY.replaceAll("#", "0")),
    );
    this.#keys = keys;
    this.#digitCount = String(keys.firstKey + keys.keyCount - 1).length;
  }

  /** The commands with new keys, valid until the next call. */
  next(): Uint8Array<ArrayBuffer> {
    const bytes = this.#bytes;
    const keyEnds = this.#keyEnds;
    const { firstKey, keyCount } = this.#keys;
    let random = this.#random[0];
    for (let key = 0; key < keyEnds.length; key++) {
      random ^= random << 13;
      random ^= random >>> 17;
      random ^= random << 5;
      let number = firstKey + (random >>> 1) % keyCount;
      for (let digit = 0; digit < this.#digitCount; digit++) {
        const rest = number / 10 | 0;
        bytes[keyEnds[key] - digit] = ZERO + number - rest * 10;
        number = rest;
      }
    }
    this.#random[0] = random;
    return bytes;
  }
}
