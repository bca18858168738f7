import assert from "node:assert/strict";
import { ConnectError } from "../../../../src/base/connect_error.ts";
import { ClusterFolder } from "../../../../src/tools/machine/folder.ts";
import type { Host } from "../../../../src/tools/machine/host.ts";
import { Service } from "../../../../src/tools/machine/service.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { FakeClock, FakePrograms } from "./_support.ts";

/** A service of two nodes that never answer. */
function makeService(programs: FakePrograms, more: Partial<Host> = {}) {
  const files = new MemoryFiles();
  const folder = new ClusterFolder(files, "/c");
  const options = { replicas: 0, isInBackground: false, directives: [] };
  folder.configure({ nodes: 2, ...options }, 1);
  const clock = new FakeClock();
  return new Service({
    ...{ files, clock, programs, serverPath: "/bin/aikv-server" },
    sleep: clock.sleep,
    log: () => {},
    connect: () => Promise.reject(new ConnectError("refused")),
    ...more,
  }, folder);
}

Deno.test("if one node cannot start, the others end, and the reason is told", async () => {
  const programs = new FakePrograms((program) => {
    if (program.id === 2) program.finish({ code: 1, errorText: "port taken" });
  });
  const reason = await makeService(programs).run();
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
  const service = makeService(programs, {
    // The first pause of the node that was killed never ends by itself.
    sleep: (ms) => ms === 100 ? new Promise(() => {}) : sleep(ms),
  });
  assert.equal(await service.run(), undefined);
  assert.equal(programs.started.length, 2);
});

Deno.test("nodes are ended when the service fails itself", async () => {
  const programs = new FakePrograms();
  const sleep = () => Promise.reject(new Error("a bug"));
  await assert.rejects(makeService(programs, { sleep }).run(), /a bug/);
  assert.deepEqual(programs.started.map(({ signals }) => signals), [
    ["SIGTERM"],
    ["SIGTERM"],
  ]);
});
