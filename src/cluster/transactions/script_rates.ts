/**
 * The key prefixes whose scripts often run across shards, as those of a job queue without
 * hash tags do, and the advice for them.
 */

import type { Clock } from "../../base/interfaces.ts";
import { quoteArgument } from "../../config/mod.ts";
import { KeyPrefixes, type PrefixCounts } from "./key_prefixes.ts";

/** Asks a node for its rates. */
export const SCRIPT_RATES_QUESTION = "script-rates";

/** Rates are those of the last whole window. */
const WINDOW_MS = 10_000;
/** From so many scripts per second on, a prefix costs a noticeable share of a core. */
const HOT_PER_SECOND = 20;
const PREFIXES_MAX = 3;
/** In such a period, the log names a prefix once, and at most so many. */
const PERIOD_MS = 3_600_000;
const WARNINGS_MAX = 16;

/** The highest of the rates that deserve advice. */
export function hotOf(rates: PrefixCounts): PrefixCounts {
  return rates.filter(([, rate]) => rate >= HOT_PER_SECOND)
    .sort((one, other) => other[1] - one[1]).slice(0, PREFIXES_MAX);
}

/** Sentences of ASCII, without a final period. Without a prefix, they tell nothing about the keys. */
export function adviceFor(prefix: string | undefined, rate: number): string {
  const keys = prefix
    ? ` on keys that begin with ${quoteArgument(prefix)}`
    : "";
  const first = /^([\w.-]+):/.exec(prefix ?? "")?.[1];
  const change = first === undefined
    ? "put its prefix option in braces"
    : `set prefix: "{${first}}"`;
  return `${Math.round(rate)} scripts per second${keys} run across shards, ` +
    "which is many times slower than in one. Give the keys of a script the same hash tag. " +
    `For a BullMQ queue, let it drain and then ${change}`;
}

/** Counts one node's cross-shard scripts in tumbling windows. */
export class ScriptRates {
  readonly #prefixes = new KeyPrefixes();
  #startMs = -Infinity;
  #rates: PrefixCounts = [];
  readonly #warned = new Set<string>();
  #periodEndMs = -Infinity;

  /** @param isHidden whether the log must not name a prefix */
  constructor(
    readonly clock: Clock,
    readonly log: { warning(message: string): void },
    readonly isHidden: () => boolean,
  ) {}

  /** Counts a script by its first key. */
  note(key: string): void {
    this.#advance();
    this.#prefixes.note(key);
  }

  /** Scripts per second. */
  rates(): PrefixCounts {
    this.#advance();
    return this.#rates;
  }

  #advance(): void {
    const nowMs = this.clock.monotonicMs();
    const ageMs = nowMs - this.#startMs;
    if (ageMs < WINDOW_MS) return;
    const isRecent = ageMs < 2 * WINDOW_MS;
    this.#rates = (isRecent ? this.#prefixes.counts() : [])
      .map(([prefix, count]) => [prefix, count * 1000 / WINDOW_MS]);
    this.#startMs = isRecent ? this.#startMs + WINDOW_MS : nowMs;
    this.#prefixes.clear();
    const warned = this.#warned;
    if (nowMs >= this.#periodEndMs) {
      this.#periodEndMs = nowMs + PERIOD_MS;
      warned.clear();
    }
    for (const [prefix, rate] of hotOf(this.#rates)) {
      if (warned.has(prefix) || warned.size === WARNINGS_MAX) continue;
      warned.add(prefix);
      this.log.warning(adviceFor(this.isHidden() ? undefined : prefix, rate));
    }
  }
}
