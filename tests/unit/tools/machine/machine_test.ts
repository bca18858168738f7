import assert from "node:assert/strict";
import { ConnectError } from "../../../../src/base/connect_error.ts";
import { Machine } from "../../../../src/tools/machine/machine.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { FakeClock, FakePrograms, startIn } from "./_support.ts";

/** The supervisor of two nodes that never answer. */
function makeMachine(programs: FakePrograms, more = {}) {
  const files = new MemoryFiles();
  const clock = new FakeClock();
  const connect = () => Promise.reject(new ConnectError("refused"));
  const folder = startIn(files);
  folder.change(({ plan }) => ({ plan: { ...plan, change: undefined } }));
  return new Machine({
    ...{ files, clock, programs, serverPath: "/bin/aikv-server" },
    sleep: clock.sleep,
    log: () => {},
    network: { connect },
    ...more,
  }, folder);
}

Deno.test("if one node cannot start, the others end, and the reason is told", async () => {
  const programs = new FakePrograms((program) => {
    if (program.id === 2) program.finish({ code: 1, errorText: "port taken" });
  });
  const reason = await makeMachine(programs).run();
  assert.equal(reason, "node2 cannot start: port taken");
  assert.deepEqual(programs.started.map(({ signals }) => signals), [
    ["SIGTERM"],
    [],
  ]);
});

Deno.test("a node that is to start again does not, if all others were shut down meanwhile", async () => {
  const programs = new FakePrograms((program) => {
    if (program.id !== 2) return;
    program.finish({ code: 137, signal: "SIGKILL" });
    setTimeout(() => programs.started[0].finish({}), 10);
  });
  const { sleep } = new FakeClock();
  const machine = makeMachine(programs, {
    // The first pause of the node that was killed never ends by itself.
    sleep: (ms) => ms === 100 ? new Promise(() => {}) : sleep(ms),
  });
  assert.equal(await machine.run(), undefined);
  assert.equal(programs.started.length, 2);
});

Deno.test("nodes are ended when the supervisor fails itself", async () => {
  const programs = new FakePrograms();
  const sleep = () => Promise.reject(new Error("a bug"));
  await assert.rejects(makeMachine(programs, { sleep }).run(), /a bug/);
  assert.deepEqual(programs.started.map(({ signals }) => signals), [
    ["SIGTERM"],
    ["SIGTERM"],
  ]);
});
