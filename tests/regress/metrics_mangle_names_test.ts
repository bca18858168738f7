/** `metrics-streams città` gave no series, and names that are not UTF-8 gave duplicate ones. */

import { strict as assert } from "node:assert";
import { addStreamMetrics } from "../../src/admin/prometheus/stream_metrics.ts";
import { toBytes } from "../../src/base/byte_string.ts";
import { MetricsText } from "../../src/monitoring/metrics_text.ts";
import { simulate } from "../_support/simulation/mod.ts";

Deno.test("every stream and group has a series of its own", async () => {
  await simulate(async (world) => {
    const node = await world.start("server", 'metrics-streams "città, %A0"');
    const groups = ["\xef\xbb\xbfg", "\xe8", "\xe9", "%E9", "50%"];
    for (const group of groups) {
      await node.call(
        "XGROUP",
        "CREATE",
        "città",
        toBytes(group),
        "$",
        "MKSTREAM",
      );
    }
    await node.call("XGROUP", "CREATE", toBytes("\xa0"), "g", "$", "MKSTREAM");
    const text = new MetricsText();
    addStreamMetrics(text, node.server);
    const series = [
      ...`${text}`.matchAll(/_lag{.*stream="(.*)",group="(.*)"}/g),
    ];
    assert.deepEqual(series.map(([, ...names]) => names.join(" ")).sort(), [
      "%A0 g",
      "città %25E9",
      "città %E8",
      "città %E9",
      "città 50%",
      "città \ufeffg",
    ]);
  });
});
