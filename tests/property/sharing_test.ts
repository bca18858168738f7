/**
 * Members of a shared database while its owners close, are killed, and tear their last write.
 * `AIKV_PROPERTY_RUNS` sets how many times 60 schedules there are, `AIKV_TEST_SEED` repeats a run.
 */

import { strict as assert } from "node:assert";
import { fromBytes } from "../../src/base/byte_string.ts";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import { SharingProcess, SharingWorld } from "./_sharing_world.ts";

const SCHEDULES = 60 * scaled(1, "AIKV_PROPERTY_RUNS");
const [PROCESSES, CHANGES] = [4, 8];

/** Subscribes, and then makes calls without waiting for the earlier ones. */
function use(process, calls) {
  const { member, world: { random, time } } = process;
  const request = (verb, connection, commands) => {
    const call = { process, verb, commands, replies: [], atMs: time.nowMs };
    call.ownerCount = process.world.ownerCount;
    calls.push(call);
    member.request({
      ...{ verb, connection, commands },
      onReply(bytes) {
        const count = call.replies.push(fromBytes(bytes));
        if (verb !== "feed" && count === commands.length) {
          call.endMs = time.nowMs;
        }
      },
      onResumption: () => call.beganMs ??= time.nowMs,
      onFailure(error) {
        assert.equal(call.endMs, undefined, "a call has ended twice");
        [call.code, call.endMs] = [error.code, time.nowMs];
        call.ownerCount = process.world.ownerCount - call.ownerCount;
      },
    });
  };
  const step = () => {
    if (process.isStopped) return;
    const name = random.pick(["PUSH", "PUSH", "LENGTH", "PUBLISH", "SET"]);
    const count = name === "PUSH" ? random.integer(1, 3) : 1;
    const commands = Array.from(
      { length: count },
      (_, index) => [name, `${calls.length * 10 + index}`],
    );
    request(random.pick(["commands", "transaction"]), 0, commands);
    process.after(8, step);
  };
  process.close = () => {
    process.isStopped = true;
    request("end", 0, []);
  };
  request("feed", member.newConnection(), [["SUBSCRIBE"]]);
  step();
  return process;
}

async function run(seed, kind) {
  const random = new SeededRandom(seed);
  const world = new SharingWorld(random);
  const [calls, { time }] = [[], world];
  world.isLossy = kind === "tears";
  let processes = [];
  const isUsed = (one) => one.actor.isAlive && !one.isStopped;
  for (let change = 0; change < CHANGES; change++) {
    processes = processes.filter(isUsed);
    while (processes.length < PROCESSES) {
      processes.push(use(new SharingProcess(world), calls));
    }
    await time.runUntil(() => false, random.integer(1, 120));
    if (kind !== "closes") world.chances.afterWrite = 0.01;
    if (kind === "tears") world.chances.inWrite = 0.01;
    const one = random.chance(0.8) && world.holder || random.pick(processes);
    if (kind !== "closes" && random.chance(0.7)) one.kill();
    else if (isUsed(one)) one.close();
  }
  world.chances = { afterWrite: 0, inWrite: 0 };
  processes = processes.filter(isUsed);
  for (const one of processes) one.isStopped = true;
  const isOver = ({ process, verb, endMs }) =>
    verb === "feed" || endMs !== undefined || !process.actor.isAlive;
  assert.ok(
    await time.runUntil(() => calls.every(isOver), 20_000),
    "a call hangs",
  );
  await time.runUntil(() => false, 200);
  return { world, calls, survivors: processes };
}

const named = (calls, name) =>
  calls.filter(({ commands }) => commands[0]?.[0] === name);

function checkWrites({ world, calls }, kind) {
  const items = world.log.filter(({ isTorn }) => !isTorn).flatMap((one) =>
    one.items
  );
  assert.equal(new Set(items).size, items.length, "a write is doubled");
  const lastOf = new Map();
  for (
    const { process, commands, replies, code, ownerCount } of named(
      calls,
      "PUSH",
    )
  ) {
    replies.forEach((reply, index) => {
      assert.equal(items[reply - 1], commands[index][1], "a write is lost");
      assert.ok(
        Number(reply) > (lastOf.get(process) ?? 0),
        "writes are out of order",
      );
      lastOf.set(process, Number(reply));
    });
    if (code === undefined) continue;
    assert.equal(code, "AIKV_OUTCOME_UNKNOWN");
    assert.ok(
      kind === "tears" || kind === "kills" && ownerCount >= 2,
      "a write is in doubt",
    );
  }
  for (
    const read of named(calls, "LENGTH").filter(({ replies }) => replies.length)
  ) {
    const before = named(calls, "PUSH").filter(({ endMs }) =>
      endMs < read.atMs
    );
    const least = Math.max(0, ...before.flatMap(({ replies }) => replies));
    assert.ok(Number(read.replies[0]) >= least, "a read is stale");
  }
}

/** Without kills nothing fails, and a subscriber gets each later message once. */
function checkOrderly({ world, calls, survivors }) {
  const failed = calls.filter(({ verb, code }) =>
    code && verb !== "feed" && verb !== "end"
  );
  assert.deepEqual(failed.map(({ code, commands }) => [code, commands]), []);
  for (const feed of named(calls, "SUBSCRIBE")) {
    if (!survivors.includes(feed.process)) continue;
    const heard = new Set(feed.replies);
    assert.equal(heard.size, feed.replies.length, "a message is doubled");
    for (const { atMs, commands } of named(calls, "PUBLISH")) {
      assert.ok(
        !(atMs > feed.beganMs) || heard.has(commands[0][1]),
        "a message is lost",
      );
    }
  }
  const sets = named(calls, "SET");
  const kept = sets.find(({ commands }) =>
    Number(commands[0][1]) === world.holder?.owner.settings.aheadMs
  );
  assert.ok(
    world.holder === undefined || !sets.some(({ atMs }) => atMs > kept.endMs),
    "a setting is lost",
  );
}

for (const kind of ["closes", "kills", "tears"]) {
  Deno.test(`through ${kind} of the owner, each write takes effect once and in order`, async () => {
    const random = new SeededRandom(testSeed());
    let [ownerCount, answerCount] = [0, 0];
    for (let index = 0; index < SCHEDULES; index++) {
      const seed = random.nextUint32();
      try {
        const outcome = await run(seed, kind);
        checkWrites(outcome, kind);
        if (kind === "closes") checkOrderly(outcome);
        ownerCount += outcome.world.ownerCount;
        answerCount +=
          outcome.calls.filter(({ replies }) => replies.length).length;
      } catch (cause) {
        throw new Error(`schedule ${index} of seed ${testSeed()}`, { cause });
      }
    }
    // Else nothing has been tested.
    assert.ok(ownerCount > 3 * SCHEDULES, `${ownerCount} owners`);
    assert.ok(answerCount > 50 * SCHEDULES, `${answerCount} answers`);
  });
}
