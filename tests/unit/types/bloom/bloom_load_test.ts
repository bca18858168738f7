/** Filters in `DUMP` payloads and in headers: Redis's bytes, older encodings and corrupt input. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { FOOTER_BYTES, restore } from "../_bf_module.ts";
import { times } from "../suite/_fixture.ts";
import { LocalNode } from "../suite/_node.ts";
import { fixture } from "./fixture.ts";
import { ModelFilter, type ModelSubFilter } from "./_model.ts";

/** `DUMP` after `BF.INSERT k CAPACITY 2 ITEMS a b c`, as recorded from Redis 8.8. */
const RECORDED = Buffer.from(
  "07813016e5a289bef8040203020202050202" +
    "0202047b14ae47e17a743f020804e9862fb2350e2640024040020005080244208c105209210202" +
    "0204047b14ae47e17a643f0209044af7d49edef028400240400200050838000007" +
    "00c001000201000e003971cdf59baf670d",
  "hex",
).toString("latin1");

Deno.test("a payload of Redis loads, and the same filter is dumped as the same bytes", async () => {
  const node = await LocalNode.start();
  node.run("RESTORE", "theirs", "0", RECORDED);
  node.run("BF.INSERT", "ours", "CAPACITY", "2", "ITEMS", "a", "b", "c");
  for (const key of ["theirs", "ours"]) {
    const answers = node.run("BF.MEXISTS", key, "a", "b", "c", "d");
    assert.deepEqual(answers, ["1", "1", "1", "0"]);
    assert.equal(
      (node.run("DUMP", key) as string).slice(0, -FOOTER_BYTES),
      RECORDED.slice(0, -FOOTER_BYTES),
    );
  }
});

Deno.test("older encoding versions load, and grow by their own flags", async () => {
  const node = await LocalNode.start();
  for (const [version, flags] of [[0, 0], [1, 0], [2, 1], [3, 5], [3, 13]]) {
    const model = new ModelFilter(0.02, 41, 2, flags);
    if (version === 0) {
      // This version has no bit count: it is the capacity times the bits per item.
      const sizes = { capacity: 41, bitCount: 392, exponent: 0 };
      Object.assign(model.subFilters[0], sizes, { bytes: Buffer.alloc(49) });
    }
    model.add("first");
    assert.equal(restore(node, model.rdb(version)), "OK", `${version}`);
    for (const item of times(150, String)) {
      model.add(item);
      node.send(["BF.ADD", "k", item]);
    }
    const bits = model.subFilters.map(({ bytes }) => bytes.toString("latin1"));
    assert.deepEqual(fixture.show(node.run, "k"), [
      model.header(),
      ...bits,
      "",
    ]);
  }
  assert.match(
    restore(node, new ModelFilter(0.1, 5).rdb(5)),
    /Bad data format/,
  );
});

type Corruption = (filter: ModelFilter) => void;

const withFields = (fields: Partial<ModelSubFilter>): Corruption => (filter) =>
  Object.assign(filter.subFilters[0], fields);

const CORRUPTIONS: Readonly<Record<string, Corruption>> = {
  "no sub-filter": (filter) => filter.subFilters.pop(),
  "too many sub-filters": ({ subFilters }) =>
    subFilters.push(...times(1100, () => subFilters[0])),
  "an unknown flag": (filter) => filter.flags |= 16,
  "an error rate of 0": withFields({ errorRate: 0 }),
  "an error rate of 1": withFields({ errorRate: 1 }),
  "an error rate that is not a number": withFields({ errorRate: NaN }),
  "no hash function": withFields({ hashCount: 0, bitsPerItem: 0 }),
  "a wrong hash count": withFields({ hashCount: 3 }),
  "a huge hash count": withFields({ hashCount: 693147181, bitsPerItem: 1e9 }),
  "infinite bits per item": withFields({ bitsPerItem: Infinity }),
  "no bits": withFields({ bitCount: 0, bytes: Buffer.alloc(0) }),
  "a part of a byte": withFields({ bitCount: 63 }),
  "an exponent beyond the bits": withFields({ exponent: 7 }),
  "an exponent beyond 63": withFields({ exponent: 64 }),
  "a huge capacity": withFields({ capacity: 2 ** 63 }),
  "a huge count": withFields({ count: 2 ** 63 }),
};

Deno.test("corrupt parameters are refused, in a payload and in a header", async () => {
  const node = await LocalNode.start();
  node.assertNoLeak("refusing", () => {
    for (const [name, corrupt] of Object.entries(CORRUPTIONS)) {
      const model = new ModelFilter(0.01, 2);
      corrupt(model);
      assert.match(restore(node, model.rdb()), /ERR Bad data format/, name);
      const reply = node.send(["BF.LOADCHUNK", "k", "1", model.header()]);
      assert.match(String(reply), /ERR received bad data/, name);
    }
    assert.equal(node.run("DBSIZE"), "0");
  });
});

Deno.test("a header with any one bit flipped is refused, or makes a filter that works and reloads", async () => {
  const node = await LocalNode.start({ maxmemory: "8mb" });
  const model = new ModelFilter(0.01, 2);
  for (const item of "abc") model.add(item);
  const header = model.header();
  let accepted = 0;
  for (let bit = 0; bit < header.length * 8; bit++) {
    const bytes = Buffer.from(header, "latin1");
    bytes[bit >> 3] ^= 1 << (bit & 7);
    node.run("DEL", "k");
    const reply = node.step([
      "BF.LOADCHUNK",
      "k",
      "1",
      bytes.toString("latin1"),
    ]);
    if (reply instanceof Error) continue;
    accepted++;
    node.step(["BF.MADD", "k", ..."defghijklm"]);
    const state = node.keyState("k");
    node.run("RESTORE", "k", "0", node.run("DUMP", "k") as string, "REPLACE");
    assert.deepEqual(node.keyState("k"), state, `bit ${bit}`);
  }
  assert(accepted > 100, `${accepted} headers were accepted`);
});
