import { strict as assert } from "node:assert";
import { MemoryDatabase, MemoryStore } from "../../../_support/memory_store.ts";
import { testStore, until } from "./store_suite.ts";

testStore("in memory", () => {
  const database = new MemoryDatabase();
  const stores: MemoryStore[] = [];
  return Promise.resolve({
    open() {
      const store = new MemoryStore(database);
      stores.push(store);
      return store;
    },
    forget() {
      database.table.forget(database.table.revision);
      return Promise.resolve();
    },
    async close() {
      await Promise.all(stores.map((store) => store.close()));
      database.close();
    },
  });
});

Deno.test("a store in memory executes a request after its sender gave it up, if the link is slow", async () => {
  const database = new MemoryDatabase();
  const arrivals: (() => void)[] = [];
  const store = new MemoryStore(database, {
    link: { carry: () => new Promise((resolve) => arrivals.push(resolve)) },
    answerMsMax: 10,
  });
  const change = { conditions: [], changes: [{ key: "a", value: "1" }] };
  assert.equal((await store.commit(change)).kind, "unknown");
  assert.equal(database.table.revision, 1);
  arrivals[0]();
  await until(() => database.table.revision === 2, "the request");
});

Deno.test("a store in memory cannot tell a lost request from a lost answer", async () => {
  for (const lost of [1, 2]) {
    const database = new MemoryDatabase();
    let count = 0;
    const carry = () => ++count === lost ? Promise.reject() : Promise.resolve();
    const options = { link: { carry }, answerMsMax: 10 };
    const store = new MemoryStore(database, options);
    const change = { conditions: [], changes: [{ key: "a", value: "1" }] };
    assert.equal((await store.commit(change)).kind, "unknown");
    assert.equal(database.table.revision, lost);
  }
});
