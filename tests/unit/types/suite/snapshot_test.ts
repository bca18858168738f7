/** RDB snapshots and rewritten append-only files hold every type. */

import assert from "node:assert/strict";
import { scaled, SeededRandom, testSeed } from "../../../_support/mod.ts";
import { restart } from "../../../_support/simulation/small_heap.ts";
import { randomWrites, sampleKey } from "./_commands.ts";
import { FIXTURES } from "./_fixtures.ts";
import { LocalNode, settingsOf } from "./_node.ts";
import {
  ENGINES,
  nodeOf,
  pipeline,
  populate,
  simulateEachType,
  write,
} from "./_simulated.ts";
import { load, save } from "./_snapshots.ts";
import { Storage } from "../../../../src/persistence/node/storage.ts";

for (const fixture of FIXTURES) {
  for (const format of ["rdb", "commands"] as const) {
    Deno.test(`${fixture.folder}: a snapshot as ${format} holds the values as they were when it began`, async () => {
      const random = new SeededRandom(testSeed());
      const other = await LocalNode.start();
      for (const settings of settingsOf(fixture)) {
        const node = await LocalNode.start(settings);
        for (let round = 0; round < scaled(1); round++) {
          node.populate(fixture);
          // The samples stay as they are, beside values that writes have made.
          for (const each of randomWrites(random, fixture, ["a", "b"])) {
            node.step(each);
          }
          const expected = node.state();
          const writes = random.shuffle([
            ...randomWrites(random, fixture),
            ["UNLINK", sampleKey(random.integer(0, fixture.samples.length))],
          ]);
          const text = save(node, format, () => {
            for (const each of writes.splice(0, random.integer(0, 6))) {
              node.step(each);
            }
          });
          load(other, format, text);
          assert.deepEqual(other.state(), expected, `round ${round}`);
        }
      }
    });
  }
}

simulateEachType(
  "a restart loads the RDB file that BGSAVE wrote during writes",
  async (world, fixture) => {
    const server = await world.start("server", ENGINES.memory);
    await populate(server, fixture);
    const expected = nodeOf(server).state();
    await pipeline(server, [
      ["BGSAVE"],
      ...randomWrites(world.random, fixture),
    ]);
    await world.until(
      "BGSAVE has ended",
      () => !server.server!.get(Storage).snapshots.isSavingInBackground,
    );
    await restart(server);
    assert.deepEqual(nodeOf(server).state(), expected);
  },
);

simulateEachType(
  "a restart loads the append-only file, before and after rewrites during writes",
  async (world, fixture) => {
    const server = await world.start(
      "server",
      `${ENGINES.memory}appendonly yes\nappendfsync always\n`,
    );
    for (const preamble of [undefined, "yes", "no"]) {
      await populate(server, fixture);
      if (preamble === undefined) await write(world, server, fixture);
      else {
        await server.call("CONFIG", "SET", "aof-use-rdb-preamble", preamble);
        await pipeline(server, [
          ["BGREWRITEAOF"],
          ...randomWrites(world.random, fixture),
        ]);
        await world.until(
          "the rewrite has ended",
          () => !server.server!.get(Storage).appendOnly.isRewriting,
        );
        const bases = [...server.files.contents.keys()].filter((path) =>
          path.includes(".base.")
        );
        assert.match(
          bases.sort().at(-1)!,
          preamble === "yes" ? /2\.base\.rdb$/ : /3\.base\.aof$/,
        );
      }
      const expected = nodeOf(server).state();
      await restart(server);
      assert.deepEqual(
        nodeOf(server).state(),
        expected,
        `preamble ${preamble}`,
      );
    }
  },
);
