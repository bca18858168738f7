/** Replicas get the values of every type, or are refused if they cannot hold them. */

import assert from "node:assert/strict";
import { DATA_TYPES } from "../../../../src/types/registry.ts";
import { scaled } from "../../../_support/mod.ts";
import { AS_AIKV, attach, startMaster } from "../../replication/_replicas.ts";
import { FIXTURES } from "./_fixtures.ts";
import { Node } from "./_node.ts";
import {
  ENGINES,
  nodeOf,
  populate,
  simulateEachType,
  write,
} from "./_simulated.ts";

simulateEachType(
  "replicas on both engines get values by a full sync, and writes by the stream",
  async (world, fixture) => {
    const master = await world.start(
      "master",
      `${ENGINES.memory}repl-diskless-sync-delay 0`,
    );
    await populate(master, fixture);
    const follow = `replicaof ${master.host} ${master.port}`;
    const replicas = [
      await world.start("memory", ENGINES.memory + follow),
      await world.start("lsm", ENGINES.lsm + follow),
    ];
    const assertSame = async (what: string): Promise<void> => {
      await master.call("SET", "marker", what);
      assert.equal(
        await master.call("WAIT", replicas.length, 20_000),
        replicas.length,
      );
      const expected = nodeOf(master).state();
      for (const replica of replicas) {
        assert.deepEqual(
          nodeOf(replica).state(),
          expected,
          `${replica.name}: ${what}`,
        );
      }
    };
    await assertSame("full sync");
    for (let round = 0; round < scaled(1); round++) {
      if (round > 0) await populate(master, fixture);
      await write(world, master, fixture);
      await assertSame(`round ${round}`);
    }
    assert.equal(await master.info("sync_full"), String(replicas.length));
  },
);

/** The forms of RDB that each kind of replica reads. */
const READERS: Readonly<Record<string, readonly string[]>> = {
  "redis-7.0": ["redis-7.0"],
  "redis-7.4": ["redis-7.0", "redis-7.4"],
  "valkey-9.0": ["redis-7.0", "redis-7.4", "valkey-9.0"],
  "redis-8.8": ["redis-7.0", "redis-7.4", "redis-8.8"],
};

for (const { folder, type, samples } of FIXTURES) {
  Deno.test(`${folder}: a replica that is too old for the type is disconnected and refused`, async () => {
    const { oldestServer, nouns } = DATA_TYPES.find(({ name }) =>
      name === type
    )!;
    for (const [reader, forms] of Object.entries(READERS)) {
      const master = await startMaster();
      const node = new Node(master.server);
      const traits = ["listening-port 7000", `capa form:${reader}`];
      const { replica } = await attach(master, ...traits);
      node.create(samples[0], "key");
      await replica.receive();
      const isTooOld = !forms.includes(oldestServer?.form ?? "redis-7.0");
      assert.equal(replica.isClosed, isTooOld, reader);
      if (isTooOld) {
        const again = master.connect();
        await again.send(...traits.map((trait) => `REPLCONF ${trait}`));
        assert.match(
          await again.send("PSYNC ? -1"),
          new RegExp(`^-ERR this replica does not support ${nouns[1]}`),
          reader,
        );
        node.run("DEL", "key");
      }
      await attach(master, ...traits);
      node.run("CLIENT", "KILL", "TYPE", "replica");
    }
  });
}

Deno.test("an AiKv that does not announce every type is refused", async () => {
  const master = await startMaster();
  const { id, offset } = await attach(master, AS_AIKV);
  // Every release has had the types of Redis's server, and JSON.
  const announced = DATA_TYPES.filter(({ module, oldestServer }) =>
    oldestServer && module && module.name !== "vectorset"
  );
  assert(announced.length > 0);
  for (const { name } of [...announced, { name: "search" }]) {
    const older = master.connect();
    await older.send(
      `REPLCONF ${AS_AIKV.replace(` capa type:${name.toLowerCase()}`, "")}`,
    );
    for (const request of ["PSYNC ? -1", `PSYNC ${id} ${offset + 1}`]) {
      assert.match(await older.send(request), /^-ERR .* Upgrade it/, name);
    }
  }
});
