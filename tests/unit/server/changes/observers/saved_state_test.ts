/** The state of key observers in RDB files, append-only files, checkpoints and full syncs. */

import { strict as assert } from "node:assert";
import { concatenated } from "../../../../../src/base/byte_string.ts";
import { OutOfMemory } from "../../../../../src/keyspace/mod.ts";
import {
  ANNOTATION_BYTES_MAX,
  checksumLine,
  StateLines,
  stateLines,
} from "../../../../../src/persistence/aof/annotation.ts";
import { serverKey } from "../../../../../src/persistence/lsm/spaces.ts";
import {
  decodeState,
  encodeState,
} from "../../../../../src/server/changes/observers/saved_state.ts";
import {
  addMirrors,
  assertMirrored,
  type Mirror,
} from "../../../../_support/simulation/mirror.ts";
import type {
  SimulatedServer,
  World,
} from "../../../../_support/simulation/mod.ts";
import {
  restart,
  saveInBackground,
} from "../../../../_support/simulation/small_heap.ts";
import { damageValue, filler } from "../../../../property/_damaged_store.ts";
import {
  ENGINES,
  fillHashes,
  HASHES,
  heldBy,
  LSM,
  MEMORY,
  mirrorOf,
  mirrorTest,
  moveToDisk,
  onBothEngines,
  send,
} from "./_setup.ts";
import { Storage } from "../../../../../src/persistence/node/storage.ts";

/** Enough for a state of several pieces. */
const KEYS = 2500;
const COMMANDS = `${MEMORY}appendonly yes\naof-use-rdb-preamble no\n`;

const FILES = [
  ["an RDB file", MEMORY, "BGSAVE"],
  ["an append-only file", `${MEMORY}appendonly yes\n`, "BGREWRITEAOF"],
  ["an append-only file of commands", COMMANDS, "BGREWRITEAOF"],
  ["an LSM store", LSM, "BGREWRITEAOF"],
] as const;

/** Checks that the mirror is right, and whether it came from saved state. */
async function assertLoaded(
  world: World,
  node: SimulatedServer,
  from: "state" | "backfill",
): Promise<void> {
  await assertMirrored(world, node);
  const { counts, values } = mirrorOf(node);
  assert.equal(counts.changes < values.size, from === "state");
}

for (const [name, settings, save] of FILES) {
  mirrorTest(
    `the state in ${name} is of the snapshot's point in time`,
    settings,
    async (world, node) => {
      await fillHashes(node, KEYS);
      await send(node, "PEXPIRE h:3 60000", "HSET h:4 g 1");
      await send(node, "HPEXPIRE h:4 60000 FIELDS 1 f");
      await send(
        node,
        "HSET h:0 before 1",
        save,
        "HSET h:1 after 1",
        "DEL h:2",
      );
      await world.run(3000);
      node.aheadMs += 100_000;
      await restart(node);
      assert(mirrorOf(node).subscription.progress.isComplete);
      await world.run(300);
      await assertLoaded(world, node, "state");
      const held = heldBy(node);
      assert.deepEqual(
        [0, 1, 2, 3, 4].map((key) => held[`h:${key}`]),
        save === "BGSAVE"
          ? ["before=1 f=0", "f=1", "f=2", undefined, "g=1"]
          : ["before=1 f=0", "after=1 f=1", undefined, undefined, "g=1"],
      );
    },
  );

  mirrorTest(
    `an observer that cannot use the state in ${name} is rebuilt`,
    settings,
    async (world, node) => {
      await fillHashes(node, 50);
      await saveInBackground(world, node, save);
      await send(node, "HSET h:1 after 1");
      const halfLoad = (mirror: Mirror, end: () => boolean) =>
        mirror.state.load = () => (mirror.values.set("h:x", "f=x"), end());
      const obstacles = [
        (mirror: Mirror) => mirror.state.version = "2",
        (mirror: Mirror) => halfLoad(mirror, () => false),
        (mirror: Mirror) =>
          halfLoad(mirror, () => {
            throw new OutOfMemory();
          }),
      ];
      for (const obstacle of obstacles) {
        addMirrors(world, { m: HASHES }, obstacle);
        await restart(node);
        await assertLoaded(world, node, "backfill");
      }
      addMirrors(world, { m: { ...HASHES, prefixes: ["h:1"] } });
      await restart(node);
      await assertLoaded(world, node, "backfill");
    },
  );

  mirrorTest(
    `an incomplete observer leaves no state in ${name}`,
    settings,
    async (world, node) => {
      await fillHashes(node, 50);
      await saveInBackground(world, node, save);
      await send(node, "DEBUG PAUSE-CRON 1", "SWAPDB 0 1", "SWAPDB 0 1");
      await saveInBackground(world, node, save);
      await restart(node);
      await assertLoaded(world, node, "backfill");
    },
  );
}

for (const save of ["SAVE", "BGSAVE"]) {
  mirrorTest(
    `a state that ${save} writes in several steps is loaded by a restart and a replica`,
    MEMORY,
    async (world, node) => {
      for (let n = 0; n < 20; n++) {
        await node.call("HSET", `h:${n}`, "f", `${n}`.repeat(40_000));
      }
      await send(node, save);
      await world.run(3000);
      await restart(node);
      await assertLoaded(world, node, "state");
      const replica = await world.start("replica", MEMORY);
      await send(replica, `REPLICAOF ${node.host} 6379`);
      await world.until("it has the keys", () => "h:0" in heldBy(replica));
      await assertLoaded(world, replica, "state");
    },
  );
}

mirrorTest(
  "the lines of a state fit Redis's buffer for annotations",
  COMMANDS,
  async (world, node) => {
    await fillHashes(node, KEYS);
    await saveInBackground(world, node, "BGREWRITEAOF");
    const lines = [...node.files.contents.keys()]
      .filter((path) => path.endsWith(".base.aof"))
      .flatMap((path) =>
        new TextDecoder().decode(node.files.readFile(path)).split("\n")
      )
      .filter((line) => line.startsWith("#STATE:"));
    assert(lines.length > 1);
    assert(lines.every((line) => line.length + 1 < ANNOTATION_BYTES_MAX));
  },
);

mirrorTest(
  "the state of an earlier checkpoint is not used",
  LSM,
  async (world, node) => {
    await fillHashes(node, 50);
    await moveToDisk(world, node);
    // An older release writes checkpoints and leaves the state as it is.
    node.server!.get(Storage).engine!.keys.observerState.addTo = () => {};
    await send(node, "HSET h:1 after 1");
    await moveToDisk(world, node);
    await restart(node);
    await assertLoaded(world, node, "backfill");
  },
);

mirrorTest(
  "a state takes as many entries of the LSM store as it needs, and frees them",
  LSM,
  async (world, node) => {
    const keys = () => node.server!.get(Storage).engine!.keys;
    const hasEntry = (name: string) =>
      keys().store.getNow(serverKey(name)) !== null;
    await fillHashes(node, 50);
    keys().observerState.pieceBytes = 7;
    await moveToDisk(world, node);
    assert(hasEntry("observers100"));
    await restart(node);
    await assertLoaded(world, node, "state");
    await send(node, "HSET h:1 after 1");
    await moveToDisk(world, node);
    assert(!hasEntry("observers1") && !hasEntry("observers100"));
    await restart(node);
    await assertLoaded(world, node, "state");
  },
);

mirrorTest(
  "a corrupt state in the LSM store is not used",
  LSM,
  async (world, node) => {
    const text = filler(world);
    await node.call("HSET", "h:1", "f", text);
    await moveToDisk(world, node);
    // The state is sorted before the keys.
    damageValue(node, text, "first");
    await restart(node);
    await assertLoaded(world, node, "backfill");
    assert.deepEqual(heldBy(node), { "h:1": `f=${text}` });
  },
);

mirrorTest(
  "DEBUG RELOAD uses the state, unless it merges the file with other keys",
  MEMORY,
  async (world, node) => {
    await fillHashes(node, 50);
    await send(node, "DEBUG RELOAD");
    assert.equal(mirrorOf(node).counts.loads, 1);
    await send(
      node,
      "HSET h:new f 1",
      "DEL h:1",
      "DEBUG RELOAD NOSAVE NOFLUSH MERGE",
    );
    await assertMirrored(world, node);
    assert.equal(mirrorOf(node).counts.loads, 1);
    assert.equal(mirrorOf(node).values.size, 51);
  },
);

for (const [name, settings] of FILES.slice(1)) {
  mirrorTest(
    `DEBUG LOADAOF uses the state in ${name}`,
    settings,
    async (world, node) => {
      await fillHashes(node, 50);
      await saveInBackground(world, node, "BGREWRITEAOF");
      await send(node, "DEL h:1", "DEBUG LOADAOF");
      await assertMirrored(world, node);
      assert.equal(mirrorOf(node).counts.loads, 1);
    },
  );
}

const REPLICAS = {
  ...ENGINES,
  "swapped databases": `${MEMORY}repl-diskless-load swapdb\n`,
};

for (const [name, settings] of Object.entries(REPLICAS)) {
  onBothEngines(
    `a full sync brings the state to a replica with ${name}`,
    async (world, master) => {
      await fillHashes(master, 200);
      await moveToDisk(world, master);
      const replica = await world.start("replica", settings);
      await send(replica, "HSET h:old f 1", `REPLICAOF ${master.host} 6379`);
      await world.until("it has the keys", () => "h:0" in heldBy(replica));
      await send(master, "HSET h:1 after 1");
      await world.until(
        "it has the write",
        () => heldBy(replica)["h:1"] !== "f=1",
      );
      await assertLoaded(world, replica, "state");
      assert.deepEqual(heldBy(replica), heldBy(master));
    },
  );
}

Deno.test("a state that is cut, extended or of another format is not decoded", () => {
  const states = new Map([["a", [Uint8Array.of(1, 2)]]]);
  const bytes = concatenated([...encodeState(3, states)]);
  const middle = [0, 0, 0, 0, 0, 0, 0, 3, 0, 0, 0, 1, 0, 0, 0, 1, 97];
  const state = [0, 0, 0, 2, 1, 2];
  const decoded = (...pieces: Uint8Array[]) =>
    new Map(decodeState(pieces, 3).map(([name, lazy]) => [name, [...lazy]]));
  assert.deepEqual([...bytes], [0, 0, 0, 2, ...middle, 0, 0, 0, 0, ...state]);
  assert.deepEqual(decoded(bytes), states);
  assert.deepEqual(
    decoded(Uint8Array.of(0, 0, 0, 1, ...middle, ...state)),
    states,
  );
  for (let length = 0; length < bytes.length; length++) {
    assert.equal(decoded(bytes.subarray(0, length)).size, 0);
  }
  assert.equal(decoded(bytes, Uint8Array.of(0)).size, 0);
  assert.equal(decoded(bytes.with(3, 3)).size, 0);
});

Deno.test("the state in a base whose checksum a repair has removed is not used", () => {
  const state = Uint8Array.of(1, 2, 3);
  const read = (bytes: number) => {
    const lines = new StateLines();
    lines.read(stateLines(state));
    return lines.read(checksumLine({ crc: 0, bytes }));
  };
  assert.deepEqual([read(100), read(0)], [[state], undefined]);
});
