/** Series in `DUMP` payloads: Redis's bytes, older encodings and corrupt input. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { SeededRandom, testSeed } from "../../../_support/mod.ts";
import { FOOTER_BYTES, restore } from "../_bf_module.ts";
import { LocalNode } from "../suite/_node.ts";
import { chunkOfOne, moduleValue, type Part } from "./_payloads.ts";

const SAMPLES = [
  ["100", "1.5"],
  ["110", "1.5"],
  ["120", "2.5"],
  ["5000", "-7"],
];

const padded = (hex: string): string =>
  Buffer.from(hex, "hex").toString("latin1").padEnd(48, "\0");

/** The fields that Redis 8.8 saves for `SAMPLES`, with the label a=b and `CHUNK_SIZE 48`. */
const RECORDED = {
  key: "k",
  retention: 0n,
  chunkSize: 48n,
  options: 2n,
  last: [5000n, -7],
  total: 4n,
  policy: 1n,
  source: 0n,
  ignore: [0n, 0],
  labels: [1n, "a", "b"],
  rules: 0n,
  chunkCount: 1n,
  size: 48n,
  count: 4n,
  bits: 81n,
  firstValue: 0x3ff8000000000000n,
  firstTime: 100n,
  lastTime: 5000n,
  lastDelta: 4880n,
  lastValue: 0xc01c000000000000n,
  window: [0n, 51n],
  data: padded("290eccff7f069301330001"),
} satisfies Record<string, Part | Part[]>;

type Fields = Partial<Record<keyof typeof RECORDED, Part | Part[]>>;

function partsOf(changes: Fields = {}): Part[] {
  return Object.values({ ...RECORDED, ...changes }).flat();
}

/** The fields before the count of chunks, and those of the one chunk. */
const HEAD = partsOf().slice(0, -12);
const CHUNK = partsOf().slice(-11);

Deno.test("a payload of Redis loads, and the same series is dumped as the same bytes", async () => {
  const node = await LocalNode.start();
  node.run("TS.CREATE", "k", "CHUNK_SIZE", "48", "LABELS", "a", "b");
  for (const sample of SAMPLES) node.run("TS.ADD", "k", ...sample);
  const ours = node.run("DUMP", "k") as string;
  assert.equal(restore(node, moduleValue(9, partsOf())), "OK");
  assert.deepEqual(node.run("TS.RANGE", "k", "-", "+"), SAMPLES);
  assert.equal(node.run("DUMP", "k"), ours);
  assert(ours.slice(0, -FOOTER_BYTES).endsWith(`${RECORDED.data}\0`));
});

Deno.test("uncompressed chunks load, and empty ones are dropped", async () => {
  const node = await LocalNode.start();
  const head = partsOf({ options: 1n }).slice(0, HEAD.length);
  const full = [
    100n,
    1n,
    48n,
    padded("6400000000000000000000000000f83fdeadbeef"),
  ];
  assert.equal(
    restore(
      node,
      moduleValue(9, [...head, 2n, ...full, 0n, 0n, 48n, padded("")]),
    ),
    "OK",
  );
  node.run("TS.ADD", "k", "110", "1.5");
  assert.deepEqual(node.run("TS.RANGE", "k", "-", "+"), SAMPLES.slice(0, 2));
});

Deno.test("a rule continues its open bucket, in every encoding version", async () => {
  const node = await LocalNode.start();
  const rule = (
    aggregator: bigint,
    ...state: Part[]
  ): Part[] => [1n, "d", 1000n, 0n, aggregator, 5000n, ...state];
  const old = (aggregator: bigint, ...state: Part[]): Fields => ({
    rules: [1n, "d", 1000n, aggregator, 5000n, ...state],
    ignore: [],
  });
  const cases: [version: number, Fields, result: string][] = [
    [9, { rules: rule(4n, 1n, 9, 2, 0n) }, "4.5"],
    [9, {
      rules: rule(
        13n,
        1n,
        0,
        5000n,
        -7,
        5000n,
        6000n,
        5000n,
        5000n,
        0n,
        1n,
        0n,
      ),
    }, "-3.5"],
    [8, { rules: rule(1n, -1e300, -7) }, "-7"],
    [7, { rules: rule(7n, -7), ignore: [] }, "-7"],
    [6, { rules: rule(7n, -7, 0n), ignore: [] }, "-7"],
    [5, old(1n, -1e300, -7, "\0"), "-7"],
    [4, old(4n, 9, 2, 0n), "4.5"],
    [3, old(4n, 9, 2), "4.5"],
    [3, old(3n, 9, 0n), "9"],
    [2, { ...old(3n, 9), policy: [] }, "9"],
    [2, { ...old(6n, -7), policy: [] }, "-7"],
  ];
  for (const [version, fields, result] of cases) {
    node.run("FLUSHALL");
    for (
      const command of [
        "TS.CREATE k",
        "TS.CREATE d",
        "TS.CREATERULE k d AGGREGATION sum 1",
      ]
    ) {
      node.run(...command.split(" "));
    }
    assert.equal(restore(node, moduleValue(version, partsOf(fields))), "OK");
    node.run("TS.ADD", "k", "6000", "0");
    assert.deepEqual(
      node.run("TS.GET", "d"),
      ["5000", result],
      `version ${version}`,
    );
  }
});

Deno.test("a payload whose fields contradict each other is refused, and leaks nothing", async () => {
  const node = await LocalNode.start();
  const changes: Fields[] = [
    ...[
      { count: 3n },
      { count: 5n },
      { count: 0xffffffffn },
      { bits: 80n },
      { bits: 385n },
    ],
    ...[
      { size: 4096n },
      { lastTime: 5001n },
      { lastDelta: 1n },
      { lastValue: 0n },
    ],
    ...[
      { window: [1n, 51n] },
      { firstTime: 1n << 63n },
      { retention: 1n << 63n },
    ],
    ...[
      { policy: 7n },
      { chunkSize: 0n },
      { ignore: [0n, NaN] },
      { chunkCount: 0xffffffffn },
    ],
    ...[{ labels: [0xffffffffn, "a"] }, { rules: 1025n }, { source: 2n }],
    { rules: [1n, "d", 0n, 0n, 3n, 0n, 1n, 0] },
    { rules: [1n, "d", 1n, 0n, 16n, 0n, 1n, 0] },
  ];
  const overlapping = [...HEAD, 2n, ...CHUNK, ...CHUNK];
  restore(node, moduleValue(9, overlapping));
  const used = node.usedBytes();
  for (const parts of [...changes.map(partsOf), overlapping]) {
    assert.match(
      restore(node, moduleValue(9, parts)),
      /Bad data format/,
      String(parts),
    );
  }
  assert.equal(node.usedBytes(), used);
});

Deno.test("a bit stream with flipped bits is refused or gives a valid series", async () => {
  const random = new SeededRandom(testSeed());
  const node = await LocalNode.start();
  for (let i = 0; i < 400; i++) {
    const data = Buffer.from(RECORDED.data, "latin1");
    for (let flips = random.integer(1, 3); flips > 0; flips--) {
      data[random.integer(0, 11)] ^= 1 << random.integer(0, 7);
    }
    const reply = restore(
      node,
      moduleValue(9, partsOf({ data: data.toString("latin1") })),
    );
    if (reply !== "OK") assert.match(reply, /Bad data format/);
    else assert.deepEqual(node.run("TS.ADD", "k", "5001", "1"), "5001");
  }
});

Deno.test("TS.LOADCHUNK takes only a valid chunk between the others", async () => {
  const node = await LocalNode.start();
  restore(node, moduleValue(9, partsOf()));
  const valid = chunkOfOne(5, 1);
  const refused = [
    "",
    valid.slice(1),
    `${valid}\0`,
    valid.replace("\x01", "\x02"),
  ];
  for (
    const chunk of [
      ...refused,
      chunkOfOne(-1, 1),
      chunkOfOne(105, 1),
      chunkOfOne(6000, 1),
    ]
  ) {
    assert.match(
      String(node.step(["TS.LOADCHUNK", "k", chunk])),
      /corrupt or does not fit/,
    );
  }
  assert.equal(node.step(["TS.LOADCHUNK", "k", valid]), "OK");
  assert.deepEqual(node.run("TS.RANGE", "k", "-", "+"), [
    ["5", "1"],
    ...SAMPLES,
  ]);
});
