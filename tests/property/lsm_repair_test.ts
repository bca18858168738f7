/** What `aikv-check --skip-damage` makes of a corrupt LSM store, and what it reports. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { LsmCore } from "../../src/core/mod.ts";
import {
  checkStore,
  repairReport,
  repairStore,
} from "../../src/persistence/lsm/mod.ts";
import { ReplyError } from "../_support/mod.ts";
import {
  type SimulatedServer,
  simulateOnDevice,
  type World,
} from "../_support/simulation/mod.ts";
import { lsmModule } from "../unit/persistence/lsm/_store.ts";
import {
  checkpoint,
  damageValue,
  filler,
  flipBit,
  LSM,
  pipeline,
  tablePaths,
} from "./_damaged_store.ts";

/** Checks and repairs the store of a server that is down; returns the report. */
function repair(world: World, { files }: SimulatedServer): Promise<string> {
  return world.time.outside(async () => {
    const core = await LsmCore.start(lsmModule(), 0);
    const check = async () =>
      (await checkStore(files, "lsm", core, () => Promise.resolve()))!;
    const corrupt = (await check()).problems.map(({ file }) => file);
    const result = await repairStore(files, "lsm", core, corrupt);
    const { problems, strays } = await check();
    assert.deepEqual({ problems, strays }, { problems: [], strays: [] });
    return result === null ? "" : [...repairReport(result)].join("\n");
  });
}

Deno.test("a repair names a key that is lost, one that is outdated, and none that was replaced since", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", LSM);
    const values = [filler(world), filler(world), filler(world)];
    await server.call("MSET", "old", "older", "sound", "v");
    await checkpoint(world, server);
    await server.call("MSET", "lost", values[0], "old", values[1]);
    await server.call("SET", "deleted", values[2]);
    await checkpoint(world, server);
    await server.call("DEL", "deleted");
    await checkpoint(world, server);
    await server.call("SET", "logged", "v");
    server.kill();
    for (const value of values) damageValue(server, value);
    const report = await repair(world, server);
    assert.deepEqual(report.match(/^(Lost|Outdated).*"/gm)?.sort(), [
      'Lost: database 0, key "lost"',
      'Outdated: database 0, key "old"',
    ]);
    assert.match(report, /Database 0 has 2 keys in its SSTables instead of 3/);
    assert.equal(await repair(world, server), "");
    await server.start();
    assert.deepEqual(
      await server.call("MGET", "lost", "old", "deleted", "sound", "logged"),
      [null, "older", null, "v", "v"],
    );
    assert.equal(await server.call("DBSIZE"), 3);
    assert.equal(await server.call("SAVE"), "OK");
  }));

Deno.test("a repair loses only keys that could not be read, and reports each that is outdated", () =>
  simulateOnDevice(async (world) => {
    const { random } = world;
    const server = await world.start("a", LSM);
    const names = Array.from({ length: 300 }, (_, i) => `key:${i}`);
    const model = new Map<string, string>();
    for (let round = 0; round < 3; round++) {
      const commands = names.filter(() => random.chance(0.6)).map((name) => {
        if (random.chance(0.2)) return model.delete(name), ["DEL", name];
        model.set(name, `${round}${filler(world).slice(0, 40)}`.repeat(4));
        return ["SET", name, model.get(name)!];
      });
      await pipeline(server, commands);
      await checkpoint(world, server);
    }
    server.kill();
    const sound = server.files;
    const gets = names.map((name) => ["GET", name]);
    for (let round = 0; round < 16; round++) {
      server.files = sound.afterCrash((limit) => limit - 1);
      const path = random.pick(tablePaths(server));
      const footer = new DataView(
        server.files.readFile(path).slice(-48).buffer,
      );
      const [filterAt, indexAt] = [0, 8].map((at) =>
        footer.getUint32(at, true)
      );
      const kind = ["filter", "index", "footer", "missing", "short"][round];
      const at = { filter: filterAt, index: indexAt, footer: -20 }[kind];
      let before = undefined;
      if (kind === "missing") server.files.remove(path);
      else if (kind === "short") server.files.truncate(path, filterAt >> 1);
      else {
        flipBit(server, path, at ?? random.integer(0, filterAt - 1), round % 8);
        await server.start();
        before = await pipeline(server, gets);
        server.kill();
      }
      const report = await repair(world, server);
      await server.start();
      const after = await pipeline(server, gets);
      for (const [index, name] of names.entries()) {
        const right = model.get(name) ?? null;
        if (kind === "filter") assert.equal(before![index], right);
        if (after[index] === right) continue;
        assert.equal(at, undefined, `a corrupt ${kind} has cost ${name}`);
        assert.ok(before === undefined || before[index] instanceof ReplyError);
        if (after[index] === null) continue;
        assert.ok(report.includes(`Outdated: database 0, key "${name}"`), name);
      }
      const keys = after.filter((value) => value !== null).length;
      assert.equal(await server.call("DBSIZE"), keys);
      server.kill();
    }
  }));

const PAGED = `${LSM}lsm-paging-threshold 1\nlist-max-listpack-size 2\n`;

Deno.test("a repair deletes the paged values of which a page or the head is lost or outdated, and no others", () =>
  simulateOnDevice(async (world) => {
    const server = await world.start("a", PAGED);
    const longName = filler(world);
    const names = ["lost", "outdated", "between", "replaced", longName];
    const lists = names.map(() =>
      Array.from({ length: 60 }, () => filler(world))
    );
    for (const [i, name] of names.entries()) {
      await server.call("RPUSH", name, ...lists[i]);
    }
    await checkpoint(world, server);
    const newer = filler(world);
    const replaced = lists[3][30];
    lists[3][30] = filler(world);
    await server.call("LSET", "outdated", 30, newer);
    await server.call("LSET", "replaced", 30, lists[3][30]);
    await server.call("LPOP", longName);
    await checkpoint(world, server);
    server.kill();
    for (const text of [lists[0][30], newer, replaced]) {
      damageValue(server, text);
    }
    const newest = tablePaths(server).at(-1)!;
    const file = Buffer.from(server.files.readFile(newest));
    flipBit(server, newest, file.indexOf(longName.slice(-32)));
    const report = await repair(world, server);
    assert.deepEqual(
      report.match(/^(Lost|Outdated).*/gm)?.sort(),
      ["lost", "outdated", longName].map((name) =>
        `Lost: database 0, key "${name}" is deleted, because a page of its value is lost or outdated`
      ).sort(),
    );
    assert.doesNotMatch(report, /expiry index/);
    await server.start();
    assert.equal(await server.call("DBSIZE"), 2);
    assert.equal(await server.call("EXISTS", ...names), 2);
    for (const i of [2, 3]) {
      assert.deepEqual(await server.call("LRANGE", names[i], 0, -1), lists[i]);
    }
    await world.run(120_000);
    const bytes = Number(await server.info("lsm_file_bytes"));
    assert.ok(bytes < 2.3 * lists[2].join("").length, `${bytes} bytes`);
  }));

Deno.test("after a repair, each paged value is intact or reported", async () => {
  for (let round = 0; round < 12; round++) {
    await simulateOnDevice(async (world) => {
      const random = world.random.fork();
      for (let i = 0; i < round; i++) random.nextUint32();
      const server = await world.start("a", PAGED);
      const model = new Map<string, string[]>();
      for (let batch = 0; batch < 3; batch++) {
        for (let i = 0; i < 12; i++) {
          const name = `key:${random.integer(0, 9)}`;
          const list = model.get(name) ?? [];
          const more = Array.from(
            { length: list.length === 0 ? 20 : 2 },
            () => filler(world).slice(0, random.integer(10, 2000)),
          );
          model.set(name, [...list, ...more].slice(1));
          await server.call("RPUSH", name, ...more);
          await server.call("LPOP", name);
        }
        await checkpoint(world, server);
      }
      server.kill();
      const path = random.pick(tablePaths(server));
      server.files.damage(path, (bytes) => {
        const at = random.integer(0, bytes.length - 1);
        if (round % 3 === 0) bytes[at] ^= 1;
        else if (round % 3 === 1) bytes.fill(0, at, at + 5000);
        else return bytes.subarray(0, at);
      });
      const report = await repair(world, server);
      await server.start();
      await world.run(120_000);
      let kept = 0;
      for (const [name, list] of model) {
        const actual = await server.call("LRANGE", name, 0, -1) as string[];
        if (actual.length > 0) kept++;
        const isUnnamed = actual.length === 0 &&
          /keys in its SSTables/.test(report);
        const isReported = report.includes(`key "${name}"`);
        assert.deepEqual(actual, isReported || isUnnamed ? [] : list, report);
      }
      assert.equal(await server.call("DBSIZE"), kept);
    });
  }
});
