/**
 * `deno bench bench/scripts_bench.ts`: scripts without the sockets. How long
 * a script takes, and how long it takes to undo one: in a sorted set of a
 * million members, a change of one must cost what it costs in a small one.
 */

import { wasm } from "./_wasm.ts";
import { Core } from "../../src/core/mod.ts";
import { DenoFiles } from "../../src/platform/deno/files.ts";
import { DirectClient } from "../../tests/property/_direct_client.ts";
import { TestServer } from "../../tests/unit/commands/server_harness.ts";

const MEMBERS = 1_000_000;
const MEMBERS_AT_ONCE = 1000;

const core = await Core.start(wasm, 16, new Uint8Array(24));
const test = new TestServer(core, {}, new DenoFiles());
test.stopRecording();
const client = new DirectClient(test);

for (let first = 0; first < MEMBERS; first += MEMBERS_AT_ONCE) {
  const pairs: string[] = [];
  for (let i = first; i < first + MEMBERS_AT_ONCE; i++) {
    pairs.push(String(i), `member:${i}`);
  }
  client.run("ZADD", "large", ...pairs);
}
client.run("ZADD", "small", "1", "member:1", "2", "member:777777");

function script(source: string, ...keys: string[]): () => void {
  const loaded = client.run("SCRIPT", "LOAD", source);
  const digest = loaded.split("\r\n")[1];
  return () =>
    void client.run("EVALSHA", digest, String(keys.length), ...keys, "1");
}

const CHANGE = "redis.call('ZINCRBY', KEYS[1], ARGV[1], 'member:777777')";
const FAIL = "error('on purpose')";

const group = "undone";
Deno.bench("nothing", { group, baseline: true }, script(FAIL, "large"));
Deno.bench("one of 2", { group }, script(`${CHANGE} ${FAIL}`, "small"));
Deno.bench("one of 1,000,000", { group }, script(`${CHANGE} ${FAIL}`, "large"));
Deno.bench("one of 1,000,000, kept", { group }, script(CHANGE, "large"));

Deno.bench("return 1", { group: "run" }, script("return 1"));
Deno.bench(
  "three commands",
  { group: "run" },
  script(
    "redis.call('INCR', KEYS[1]) redis.call('SET', KEYS[2], ARGV[1]) return redis.call('GET', KEYS[2])",
    ...["counter", "value"],
  ),
);
