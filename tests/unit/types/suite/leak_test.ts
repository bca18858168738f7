/** Values of every type give their memory back. */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { randomWrites } from "./_commands.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode, settingsOf } from "./_node.ts";
import { script } from "./_script.ts";

/** Ways to remove the key `k`, each as commands with semicolons between them. */
const REMOVALS: readonly string[] = [
  "DEL k",
  "UNLINK k",
  "FLUSHALL",
  "FLUSHALL ASYNC",
  "FLUSHDB ASYNC",
  "SET k x; DEL k",
  "SET other x; RENAME other k; DEL k",
  "COPY k other; COPY k other REPLACE; DEL k other",
  "MOVE k 1; SWAPDB 0 1; DEL k; SWAPDB 0 1",
  "PEXPIRE k 0",
  "PEXPIRE k 5; elapse; EXISTS k",
  "PEXPIRE k 5; elapse; expire",
];

function remove(node: LocalNode, removal: string): void {
  for (const line of removal.split("; ")) {
    if (line === "elapse") node.elapse(10);
    else if (line === "expire") node.server.keyspace.expireDue(0, () => false);
    else node.run(...line.split(" "));
  }
  assert.equal(node.run("DBSIZE"), "0", removal);
}

for (const fixture of FIXTURES) {
  Deno.test(`${fixture.folder}: every way to remove a value frees it`, async () => {
    const node = await LocalNode.start();
    for (const sample of fixture.samples) {
      node.assertNoLeak(sample.name, () => {
        for (const removal of REMOVALS) {
          node.create(sample, "k");
          remove(node, removal);
        }
      });
    }
  });

  Deno.test(`${fixture.folder}: writes leak nothing, whether plain, committed or rolled back`, async () => {
    for (const settings of settingsOf(fixture)) {
      const node = await LocalNode.start(settings);
      node.assertNoLeak("a write", () => {
        const random = new SeededRandom(testSeed());
        for (let round = 0; round < scaled(1); round++) {
          node.populate(fixture);
          node.send(script(randomWrites(random, fixture), "fail"));
          node.run(...script(randomWrites(random, fixture), "succeed"));
          node.populate(fixture);
          for (const write of randomWrites(random, fixture)) node.step(write);
        }
      });
    }
  });
}
