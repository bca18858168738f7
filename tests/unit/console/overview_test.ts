import { strict as assert } from "node:assert";
import { History } from "../../../console/overview/history.ts";
import {
  durationsOf,
  parseInfo,
  percentiles,
} from "../../../console/overview/info.ts";
import { tierFacts } from "../../../console/overview/tiers.ts";
import { warningsOf } from "../../../console/overview/warnings.ts";
import type { Reply, Session } from "../../../console/session.ts";

function histogram(counts: readonly [number, number][]): Reply {
  return new Map<Reply, Reply>([
    ["calls", 0],
    ["histogram_usec", new Map(counts)],
  ]);
}

Deno.test("percentiles are those of the calls between two looks, over all commands", () => {
  const before = durationsOf(
    new Map([["get", histogram([[1, 1000], [64, 1010]])]]),
  );
  const after = durationsOf(
    new Map([
      ["get", histogram([[1, 1060], [64, 1070]])],
      ["keys", histogram([[1, 0], [4096, 40]])],
    ]),
  );
  assert.deepEqual(percentiles(before, after, [0.5, 0.99, 1]), [1, 4096, 4096]);
  assert.deepEqual(percentiles(after, after, [0.5]), [null]);
  // Counters that began again are no calls.
  assert.deepEqual(percentiles(after, before, [1]), [null]);
});

Deno.test("a history leaves out the first rate, and the time in which the server was away", async () => {
  let commands = 0;
  let isAway = false;
  const session = {
    call: (name: string) => {
      if (isAway) return Promise.reject(new Error("away"));
      return Promise.resolve(
        name === "INFO"
          ? `total_commands_processed:${commands += 10}\r\nused_memory:5\r\n`
          : new Map(),
      );
    },
  } as unknown as Session;
  const history = new History(session);
  const look = async (count: number) => {
    for (let index = 0; index < count; index++) await history.look();
  };
  await look(3);
  assert.equal(history.samples.length, 1);
  assert(history.samples[0].commands > 0);
  assert.equal(history.samples[0].memory, 5);
  isAway = true;
  await look(2);
  assert.equal(history.problem, "away");
  isAway = false;
  await look(2);
  assert.equal(history.problem, "");
  assert.equal(history.samples.length, 1);
  await look(1);
  assert.equal(history.samples.length, 2);
});

Deno.test("troubles are told in words, and only troubles", () => {
  const healthy = "maxmemory:0\r\nused_memory:50\r\nmaxclients:100\r\n" +
    "connected_clients:2\r\nrdb_last_bgsave_status:ok\r\n";
  assert.deepEqual(warningsOf(parseInfo(healthy)), []);
  const warnings = warningsOf(parseInfo(
    "maxmemory:100\r\nused_memory:95\r\nmaxmemory_policy:noeviction\r\n" +
      "master_link_status:down\r\nmaster_link_down_since_seconds:90\r\n",
  ));
  assert.deepEqual(warnings, [
    "Memory is at 95 % of maxmemory. At the limit, writes are refused.",
    "The link to the master has been down for 1 min 30 s.",
  ]);
  const never =
    "master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n";
  assert.deepEqual(warningsOf(parseInfo(never)), [
    "The link to the master has not been up yet.",
  ]);
});

Deno.test("the tiers are listed once the second holds data", () => {
  assert.deepEqual(tierFacts(parseInfo("aikv_second_tier_bytes:0\r\n")), []);
  const fields = {
    first_tier_bytes: 1,
    first_tier_max_bytes: 2,
    first_tier_keys: 3,
    second_tier_bytes: 4,
    second_tier_max_bytes: 5,
    second_tier_keys: 6,
    tier_promotions: 7,
    tier_demotions: 8,
  };
  const text = Object.entries(fields)
    .map(([name, value]) => `aikv_${name}:${value}\r\n`).join("");
  assert.deepEqual(
    tierFacts(parseInfo(text)).map(([, value]) => value),
    ["1 B of 2 B", "3", "4 B of 5 B", "6", "7", "8"],
  );
  assert.deepEqual(
    tierFacts(parseInfo(`${text}aikv_compression_saved_bytes:9\r\n`)).at(-1),
    ["Saved by compression", "9 B"],
  );
});
