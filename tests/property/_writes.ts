/** Random commands that write values of all types, and loading what a server has saved. */

import { DenoFiles } from "../../src/platform/deno/files.ts";
import { fileSource } from "../../src/persistence/mod.ts";
import type { SeededRandom } from "../_support/mod.ts";
import type { TestServer } from "../unit/commands/server_harness.ts";
import { loadOf } from "../unit/persistence/rdb/_load.ts";

/** Databases that the commands select. */
export const DATABASES = 3;

const DOCUMENTS: readonly string[] = [
  "1",
  "1.0",
  '{"z":1,"a":[true,null,-0.0,1e300,18446744073709551615],"n":1}',
  `{"s":"${"long".repeat(200)}","a":[{},[]],"n":2}`,
  '"\\u00e9\\u0000\\n"',
];

const WRITES: readonly ((key: string, other: string, n: number) => string)[] = [
  (key, _, n) => `SET ${key} value:${n}`,
  (key, _, n) => `SET ${key} ${"v".repeat(n * 40 + 1)}`,
  (key, _, n) => `SET ${key} ${n} PX ${n * 10 + 1}`,
  (key) => `INCR ${key}`,
  (key, _, n) => `APPEND ${key} ${n}`,
  (key, _, n) => `SETRANGE ${key} ${n} xyz`,
  (key, _, n) => `RPUSH ${key} ${n} b ${n}`,
  (key) => `LPOP ${key}`,
  (key, _, n) => `LSET ${key} 0 ${n}`,
  (key, _, n) => `SADD ${key} ${n} m:${n}`,
  (key, _, n) => `SADD ${key} ${n}`,
  (key, _, n) => `SREM ${key} ${n}`,
  (key) => `SPOP ${key}`,
  (key, _, n) => `SPEXPIRE ${key} ${n * 10 + 1} MEMBERS 1 m:${n}`,
  (key, _, n) => `SADDEX ${key} PX ${n * 10 + 1} MEMBERS 1 m:${n}`,
  (key, _, n) => `ZADD ${key} ${n} m:${n} 3 n:${n}`,
  (key) => `ZPOPMIN ${key}`,
  (key, _, n) => `HSET ${key} f:${n} ${n} g 1`,
  (key, _, n) => `HDEL ${key} f:${n}`,
  (key, _, n) => `HPEXPIRE ${key} ${n * 10 + 1} FIELDS 1 g`,
  (key, _, n) => `XADD ${key} * f ${n}`,
  (key) => `XTRIM ${key} MAXLEN 2`,
  (key, _, n) => `JSON.SET ${key} $ ${DOCUMENTS[n % DOCUMENTS.length]}`,
  (key, _, n) => `JSON.SET ${key} $ {"a":[${n}],"n":${n},"s":"${n}"}`,
  (key, _, n) => `JSON.SET ${key} $.x ${n}`,
  (key, _, n) => `JSON.NUMINCRBY ${key} $.n ${n}.5`,
  (key, _, n) => `JSON.ARRAPPEND ${key} $.a ${n} "b"`,
  (key) => `JSON.ARRPOP ${key} $.a 0`,
  (key) => `JSON.DEL ${key} $.a`,
  (key) => `JSON.DEL ${key}`,
  (key, other, n) => `JSON.MSET ${key} $ ${n} ${other} $ {"n":${n}}`,
  (key) => `DEL ${key}`,
  (key) => `UNLINK ${key}`,
  (key, _, n) => `PEXPIRE ${key} ${n * 10 + 1}`,
  (key) => `PERSIST ${key}`,
  (key, other) => `RENAME ${key} ${other}`,
  (key, other) => `COPY ${key} ${other} REPLACE`,
  (key, _, n) => `MOVE ${key} ${n % DATABASES}`,
  (key, other) => `SUNIONSTORE ${other} ${key} ${other}`,
  (key, other) => `ZUNIONSTORE ${other} 2 ${key} ${other}`,
  (_, __, n) => `SELECT ${n % DATABASES}`,
  (_, __, n) => `SELECT ${n % DATABASES}`,
];
const RARE: readonly ((n: number) => string)[] = [
  () => "FLUSHDB",
  () => "FLUSHDB ASYNC",
  (n) => `SWAPDB ${n % DATABASES} ${(n + 1) % DATABASES}`,
];

/** A command that writes, to keys that `name` gives for numbers. */
export function randomWrite(
  random: SeededRandom,
  name: (number: number) => string,
): string {
  const key = () => name(random.nextUint32());
  const n = random.integer(0, 40);
  return random.chance(0.01)
    ? random.pick(RARE)(n)
    : random.pick(WRITES)(key(), key(), n);
}

/** Loads an RDB file into a server. */
export function loadFile(server: TestServer, path: string): void {
  const reading = loadOf(server, fileSource(new DenoFiles(), path));
  while (reading.step(() => true));
  reading.close();
}
