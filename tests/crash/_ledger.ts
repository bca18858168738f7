/**
 * What one client writes in crash tests: numbered steps, each of which changes a
 * key of every type in one transaction. So from the number of the last step that
 * is there, all that must be there is known.
 */

import type { Argument, PlainValue } from "../_support/mod.ts";

/** Whoever sends commands and gives plain replies. */
export interface Caller {
  call(...command: Argument[]): Promise<PlainValue>;
}

/** The writes of each step, and how to check them. The key `owner` holds the last step. */
export interface Ledger {
  stepCommands(owner: string, step: number): Argument[][];
  expectedState(step: number): unknown;
  actualState(client: Caller, owner: string): Promise<unknown>;
}

/** The ledger of small values, which this file defines. */
export const SMALL_LEDGER: Ledger = {
  stepCommands,
  expectedState,
  actualState,
};

const LIST_LENGTH = 40;
const NAMES = 20;
const SET_SIZE = 30;
const STREAM_LENGTH = 25;
const FAR_SECONDS = 1_000_000;

/** The last `count` steps up to `step`, oldest first. */
function lastSteps(step: number, count: number): number[] {
  const first = Math.max(1, step - count + 1);
  return Array.from({ length: step - first + 1 }, (_, index) => first + index);
}

/** Some writes are long, so that some are cut in the middle. */
function padded(step: number): string {
  return `${step}:${"x".repeat(step % 50 === 0 ? 100_000 : step % 200)}`;
}

/** The writes of one step, as one transaction. */
export function stepCommands(owner: string, step: number): Argument[][] {
  return [
    ["MULTI"],
    ["SET", owner, step],
    ["SET", `${owner}:padded`, padded(step)],
    ["SET", `${owner}:expiring`, step, "EX", FAR_SECONDS],
    ["RPUSH", `${owner}:list`, step],
    ["LTRIM", `${owner}:list`, -LIST_LENGTH, -1],
    ["HSET", `${owner}:hash`, `f${step % NAMES}`, step],
    ["ZADD", `${owner}:zset`, step, `m${step % NAMES}`],
    ["SADD", `${owner}:set`, step],
    ["SREM", `${owner}:set`, step - SET_SIZE],
    [
      "XADD",
      `${owner}:stream`,
      "MAXLEN",
      STREAM_LENGTH,
      `${step}-1`,
      "n",
      step,
    ],
    ["EXEC"],
  ];
}

/** All that is there when `step` was the last, in a form to be compared. */
export function expectedState(step: number): unknown {
  const names = lastSteps(step, NAMES);
  return {
    padded: step === 0 ? null : padded(step),
    expires: step > 0,
    list: lastSteps(step, LIST_LENGTH).map(String),
    hash: names.flatMap((each) => [`f${each % NAMES}`, `${each}`]).sort(),
    zset: names.flatMap((each) => [`m${each % NAMES}`, `${each}`]),
    set: lastSteps(step, SET_SIZE).map(String).sort(),
    stream: lastSteps(step, STREAM_LENGTH)
      .map((each) => [`${each}-1`, ["n", `${each}`]]),
  };
}

/** The last step that is there; 0 without any. */
export async function lastStep(
  client: Caller,
  owner: string,
): Promise<number> {
  return Number(await client.call("GET", owner) ?? 0);
}

/** What is there, in the form of {@linkcode expectedState}. */
export async function actualState(
  client: Caller,
  owner: string,
): Promise<unknown> {
  const strings = async (...command: Argument[]) =>
    (await client.call(...command) as unknown[]).map(String);
  return {
    padded: await client.call("GET", `${owner}:padded`),
    expires: Number(await client.call("TTL", `${owner}:expiring`)) > 0,
    list: await strings("LRANGE", `${owner}:list`, 0, -1),
    hash: (await strings("HGETALL", `${owner}:hash`)).sort(),
    zset: await strings("ZRANGE", `${owner}:zset`, 0, -1, "WITHSCORES"),
    set: (await strings("SMEMBERS", `${owner}:set`)).sort(),
    stream: await client.call("XRANGE", `${owner}:stream`, "-", "+"),
  };
}
