/** Two servers could be backed up into one archive, and a restore gave the first the data of the second. */

import { strict as assert } from "node:assert";
import { seal, unseal } from "../../src/tools/backup/archive/envelope.ts";
import {
  BackupMachine,
  synchronousWasm,
} from "../_support/simulation/backup_tool.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { startCluster, startNode } from "../unit/cluster/node/_nodes.ts";

const REFUSED = 3;
const STRANGER = /is not the source of this archive.*--adopt/;
const SETTINGS = "appendonly yes\nrepl-diskless-sync-delay 0";

class Site {
  archive = "/archive";

  constructor(readonly world, readonly machine = new BackupMachine(world)) {}

  /** A server whose key `owner` and whose user have its name. */
  async server(name) {
    const server = await this.world.start(name, SETTINGS);
    await server.call("SET", "owner", name);
    await server.call("ACL", "SETUSER", `user-${name}`);
    return server;
  }

  async replicaOf(master, name) {
    const replica = await this.world.start(name, SETTINGS);
    await replica.call("REPLICAOF", master.host, master.port);
    await this.world.until(
      "it is in sync",
      async () => await replica.info("master_link_status") === "up",
    );
    return replica;
  }

  async restart(server) {
    await this.world.run(1500);
    server.kill();
    await server.start();
  }

  start(command, ...options) {
    return this.machine.start(command, "--archive", this.archive, ...options);
  }

  async finish(run, exitCode = 0) {
    await this.world.until("it has ended", () => run.exitCode !== undefined);
    assert.equal(run.exitCode, exitCode, run.output);
    return run.output;
  }

  backUp({ host }, exitCode = 0, ...options) {
    return this.finish(
      this.start("snapshot", "--from", host, ...options),
      exitCode,
    );
  }

  restore({ host }, exitCode = 0, ...options) {
    return this.finish(
      this.start("restore", "--to", host, "--replace", ...options),
      exitCode,
    );
  }

  /** Makes the archive one that 0.6.0 could have written from these servers. */
  async age(...servers) {
    const { files } = this.machine;
    for (const path of [...files.contents.keys()]) {
      if (!path.includes("/log/")) continue;
      const name = path.slice(path.indexOf("chains/"));
      const { header, body } = unseal(name, files.readFile(path));
      files.put(
        path,
        await seal(
          name,
          { header: { ...header, cluster: undefined }, body },
          false,
        ),
      );
    }
    for (const server of servers) {
      server.files.remove("dump.rdb.archives");
      await this.restart(server);
    }
  }
}

function siteTest(name, test) {
  Deno.test(name, async () => {
    using _ = synchronousWasm();
    await simulate((world) => test(new Site(world)));
  });
}

const ownerOf = (server) => server.call("GET", "owner");

siteTest(
  "a second server is refused before it writes anything, unless it is adopted",
  async (site) => {
    const [a, b] = [await site.server("a"), await site.server("b")];
    await site.backUp(a);
    assert.match(await site.backUp(b, REFUSED), STRANGER);
    await site.finish(site.start("run", "--from", b.host), REFUSED);
    await site.restore(a, 0, "--users");
    assert.equal(await ownerOf(a), "a");
    assert.deepEqual(await a.call("ACL", "USERS"), ["default", "user-a"]);

    await site.backUp(b, 0, "--adopt");
    await site.backUp(b);
    await site.backUp(a, REFUSED);
    assert.match(await site.restore(a, REFUSED), /Another server.*--source/s);
    await site.restore(a, 0, "--source", `${a.host}:${a.port}`);
    assert.equal(await ownerOf(a), "a");
  },
);

siteTest(
  "the source may restart, move, fail over and be restored",
  async (site) => {
    const first = await site.server("first");
    await site.backUp(first);
    await site.restart(first);
    await site.restart(first);
    await site.backUp(first);

    const moved = await site.world.start("moved", SETTINGS);
    first.kill();
    moved.kill();
    moved.files = first.files;
    await moved.start();
    await site.backUp(moved);

    const unseen = await site.replicaOf(moved, "unseen");
    moved.kill();
    await unseen.call("REPLICAOF", "NO", "ONE");
    const seen = await site.replicaOf(unseen, "seen");
    await site.backUp(unseen);
    unseen.kill();
    await seen.call("REPLICAOF", "NO", "ONE");
    await site.restart(seen);
    await site.backUp(seen);

    // The old master alone knows of the backup.
    await site.restart(seen);
    await site.restart(seen);
    const successor = await site.replicaOf(seen, "successor");
    await seen.call("FAILOVER");
    await site.world.until(
      "the roles are swapped",
      async () => await seen.info("master_link_status") === "up",
    );
    await site.backUp(successor);

    let last = successor;
    await site.restart(last);
    await site.restart(last);
    for (
      const next of [
        await site.world.start("next", SETTINGS),
        ...await startCluster(site.world, 1, SETTINGS),
      ]
    ) {
      await site.finish(
        site.machine.startFollow(
          "--from",
          last.host,
          "--to",
          next.host,
          "--switch",
        ),
      );
      last.kill();
      await site.backUp(last = next);
    }

    const fresh = await site.world.start("fresh", SETTINGS);
    await site.restore(fresh);
    assert.equal(await ownerOf(fresh), "first");
    await site.restart(fresh);
    await site.backUp(fresh);
    await site.restore(fresh);
  },
);

siteTest(
  "a copy of the source is refused once the source has been backed up again",
  async (site) => {
    const a = await site.server("a");
    const detached = await site.replicaOf(a, "detached");
    await site.backUp(a);
    await detached.call("REPLICAOF", "NO", "ONE");
    const spare = await site.server("spare");
    await site.restore(spare);
    await a.call("SET", "later", 1);
    await site.backUp(a);
    await site.backUp(detached, REFUSED);
    await site.backUp(spare, REFUSED);
    await site.restore(spare);
  },
);

siteTest(
  "run waits for a restore when an empty server takes the source's address",
  async (site) => {
    const a = await site.server("a");
    const run = site.start("run", "--from", a.host);
    await site.world.until(
      "it has a backup",
      () => /can be restored/.test(run.output),
    );
    a.kill();
    a.forget();
    await a.start();
    await a.call("ACL", "SETUSER", "stranger");
    await site.world.run(5000);
    await a.call("ACL", "DELUSER", "stranger");
    assert.match(run.output, STRANGER);
    await site.restore(a, 0, "--users");
    assert.equal(await ownerOf(a), "a");
    assert.deepEqual(await a.call("ACL", "USERS"), ["default", "user-a"]);
    await site.world.until(
      "it goes on",
      () => /is complete[^]*is complete/.test(run.output),
    );
    run.interrupt();
    await site.finish(run);
  },
);

siteTest(
  "a server that has an archive does not take that of another by mistake",
  async (site) => {
    const [a, b] = [await site.server("a"), await site.server("b")];
    await site.backUp(a);
    site.archive = "/other";
    await site.backUp(b);
    assert.match(
      await site.restore(a, REFUSED),
      /backed up to another archive/,
    );
    assert.equal(await ownerOf(a), "a");
    await site.restore(a, 0, "--source", `${b.host}:${b.port}`);
    assert.equal(await ownerOf(a), "b");
  },
);

siteTest(
  "an earlier release's archive goes by the address until its next backup",
  async (site) => {
    const [a, b] = [await site.server("a"), await site.server("b")];
    await site.backUp(a);
    await site.restart(a);
    await site.backUp(a);
    await site.age(a);
    await site.backUp(b, REFUSED);
    await site.restore(b);
    await site.restart(a);
    await site.backUp(a);
    a.kill();
    a.forget();
    await a.start();
    await site.backUp(a, REFUSED);
  },
);

siteTest(
  "a mixed archive of an earlier release restores the source that is named",
  async (site) => {
    const [a, b] = [await site.server("a"), await site.server("b")];
    await site.backUp(a);
    await site.backUp(b, 0, "--adopt");
    await site.age(a, b);
    assert.match(await site.finish(site.start("list")), /several servers/);
    const fresh = await site.world.start("fresh");
    for (const target of [a, fresh]) {
      assert.match(await site.restore(target, REFUSED), /several servers/);
    }
    await site.restore(fresh, REFUSED, "--source", "10.9.9.9:1");
    await site.restore(fresh, 0, "--users", "--source", `${a.host}:${a.port}`);
    assert.equal(await ownerOf(fresh), "a");
    assert.deepEqual(await fresh.call("ACL", "USERS"), ["default", "user-a"]);
    await site.restore(fresh, REFUSED);
    await site.restore(b);
    assert.equal(await ownerOf(b), "b");
  },
);

siteTest(
  "two servers that had one address in such an archive are told apart by their histories",
  async (site) => {
    const a = await site.server("a");
    await site.backUp(a);
    await a.call("SET", "later", 1);
    await site.world.run(1500);
    a.kill();
    const disk = a.files;
    a.forget();
    await a.start();
    await a.call("SET", "owner", "b");
    await site.backUp(a, 0, "--adopt");
    await site.age();
    a.kill();
    a.files = disk;
    a.files.remove("dump.rdb.archives");
    await a.start();
    const [, time] = /own log ends at (\S+)\./.exec(
      await site.restore(a, REFUSED),
    );
    await site.restore(a, 0, "--time", time);
    assert.equal(await ownerOf(a), "a");
  },
);

siteTest(
  "a cluster keeps its archive when all its shards are replaced, and another is refused",
  async (site) => {
    const { world, machine } = site;
    const [old] = await startCluster(world, 1);
    const other = await startNode(world, "other", "");
    await other.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
    await old.call("SET", "owner", "old");
    await site.backUp(old);
    await site.backUp(other, REFUSED);
    await site.backUp(await site.server("single"), REFUSED);
    const fresh = await startNode(world, "fresh", "");
    const node = ["--node", `${old.host}:6379`];
    await site.finish(
      machine.startAdmin("add-shard", ...node, "--shard", `${fresh.host}:6379`),
    );
    await site.finish(
      machine.startAdmin(
        "remove-shard",
        ...node,
        "--shard",
        `${old.host}:6379`,
      ),
    );
    await site.backUp(fresh);

    await site.backUp(other, 0, "--adopt");
    await site.age();
    assert.match(
      await site.restore(fresh, REFUSED),
      /several servers or clusters/,
    );
    await site.restore(other, 0, "--source", `${fresh.host}:6379`);
    assert.equal(await ownerOf(other), "old");
  },
);
