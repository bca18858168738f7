import { strict as assert } from "node:assert";
import { History } from "../../../src/replication/protocol/mod.ts";

const id = (digit: string) => digit.repeat(40);

Deno.test("a replica goes on with the promoted one up to where the histories part", () => {
  const history = new History(id("a"));
  history.branch(id("b"), 100);
  assert.equal(history.id, id("b"));
  assert.deepEqual(history.previous, { id: id("a"), endOffset: 100 });
  assert.ok(history.includes(id("b"), 5000));
  assert.ok(history.includes(id("a"), 100));
  assert.ok(history.includes(id("A"), 99), "the id's case does not matter");
  assert.ok(!history.includes(id("a"), 101), "it has what this server lacks");
  assert.ok(!history.includes(id("c"), 0));
});

Deno.test("after several promotions the first history still counts", () => {
  const history = new History(id("a"));
  history.branch(id("b"), 100);
  history.branch(id("c"), 200);
  assert.ok(history.includes(id("a"), 100));
  assert.ok(!history.includes(id("a"), 150));
  assert.ok(history.includes(id("b"), 150));
  assert.ok(!history.includes(id("b"), 201));
  assert.equal(history.endOf(id("a")), 100);
});

Deno.test("what other data had for a history is forgotten with them", () => {
  const history = new History(id("a"));
  history.branch(id("b"), 100);
  history.replace(id("c"));
  assert.equal(history.previous, undefined);
  assert.equal(history.endOf(id("a")), undefined);
  assert.equal(history.endOf(id("b")), undefined);
});

Deno.test("a history that ends behind the present data is no part of them", () => {
  const history = new History(id("a"));
  history.branch(id("b"), 100);
  // The data went back, such as to those of a snapshot.
  history.branch(id("c"), 50);
  assert.ok(!history.includes(id("a"), 80));
  assert.ok(history.includes(id("b"), 50));
});
