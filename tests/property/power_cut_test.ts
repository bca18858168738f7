/**
 * A whole server over a disk that forgets what was not synced. At every so many
 * operations on files the power fails; what was acknowledged then must be there.
 *
 * `AIKV_CRASH_STRIDE` sets how many (19), `AIKV_TEST_SEED` repeats a run.
 */

import { strict as assert } from "node:assert";
import {
  type Argument,
  type PlainValue,
  RespDecoder,
  scaledStride,
  scaledUp,
  SeededRandom,
  testSeed,
  toPlain,
} from "../_support/mod.ts";
import { FileError } from "../../src/base/file_error.ts";
import { MemoryFiles } from "../_support/memory_files.ts";
import {
  actualState,
  type Caller,
  expectedState,
  lastStep,
  stepCommands,
} from "../crash/_ledger.ts";
import {
  type TestClient,
  TestServer,
} from "../unit/commands/server_harness.ts";
import { Storage } from "../../src/persistence/node/storage.ts";

const STRIDE = scaledStride(19, "AIKV_CRASH_STRIDE");
const STEPS = scaledUp(60);
const CUTS_MIN = 25;
const OWNER = "w";
/** The reply of a step that was executed: that of its EXEC. */
const DONE = "\r\n*10\r\n";

/** What the disk held when the power failed, and what was known then. */
interface Cut {
  readonly operation: number;
  readonly files: MemoryFiles;
  /** Steps that were acknowledged, and that were sent. */
  readonly acknowledged: number;
  readonly sent: number;
}

/** A client in this process, for what reads plain replies. */
function callerOf(client: TestClient): Caller {
  return {
    async call(...command: Argument[]): Promise<PlainValue> {
      const text = await client.send(command.join(" "));
      const bytes = Uint8Array.from(text, (char) => char.charCodeAt(0));
      return toPlain(new RespDecoder().next(bytes)!);
    },
  };
}

async function open(settings: Settings, files: MemoryFiles) {
  files.killProcesses();
  const server = await TestServer.start(settings, files, "aikv");
  const { appendOnly, snapshots } = server.server.get(Storage);
  const isLoaded = settings.appendonly === "yes"
    ? await appendOnly.loadAtStart()
    : await snapshots.loading.loadAtStart();
  assert.ok(isLoaded, server.log.join("\n"));
  server.stopRecording();
  return server;
}

type Settings = Readonly<Record<string, string>>;

interface Scenario {
  readonly name: string;
  readonly settings: Settings;
  /** Acknowledged writes that are older must be there; `saved`: those before the last SAVE. */
  readonly keepsMs: number | "saved";
}

/** Writes for a while; what the disk would hold after each of many operations. */
async function cutsOf(
  { settings, keepsMs }: Scenario,
  random: SeededRandom,
): Promise<Cut[]> {
  const files = new MemoryFiles();
  const server = await open(settings, files);
  const client = server.connect();
  const cuts: Cut[] = [];
  const acknowledged: { step: number; atMs: number }[] = [];
  let sent = 0;
  let saved = 0;
  let operations = 0;
  const kept = () => {
    if (keepsMs === "saved") return saved;
    // The reply may be there before the test has looked.
    if (keepsMs === 0 && client.stream.written.includes(DONE)) return sent;
    return acknowledged.findLast(({ atMs }) => atMs <= server.nowMs - keepsMs)
      ?.step ?? 0;
  };
  files.hook = (operation) => {
    if (operation === "read" || ++operations % STRIDE !== 0) return;
    cuts.push({
      operation: operations,
      files: files.afterCrash((limit) => random.integer(0, limit - 1)),
      acknowledged: kept(),
      sent,
    });
  };
  // How many operations a step has is up to chance.
  for (let step = 1; step <= STEPS || cuts.length < CUTS_MIN; step++) {
    sent = step;
    const commands = stepCommands(OWNER, step).map((words) => words.join(" "));
    let reply = await client.send(...commands);
    while (!reply.includes(DONE)) reply += await client.receive();
    acknowledged.push({ step, atMs: server.nowMs });
    if (keepsMs === "saved") {
      if (await client.send("SAVE") === "+OK\r\n") saved = step;
    } else if (random.chance(0.05)) await client.send("BGREWRITEAOF");
    await server.elapse(100);
    server.server.get(Storage).appendOnly.cron();
  }
  files.hook = () => {};
  return cuts;
}

async function verify({ settings }: Scenario, cut: Cut): Promise<void> {
  let server = await open(settings, cut.files);
  let caller = callerOf(server.connect());
  const step = await lastStep(caller, OWNER);
  assert.ok(
    step >= cut.acknowledged && step <= cut.sent,
    `step ${step} is the last there is; ${cut.acknowledged} was to be kept, ${cut.sent} was sent`,
  );
  assert.deepEqual(await actualState(caller, OWNER), expectedState(step));
  // It goes on as if nothing had happened.
  for (const command of stepCommands(OWNER, step + 1)) {
    await caller.call(...command);
  }
  await caller.call("SAVE");
  server = await open(settings, cut.files);
  caller = callerOf(server.connect());
  assert.deepEqual(await actualState(caller, OWNER), expectedState(step + 1));
}

const APPEND_ONLY = { save: "", appendonly: "yes" };
const SCENARIOS: readonly Scenario[] = [
  {
    name: "appendfsync always",
    settings: { ...APPEND_ONLY, appendfsync: "always" },
    keepsMs: 0,
  },
  {
    name: "appendfsync everysec",
    settings: { ...APPEND_ONLY, appendfsync: "everysec" },
    keepsMs: 1000,
  },
  {
    name: "appendfsync always, a base of commands",
    settings: {
      ...APPEND_ONLY,
      appendfsync: "always",
      "aof-use-rdb-preamble": "no",
    },
    keepsMs: 0,
  },
  {
    name: "an RDB file",
    settings: { save: "", appendonly: "no" },
    keepsMs: "saved",
  },
];

for (const scenario of SCENARIOS) {
  Deno.test(`when the power fails, what was acknowledged is there, and nothing half (${scenario.name})`, async () => {
    const seed = testSeed();
    const cuts = await cutsOf(scenario, new SeededRandom(seed));
    assert.ok(cuts.length >= CUTS_MIN, `${cuts.length} cuts`);
    for (const cut of cuts) {
      await verify(scenario, cut).catch((error) => {
        throw new Error(
          `seed ${seed}, power cut at operation ${cut.operation}: ${error.message}`,
        );
      });
    }
  });
}

/** Which operations fail, and with what, when the disk is ill. */
const FAULTS = [
  ["write", "ENOSPC"],
  ["write", "EIO"],
  ["sync", "EIO"],
  ["open", "ENOSPC"],
  ["rename", "EIO"],
  ["syncDirectory", "EIO"],
] as const;

Deno.test("whatever fails on the disk, what was acknowledged is there once the disk is well again", async () => {
  const seed = testSeed();
  const random = new SeededRandom(seed);
  const settings = { ...APPEND_ONLY, appendfsync: "everysec" };
  const files = new MemoryFiles();
  const server = await open(settings, files);
  let client = server.connect();
  let fault: readonly [string, string] | undefined;
  let failures = 0;
  files.hook = (operation) => {
    if (fault === undefined || operation !== fault[0]) return;
    failures++;
    // A full disk takes a part.
    if (fault[1] === "ENOSPC" && operation === "write") {
      return random.integer(0, 99);
    }
    throw new FileError(fault[1], "");
  };
  let step = 0;
  let refused = 0;
  for (let turn = 0; turn < 600; turn++) {
    if (turn % 20 === 0) {
      fault = random.chance(0.5) ? random.pick(FAULTS) : undefined;
    }
    const commands = stepCommands(OWNER, step + 1).map((words) =>
      words.join(" ")
    );
    const reply = await client.send(...commands);
    if (client.isClosed) {
      // The write that met the fault has run, and gets no reply.
      assert.ok(!reply.includes(DONE));
      client = server.connect();
      step++;
    } else if (reply.includes(DONE)) step++;
    else {
      assert.match(reply, /-MISCONF/);
      refused++;
    }
    if (random.chance(0.05)) await client.send("BGREWRITEAOF");
    await server.elapse(100);
    server.server.get(Storage).appendOnly.cron();
  }
  assert.ok(
    failures > 0 && refused > 0,
    `${failures} failed, ${refused} refused`,
  );
  fault = undefined;
  for (let turn = 0; turn < 30; turn++) {
    await server.elapse(100);
    server.server.get(Storage).appendOnly.cron();
    await client.receive();
  }
  const after = await open(
    settings,
    files.afterCrash((limit) => random.integer(0, limit - 1)),
  );
  const caller = callerOf(after.connect());
  assert.equal(await lastStep(caller, OWNER), step, `seed ${seed}`);
  assert.deepEqual(await actualState(caller, OWNER), expectedState(step));
});
