/** Backs a deployment up with `aikv-backup`, and replaces its data with that backup. */

import assert from "node:assert/strict";
import type { SeededRandom } from "../_support/random.ts";
import {
  BackupMachine,
  type ToolRun,
} from "../_support/simulation/backup_tool.ts";
import type { Deployment } from "./_deployment.ts";

const ARCHIVE = ["--archive", "/archive"];

const running = new WeakMap<Deployment, [BackupMachine, ToolRun]>();

const urlOf = ({ masters }: Deployment) => `redis://${masters[0].host}`;

/** Archives the writes of the following steps, so that a restore has a log to replay. */
export async function startBackup(subject: Deployment): Promise<void> {
  if (running.has(subject)) return;
  await subject.settle();
  const machine = new BackupMachine(subject.world);
  const from = ["--from", urlOf(subject), "--interval", "1s"];
  running.set(subject, [machine, machine.start("run", ...ARCHIVE, ...from)]);
}

/** Waits for the program's success, and returns its output. */
async function finish({ world }: Deployment, run: ToolRun): Promise<string> {
  await world.until("aikv-backup has ended", () => run.exitCode !== undefined);
  assert.equal(run.exitCode, 0, `aikv-backup failed\n${run.output}`);
  return run.output;
}

export async function restore(
  subject: Deployment,
  random: SeededRandom,
): Promise<void> {
  const { world } = subject;
  const [machine, backup] = running.get(subject) ?? [new BackupMachine(world)];
  const run = (command: string, ...options: string[]) =>
    finish(subject, machine.start(command, ...ARCHIVE, ...options));
  running.delete(subject);
  if (backup === undefined) await run("snapshot", "--from", urlOf(subject));
  else {
    const lastWriteMs = world.wallClockMs;
    await world.until("every write is archived", async () => {
      assert.equal(backup.exitCode, undefined, backup.output);
      await world.run(200);
      const { windows } = JSON.parse(await run("list", "--json"));
      return Date.parse(windows.at(-1)?.to) > lastWriteMs;
    });
    backup.interrupt();
    await finish(subject, backup);
  }
  const staging = random.pick([[], ["--low-memory"]]);
  await run("restore", "--to", urlOf(subject), "--replace", ...staging);
}
