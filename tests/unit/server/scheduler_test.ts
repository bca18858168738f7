import { strict as assert } from "node:assert";
import { Scheduler } from "../../../src/server/scheduler.ts";
import { TestServer } from "../commands/server_harness.ts";

const BOUND = 100;
/** Paying for a unit takes five times as long as the write that causes it. */
const WRITE_MS = 0.001;
const PAY_MS = 0.005;

/** A scheduler with one chore, on a clock that only work moves. */
function world() {
  const state = { nowMs: 0, dirty: 0, debt: 0, longestMs: 0, waiting: [] };
  const parts = {
    afterWaitingEvents: (callback) => state.waiting.push(callback),
    clock: { monotonicMs: () => state.nowMs },
    commandStats: { microseconds: 0 },
    core: { x: { dirtyCount: () => state.dirty } },
    debug: { cronPaused: false },
    effects: { close() {} },
    isSettled: true,
    settleChanges() {},
    state: { isScriptBusy: false, isLoading: false },
    stats: { assistMicroseconds: 0 },
    turns: { tick() {} },
  };
  const scheduler = new Scheduler(parts, () => {});
  scheduler.add({
    work(isTimeUp, startMs) {
      while (state.debt > 0 && !isTimeUp()) {
        state.debt--;
        state.nowMs += PAY_MS;
      }
      state.longestMs = Math.max(state.longestMs, state.nowMs - startMs);
      return state.debt > 0;
    },
    debt: {
      name: "units",
      help: "",
      amount: () => state.debt,
      bound: () => BOUND,
    },
  });
  scheduler.start();
  const turn = ({ writes, owes }) => {
    state.nowMs += 20 * WRITE_MS;
    parts.commandStats.microseconds += 20 * WRITE_MS * 1000;
    if (writes) state.dirty += 20;
    if (owes) state.debt += 20;
    scheduler.assist();
  };
  return { parts, scheduler, state, turn };
}

Deno.test("writers keep a debt bounded that no slice serves, in short assists", () => {
  const { state, turn } = world();
  let peak = 0;
  for (let i = 0; i < 20_000; i++) {
    turn({ writes: true, owes: true });
    peak = Math.max(peak, state.debt);
  }
  assert.ok(peak < 12 * BOUND, `a debt of ${peak}`);
  assert.ok(state.longestMs < 2.1, `an assist of ${state.longestMs} ms`);
});

Deno.test("readers do not assist", () => {
  const { state, turn } = world();
  for (let i = 0; i < 1000; i++) turn({ writes: false, owes: true });
  assert.equal(state.debt, 20_000);
});

Deno.test("writers do not assist with a large debt that is falling", () => {
  const { parts, scheduler, state, turn } = world();
  state.debt = 1000 * BOUND;
  scheduler.tick();
  while (state.waiting.length > 0) state.waiting.shift()();
  for (let i = 0; i < 1000; i++) turn({ writes: true });
  assert.equal(parts.stats.assistMicroseconds, 0);
  assert.ok(state.debt > 900 * BOUND);
});

Deno.test("writers do not assist with a debt that has arisen at once", () => {
  const { state, turn } = world();
  state.debt = 1000 * BOUND;
  for (let i = 0; i < 1000; i++) turn({ writes: true });
  assert.equal(state.debt, 1000 * BOUND);
});

Deno.test("a debt that grows gets a slice after each round, and makes long turns yield", () => {
  const { parts, scheduler, state } = world();
  state.debt = 10 * BOUND;
  scheduler.tick();
  for (let round = 0; round < 10; round++) {
    state.debt += 3 * BOUND;
    const before = state.debt;
    state.waiting.shift()();
    assert.ok(state.debt <= before - 199);
  }
  assert.equal(scheduler.isUrgent(), false);
  parts.commandStats.microseconds += 2000;
  assert.equal(scheduler.isUrgent(), true);
});

Deno.test("nobody assists while a script is suspended or the cron is paused", () => {
  const { parts, state, turn } = world();
  parts.state.isScriptBusy = true;
  for (let i = 0; i < 100; i++) turn({ writes: true, owes: true });
  parts.state.isScriptBusy = false;
  parts.debug.cronPaused = true;
  for (let i = 0; i < 100; i++) turn({ writes: true, owes: true });
  assert.equal(state.debt, 4000);
});

const VALUE = "v".repeat(300);
const times = (length, make) => Array.from({ length }, (_, i) => make(i));

const GARBAGE = {
  keys: (id) => [`SET short:${id} ${VALUE} PX 20`],
  fields: (id) => [`HSETEX short PX 20 FIELDS 1 f${id} ${VALUE}`],
};

for (const policy of ["allkeys-lru", "noeviction"]) {
  for (const [kind, commandsOf] of Object.entries(GARBAGE)) {
    Deno.test(`expired ${kind} make room before ${policy} acts, even if no cron runs`, async () => {
      const test = await TestServer.start({ "maxmemory-policy": policy });
      test.stopRecording();
      const client = test.connect();
      await client.send(...times(200, (i) => `SET live:${i} ${VALUE}`));
      const limit = test.server.core.x.memoryUsed() + 600_000;
      await client.send(`CONFIG SET maxmemory ${limit}`);
      for (let round = 0; round < 30; round++) {
        const commands = times(200, (i) => commandsOf(`${round}:${i}`)).flat();
        assert.doesNotMatch(await client.send(...commands), /OOM/);
        await test.elapse(21);
      }
      const { evictedKeys, expiredKeys, expiredFields } =
        test.server.keyspace.stats;
      assert.equal(evictedKeys, 0);
      assert.ok(expiredKeys + expiredFields > 3000);
    });
  }
}

Deno.test("active-expire-effort lowers the bounds of expiry, and INFO shows every debt", async () => {
  const test = await TestServer.start();
  const client = test.connect();
  const { debts } = test.server.scheduler;
  const expiry = debts.find(({ name }) => name === "expiry_seconds");
  assert.equal(expiry.bound(), 0.1);
  await client.send("CONFIG SET active-expire-effort 10");
  assert.equal(expiry.bound(), 0.01);
  await client.send(
    `SADD set ${times(1000, (i) => `m${i}`).join(" ")}`,
    "FLUSHALL ASYNC",
  );
  const info = await client.send("INFO debts");
  assert.match(info, /debt_lazy_free_objects:1\r/);
  for (
    const kind of [
      "expiry",
      "disk_expiry",
      "rehash",
      "defrag",
      "compaction",
      "index_merge",
    ]
  ) {
    assert.match(info, new RegExp(`debt_${kind}_\\w+:0\\r`));
  }
});
