/** What a command built on its way to a result had no bound but the heap. */

import { strict as assert } from "node:assert";
import { WORK_TOO_LARGE } from "../../src/framework/errors.ts";
import { refuses, run, serverTest } from "../unit/search/catalog/_server.ts";

const MIB = 1024 * 1024;
/** Members of a MiB each, which exceed the 64 MiB of a full server. */
const COUNT = 72;

const forEach = (server, command: string) =>
  server.call(
    "EVAL",
    `local big = string.rep('x', ${MIB}) for i = 1, ${COUNT} do redis.call(${command}) end`,
    0,
  );

/** The commands are refused while memory is full, change nothing, and run once there is room. */
async function assertBounded(server, commands: string[]) {
  const used = async () => Number(await server.info("used_memory", "memory"));
  const [keys, before] = [await run(server, "DBSIZE"), await used()];
  await run(server, `CONFIG SET maxmemory ${before + MIB}`);
  for (const command of commands) {
    await refuses(server, command, WORK_TOO_LARGE);
  }
  assert.equal(await run(server, "DBSIZE"), keys);
  assert(await used() < before + MIB);
  await run(server, "CONFIG SET maxmemory 1gb");
  for (const command of commands) {
    await server.call(
      ...["EVAL", "redis.call(unpack(ARGV))", 0, ...command.split(" ")],
    );
  }
}

const EVICTING = "appendonly no\nmaxmemory-policy allkeys-lru";

serverTest("SORT is bounded", async (server) => {
  await run(server, "SETRANGE w1", MIB, "x");
  await run(server, "RPUSH l", ...Array(COUNT).fill(1));
  await assertBounded(server, [
    "SORT l BY w* ALPHA LIMIT 0 1",
    "SORT l GET w* STORE sorted",
  ]);
  assert.equal(await run(server, "LLEN sorted"), COUNT);
}, EVICTING);

serverTest("the algebra of sets and sorted sets is bounded", async (server) => {
  await forEach(server, "'SADD', 's', i .. big");
  for (let i = 0; i < 7; i++) await run(server, `SADD s${i} a`);
  await assertBounded(server, [
    "SORT_RO s ALPHA LIMIT 0 1",
    "SUNIONCARD 8 s s0 s1 s2 s3 s4 s5 s6",
    "SUNION s s0 s1 s2 s3 s4 s5 s6",
    "ZUNION 2 s s0",
    "ZINTER 2 s s",
    "ZDIFF 2 s s0",
  ]);
}, EVICTING);

serverTest("the effect of FPHA is bounded", async (server) => {
  const text = `[[0.123456789],${Array(3).fill(`"${"x".repeat(11 * MIB)}"`)}]`;
  const set = () => server.call("JSON.SET", "k", "$", text, "FPHA", "FP16");
  await run(server, `CONFIG SET maxmemory ${3 * MIB}`);
  await assert.rejects(set(), { message: WORK_TOO_LARGE });
  assert.equal(await run(server, "EXISTS k"), 0);
  await run(server, "CONFIG SET maxmemory 1gb");
  await set();
  assert.equal(await run(server, "JSON.GET k [0]"), "[0.1235]");
}, "appendonly yes");
