/** Commands whose traits and key specs decide how they run with keys in several shards. */

import { strict as assert } from "node:assert";
import { spanning } from "./_spanning.ts";

/** `A` and `B` stand for two keys. */
const SCRIPTS = [
  "RPUSH A 1 2 3 4; RPOPLPUSH A B; BRPOPLPUSH A B 1; LMOVE A B LEFT RIGHT; LRANGE B 0 -1",
  "RPUSH B 1 2; LMPOP 2 A B LEFT; BLMPOP 1 2 A B LEFT; ZADD B 1 m; ZMPOP 2 A B MIN",
  "MSETEX 2 A 1 B 2 NX; MSETEX 2 A 3 B 4 NX; MGET A B",
  "ZADD A 1 m 2 n; ZADD B 5 n; ZMOVEMEMBER A B NX MEMBERS 2 m n; ZRANGE A 0 -1; ZRANGE B 0 -1 WITHSCORES",
  "SET A 1; BLESS SET A NO-EVICT; RENAME A B; BLESS GET B; COPY B A; BLESS GET A",
  "SET A 1; COPY A B DB 1; EXISTS B",
  "XADD A 1 f v; XADD B 2 f v; XREAD STREAMS A B 0 0; XREAD MAXCOUNT 1 STREAMS A B 0 0",
];

spanning(
  "commands reply across shards as they do in one",
  async ({ keys: [a, b], client }) => {
    const run = async (script: string, names: Record<string, string>) => {
      await client.call("DEL", names.A, names.B);
      const replies: unknown[] = [];
      for (const command of script.split("; ")) {
        const words = command.split(" ").map((word) => names[word] ?? word);
        replies.push(await client.call(...words));
      }
      return JSON.stringify(replies).replaceAll(`"${names.A}"`, "A")
        .replaceAll(`"${names.B}"`, "B");
    };
    for (const script of SCRIPTS) {
      assert.equal(
        await run(script, { A: `{${a}}a`, B: `{${b}}b` }),
        await run(script, { A: "{one}a", B: "{one}b" }),
        script,
      );
    }
  },
);
