import { strict as assert } from "node:assert";
import { RespError } from "../../../../src/base/resp/client.ts";
import { Server } from "../../../../src/tools/common/server.ts";
import {
  SwitchError,
  switchOver,
} from "../../../../src/tools/follow/switch.ts";
import {
  endpointOf,
  FakeClock,
  fakePair,
  type FakeServer,
} from "./_fake_servers.ts";

const HOLD_MS = 1000;

/** A replica in sync with its master, and the switch between them. */
function syncedPair() {
  const { from, to } = fakePair();
  Object.assign(to, { master: from, offset: from.offset, keys: from.keys });
  const clock = new FakeClock();
  const serverOf = (fake: FakeServer) =>
    new Server(endpointOf(fake.port), () => Promise.resolve(fake.connect()));
  const interrupt = { atMs: Infinity };
  const run = () =>
    switchOver(
      {
        from: serverOf(from),
        to: serverOf(to),
        clock,
        sleep: clock.sleep,
        isInterrupted: () => clock.monotonicMs() >= interrupt.atMs,
      },
      { host: "127.0.0.1", port: to.port },
      HOLD_MS,
    );
  return { from, to, clock, interrupt, run };
}

async function assertNotSwitched(
  run: () => Promise<number>,
  message: RegExp,
): Promise<void> {
  await assert.rejects(run, (error: Error) => {
    assert(error instanceof SwitchError, error.stack);
    assert.match(error.message, message);
    return true;
  });
}

Deno.test("the switch exchanges the roles, and never do both take writes", async () => {
  const { from, to, run } = syncedPair();
  const noteMasters = () =>
    void assert(
      from.role !== "master" || to.role !== "master",
      "both are masters",
    );
  from.before = noteMasters;
  to.before = noteMasters;
  await run();
  assert.equal(to.role, "master");
  assert.equal(from.master, to);
  assert.equal(from.isPaused, false);
  assert.deepEqual(from.commands.slice(-3), [
    "CLIENT KILL TYPE normal",
    "CLIENT KILL TYPE pubsub",
    "CLIENT UNPAUSE",
  ]);
});

Deno.test("the switch waits until the new server has the last write", async () => {
  const { from, to, clock, run } = syncedPair();
  from.offset += 50;
  from.before = () => {
    if (clock.monotonicMs() > 100) to.offset = from.offset;
  };
  assert(await run() > 100, "it did not wait");
  assert.equal(to.offset, 1050);
  assert.equal(to.role, "master");
});

Deno.test("a new server that stays behind leaves all as it was", async () => {
  const { from, to, run } = syncedPair();
  from.offset += 50;
  await assertNotSwitched(run, /still 50 bytes behind/);
  assert.equal(from.role, "master");
  assert.equal(from.isPaused, false);
  assert.equal(to.master, from);
});

Deno.test("interrupting the switch while it waits leaves all as it was", async () => {
  const { from, to, interrupt, run } = syncedPair();
  from.offset += 50;
  interrupt.atMs = 100;
  await assertNotSwitched(run, /interrupted/);
  assert.equal(from.role, "master");
  assert.equal(from.isPaused, false);
  assert.equal(to.master, from);
});

Deno.test("a write between the last look and the change of roles is not lost", async () => {
  const { from, to, run } = syncedPair();
  let isWritten = false;
  from.before = (command) => {
    if (command === "EXEC" && !isWritten) {
      isWritten = true;
      from.offset += 14;
    } else if (isWritten && command === "INFO") to.offset = from.offset;
  };
  await run();
  assert.equal(to.role, "master");
  assert.equal(to.offset, 1014);
});

Deno.test("an old server that may not follow anybody does not stay paused", async () => {
  const { from, run } = syncedPair();
  from.before = (command) =>
    command.startsWith("REPLICAOF") ? new RespError("NOPERM no") : undefined;
  await assertNotSwitched(run, /replied to REPLICAOF with: NOPERM no/);
  assert.equal(from.role, "master");
  assert.equal(from.isPaused, false);
});

Deno.test("an old server that goes on writing while paused stays the master", async () => {
  const { from, to, run } = syncedPair();
  from.before = (command) => {
    if (command === "EXEC") from.offset += 14;
    else to.offset = from.offset;
  };
  await assertNotSwitched(run, /kept writing/);
  assert.equal(from.role, "master");
  assert.equal(from.isPaused, false);
});

Deno.test("a new server that dies before it is the master gives the old one its role back", async () => {
  const { from, to, run } = syncedPair();
  to.before = (command) => {
    if (command === "REPLICAOF NO ONE") to.isReachable = false;
  };
  await assertNotSwitched(run, /127\.0\.0\.1:1 is the master again/);
  assert.equal(from.role, "master");
  assert.equal(from.isPaused, false);
});

Deno.test("an old server that cannot be reached any more is not replaced unasked", async () => {
  const { from, to, run } = syncedPair();
  from.before = (command) => {
    if (command === "EXEC") from.isReachable = false;
  };
  await assertNotSwitched(run, /If it is permanently lost/);
  assert.equal(to.master, from);
});

Deno.test("the old server is not touched while the new one's files lack the data", async () => {
  const { from, to, clock, run } = syncedPair();
  to.extra = ["aikv_disk_state:stale"];
  await assertNotSwitched(run, /cannot write its data to disk/);
  to.extra = ["aikv_disk_state:stale", "aof_rewrite_in_progress:1"];
  to.before = () => {
    if (clock.monotonicMs() > 100_000) to.extra = ["aikv_disk_state:current"];
    else assert.deepEqual(from.commands, []);
  };
  await run();
  assert.equal(from.master, to);
});

Deno.test("a new server that keeps only snapshots saves one before the switch", async () => {
  const { from, to, run } = syncedPair();
  to.settings.set("save", "3600 1");
  to.extra = ["aof_enabled:0", "rdb_last_bgsave_status:err"];
  await assertNotSwitched(run, /cannot write its data to disk/);
  to.before = (command) => {
    if (command === "BGSAVE") {
      to.extra = ["aof_enabled:0", "rdb_last_bgsave_status:ok"];
    }
  };
  await run();
  assert.equal(from.master, to);
});
