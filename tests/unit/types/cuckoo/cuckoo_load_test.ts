/** Cuckoo filters in `DUMP` payloads and in headers: Redis's bytes, older encodings and corrupt input. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { FOOTER_BYTES, moduleFields, restore, send } from "../_bf_module.ts";
import { LocalNode } from "../suite/_node.ts";

/** The value that Redis 8.8 dumps after these commands. */
const COMMANDS = [
  "CF.RESERVE k 4 EXPANSION 2",
  "CF.INSERT k ITEMS a b c d e f g h i j k l m n o p q r s t",
  "CF.DEL k a",
];
const RECORDED = Buffer.from(
  "07813016e5a289821404020302020213020102020214020202020504cbbb00100204" +
    "0508cd8506bca9151c4b02080510b65670000000000071ed7d0071001d0000",
  "hex",
).toString("latin1");

const VALID = {
  subFilters: 1,
  buckets: 2,
  bucketSize: 2,
  iterations: 20,
  expansion: 1,
};
type Parameters = typeof VALID;

/** The RDB type, and the module ID with a version. */
const head = (version: number): string =>
  RECORDED.slice(0, 9) + String.fromCharCode(version);

function value(parameters: Parameters, ...slots: (number | string)[]): string {
  const { bucketSize, buckets, expansion, iterations, subFilters } = parameters;
  return head(4) +
    moduleFields([
      subFilters,
      buckets,
      1,
      0,
      bucketSize,
      iterations,
      expansion,
      ...slots,
    ]);
}

function loadHeader(node: LocalNode, parameters: Parameters): string {
  const bytes = Buffer.alloc(38);
  bytes.writeBigUInt64LE(1n);
  bytes.writeBigUInt64LE(BigInt(parameters.buckets), 8);
  bytes.writeBigUInt64LE(BigInt(parameters.subFilters), 24);
  bytes.writeUInt16LE(parameters.bucketSize, 32);
  bytes.writeUInt16LE(parameters.iterations, 34);
  bytes.writeUInt16LE(parameters.expansion, 36);
  return String(
    node.send(["CF.LOADCHUNK", "h", "1", bytes.toString("latin1")]),
  );
}

Deno.test("the same commands dump Redis's bytes, and those bytes load", async () => {
  const node = await LocalNode.start();
  const dump = () => (node.run("DUMP", "k") as string).slice(0, -FOOTER_BYTES);
  for (const command of COMMANDS) send(node, command);
  assert.equal(dump(), RECORDED);
  assert.equal(restore(node, RECORDED), "OK");
  assert.equal(dump(), RECORDED);
  assert.equal(send(node, "CF.MEXISTS k a b t"), "0,1,1");
});

Deno.test("older encoding versions load with the parameters that they imply", async () => {
  const node = await LocalNode.start();
  for (const version of [0, 1, 2, 3]) {
    assert.equal(
      restore(node, head(version) + moduleFields([2, 2, 8, "abcd", "efgh"])),
      "OK",
    );
    assert.equal(
      send(node, "CF.DEBUG k"),
      "bktsize:2 buckets:2 items:8 deletes:0 filters:2 max_iterations:20 expansion:1",
    );
    assert.equal(send(node, "CF.SCANDUMP k 5"), "9,efgh");
    assert.equal(send(node, "CF.SCANDUMP k 7"), "9,gh");
  }
});

Deno.test("impossible parameters are refused, in a payload and in a header", async () => {
  const node = await LocalNode.start();
  const { memoryBytes } = node.server.core;
  const faults: readonly Partial<Parameters>[] = [
    ...[0, 3, 2 ** 32, 2 ** 63].map((buckets) => ({ buckets })),
    ...[0, 65536, 2 ** 32 + 1].map((subFilters) => ({ subFilters })),
    ...[0, 256].map((bucketSize) => ({ bucketSize })),
    { iterations: 0 },
    { expansion: 3 },
    { expansion: 0, subFilters: 2 },
    { expansion: 32768, subFilters: 4 },
    { buckets: 2 ** 29, subFilters: 60_000 },
  ];
  for (const fault of faults) {
    const [parameters, name] = [{ ...VALID, ...fault }, JSON.stringify(fault)];
    assert.match(restore(node, value(parameters, 2, "abcd")), /Bad data/, name);
    assert.match(loadHeader(node, parameters), /Couldn't create filter!/, name);
  }
  for (
    const slots of [[4, "abcd"], [2, "abc"], [2, "abcde"], [2], [2, "abcd", 0]]
  ) {
    assert.match(restore(node, value(VALID, ...slots)), /Bad data/, `${slots}`);
  }
  assert.equal(node.server.core.memoryBytes, memoryBytes);
  assert.equal(restore(node, value(VALID, 2, "abcd")), "OK");
  assert.equal(loadHeader(node, VALID), "OK");
});

Deno.test("a filter with the most sub-filters is full instead of growing", async () => {
  const node = await LocalNode.start({ "cf-max-expansions": "65536" });
  const subFilters = 65535;
  assert.equal(
    loadHeader(node, { ...VALID, subFilters, buckets: 1, bucketSize: 1 }),
    "OK",
  );
  const fill =
    "for i = 2, 65535 do redis.call('CF.LOADCHUNK', 'h', i, 'x') end";
  node.run("EVAL", fill, "0");
  assert.equal(send(node, "CF.INSERT h ITEMS a b"), "1,-1");
  assert.match(send(node, "CF.DEBUG h"), / filters:65535 /);
});
