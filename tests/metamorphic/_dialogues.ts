/** Sequences in which a command depends on an earlier reply, such as a cursor or a payload. */

import { isError, type Reply, textOf } from "./_replies.ts";
import { LIBRARY, SCRIPT, SHA } from "./_ways.ts";

type Call = (...command: string[]) => Promise<Reply>;

/** Runs against one deployment, and returns what must be the same in both. */
type Dialogue = (call: Call, key: string, other: string) => Promise<Reply>;

const PAGES_MAX = 10_000;

/** The distinct elements of a whole scan. */
async function scan(call: Call, ...start: string[]): Promise<Reply> {
  const found: Reply[] = [];
  for (let page = 0, cursor = "0"; page < PAGES_MAX; page++) {
    const reply = await call(...start, cursor, "COUNT", "40");
    if (isError(reply)) return reply;
    found.push(...reply[1]);
    cursor = textOf(reply[0]);
    if (cursor === "0") return [...new Set(found)].sort();
  }
  throw new Error(`${start[0]} does not end`);
}

export const DIALOGUES: Readonly<Record<string, Dialogue>> = {
  "scan of keys": (call) => scan(call, "SCAN"),
  "scan of a value": async (call, key) => [
    await scan(call, "HSCAN", key),
    await scan(call, "SSCAN", key),
    await scan(call, "ZSCAN", key),
  ],
  "deletion by pattern": (call, key) =>
    call("UNLINKMATCH", `${key.slice(0, -1)}?`),
  "dump and restore": async (call, key, other) =>
    await call(
      "RESTORE",
      other,
      "0",
      textOf(await call("DUMP", key)),
      "REPLACE",
    ),
  "restore from chunks": async (call, key, other) => {
    const payload = textOf(await call("DUMP", key));
    await call("DEL", key);
    await call("RPUSH", key, payload.slice(0, 9), payload.slice(9));
    return [
      await call("RESTORE-CHUNKS", other, "0", key, "REPLACE"),
      await call("DEL", key),
    ];
  },
  "write to a watched key": async (call, key, other) => [
    await call("WATCH", key, other),
    await call("PEXPIRE", key, "500000"),
    await call("MULTI"),
    await call("PERSIST", other),
    await call("EXEC"),
    await call("UNWATCH"),
  ],
  "reload of functions": async (call) => {
    const payload = textOf(await call("FUNCTION", "DUMP"));
    return [
      await call("FUNCTION", "FLUSH"),
      await call("FUNCTION", "LOAD", LIBRARY),
      await call("FUNCTION", "DELETE", "batches"),
      await call("FUNCTION", "RESTORE", payload),
    ];
  },
  "reload of scripts": async (call, key) => [
    await call("SCRIPT", "FLUSH"),
    await call("EVALSHA", SHA, "1", key),
    await call("SCRIPT", "LOAD", SCRIPT),
    await call("SCRIPT", "EXISTS", SHA),
    await call("SCRIPT", "SHOW", SHA),
  ],
  "search cursor": async (call) => {
    const first = await call(
      ..."FT.AGGREGATE HASH * LOAD 1 @__key SORTBY 1 @__key WITHCURSOR COUNT 1"
        .split(" "),
    );
    if (isError(first)) return first;
    const cursor = ["HASH", textOf(first[1])];
    const second = await call("FT.CURSOR", "READ", ...cursor);
    return [first[0], second[0], await call("FT.CURSOR", "DEL", ...cursor)];
  },
};
