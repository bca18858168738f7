import { strict as assert } from "node:assert";
import { toBytes } from "../../../../../../src/base/byte_string.ts";
import {
  isSeries,
  linkingCommands,
  seriesLinksOf,
} from "../../../../../../src/tools/follow/cluster/source/series_links.ts";
import { DirectClient } from "../../../../../property/_direct_client.ts";
import { LocalNode } from "../../../../types/suite/_node.ts";

const runAll = (node: LocalNode, ...lines: string[]) =>
  lines.map((line) => node.run(...line.split(" ")));

Deno.test("only the payloads of time series are taken for them", async () => {
  const node = await LocalNode.start();
  runAll(node, "TS.CREATE a", "BF.ADD b 1", "SET c 1");
  assert.deepEqual(
    runAll(node, "DUMP a", "DUMP b", "DUMP c").map(toBytes).map(isSeries),
    [true, false, false],
  );
});

for (const last of ["5", "nan"]) {
  Deno.test(`rules that are created again have their open buckets (last sample ${last})`, async () => {
    const [source, target] = [await LocalNode.start(), await LocalNode.start()];
    const samples = `TS.MADD raw 101 1 raw 104 2 raw 108 ${last}`;
    for (const node of [source, target]) {
      runAll(node, "TS.CREATE raw", "TS.CREATE sum", "TS.CREATE all");
    }
    runAll(
      source,
      "TS.CREATERULE raw sum AGGREGATION sum 100",
      "TS.CREATERULE raw all AGGREGATION countall 50 3",
      samples,
    );
    runAll(target, "TS.MADD raw 101 1 raw 104 2", `TS.ADD raw 108 ${last}`);
    // The first bucket of this rule is closed, and so is part of the copy.
    runAll(target, "TS.ADD all 53 1");
    const linksOf = (key: string) =>
      seriesLinksOf(toBytes(new DirectClient(source).run("TS.INFO", key)));
    assert.deepEqual(
      [linksOf("raw").source, linksOf("sum").source],
      [undefined, "raw"],
    );
    for (const command of linkingCommands("raw", linksOf("raw"))) {
      target.run(...command);
    }
    const finish = (node: LocalNode) =>
      runAll(
        node,
        "TS.ADD raw 900 1",
        ...["raw", "sum", "all"].map((key) => `TS.RANGE ${key} - +`),
      );
    assert.deepEqual(finish(target), finish(source));
  });
}
