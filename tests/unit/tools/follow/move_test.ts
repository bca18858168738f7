import { strict as assert } from "node:assert";
import { RespError } from "../../../../src/base/resp/client.ts";
import { Screen } from "../../../../src/tools/common/screen.ts";
import { move } from "../../../../src/tools/follow/move.ts";
import { EXIT } from "../../../../src/tools/follow/parts.ts";
import { parseOptions } from "../../../../src/tools/follow/options.ts";
import { FakeClock, fakePair } from "./_fake_servers.ts";

/** The program between two servers: what it printed, and how it ended. */
function program(columns?: number) {
  const { from, to } = fakePair();
  const clock = new FakeClock();
  let output = "";
  let endsAtMs = Infinity;
  const screen = new Screen({
    columns: () => columns,
    write: (text) => void (output += text),
  }, clock);
  const run = (options: string) =>
    move(
      {
        connect: ({ port }) =>
          Promise.resolve(port === from.port ? from.connect() : to.connect()),
        open: () => Promise.reject(new Error("no cluster is there")),
        readCore: () => assert.fail("no cluster is there"),
        clock,
        screen,
        sleep: clock.sleep,
        isInterrupted: () => clock.monotonicMs() >= endsAtMs,
      },
      parseOptions(
        `--from redis://:geheim@127.0.0.1:1 --to 127.0.0.1:2 ${options}`
          .trim().split(" "),
        () => undefined,
      ),
    );
  return {
    from,
    to,
    clock,
    run,
    interruptAt: (ms: number) => void (endsAtMs = ms),
    output: () => output,
  };
}

Deno.test("following leads to a word that it is safe to switch", async () => {
  const { from, to, run, output } = program();
  assert.equal(await run("--until-synced"), EXIT.done);
  assert.equal(to.master, from);
  assert.match(
    output(),
    /In sync: the new server has all 100 keys\. It is safe/,
  );
});

Deno.test("the new server is told how to log in, and nobody else is told the password", async () => {
  const { from, to, run, output } = program();
  await run("--until-synced");
  assert.equal(from.commands[0], "AUTH geheim");
  assert.equal(to.settings.get("masterauth"), "geheim");
  assert.doesNotMatch(output(), /geheim/);
});

Deno.test("--check changes nothing, and neither does a check that fails", async () => {
  const { to, run, output } = program();
  assert.equal(await run("--check"), EXIT.done);
  to.keys = 3;
  assert.equal(await run(""), EXIT.checkFailed);
  assert.match(output(), /has 3 keys.*--replace\.\nNothing was changed\.\n$/);
  const changes = to.commands.filter((command) =>
    /^REPLICAOF |^CONFIG SET/.test(command)
  );
  assert.deepEqual(changes, []);
});

Deno.test("--switch follows, switches, and says how to go back", async () => {
  const { from, to, run, output } = program();
  assert.equal(await run("--switch"), EXIT.done);
  assert.equal(to.role, "master");
  assert.equal(from.master, to);
  assert.match(
    output(),
    /switch back with --from redis:\/\/127\.0\.0\.1:2 --to redis:\/\/127\.0\.0\.1:1 --switch/,
  );
  assert.equal(await run("--switch"), EXIT.done, "a second time");
  assert.match(output(), /is already a replica of the new one/);
  assert.equal(to.role, "master");
  assert.equal(await run("--replace"), EXIT.checkFailed);
  assert.equal(to.role, "master");
});

Deno.test("a server that refuses a command ends the program with its words", async () => {
  const { to, run, output } = program();
  to.before = (command) =>
    command === "REPLICAOF 127.0.0.1 1"
      ? new RespError("NOPERM no")
      : undefined;
  assert.equal(await run(""), EXIT.unusable);
  assert.match(output(), /replied to REPLICAOF with: NOPERM no\n$/);
});

Deno.test("a new server that never gets through is made what it was", async () => {
  const { from, to, run, output } = program();
  to.extra = ["master_link_status:down"];
  to.settings.set("masterauth", "before");
  assert.equal(await run("--until-synced"), EXIT.unusable);
  assert.match(
    output(),
    /see its log for the reason[^]*replication was stopped\.\n$/,
  );
  assert.equal(to.role, "master");
  assert.equal(to.settings.get("masterauth"), "before");
  assert.equal(from.role, "master");
});

Deno.test("a switch that fails leaves no log-in behind on the old server", async () => {
  const { from, to, run, output } = program();
  from.settings.set("masteruser", "before");
  to.before = (command) => {
    if (command === "REPLICAOF NO ONE") to.isReachable = false;
  };
  assert.equal(await run("--switch"), EXIT.notSwitched);
  assert.match(output(), /Not switched\./);
  assert.equal(from.settings.get("masteruser"), "before");
  assert.equal(from.role, "master");
});

Deno.test("a new server that follows another one by the same address is found out", async () => {
  const { to, run, output } = program();
  to.before = (command) => {
    if (command === "INFO" && to.master !== undefined) to.historyId = "other";
  };
  assert.equal(await run(""), EXIT.unusable);
  assert.match(output(), /replicating from a different server/);
});

Deno.test("a server may be away for a while, such as for a restart", async () => {
  const { from, clock, run, output } = program();
  Object.defineProperty(from, "isReachable", {
    get: () => clock.monotonicMs() < 500 || clock.monotonicMs() > 20_000,
  });
  assert.equal(await run("--until-synced"), EXIT.done);
  assert.match(output(), /cannot be reached/);
});

Deno.test("interrupting says that following goes on, and whether it was in sync", async () => {
  const { to, run, interruptAt, output } = program();
  interruptAt(600);
  assert.equal(await run(""), EXIT.interrupted);
  assert.match(output(), /the new server continues to replicate\.\n$/);
  assert.notEqual(to.master, undefined);
  interruptAt(10_000);
  assert.equal(await run(""), EXIT.done);
});

Deno.test("a terminal has one line that is written anew, cut to its width", async () => {
  const { run, output } = program(20);
  await run("--until-synced");
  assert(output().includes("\r\x1b[KReplicating: 100 ke\r\x1b[K"), output());
});

Deno.test("--waive accepts one warning, and --force all", async () => {
  for (
    const [options, exitCode] of [
      ["", EXIT.checkFailed],
      ["--waive modules", EXIT.checkFailed],
      ["--waive modules --waive writable-replica", EXIT.done],
      ["--force", EXIT.done],
    ] as const
  ) {
    const { from, to, run, output } = program();
    from.extra = ["module:name=bf,ver=1"];
    to.settings.set("replica-read-only", "no");
    assert.equal(await run(`--check ${options}`), exitCode, options);
    const hint = options === "" ? "--waive modules" : "waived";
    assert.ok(output().includes(`use their data types. (${hint})`), output());
  }
});

/** A Redis with two indexes, and an AiKv with one of them. */
function programWithIndexes() {
  const parts = program();
  const { from, to } = parts;
  Object.assign(from, {
    extra: ["module:name=search,ver=81200"],
    indexes: ["a", "b"],
  });
  Object.assign(to, {
    extra: ["aikv_version:0.4.0", "suggestion_dictionaries:0"],
    indexes: ["a"],
  });
  to.settings.set("rdb-skip-unsupported-module-data", "no");
  return parts;
}

Deno.test("a missing index prevents the cutover until it is waived", async () => {
  const { from, to, run, output } = programWithIndexes();
  assert.equal(await run("--until-synced"), EXIT.notSwitched, output());
  assert.equal(await run("--switch"), EXIT.notSwitched);
  assert.match(output(), /Search indexes missing on .*: b\..*--waive indexes/);
  assert.doesNotMatch(output(), /It is safe/);
  assert.equal(from.role, "master");
  assert.equal(to.settings.get("rdb-skip-unsupported-module-data"), "no");
  assert.equal(await run("--switch --waive indexes"), EXIT.done);
  assert.equal(from.master, to);
  assert.equal(to.settings.get("rdb-skip-unsupported-module-data"), "yes");
});

Deno.test("an index that is on its way is waited for", async () => {
  const { from, to, clock, run } = programWithIndexes();
  to.before = () => {
    if (clock.nowMs() > 3000) to.indexes = from.indexes;
  };
  assert.equal(await run("--switch"), EXIT.done);
});

Deno.test("indexes that cannot be listed are not taken for copied", async () => {
  const { from, run, output } = programWithIndexes();
  from.before = (command) =>
    command === "FT._LIST" ? new RespError("NOPERM no") : undefined;
  assert.equal(await run("--switch"), EXIT.notSwitched);
  assert.match(output(), /cannot be compared: .*NOPERM/);
});

Deno.test("a source that creates JSON paths by itself is refused", async () => {
  const { from, run, output } = program();
  from.settings.set("json-auto-create-deep-paths", "yes");
  assert.equal(await run("--force"), EXIT.checkFailed);
  assert.match(output(), /would lose JSON writes/);
});
