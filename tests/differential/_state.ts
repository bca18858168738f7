/** Reads all data out of a server, to compare it after a sequence. */

import {
  type Argument,
  bytesToLatin1,
  type PlainValue,
  type Reply,
  type RespClient,
  toPlain,
} from "../_support/mod.ts";
import { commonScore, isEquivalentEncoding } from "./_intended.ts";
import { describe, isSameTime, pairsOf } from "./_normalise.ts";

const DATABASE_COUNT = 16;

interface KeyState {
  readonly type: string;
  readonly encoding: string;
  readonly content: string;
  readonly ttlMs: number;
}

/** All keys by database and name. */
export type ServerState = ReadonlyMap<string, KeyState>;

/** How a value of each type is read in full, in an order that does not vary. */
const READERS: Readonly<Record<string, (key: Uint8Array) => Argument[]>> = {
  string: (key) => ["GET", key],
  list: (key) => ["LRANGE", key, 0, -1],
  set: (key) => ["SMEMBERS", key],
  zset: (key) => ["ZRANGE", key, 0, -1, "WITHSCORES"],
  hash: (key) => ["HGETALL", key],
  stream: (key) => ["XRANGE", key, "-", "+"],
  array: (key) => ["ARSCAN", key, 0, "18446744073709551614"],
};

/** Reads the whole state over a connection speaking RESP2, which it occupies. */
export async function readState(client: RespClient): Promise<ServerState> {
  const state = new Map<string, KeyState>();
  for (const database of await databasesInUse(client)) {
    await client.call("SELECT", database);
    const { value } = await client.send("KEYS", "*");
    if (value.kind !== "array") throw new Error("KEYS gave no array");
    const keys = (value.items ?? []).filter((item) =>
      item.kind === "bulk" && item.bytes !== null
    ) as { readonly kind: "bulk"; readonly bytes: Uint8Array }[];
    const states = await readKeys(client, keys.map(({ bytes }) => bytes));
    for (const [index, key] of states.entries()) {
      if (key === undefined) continue;
      state.set(`db ${database} ${describe(keys[index])}`, key);
    }
  }
  return state;
}

async function databasesInUse(client: RespClient): Promise<number[]> {
  const commands: Argument[][] = [];
  for (let database = 0; database < DATABASE_COUNT; database++) {
    commands.push(["SELECT", database], ["DBSIZE"]);
  }
  const replies = await client.pipeline(commands);
  const inUse: number[] = [];
  for (let database = 0; database < DATABASE_COUNT; database++) {
    const size = toPlain(replies[database * 2 + 1].value);
    if (size !== 0) inUse.push(database);
  }
  return inUse;
}

/** Two round trips for all keys: there are many sequences. */
async function readKeys(
  client: RespClient,
  keys: readonly Uint8Array[],
): Promise<(KeyState | undefined)[]> {
  const facts = (await client.pipeline(
    keys.flatMap((key) => [
      ["TYPE", key],
      ["OBJECT", "ENCODING", key],
      ["PTTL", key],
    ]),
  )).map((reply): PlainValue => toPlain(reply.value));
  const typeOf = (index: number) => String(facts[index * 3]);
  const contents = await client.pipeline(
    keys.map((key, index) => READERS[typeOf(index)]?.(key) ?? ["TYPE", key]),
  );
  return contents.map((content, index) => {
    const type = typeOf(index);
    if (type === "none") return undefined;
    const [encoding, ttl] = facts.slice(index * 3 + 1);
    return {
      type,
      encoding: String(encoding),
      content: contentText(type, encoding, content),
      ttlMs: Number(ttl),
    };
  });
}

function contentText(
  type: string,
  encoding: PlainValue,
  { value }: Reply,
): string {
  // A hash table has its own order, and what is made of one may keep that.
  const isUnordered = encoding === "hashtable" ||
    type === "set" && encoding !== "intset";
  if (type === "zset" && "items" in value) {
    return (value.items ?? []).map((item) =>
      item.kind === "bulk" && item.bytes !== null
        ? commonScore(bytesToLatin1(item.bytes))
        : describe(item)
    ).join(" ");
  }
  if (type === "hash" && isUnordered) return pairsOf(value).sort().join(" ");
  if (type === "set" && isUnordered && "items" in value) {
    return (value.items ?? []).map(describe).sort().join(" ");
  }
  return describe(value);
}

/**
 * Every difference between two states, one sentence each; see `Comparator`.
 */
export function compareStates(
  reference: ServerState,
  subject: ServerState,
  elapsedMs: number,
): string[] {
  const differences: string[] = [];
  for (const label of new Set([...reference.keys(), ...subject.keys()])) {
    const expected = reference.get(label);
    const got = subject.get(label);
    if (expected === undefined || got === undefined) {
      differences.push(
        `${label}: only ${expected === undefined ? "AiKv" : "Redis"} has it`,
      );
    } else if (!isSameValue(expected, got)) {
      differences.push(
        `${label}: expected ${describeKey(expected)}, got ${describeKey(got)}`,
      );
    } else if (!sameTtl(expected.ttlMs, got.ttlMs, elapsedMs)) {
      differences.push(
        `${label}: expected ttl ${expected.ttlMs} ms, got ${got.ttlMs} ms`,
      );
    }
  }
  return differences;
}

function isSameValue(
  expected: KeyState,
  got: KeyState,
): boolean {
  return expected.type === got.type &&
    expected.content === got.content &&
    (expected.encoding === got.encoding ||
      isEquivalentEncoding(expected.encoding, got.encoding));
}

function describeKey({ type, encoding, content }: KeyState): string {
  return shorten(`${type} ${encoding} ${content}`);
}

function sameTtl(
  expectedMs: number,
  gotMs: number,
  elapsedMs: number,
): boolean {
  if (expectedMs < 0 || gotMs < 0) return expectedMs === gotMs;
  return isSameTime(expectedMs, gotMs, elapsedMs);
}

function shorten(text: string): string {
  return JSON.stringify(text.length > 400 ? text.slice(0, 400) + "…" : text);
}
