import assert from "node:assert/strict";
import { NodeProcess } from "../../../../src/tools/machine/process.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { FakeClock, FakePrograms } from "./_support.ts";
import type { NodeSettings } from "../../../../src/tools/machine/configuration.ts";

const NODE = {
  name: "node1",
  directory: "/c/node1",
  configurationPath: "/c/node1/redis.conf",
  settings: { logfile: "server.log" } as NodeSettings,
};

function makeSupervisor(
  programs: FakePrograms,
  sleep?: (durationMs: number) => Promise<void>,
) {
  const clock = new FakeClock();
  const files = new MemoryFiles();
  const lines: string[] = [];
  const supervisor = new NodeProcess(
    {
      files,
      clock,
      programs,
      serverPath: "/bin/aikv-server",
      sleep: sleep ?? clock.sleep,
      log: (line) => void lines.push(line),
    },
    NODE,
    () => {},
  );
  return { supervisor, clock, files, lines };
}

Deno.test("a node that dies is started again after pauses that grow, and shrink when it has run for long", async () => {
  const lives = [0, 0, 0, 61_000, 0];
  const programs = new FakePrograms((program) => {
    const lifeMs = lives[program.id - 1];
    if (lifeMs === undefined) return program.finish({});
    clock.timeMs += lifeMs;
    program.finish({ code: 137, signal: "SIGKILL" });
  });
  const { supervisor, clock, lines } = makeSupervisor(programs);
  await supervisor.run(() => true);
  assert.deepEqual(clock.pausesMs, [100, 200, 400, 100, 200]);
  assert.equal(
    lines[1],
    "node1 exited: killed by SIGKILL. Restarting it in 0.2 s.",
  );
  assert.equal(lines.at(-1), "node1 was shut down and will not be restarted.");
  const { args, directory } = programs.started[0].settings;
  assert.deepEqual([args, directory], [["/c/node1/redis.conf"], "/c/node1"]);
});

Deno.test("pauses have an end", async () => {
  const programs = new FakePrograms((program) =>
    program.finish({ code: program.id > 12 ? 0 : 70 })
  );
  const { supervisor, clock } = makeSupervisor(programs);
  await supervisor.run(() => true);
  assert.equal(Math.max(...clock.pausesMs), 30_000);
});

Deno.test("a node that cannot start for a reason outside is given up if that is hopeless", async () => {
  const programs = new FakePrograms((program) =>
    program.finish({ code: 1, errorText: program.id === 1 ? "\nno\n" : "" })
  );
  const { supervisor, files, lines } = makeSupervisor(programs);
  const log = files.open("/c/node1/server.log", { mode: "append" });
  log.write(new TextEncoder().encode(
    [
      "1:M 23 Dec 2026 16:31:08.452 # of the first process",
      "2:M 23 Dec 2026 16:31:08.452 # Failed listening on port 1, aborting.",
      "2:M 23 Dec 2026 16:31:08.453 * this is only a notice",
      "",
    ].join("\n"),
  ));
  const reasons: string[] = [];
  await supervisor.run((reason) => reasons.push(reason) === 3);
  assert.deepEqual(reasons, [
    "no",
    "Failed listening on port 1, aborting.",
    "exit code 1",
  ]);
  assert.equal(lines.length, 2);
});

Deno.test("a node is told to end in an orderly way, then at once, and is not started again", async () => {
  const programs = new FakePrograms();
  const { supervisor } = makeSupervisor(programs);
  const run = supervisor.run(() => true);
  supervisor.end();
  supervisor.end();
  await run;
  assert.deepEqual(programs.started.map(({ signals }) => signals), [
    ["SIGTERM", "SIGINT"],
  ]);
  assert.equal(supervisor.isRunning, false);
});

Deno.test("a pause ends with the cluster", async () => {
  const programs = new FakePrograms((program) => program.finish({ code: 70 }));
  const { supervisor } = makeSupervisor(programs, () => {
    setTimeout(() => supervisor.end());
    return new Promise(() => {});
  });
  await supervisor.run(() => true);
  assert.equal(programs.started.length, 1);
});

Deno.test("a node that is restarted on purpose starts again at once, without a complaint", async () => {
  const programs = new FakePrograms((program) => {
    if (program.id > 1) queueMicrotask(() => supervisor.end());
  });
  const { supervisor, lines } = makeSupervisor(programs);
  const running = supervisor.run(() => false);
  supervisor.restart();
  await running;
  assert.equal(programs.started.length, 2);
  assert.deepEqual(lines, []);
});

Deno.test("a node whose shutdown has failed is asked again", async () => {
  const programs = new FakePrograms((program) => {
    program.signal = (name) => {
      if (program.signals.push(name) === 3) program.finish({});
    };
  });
  const { supervisor, lines } = makeSupervisor(programs);
  const running = supervisor.run(() => true);
  supervisor.end();
  await running;
  assert.deepEqual(programs.started[0].signals, Array(3).fill("SIGTERM"));
  assert.match(lines[0], /node1 has not stopped/);
});
