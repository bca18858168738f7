/**
 * A server whose blocks keep moving answers like one whose blocks stay, through random
 * commands, expiry, eviction, snapshots and rollbacks. Both have the same seeds.
 */

import assert from "node:assert/strict";
import { fromBytes } from "../../src/base/byte_string.ts";
import { EVICT_LRU } from "../../src/core/mod.ts";
import { Snapshots } from "../../src/persistence/mod.ts";
import { sampled, scaledUp, SeededRandom, testSeed } from "../_support/mod.ts";
import { restart } from "../_support/simulation/small_heap.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import { describe, TAG } from "../unit/types/suite/_commands.ts";
import {
  checkAll,
  defragPass,
  defragSome,
} from "../unit/types/suite/_defrag.ts";
import {
  type Command,
  Draw,
  FAR_MS,
  times,
} from "../unit/types/suite/_fixture.ts";
import { FIXTURES } from "../unit/types/suite/_fixtures.ts";
import { LocalNode } from "../unit/types/suite/_node.ts";
import { script } from "../unit/types/suite/_script.ts";
import { ENGINES, nodeOf, pipeline } from "../unit/types/suite/_simulated.ts";
import { inWorlds } from "./_worlds.ts";

const STEPS = scaledUp(1500, "AIKV_PROPERTY_ROUNDS");
const THRESHOLDS: Readonly<Record<string, string>> = Object.assign(
  {},
  ...FIXTURES.map((fixture) => fixture.lowThresholds),
);
/** Enough elements for trees of three levels and for two chunks of expiries. */
const ELEMENTS = 4500;

/** Commands that make key 0 of each type large. */
function largeValues(elements: number): Command[] {
  const key = (folder: string): string => `${TAG}${folder}:0`;
  const stream = key("stream");
  return [
    ...times(elements, (i): Command[] => [
      ["ZADD", key("zset"), `${i % 97}`, `m${i}`],
      ["HSETEX", key("hash"), "PXAT", FAR_MS, "FIELDS", "1", `m${i}`, `${i}`],
      ["SADD", key("set"), `m${i}`],
      ["RPUSH", key("list"), `element ${i}`],
      ["ARSET", key("array"), `${i * (i % 2 ? 1 : 999)}`, `a long value ${i}`],
      ["XADD", stream, `${i + 1}-0`, "f", `${i}`],
    ]).flat(),
    ["XGROUP", "CREATE", stream, "g0", "0"],
    ...["c0", "c1", "c2"].map((consumer) => [
      ...["XREADGROUP", "GROUP", "g0", consumer, "CLAIM", "99999999"],
      ...["COUNT", `${elements / 3}`, "STREAMS", stream, ">"],
    ]),
  ];
}

/** A write of any type, or a command that renames, expires or deletes a key. */
function randomCommand(random: SeededRandom): Command {
  const { folder: own, writes } = random.pick(FIXTURES);
  const name = (folder: string, first: number): string =>
    `${TAG}${folder}:${random.integer(first, 5)}`;
  if (random.chance(0.85)) {
    const key = (folder: string = own): string => name(folder, 0);
    return random.pick(writes)(new Draw(random, key));
  }
  const [key, other] = [name(own, 1), name(own, 1)];
  return random.pick([
    ["PEXPIRE", key, `${random.integer(1, 100_000)}`],
    ["PERSIST", key],
    ["RENAME", key, other],
    ["COPY", name(own, 0), other, "REPLACE"],
    ["UNLINK", key],
    ["BLESS", "SET", key, "NO-EVICT"],
    ["SET", `key:${random.integer(0, 300)}`, "v".repeat(1100), "PX", "50000"],
  ]);
}

/** Takes a snapshot in small steps, and calls `between` before each. */
function snapshotOf({ server }: LocalNode, between: () => void): string {
  const snapshot = new Snapshots(server.core, 16)
    .begin("commands", "none");
  let text = "";
  for (let hasMore = true; hasMore;) {
    between();
    hasMore = snapshot.step(() => true, 1);
    text += fromBytes(snapshot.pending());
    snapshot.drop();
  }
  snapshot.close();
  return text;
}

/** The work of the cron, after some time. */
function runBackground(node: LocalNode, elapsedMs: number): void {
  const { keyspace, core: { x } } = node.server;
  node.elapse(elapsedMs);
  keyspace.expireDue(0, () => false);
  keyspace.expireDueFields(0, () => false);
  x.retiredFree(100);
  x.databaseResizeStep(0, 1);
}

for (const isCluster of ["no", "yes"]) {
  Deno.test(`moving blocks changes no reply and no snapshot (cluster-enabled ${isCluster})`, async () => {
    const random = new SeededRandom(testSeed());
    const settings = { ...THRESHOLDS, "cluster-enabled": isCluster };
    const node = await LocalNode.start(settings);
    const twin = await LocalNode.start(settings);
    const { x } = node.server.core;
    const both = (command: Command): void =>
      assert.deepEqual(
        node.send(command),
        twin.send(command),
        describe(command),
      );
    const writeAndMove = (): void => {
      both(randomCommand(random));
      defragSome(node, random);
    };
    for (const command of largeValues(ELEMENTS)) {
      node.run(...command);
      twin.run(...command);
    }
    defragPass(node, "all");
    for (let step = 0; step < STEPS; step++) {
      writeAndMove();
      if (random.chance(0.1)) {
        const commands = times(5, () => randomCommand(random));
        both(script(commands, random.pick(["fail", "succeed"])));
      }
      if (random.chance(0.03)) {
        for (const each of [node, twin]) each.server.core.x.undoBegin();
        times(5, writeAndMove);
        for (const each of [node, twin]) each.server.core.x.undoRollback(0);
      }
      if (random.chance(0.1)) {
        const elapsedMs = random.integer(1, 20_000);
        for (const each of [node, twin]) runBackground(each, elapsedMs);
      }
      if (step % 500 === 250) {
        assert(
          snapshotOf(node, () => defragSome(node, random)) ===
            snapshotOf(twin, () => {}),
          `the snapshot at step ${step}`,
        );
      }
      if (step % 50 === 0) checkAll(node, `step ${step}`);
    }
    checkAll(node, "at the end");
    both(["DEBUG", "DIGEST"]);
    assert(x.defragKeyHits() > 100, "several passes have run");

    // The eviction pool keeps addresses from one eviction to the next.
    for (let entry = 1; entry !== 0;) {
      defragSome(node, random);
      entry = x.evictPick(EVICT_LRU, 0, 5, 0);
      if (entry !== 0) assert.equal(x.deleteEntry(x.evictDb(), entry), 1);
    }
    checkAll(node, "after evicting");
  });
}

Deno.test("moving blocks loses no write in a cluster node with the LSM engine", () =>
  inWorlds(async (world) => {
    const { random } = world;
    world.build = "aikv_invariants";
    const paging = random.pick(["0", "16kb"]);
    const [server] = await startCluster(
      world,
      1,
      `${ENGINES.lsm}lsm-paging-threshold ${paging}\n`,
    );
    const node = nodeOf(server);
    await pipeline(server, largeValues(300));
    for (let round = 0; round < sampled(60, 20); round++) {
      await pipeline(server, times(10, () => randomCommand(random)));
      if (random.chance(0.2)) node.send(["LSM", "CHECKPOINT"]);
      if (random.chance(0.2)) node.send(["LSM", "EVICT"]);
      for (let step = 0; step < 10; step++) {
        defragSome(node, random);
        await world.run(1);
      }
      checkAll(node, `round ${round}`);
    }
    assert(node.server.core.x.defragKeyHits() > 0);
    const keys = FIXTURES.map(({ folder }) => `${TAG}${folder}:0`);
    const expected = node.state(keys);
    await restart(server);
    await world.until(
      "the node serves its slots",
      () => server.call("EXISTS", TAG).then(() => true, () => false),
    );
    assert.deepEqual(nodeOf(server).state(keys), expected);
  }));
