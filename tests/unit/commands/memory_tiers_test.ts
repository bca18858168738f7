/** The two tiers in INFO, MEMORY, DEBUG and the metrics. */

import { strict as assert } from "node:assert";
import { infoFields } from "../../../src/admin/commands/info.ts";
import { addOwnMetrics } from "../../../src/admin/prometheus/own_metrics.ts";
import { MetricsText } from "../../../src/monitoring/metrics_text.ts";
import {
  simulate,
  type SimulatedServer,
} from "../../_support/simulation/mod.ts";
import { fill, MIB, restart } from "../../_support/simulation/small_heap.ts";

const KEYS = 400;
const VALUE_BYTES = 30_000;

/** The numbers of one `INFO memory`, by their names. */
async function memoryInfo(node: SimulatedServer) {
  const text: string = await node.call("INFO", "memory");
  return Object.fromEntries(
    [...text.matchAll(/^(\w+):(\d+)\r$/gm)].map((
      [, name, value],
    ) => [name, Number(value)]),
  );
}

function withTiers(run: (node: SimulatedServer) => Promise<void>) {
  return simulate(async (world) => {
    const node = await world.start("node", "first-tier-size 4mb");
    node.releasePages = (bytes) => void bytes.fill(0);
    await restart(node);
    await fill(node, VALUE_BYTES, KEYS);
    await world.run(500);
    await run(node);
  });
}

Deno.test("the tiers add up to the server's keys and bytes", () =>
  withTiers(async (node) => {
    const info = await memoryInfo(node);
    assert(info.aikv_first_tier_keys > 0);
    assert(info.aikv_second_tier_keys > KEYS / 2);
    assert.equal(info.aikv_first_tier_keys + info.aikv_second_tier_keys, KEYS);
    assert.equal(
      info.aikv_first_tier_bytes + info.aikv_second_tier_bytes,
      info.used_memory,
    );
    assert.equal(info.aikv_first_tier_max_bytes, 4 * MIB);
    assert.equal(
      info.aikv_tier_demotions - info.aikv_tier_promotions,
      info.aikv_second_tier_keys,
    );
    assert(info.used_memory_dataset >= KEYS * VALUE_BYTES);
    assert(info.used_memory_peak >= info.used_memory);
    assert(info.allocator_active >= info.used_memory);
    const flat = await node.call("MEMORY", "STATS");
    const stat = (name: string) => flat[flat.indexOf(name) + 1];
    assert.equal(stat("keys.count"), KEYS);
    assert(stat("keys.bytes-per-key") < VALUE_BYTES * 1.2);
    const keys = info.aikv_second_tier_keys;
    assert.equal(stat("aikv.second-tier-keys"), keys);
    for (
      const [command, text] of [
        ["MEMORY DOCTOR", `the second tier ${keys} keys`],
        [
          "MEMORY MALLOC-STATS",
          `Second tier: allocated: ${info.aikv_second_tier_bytes},`,
        ],
        ["DEBUG HTSTATS 0", `[Second tier]\n number of elements: ${keys}\n`],
      ]
    ) {
      const reply = await node.call(...command.split(" "));
      assert(reply.includes(text), reply);
    }
  }));

Deno.test("moves between the tiers are counted until CONFIG RESETSTAT", () =>
  withTiers(async (node) => {
    for (let i = 0; i < KEYS; i++) await node.call("GET", `k${i}`);
    assert((await memoryInfo(node)).aikv_tier_promotions > KEYS / 2);
    await node.call("CONFIG", "SET", "first-tier-size", "1gb");
    await node.call("CONFIG", "RESETSTAT");
    const before = await memoryInfo(node);
    for (let i = 0; i < KEYS; i++) await node.call("GET", `k${i}`);
    const info = await memoryInfo(node);
    assert.equal(info.aikv_tier_promotions, before.aikv_second_tier_keys);
    assert.equal(info.aikv_tier_demotions, 0);
    assert.equal(info.aikv_first_tier_keys, KEYS);
  }));

Deno.test("free pages of the second tier are resident until MEMORY PURGE", () =>
  withTiers(async (node) => {
    await node.call("FLUSHALL", "SYNC");
    const info = await memoryInfo(node);
    assert.equal(info.aikv_second_tier_bytes, 0);
    assert(info.aikv_second_tier_dirty_bytes > 6 * MIB);
    assert.equal(
      info.allocator_rss_bytes,
      info.aikv_first_tier_dirty_bytes + info.aikv_second_tier_dirty_bytes,
    );
    await node.call("MEMORY", "PURGE");
    assert.equal((await memoryInfo(node)).aikv_second_tier_dirty_bytes, 0);
  }));

Deno.test("the metrics of the tiers equal the fields of INFO", () =>
  withTiers(async (node) => {
    await node.call("GET", "k0");
    const info = await memoryInfo(node);
    const text = new MetricsText();
    addOwnMetrics(text, node.server!, infoFields(node.server!, ["memory"]));
    const lines = text.toString().split("\n");
    for (
      const [metric, field] of [
        ['tier_used_bytes{tier="second"}', "second_tier_bytes"],
        ['tier_limit_bytes{tier="first"}', "first_tier_max_bytes"],
        ['tier_limit_bytes{tier="second"}', "second_tier_max_bytes"],
        ['tier_keys{tier="first"}', "first_tier_keys"],
        ['tier_keys{tier="second"}', "second_tier_keys"],
        ['tier_dirty_bytes{tier="second"}', "second_tier_dirty_bytes"],
        ["tier_promotions_total", "tier_promotions"],
        ["tier_demotions_total", "tier_demotions"],
        ["system_memory_limit_bytes", "system_memory_limit"],
      ]
    ) {
      const line = `aikv_${metric} ${info[`aikv_${field}`]}`;
      assert(lines.includes(line), line);
    }
  }));
