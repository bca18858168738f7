/**
 * A ledger (_ledger.ts) whose values are large enough to be paged. Each step adds an
 * element to a value of every paged type, and removes the one of `window` steps before.
 */

import type { Argument } from "../_support/mod.ts";
import type { Caller, Ledger } from "./_ledger.ts";

/** Bytes that a step writes into the string. */
const SLOT_BYTES = 300;

/** Of different lengths, and now and then larger than a page. */
function element(step: number): string {
  const length = step % 97 === 0 ? 9000 : step * 7919 % 500;
  return `${step}:`.padEnd(length, String.fromCharCode(97 + step % 26));
}

function slot(step: number): string {
  return String(step).padEnd(SLOT_BYTES, ".");
}

/** Scores are scattered, so that writes go to all parts of the sorted set. */
function score(step: number): number {
  return step * 40_503 % 1_000_003;
}

export function pagedLedger(window: number): Ledger {
  return {
    stepCommands: (owner, step) => {
      const old = Math.max(0, step - window);
      return [
        ["MULTI"],
        ["SET", owner, step],
        ["RPUSH", `${owner}:list`, element(step)],
        ["LTRIM", `${owner}:list`, -window, -1],
        ["HSET", `${owner}:hash`, step, element(step)],
        ["HDEL", `${owner}:hash`, old],
        ["SADD", `${owner}:set`, element(step)],
        ["SREM", `${owner}:set`, element(old)],
        ["ZADD", `${owner}:zset`, score(step), element(step)],
        ["ZREM", `${owner}:zset`, element(old)],
        [
          "XADD",
          `${owner}:stream`,
          "MAXLEN",
          window,
          `${step}-1`,
          "n",
          element(step),
        ],
        ["ARSET", `${owner}:array`, (step - 1) % window, element(step)],
        [
          "SETRANGE",
          `${owner}:string`,
          (step - 1) % window * SLOT_BYTES,
          slot(step),
        ],
        ["EXEC"],
      ];
    },

    expectedState: (last) => {
      const count = Math.min(last, window);
      const steps = Array.from(
        { length: count },
        (_, i) => last - count + 1 + i,
      );
      const ring = steps.toSorted((a, b) =>
        (a - 1) % window - (b - 1) % window
      );
      return {
        list: steps.map(element),
        hash: steps.flatMap((step) => [`${step}`, element(step)]).sort(),
        set: steps.map(element).sort(),
        zset: steps.toSorted((a, b) => score(a) - score(b)).map(element),
        stream: steps.map((step) => [`${step}-1`, ["n", element(step)]]),
        array: ring.map(element),
        string: ring.map(slot).join(""),
      };
    },

    actualState: async (client: Caller, owner) => {
      const strings = async (...command: Argument[]) =>
        (await client.call(...command) as unknown[]).map(String);
      const length = Number(await client.call("ARLEN", `${owner}:array`));
      return {
        list: await strings("LRANGE", `${owner}:list`, 0, -1),
        hash: (await strings("HGETALL", `${owner}:hash`)).sort(),
        set: (await strings("SMEMBERS", `${owner}:set`)).sort(),
        zset: await strings("ZRANGE", `${owner}:zset`, 0, -1),
        stream: await client.call("XRANGE", `${owner}:stream`, "-", "+"),
        array: length === 0
          ? []
          : await strings("ARGETRANGE", `${owner}:array`, 0, length - 1),
        string: await client.call("GET", `${owner}:string`) ?? "",
      };
    },
  };
}
