/**
 * Everything that keys hold, as clients can read it from AiKv, Redis and Valkey alike.
 * Unlike DEBUG DIGEST it has the times of expiries, and groups and producers of streams.
 */

import { strict as assert } from "node:assert";
import type { RespClient } from "./resp_client.ts";
import { toPlain } from "./resp_value.ts";
import { sleep, type TestServer } from "./server.ts";

/** Contents by `database key`. */
export type Contents = Record<string, unknown>;

const WAIT_MS_MAX = 60_000;
/** Polls slow down to this, since they take the CPU from what they wait for. */
const POLL_MS_MAX = 100;
/**
 * Fields that differ between a master and its replica of the same kind, too; and `lag`,
 * which Valkey derives from the other fields in another way than Redis.
 */
const VOLATILE = /^(radix-tree|seen-time|active-time|iids-duplicates|lag)/;
const PRODUCERS = /^(idmp-|pids-|iids-|nacked-)/;

/** Resolves once a condition holds. */
export async function until(
  what: string,
  holds: () => boolean | Promise<boolean>,
  waitMsMax = WAIT_MS_MAX,
): Promise<void> {
  const endMs = performance.now() + waitMsMax;
  for (let pauseMs = 10; !await holds(); pauseMs += 5) {
    assert(performance.now() < endMs, `timed out until ${what}`);
    await sleep(Math.min(pauseMs, POLL_MS_MAX));
  }
}

/** A field of INFO; empty if there is none. */
export async function infoField(
  client: RespClient,
  name: string,
): Promise<string> {
  const text = String(await client.call("INFO"));
  return new RegExp(`^${name}:(.*)\r`, "m").exec(text)?.[1] ?? "";
}

/** Resolves when a replica has applied all that its master has written so far. */
export async function caughtUp(
  master: RespClient,
  replica: RespClient,
): Promise<void> {
  await until("the replica has caught up", async () => {
    for (const name of ["master_replid", "master_repl_offset"]) {
      const own = await infoField(master, name);
      if (own !== await infoField(replica, name)) return false;
    }
    return await infoField(replica, "master_link_status") === "up";
  });
}

/** The keys of some servers together, such as the masters of a cluster. */
export async function contentsOf(
  servers: readonly TestServer[],
  { hasProducers = true } = {},
): Promise<Contents> {
  const contents: Contents = {};
  for (const server of servers) {
    using client = await server.connect();
    const keyspace = String(await client.call("INFO", "keyspace"));
    for (const [, db] of keyspace.matchAll(/^db(\d+):/gm)) {
      await client.call("SELECT", db);
      for (const key of await client.call("KEYS", "*") as string[]) {
        const type = String(await client.call("TYPE", key));
        contents[`${db} ${key}`] = {
          type,
          expiryMs: await client.call("PEXPIRETIME", key),
          value: await valueOf(client, key, type, hasProducers),
        };
      }
    }
  }
  return contents;
}

async function valueOf(
  client: RespClient,
  key: string,
  type: string,
  hasProducers: boolean,
): Promise<unknown> {
  const list = async (name: string, ...words: (string | number)[]) =>
    await client.call(name, key, ...words) as string[];
  switch (type) {
    case "string":
      return await client.call("GET", key);
    case "list":
      return await list("LRANGE", 0, -1);
    case "set":
      return (await list("SMEMBERS")).sort();
    case "zset":
      return (await list("ZRANGE", 0, -1, "WITHSCORES"))
        .map((text, index) => index % 2 === 0 ? text : Number(text));
    case "hash": {
      const names = (await list("HKEYS")).sort();
      const fields = ["FIELDS", names.length, ...names];
      const { value: times } = await client.send(
        "HPEXPIRETIME",
        key,
        ...fields,
      );
      const values = await list("HMGET", ...names);
      return names.map((name, index) => [
        name,
        values[index],
        (toPlain(times) as unknown[])[index],
      ]);
    }
    case "stream": {
      const info = await client.call(
        "XINFO",
        "STREAM",
        key,
        "FULL",
        "COUNT",
        0,
      );
      return streamPart(info as unknown[], hasProducers);
    }
    case "array":
      return [await list("ARSCAN", 0, "99999999999"), await list("ARNEXT")];
    default: {
      assert.equal(type, "vectorset");
      const elements = [];
      for (const name of await list("VRANGE", "-", "+")) {
        const vector = (await list("VEMB", name)).map(Number);
        elements.push([name, vector, await list("VGETATTR", name)]);
      }
      return elements;
    }
  }
}

/** A stream, a group or a consumer of XINFO STREAM FULL. */
function streamPart(pairs: unknown[], hasProducers: boolean): Contents {
  const part: Contents = {};
  for (let index = 0; index < pairs.length; index += 2) {
    const name = String(pairs[index]);
    const value = pairs[index + 1];
    if (VOLATILE.test(name) || !hasProducers && PRODUCERS.test(name)) continue;
    part[name] = ["groups", "consumers"].includes(name)
      ? (value as unknown[][]).map((one) => streamPart(one, hasProducers))
      : value;
  }
  return part;
}

/** Fails with the first key that differs. */
export function assertSameContents(
  actual: Contents,
  expected: Contents,
  context = "",
): void {
  const keys = new Set([...Object.keys(actual), ...Object.keys(expected)]);
  for (const key of keys) {
    const name = `${key} ${context}`;
    assert.deepEqual({ [name]: actual[key] }, { [name]: expected[key] });
  }
}
