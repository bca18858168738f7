/** Replicas get the values of every type, or are refused if they cannot hold them. */

import assert from "node:assert/strict";
import { typeCapabilities } from "../../../../src/replication/protocol/mod.ts";
import { DATA_TYPES } from "../../../../src/types/registry.ts";
import { scaled } from "../../../_support/mod.ts";
import { attach, startMaster } from "../../replication/_replicas.ts";
import { FIXTURES } from "./_fixtures.ts";
import { Node } from "./_node.ts";
import {
  ENGINES,
  nodeOf,
  populate,
  simulateEachType,
  write,
} from "./_simulated.ts";
import { Replication } from "../../../../src/replication/node/replication.ts";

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

for (const { folder, type, samples } of FIXTURES) {
  const dataType = DATA_TYPES.find(({ name }) => name === type)!;
  if (dataType.isInEveryAikv) continue;
  Deno.test(`${folder}: a release of AiKv without the type is disconnected, and cannot resume`, async () => {
    const master = await startMaster();
    const node = new Node(master.server);
    const capabilities = typeCapabilities(DATA_TYPES).map((name) =>
      `capa ${name}`
    );
    const current = await attach(master, "capa aikv", ...capabilities);
    const { replica, id, offset } = await attach(master, "capa aikv");
    const ask = async (request: string): Promise<string> => {
      const again = master.connect();
      await again.send("REPLCONF capa eof capa psync2 capa aikv");
      return await again.send(request);
    };
    node.create(samples[0], "key");
    assert.equal(await replica.receive(), "");
    assert.deepEqual([replica.isClosed, current.replica.isClosed], [
      true,
      false,
    ]);
    const refusal = `-ERR this replica's release of AiKv does not support ${
      dataType.nouns[1]
    }`;
    for (const request of ["PSYNC ? -1", `PSYNC ${id} ${offset + 1}`]) {
      assert((await ask(request)).startsWith(refusal), request);
    }
    // The backlog still has commands of the type.
    node.run("DEL", "key");
    assert.match(await ask(`PSYNC ${id} ${offset + 1}`), /^\+FULLRESYNC/);
    const { startOffset } = master.server.get(Replication).directed;
    assert(
      startOffset > offset,
      "a shard would tell the replica to resume for ever",
    );
    const resumed = master.connect();
    await resumed.send(
      `REPLCONF capa psync2 capa aikv ${capabilities.join(" ")}`,
    );
    assert.match(
      await resumed.send(`PSYNC ${id} ${offset + 1}`),
      /^\+CONTINUE/,
    );
  });
}
