import assert from "node:assert/strict";
import {
  EtcdSupervisor,
  requireEtcd,
} from "../../../../src/tools/machine/etcd_supervisor.ts";
import { MachineFolder } from "../../../../src/tools/machine/folder.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { FakeClock, FakePrograms } from "../local_cluster/_support.ts";

const OWN = { host: "10.0.0.1", port: 6379 };

/** Stops an etcd that only one signal ends, and returns the signals that it got. */
async function signalsUntil(last) {
  const signals = [];
  const programs = new FakePrograms((program) => {
    program.signal = (name) => {
      signals.push(name);
      if (name === last) program.finish({});
    };
  });
  const clock = new FakeClock();
  const folder = new MachineFolder(new MemoryFiles(), "/c");
  folder.facts = { own: OWN, machines: [OWN], leaving: [] };
  const host = { clock, programs, sleep: clock.sleep, log: () => {} };
  const supervisor = new EtcdSupervisor(host, folder, {
    members: [OWN],
    state: "new",
  });
  const running = supervisor.run(() => false);
  supervisor.end();
  await Promise.all([running, clock.sleep(0)]);
  return signals;
}

Deno.test("an etcd is killed only if it hangs in its shutdown", async () => {
  assert.deepEqual(await signalsUntil("SIGTERM"), ["SIGTERM"]);
  assert.deepEqual(await signalsUntil("SIGKILL"), ["SIGTERM", "SIGKILL"]);
});

Deno.test("an etcd that is missing, too old or broken is refused with the reason", async () => {
  const problems = {
    "No such file or directory": /etcd was not found. Install/,
    "flag provided but not defined: -log-level\nusage":
      /etcd is too old. Install/,
    "": /etcd failed: exit code 2. Install/,
  };
  for (const [errorText, message] of Object.entries(problems)) {
    const programs = new FakePrograms((one) =>
      one.finish({ code: 2, errorText })
    );
    await assert.rejects(requireEtcd(programs, "etcd"), message);
  }
});
