/**
 * One backup under a wrong clock made retention delete all others, and restores left out
 * the writes that followed a jump of a clock.
 */

import { strict as assert } from "node:assert";
import { Archiving } from "../../src/backup/node/archiving.ts";
import {
  BackupMachine,
  synchronousWasm,
} from "../_support/simulation/backup_tool.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
/** With three shards, each has one of them. */
const KEYS = ["b", "c", "a"];

const iso = (timeMs) => new Date(timeMs).toISOString();

/** Servers with their backup program, and a spare server whose clock is right. */
class Site {
  constructor(
    readonly world,
    readonly nodes,
    readonly spare,
    readonly machine = new BackupMachine(world),
  ) {}

  start(command, ...options) {
    const isBackup = command === "run" || command === "snapshot";
    const from = isBackup ? ["--from", `redis://${this.nodes[0].host}`] : [];
    return this.machine.start(
      command,
      "--archive",
      "/archive",
      ...from,
      ...options,
    );
  }

  async finish(run, exitCode = 0) {
    await this.world.until(
      "aikv-backup has ended",
      () => run.exitCode !== undefined,
    );
    assert.equal(run.exitCode, exitCode, run.output);
    return run.output;
  }

  stop(run) {
    run.interrupt();
    return this.finish(run);
  }

  run(...args) {
    return this.finish(this.start(...args));
  }

  async list() {
    return JSON.parse(await this.run("list", "--json"));
  }

  /** Writes a value to every shard, and makes it the key pattern of a user. */
  async write(value) {
    for (const [index, node] of this.nodes.entries()) {
      assert.equal(await node.call("SET", KEYS[index], value), "OK");
      await node.call("ACL", "SETUSER", "app", "resetkeys", `~${value}`);
    }
  }

  /** Writes in the middle of three seconds, and returns the true time of a moment after that. */
  async writeCalmly(value) {
    await this.world.run(1500);
    await this.write(value);
    await this.world.run(1500);
    return this.spare.nowMs() - 500;
  }

  restore(exitCode, ...options) {
    const to = ["--to", `redis://${this.spare.host}`, "--replace", "--users"];
    return this.finish(this.start("restore", ...to, ...options), exitCode);
  }

  async assertRestores(value, ...options) {
    const output = await this.restore(0, ...options);
    const keys = KEYS.slice(0, this.nodes.length);
    assert.deepEqual(
      await this.spare.call("MGET", ...keys),
      keys.map(() => value),
      output,
    );
    assert.match(
      (await this.spare.call("ACL", "LIST")).join(),
      new RegExp(`~${value} `),
    );
  }
}

function siteTest(name, shards, test, settings = "") {
  Deno.test(`${shards === 1 ? "server" : "cluster"}: ${name}`, async () => {
    using _ = synchronousWasm();
    await simulate(async (world) => {
      const nodes = shards === 1
        ? [await world.start("server", settings)]
        : await startCluster(world, shards, settings);
      await test(new Site(world, nodes, await world.start("spare")));
    });
  });
}

for (const wrong of [["server"], ["tool"], ["server", "tool"]]) {
  for (const days of [30, -30]) {
    siteTest(
      `daily backups survive one with the ${
        wrong.join(" and ")
      } ${days} days ahead`,
      1,
      async (site) => {
        const times = [];
        for (let day = 0; day < 12; day++) {
          const aheadMs = (who) =>
            DAY_MS * (day + (day === 4 && wrong.includes(who) ? days : 0));
          site.nodes[0].aheadMs = aheadMs("server");
          site.machine.aheadMs = aheadMs("tool");
          await site.write(`day${day}`);
          const output = await site.run("snapshot", "--keep", "3d");
          times.push(/Backed up until (\S+)/.exec(output)[1]);
          const kept = (await site.list()).windows.map(({ to }) => to);
          assert.deepEqual(kept.slice(-4), times.slice(-4), `day ${day}`);
          if (day === 4 || day === 5) await site.assertRestores(`day${day}`);
          if (day === 5) await site.assertRestores("day2", "--time", times[2]);
          if (day === 11) assert.deepEqual(kept, times.slice(-4));
        }
        await site.run("verify");
      },
    );
  }
}

for (const [shards, engine] of [[1, "memory"], [1, "lsm"], [3, "memory"]]) {
  for (const hours of [1, -1]) {
    siteTest(
      `${engine}: no write is lost after a clock was ${hours} h ahead for seconds`,
      shards,
      async (site) => {
        const backup = site.start("run", "--keep", "20s");
        const beforeMs = await site.writeCalmly("before");
        site.nodes[0].aheadMs = hours * HOUR_MS;
        const duringMs = await site.writeCalmly("during");
        site.nodes[0].aheadMs = 0;
        const afterMs = await site.writeCalmly("after");
        await site.writeCalmly("last");
        await site.stop(backup);
        assert.match(
          await site.run("verify"),
          /Epoch: +\d, because the clock .* went back/,
        );
        await site.assertRestores("last");
        await site.assertRestores("before", "--time", iso(beforeMs));
        await site.assertRestores("after", "--time", iso(afterMs));
        // The other shards of a cluster supply the true time.
        if (shards === 1) await site.restore(3, "--time", iso(duringMs));
        await site.assertRestores(
          "during",
          "--time",
          iso(duringMs + (shards === 1 ? hours * HOUR_MS : 0)),
        );
      },
      `storage-engine ${engine}`,
    );
  }
}

for (const shards of [1, 3]) {
  siteTest(
    "a time that the clocks showed twice needs --epoch",
    shards,
    async (site) => {
      const backup = site.start("run");
      const time = iso(await site.writeCalmly("first"));
      for (const node of site.nodes) node.aheadMs = -3000;
      await site.writeCalmly("second");
      await site.stop(backup);
      assert.match(await site.run("verify"), /Ambiguous: .* needs --epoch/);
      const [, later] = /Add --epoch 0 or --epoch (\d)/.exec(
        await site.restore(3, "--time", time),
      );
      await site.assertRestores("first", "--time", time, "--epoch", "0");
      await site.assertRestores("second", "--time", time, "--epoch", later);
      assert.match(await site.restore(3, "--epoch", "9"), /no epoch 9/);
    },
  );
}

for (const days of [30, -30]) {
  siteTest(
    `a clock that moves by ${days} days between two runs loses nothing`,
    1,
    async (site) => {
      const first = site.start("run");
      const time = iso(await site.writeCalmly("first"));
      await site.stop(first);
      site.nodes[0].aheadMs = site.machine.aheadMs = days * DAY_MS;
      const second = site.start("run", "--snapshot-every", "1s");
      await site.writeCalmly("second");
      await site.stop(second);
      await site.run("prune", "--keep", "7d");
      await site.assertRestores("second");
      await site.assertRestores("first", "--time", time);
    },
  );
}

siteTest(
  "the logs continue with a shard 30 days off, and with the tool's clock set back",
  3,
  async (site) => {
    site.nodes[1].aheadMs = 30 * DAY_MS;
    await site.write("once");
    assert.match(await site.run("snapshot"), /The clock of shard .* ahead/);
    await site.assertRestores("once");
    site.machine.aheadMs = -DAY_MS;
    const time = iso(await site.writeCalmly("unseen"));
    const backup = site.start("run");
    await site.writeCalmly("last");
    await site.stop(backup);
    await site.assertRestores("last");
    assert((await site.list()).windows.at(-1).from < time);
  },
);

siteTest(
  "the latest point has the last writes of a shard whose clock is a little ahead",
  3,
  async (site) => {
    site.nodes[1].aheadMs = 2500;
    const backup = site.start("run");
    await site.writeCalmly("last");
    await site.nodes[1].call("SET", KEYS[1], "stale");
    await site.write("last");
    await site.stop(backup);
    await site.assertRestores("last");
  },
);

siteTest(
  "the age of the last backup keeps growing after the clock is set back",
  1,
  async (site) => {
    const [node] = site.nodes;
    const ageMs = () => node.server.get(Archiving).figures.lastBackup.ageMs;
    node.aheadMs = DAY_MS;
    await site.run("snapshot");
    node.aheadMs = 0;
    const beforeMs = ageMs();
    await site.world.run(2000);
    assert(ageMs() >= beforeMs + 1999);
  },
);
