/** A write that the store refused was retried for ever, in silence, and held up all later ones. */

import { strict as assert } from "node:assert";
import { ask, inCluster } from "../unit/cluster/catalog/_catalog.ts";

function refuse({ store: { database } }, isRefused) {
  const commit = database.commit.bind(database);
  database.commit = (transaction) =>
    isRefused(transaction.changes)
      ? { kind: "refused", reason: "over the limit" }
      : commit(transaction);
}

const storedCount = (world, part) =>
  [...world.store.database.table.read("catalog/").entries.keys()].filter((
    key,
  ) => key.includes(part)).length;

inCluster(
  "a store that takes eight operations at a time gets larger changes in parts",
  async ({ world, servers }) => {
    refuse(world, (changes) => changes.length > 8);
    const names = [..."abcdefghij"];
    for (const name of names) {
      await servers[0].call("SCRIPT", "LOAD", `return '${name}'`);
      await servers[0].call("ACL", "SETUSER", name);
    }
    await servers[0].call("SCRIPT", "FLUSH");
    assert.equal(await servers[0].call("ACL", "DELUSER", ...names), 10);
    assert.deepEqual(await servers[2].call("ACL", "USERS"), ["default"]);
    await world.until(
      "only the flush is stored",
      () => storedCount(world, "scripts") === 1,
    );
  },
);

inCluster(
  "an entry that the store never takes is reported, and holds up no other",
  async ({ world, servers }) => {
    refuse(
      world,
      (changes) => changes.some(({ value }) => value?.includes("huge")),
    );
    await ask(servers[0], ["ACL SETUSER app"]);
    assert.match(
      await ask(servers[0], ["ACL SETUSER huge"]),
      /has not confirmed/,
    );
    assert.match(
      await ask(servers[0], ["FT.DICTADD d huge"]),
      /over the limit/,
    );
    assert.equal(
      servers[0].log.filter((line) => /refuses.*over the limit/.test(line))
        .length,
      1,
    );
    assert.equal(await ask(servers[0], ["ACL DELUSER app"]), 1);
    assert.equal(await servers[2].call("ACL", "GETUSER", "app"), null);
  },
);

inCluster(
  "the store keeps the latest thousand deletions",
  async ({ world, servers }) => {
    await servers[0].call(
      "ACL",
      "DELUSER",
      ...Array.from({ length: 1000 }, (_, at) => `u${at}`),
    );
    await servers[1].call("ACL", "DELUSER", "a", "b");
    await world.run(3000);
    assert.equal(storedCount(world, "users"), 1000);
  },
);
