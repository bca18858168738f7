/** The key prefixes that cause most cross-shard transactions, by the Space-Saving algorithm. */

/** Asks a node for its counts. */
export const PREFIXES_QUESTION = "key-prefixes";

export type PrefixCounts =
  readonly (readonly [prefix: string, count: number])[];

const COUNTERS = 128;
const PREFIX_BYTES_MAX = 64;
const COLON = 0x3a;
const [ZERO, NINE] = [0x30, 0x39];

/**
 * The length of a key's prefix: up to the last colon before the first digit, or up to that
 * digit if there is no such colon. `user:7:name` has `user:`, and `bull:mail:wait` `bull:mail:`.
 */
function prefixLength(key: string): number {
  const end = Math.min(key.length, PREFIX_BYTES_MAX);
  let length = 0;
  let at = 0;
  for (; at < end; at++) {
    const code = key.charCodeAt(at);
    if (code >= ZERO && code <= NINE) break;
    if (code === COLON) length = at + 1;
  }
  return length || at;
}

/** A rare prefix takes over the least counter, so a count may be too high by that much. */
export class KeyPrefixes {
  readonly #counters = new Map<string, { count: number }>();

  note(key: string): void {
    const prefix = key.slice(0, prefixLength(key));
    const counter = this.#counters.get(prefix);
    if (counter !== undefined) return void counter.count++;
    let count = 0;
    if (this.#counters.size === COUNTERS) {
      const [name, least] = [...this.#counters]
        .reduce((one, other) => other[1].count < one[1].count ? other : one);
      this.#counters.delete(name);
      ({ count } = least);
    }
    // A slice would keep its whole key alive.
    this.#counters.set([...prefix].join(""), { count: count + 1 });
  }

  counts(): PrefixCounts {
    return [...this.#counters].map(([prefix, { count }]) => [prefix, count]);
  }

  clear(): void {
    this.#counters.clear();
  }
}
