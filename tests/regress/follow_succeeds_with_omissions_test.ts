/** `aikv-follow --switch` exited with 0 although the new side lacked functions, definitions, flags, users or settings. */

import { strict as assert } from "node:assert";
import { EXIT } from "../../src/tools/follow/parts.ts";
import {
  BackupMachine,
  synchronousWasm,
} from "../_support/simulation/backup_tool.ts";
import { simulate } from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";

const LIBRARY =
  "#!lua name=lib\nredis.register_function('f', function() return 1 end)";

function moveTest(name, isCluster, test) {
  Deno.test(name, async () => {
    using _ = synchronousWasm();
    await simulate(async (world) => {
      const from = await world.start("from", "repl-diskless-sync-delay 0");
      const [to] = isCluster
        ? await startCluster(world, 1)
        : [await world.start("to")];
      const machine = new BackupMachine(world);
      const start = (...options) =>
        machine.startFollow("--from", from.host, "--to", to.host, ...options);
      const follow = async (exitCode, ...options) => {
        const run = start(...options);
        await world.until("it has ended", () => run.exitCode !== undefined);
        assert.equal(run.exitCode, exitCode, run.output);
        return run.output;
      };
      await test({ world, from, to, start, follow });
    });
  });
}

for (
  const [rule, waiver, ...command] of [
    ["-function|load", "data", "FUNCTION", "LOAD", LIBRARY],
    ["-ft.dictadd", "indexes", "FT.DICTADD", "names", "ada"],
  ]
) {
  moveTest(
    `a refused ${command[0]} stops the cutover to a cluster`,
    true,
    async ({ from, to, follow }) => {
      await from.call(...command);
      await to.call("ACL", "SETUSER", "default", rule);
      assert.match(
        await follow(EXIT.checkFailed, "--switch"),
        /user default differs .* commands/,
      );
      const cutover = ["--switch", "--waive", "users"];
      assert.match(
        await follow(EXIT.notSwitched, ...cutover),
        new RegExp(`NOPERM.*--waive ${waiver}`),
      );
      assert.equal(await from.call("SET", "k", "v"), "OK");
      await follow(EXIT.done, ...cutover, "--replace", "--waive", waiver);
    },
  );
}

moveTest(
  "the cutover copies the functions and flags that the cluster lacks",
  true,
  async ({ world, from, to, start, follow }) => {
    await from.call("FUNCTION", "LOAD", LIBRARY);
    await from.call("SET", "k", "v");
    await from.call("BLESS", "SET", "k", "NO-EVICT");
    const run = start();
    await world.until("it is in sync", () => /In sync/.test(run.output));
    // As if the library were still on its way, and the key had arrived by RESTORE.
    await to.call("FUNCTION", "FLUSH");
    await to.call("BLESS", "CLEAR", "k", "NO-EVICT");
    await follow(EXIT.done, "--switch");
    assert.equal(await to.call("FCALL", "f", 0), 1);
    assert.deepEqual(
      await to.call("BLESS", "GET", "k"),
      await from.call("BLESS", "GET", "k"),
    );
  },
);

moveTest(
  "a user that the new server has with other rules stops the cutover",
  false,
  async ({ from, to, follow }) => {
    await from.call("ACL", "SETUSER", "app", "on", ">old");
    await to.call("ACL", "SETUSER", "app", "on", ">new");
    await follow(EXIT.done, "--until-synced");
    assert.match(
      await follow(EXIT.checkFailed, "--switch"),
      /app differs .*ACL DELUSER\. \(--waive users\)/,
    );
    await to.call("ACL", "DELUSER", "app");
    await follow(EXIT.done, "--switch");
    assert.equal(await to.call("AUTH", "app", "old"), "OK");
  },
);

moveTest(
  "a user that the new server cannot save stops every attempt",
  false,
  async ({ from, to, follow }) => {
    await from.call("ACL", "SETUSER", "app");
    await to.call("ACL", "SETUSER", "default", "-config|rewrite");
    await from.call("ACL", "SETUSER", "default", "-config|rewrite");
    for (let attempt = 0; attempt < 2; attempt++) {
      assert.match(
        await follow(EXIT.notSwitched, "--switch"),
        /user app\..*NOPERM.*--waive users/,
      );
    }
    await follow(EXIT.done, "--switch", "--waive", "users");
    assert((await to.call("ACL", "USERS")).includes("app"));
  },
);

moveTest(
  "notifications that a cluster cannot save are not hidden by those of the relay",
  true,
  async ({ from, to, follow }) => {
    await from.call("CONFIG", "SET", "notify-keyspace-events", "Ex");
    for (const server of [from, to]) {
      await server.call("ACL", "SETUSER", "default", "-config|rewrite");
    }
    assert.match(
      await follow(EXIT.checkFailed, "--switch"),
      /notify-keyspace-events.*NOPERM.*--waive settings/,
    );
  },
);

moveTest(
  "protected data is not copied to a server without a password",
  false,
  async ({ from, follow }) => {
    await from.call(
      "ACL",
      "SETUSER",
      "admin",
      "on",
      ">secret",
      "~*",
      "&*",
      "+@all",
    );
    await from.call("ACL", "SETUSER", "default", "off");
    const login = ["--from", `redis://admin:secret@${from.host}`];
    assert.match(
      await follow(EXIT.checkFailed, ...login),
      /no password.* \(--waive users\)/,
    );
  },
);

moveTest(
  "the new server's functions are not deleted without --replace",
  false,
  async ({ to, follow }) => {
    await to.call("FUNCTION", "LOAD", LIBRARY);
    assert.match(
      await follow(EXIT.checkFailed),
      /1 function library.*--replace/,
    );
    await follow(EXIT.done, "--until-synced", "--replace");
  },
);

for (const isCluster of [false, true]) {
  const side = isCluster ? "cluster" : "server";
  moveTest(
    `users and settings reach the new ${side}, also if they change meanwhile, and survive its restart`,
    isCluster,
    async ({ world, from, to, start, follow }) => {
      await from.call("CONFIG", "SET", "timeout", "500");
      assert.match(await follow(EXIT.done, "--check"), /copied:\s+- timeout/);
      assert.deepEqual(await to.call("CONFIG", "GET", "timeout"), [
        "timeout",
        "0",
      ]);
      const run = start("--switch");
      await world.until("it has begun", () => /Copied: /.test(run.output));
      await from.call("ACL", "SETUSER", "late", "on", ">secret");
      await from.call("CONFIG", "SET", "notify-keyspace-events", "Ex");
      await world.until("it has ended", () => run.exitCode !== undefined);
      assert.equal(run.exitCode, EXIT.done, run.output);
      to.kill();
      await to.start();
      for (const name of ["timeout", "notify-keyspace-events"]) {
        assert.deepEqual(
          await to.call("CONFIG", "GET", name),
          await from.call("CONFIG", "GET", name),
        );
      }
      assert.equal(await to.call("AUTH", "late", "secret"), "OK");
    },
  );
}

moveTest(
  "a cutover that another process performs is checked too",
  true,
  async ({ world, from, to, start, follow }) => {
    await from.call("ACL", "SETUSER", "app");
    await to.call("ACL", "SETUSER", "app", "on");
    const run = start();
    await world.until("it is in sync", () => /In sync/.test(run.output));
    assert.doesNotMatch(run.output, /safe to switch/);
    assert.match(
      await follow(EXIT.checkFailed, "--switch"),
      /app differs .*\(--waive users\)/,
    );
    await follow(EXIT.done, "--switch", "--check", "--waive", "users");
    assert.equal(await from.call("SET", "k", "v"), "OK");
    await follow(EXIT.done, "--switch", "--waive", "users");
  },
);
