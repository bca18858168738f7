import assert from "node:assert/strict";
import {
  EtcdProcess,
  requireEtcd,
} from "../../../../src/tools/machine/etcd_process.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { FakeClock, FakePrograms, startIn } from "./_support.ts";

const OWN = "10.0.0.1:6379";

/** Starts and stops an etcd that only one signal ends. Returns the signals that it got, and its variables. */
async function runEtcd({ last = "SIGTERM", isNew = false, directives = [] }) {
  const signals = [];
  const started = Promise.withResolvers();
  const programs = new FakePrograms((program) => {
    const { args, variables } = program.settings;
    if (args.includes("--version")) {
      return program.finish({ code: isNew ? 0 : 2 });
    }
    program.signal = (name) => {
      signals.push(name);
      if (name === last) program.finish({});
    };
    started.resolve(variables);
  });
  const clock = new FakeClock();
  const folder = startIn(new MemoryFiles(), { nodes: 1, directives });
  const { plan } = folder.facts;
  folder.facts = {
    ...folder.facts,
    own: OWN,
    plan: { ...plan, nodes: [`${OWN}/1`] },
  };
  const host = { clock, programs, sleep: clock.sleep, log: () => {} };
  const process = await EtcdProcess.prepare(host, folder, {
    members: [OWN],
    state: "new",
  });
  const running = process.run(() => false);
  const variables = await started.promise;
  process.end();
  await Promise.all([running, clock.sleep(0)]);
  return { signals, variables };
}

Deno.test("an etcd is killed only if it hangs in its shutdown", async () => {
  assert.deepEqual((await runEtcd({})).signals, ["SIGTERM"]);
  const { signals } = await runEtcd({ last: "SIGKILL" });
  assert.deepEqual(signals, ["SIGTERM", "SIGKILL"]);
});

Deno.test("etcd gets the one name of an option that its release knows", async () => {
  const name = "PEER_SKIP_CLIENT_SAN_VERIFICATION";
  for (const [isNew, prefix] of [[true, ""], [false, "EXPERIMENTAL_"]]) {
    const { variables } = await runEtcd({ isNew });
    const names = Object.keys(variables).filter((one) => one.endsWith(name));
    assert.deepEqual(names, [`ETCD_${prefix}${name}`]);
  }
});

Deno.test("etcd listens where the nodes do", async () => {
  const directives = [["bind", "127.0.0.1", "fd00::1"]];
  const { variables } = await runEtcd({ directives });
  assert.equal(
    variables.ETCD_LISTEN_PEER_URLS,
    "https://127.0.0.1:23379,https://[fd00::1]:23379",
  );
  assert.equal(
    variables.ETCD_LISTEN_CLIENT_URLS,
    "https://127.0.0.1:22379,https://[fd00::1]:22379",
  );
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
