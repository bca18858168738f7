import assert from "node:assert/strict";
import { CpuTime } from "../../../src/server/execution/cpu_time.ts";
import type { Services } from "../../../src/framework/services.ts";

/** A thread that has had so much CPU time by then, since it was sampled at 1000 ms. */
function threadAt(nowMs: number, cpuMs: number): CpuTime {
  const time = { nowMs: 1000, user: 3, system: 2 };
  const cpuTime = new CpuTime({
    clock: { monotonicMs: () => time.nowMs },
    config: { values: { offCpuTracking: true } },
    process: { mainThreadCpuSeconds: () => time },
  } as unknown as Services);
  assert.equal(cpuTime.sample(), 5e6);
  time.nowMs = nowMs;
  time.system += cpuMs / 1000;
  return cpuTime;
}

Deno.test("a command cannot have had more CPU time than its thread", () => {
  assert.equal(Math.round(threadAt(1100, 30).ofCommand(80_000)), 30_000);
});

Deno.test("nor more than it has taken", () => {
  assert.equal(threadAt(1100, 90).ofCommand(80_000), 80_000);
});

Deno.test("nobody asks for that of a short command", () => {
  assert.equal(threadAt(1100, 90).ofCommand(9_999), 0);
});

Deno.test("it is not known of a command that began before the sample", () => {
  assert.equal(threadAt(1100, 90).ofCommand(101_000), 0);
});
