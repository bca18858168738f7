/** Count-Min sketches against exact counts, and their kernels, payloads, permissions and limits. */

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { SeededRandom, testSeed } from "../../../_support/random.ts";
import { DirectClient } from "../../../property/_direct_client.ts";
import { TestServer } from "../../commands/server_harness.ts";
import {
  assertEffects,
  compareWithHandlers,
  FOOTER_BYTES,
  moduleFields,
  restore,
  send,
} from "../_bf_module.ts";
import { times } from "../suite/_fixture.ts";
import { LocalNode } from "../suite/_node.ts";

/** The value that Redis 8.8 dumps, uncompressed, after `CMS.INITBYDIM k 3 2` and `CMS.INCRBY k a 5 b 7`. */
const RECORDED = Buffer.from(
  "078108c4a4f9360f100002030202020c051800000000050000000700000000000000" +
    "000000000c00000000",
  "hex",
).toString("latin1");
/** The RDB type and the module ID. */
const HEAD = RECORDED.slice(0, 10);
const TOO_LARGE = "Error: CMS: Insufficient memory to create the key";

/** Adds `counts[i]` to the item `i`. */
function count(node: LocalNode, key: string, counts: readonly number[]): void {
  node.run(
    "CMS.INCRBY",
    key,
    ...counts.flatMap((one, i) => [`${testSeed()}:${i}`, `${one}`]),
  );
}

Deno.test("an estimate is never too low, and too high by the error with at most the probability", async () => {
  const random = new SeededRandom(testSeed());
  const node = await LocalNode.start();
  const zipf = times(5000, (i) => Math.ceil(100_000 / (i + 1)));
  const uniform = times(5000, () => random.integer(0, 50));
  for (const counts of [zipf, uniform]) {
    const total = counts.reduce((sum, one) => sum + one);
    for (
      const [error, probability] of [[0.01, 0.5], [0.01, 0.1], [0.001, 0.01]]
    ) {
      node.run("DEL", "k");
      send(node, `CMS.INITBYPROB k ${error} ${probability}`);
      count(node, "k", counts);
      const estimates = node.run(
        "CMS.QUERY",
        "k",
        ...counts.map((_, i) => `${testSeed()}:${i}`),
      ) as string[];
      const excesses = estimates.map((estimate, i) => +estimate - counts[i]);
      assert(excesses.every((excess) => excess >= 0));
      const beyond = excesses.filter((excess) => excess > error * total).length;
      assert(
        beyond <= probability * counts.length,
        `${beyond} beyond ${error}`,
      );
      assert.equal(send(node, "CMS.INFO k").split(",")[5], `${total}`);
    }
  }
});

Deno.test("a weighted merge is the sketch of the weighted counts", async () => {
  const random = new SeededRandom(testSeed());
  const node = await LocalNode.start();
  for (const key of ["a", "b", "sum"]) send(node, `CMS.INITBYDIM ${key} 337 4`);
  const [a, b] = times(2, () => times(200, () => random.integer(0, 1000)));
  count(node, "a", a);
  count(node, "b", b);
  count(node, "sum", a.map((one, i) => 2 * one + 3 * b[i]));
  send(node, "CMS.MERGE a 3 b a b WEIGHTS -4 2 7");
  assert.equal(node.run("DUMP", "a"), node.run("DUMP", "sum"));
});

for (const protocol of ["2", "3"]) {
  Deno.test(`the kernels do what the handlers do, in RESP${protocol}`, async () => {
    const random = new SeededRandom(testSeed());
    const pair = () => `${random.integer(0, 99)} ${random.integer(0, 9)}`;
    const commands = [
      "CMS.INITBYDIM k 50 3",
      ...times(
        1000,
        () =>
          [
            random.pick(["CMS.INCRBY k", "CMS.QUERY k"]),
            ...times(random.integer(1, 3), pair),
          ].join(" "),
      ),
      ...["CMS.INCRBY k a 1 b", "CMS.INCRBY k a 1 b x", "CMS.INCRBY k a -1"],
      ...["CMS.QUERY k", "CMS.QUERY missing a", "CMS.INCRBY missing a 1"],
      ...["SET text x", "CMS.QUERY text a", "CMS.INCRBY text a 1"],
      ...["CMS.INCRBY k a 3000000000 a 3000000000", "CMS.INCRBY k a 0 b 1"],
    ];
    const { handled } = await compareWithHandlers(protocol, {}, commands);
    // Some calls are timed for the statistics.
    assert(handled < 100, `${handled} handlers ran`);
  });
}

Deno.test("the same commands dump Redis's bytes, and those bytes load", async () => {
  const node = await LocalNode.start({ rdbcompression: "no" });
  send(node, "CMS.INITBYDIM ours 3 2");
  send(node, "CMS.INCRBY ours a 5 b 7");
  assert.equal(
    (node.run("DUMP", "ours") as string).slice(0, -FOOTER_BYTES),
    RECORDED,
  );
  assert.equal(restore(node, RECORDED), "OK");
  assert.equal(send(node, "CMS.QUERY k a b"), "5,7");
});

Deno.test("a payload whose dimensions do not match its counters is refused", async () => {
  const node = await LocalNode.start();
  for (
    const fields of [
      [0, 1, 0, ""],
      [1, 0, 0, ""],
      [1, 2, 0, "abcd"],
      [1, 1, 0, "abcde"],
      [2 ** 30 + 1, 1, 0, "abcd"],
      [2 ** 32 + 1, 1, 0, "abcd"],
      [65536, 65536, 0, ""],
      [1, 1, 0, "abcd", 0],
    ]
  ) {
    assert.match(
      restore(node, HEAD + moduleFields(fields)),
      /Bad data/,
      `${fields}`,
    );
  }
  assert.equal(restore(node, HEAD + moduleFields([1, 1, 0, "abcd"])), "OK");
});

Deno.test("a new sketch is propagated with its dimensions, and a refused write not at all", async () => {
  assertEffects(await LocalNode.start(), [
    ["CMS.INITBYPROB k 0.1 0.1", "CMS.INITBYDIM k 20 4"],
    ["CMS.INCRBY k a 1 b x"],
    ["CMS.INCRBY k a 1", "CMS.INCRBY k a 1"],
    ["CMS.MERGE k 1 k WEIGHTS -1"],
    ["CMS.MERGE k 2 k k", "CMS.MERGE k 2 k k"],
  ]);
});

Deno.test("an increment that saturates the counters is replayed", async () => {
  const [master, other] = [await LocalNode.start(), await LocalNode.start()];
  master.recordEffects();
  send(master, "CMS.INITBYDIM k 9 2");
  assert.match(send(master, "CMS.INCRBY k a 5000000000 b 1"), /overflow/);
  other.replay(master.takeEffects());
  assert.deepEqual(other.state(), master.state());
});

Deno.test("a merge needs read permission for its sources", async () => {
  const client = new DirectClient(await TestServer.start());
  const run = (line: string): string => client.run(...line.split(" "));
  for (const key of ["w", "r", "secret"]) run(`CMS.INITBYDIM ${key} 3 2`);
  run("ACL SETUSER u on nopass +@cms %R~r %W~w");
  run("AUTH u any");
  assert.equal(run("CMS.MERGE w 1 r"), "+OK\r\n");
  assert.match(run("CMS.MERGE w 2 r secret"), /^-NOPERM/);
  assert.match(run("CMS.MERGE r 1 r"), /^-NOPERM/);
});

Deno.test("a sketch beyond a limit is refused before anything is allocated or evicted", async () => {
  const node = await LocalNode.start({ "maxmemory-policy": "allkeys-lru" });
  node.run("SET", "kept", "x");
  const { memoryBytes } = node.server.core;
  assert.equal(send(node, "CMS.INITBYDIM k 131072001 1"), TOO_LARGE);
  assert.equal(send(node, "CMS.INITBYDIM k 1 65537"), TOO_LARGE);
  node.run("CONFIG", "SET", "maxmemory", "10mb");
  assert.equal(send(node, "CMS.INITBYPROB k 0.000001 0.01"), TOO_LARGE);
  assert.equal(node.server.core.memoryBytes, memoryBytes);
  assert.deepEqual(node.run("KEYS", "*"), ["kept"]);
});

Deno.test("the undo log of a script holds the counters that changed, not the sketch", async () => {
  const node = await LocalNode.start();
  send(node, "CMS.INITBYDIM k 500000 5");
  const script =
    "for i = 1, 100 do redis.call('CMS.INCRBY', 'k', i, 1) end error('stop')";
  const { x } = node.server.core;
  const peakBytes = x.memoryPeak();
  assert.match(String(node.send(["EVAL", script, "0"])), /stop/);
  assert(x.memoryPeak() - peakBytes < 2 ** 20);
  assert.equal(send(node, "CMS.QUERY k 1 100"), "0,0");
});

/** The RDB type and the module ID with encoding 1. */
const SIZED_HEAD = `${HEAD.slice(0, -1)}\x01`;

for (const size of [1, 2, 4, 8]) {
  const most = size === 8 ? 2n ** 63n - 1n : 256n ** BigInt(size) - 1n;

  Deno.test(`a sketch of Redis 8.12 with ${size}-byte cells loads, and is saved as it came`, async () => {
    const node = await LocalNode.start({ rdbcompression: "no" });
    // The counters of RECORDED.
    const cells = [0, 5, 7, 0, 0, 12].map((cell) =>
      String.fromCharCode(cell).padEnd(size, "\0")
    ).join("");
    assert.equal(
      restore(node, SIZED_HEAD + moduleFields([3, 2, 12, size, cells])),
      "OK",
    );
    assert.equal(send(node, "CMS.QUERY k a b"), "5,7");
    assert.equal(
      send(node, "CMS.INFO k"),
      `width,3,depth,2,count,12,cell_size,${size}`,
    );
    send(node, `CMS.INITBYDIM ours 3 2 CELL_SIZE ${size}`);
    send(node, "CMS.INCRBY ours a 5 b 7");
    const dump = node.run("DUMP", "ours") as string;
    assert.equal(dump, node.run("DUMP", "k"));
    assert(dump.startsWith(SIZED_HEAD) && dump.includes(cells));
  });

  Deno.test(`${size}-byte cells refuse what is out of range, also in a replay`, async () => {
    const [node, other] = [await LocalNode.start(), await LocalNode.start()];
    node.recordEffects();
    send(node, `CMS.INITBYPROB k 0.002 0.1 CELL_SIZE ${size}`);
    assert.equal(
      send(node, `CMS.INCRBY k a ${most} a 1 b -1 a -${most - 100n} b 3`),
      `${most},Error: CMS: INCRBY overflow,Error: CMS: INCRBY underflow,100,3`,
    );
    assert.equal(send(node, "CMS.MERGE k 2 k k"), "OK");
    assert.match(
      send(node, `CMS.MERGE k 1 k WEIGHTS ${most}`),
      /MERGE overflow/,
    );
    assert.equal(send(node, "CMS.QUERY k a b c"), "200,6,0");
    send(node, "CMS.INITBYPROB plain 0.002 0.1");
    assert.equal(
      send(node, "CMS.MERGE plain 1 k"),
      size === 4 ? "OK" : "Error: CMS: cell size is not equal",
    );
    other.replay(node.takeEffects());
    assert.deepEqual(other.state(), node.state());
  });
}

Deno.test("an invalid cell size is refused in a command and in a payload", async () => {
  const node = await LocalNode.start();
  for (const size of [0, 3, 16]) {
    assert.match(
      send(node, `CMS.INITBYDIM k 1 1 CELL_SIZE ${size}`),
      /must be 1, 2, 4 or 8/,
    );
    const fields = moduleFields([1, 1, 0, size, "x".repeat(size || 4)]);
    assert.match(restore(node, SIZED_HEAD + fields), /Bad data/);
  }
  assert.match(send(node, "CMS.INITBYDIM k 1 1 CELL_SIZE"), /wrong number/);
});
