/** Reads make a snapshot copy nothing, and do not disturb the value that it is writing. */

import assert from "node:assert/strict";
import { Snapshots } from "../../../../src/persistence/mod.ts";
import { readsOf, sampleKey } from "./_commands.ts";
import { FIXTURES } from "./_fixtures.ts";
import { largeValue } from "./_large.ts";
import { LocalNode, settingsOf } from "./_node.ts";
import { load, save } from "./_snapshots.ts";

/** It stores the cardinality that it has computed. */
const CHANGING_READS = ["PFCOUNT"];

for (const fixture of FIXTURES) {
  const readsOfKey = (key: string) =>
    [...readsOf(fixture, key), ["TTL", key], ["TYPE", key], ["DUMP", key]]
      .filter(([name]) => !CHANGING_READS.includes(name));

  Deno.test(`${fixture.folder}: reads copy nothing for a snapshot`, async () => {
    for (const settings of settingsOf(fixture)) {
      for (const lane of ["yes", "no"]) {
        const node = await LocalNode.start({ ...settings, "fast-lane": lane });
        node.populate(fixture);
        const { core } = node.server;
        const snapshot = new Snapshots(core, 16).begin("rdb", "none");
        for (const index of fixture.samples.keys()) {
          for (const read of readsOfKey(sampleKey(index))) {
            node.send(read);
            assert.equal(snapshot.keptBytes, 0, read.join(" "));
          }
        }
        node.run("DEL", sampleKey(0));
        assert(snapshot.keptBytes > 0);
        snapshot.close();
      }
    }
  });

  Deno.test(`${fixture.folder}: a large value can be read between its pieces`, async () => {
    const node = await LocalNode.start({ "enable-debug-command": "yes" });
    for (const command of largeValue(fixture, "large", 2 ** 19)) {
      node.send(command);
    }
    const digest = node.run("DEBUG", "DIGEST");
    for (const format of ["rdb", "commands"] as const) {
      const undisturbed = save(node, format, () => {});
      let steps = 0;
      const text = save(node, format, () => {
        if (steps++ < 12) {
          readsOfKey("large").forEach((read) => node.send(read));
        }
        assert.equal(node.server.core.x.snapshotKept(), 0);
      });
      assert(text === undisturbed, `${format} differs`);
      load(node, format, text);
      assert.equal(node.run("DEBUG", "DIGEST"), digest);
    }
  });
}
