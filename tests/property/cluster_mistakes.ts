/**
 * Breaks each rule of the cluster's protocol in turn, in a copy of the source, and says
 * how many schedules it takes until that is noticed, or else which unit test notices.
 * By hand:
 *
 *   deno run --allow-all tests/property/cluster_mistakes.ts [schedules] [rule]
 */

import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { MOVES_MISTAKES } from "./_moves_mistakes.ts";
import { type Mistake, MISTAKES } from "./_shard_mistakes.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const SCHEDULES = Number(Deno.args[0] ?? 5000);

function copiedFiles(): string[] {
  const inFolder = (folder: string, name: RegExp) =>
    [...Deno.readDirSync(join(ROOT, folder))]
      .filter((entry) => entry.isFile && name.test(entry.name))
      .map((entry) => `${folder}/${entry.name}`);
  return [
    ...inFolder("src/cluster", /\.ts$/),
    ...inFolder("src/cluster/election", /\.ts$/),
    ...inFolder("src/cluster/slot_migration", /\.ts$/),
    ...inFolder("tests/property", /^_(?:shard|moves)_.*\.ts$/),
    ...inFolder(
      "tests/unit/cluster/election",
      /^(?:_probe|member_test|record_check_test)\.ts$/,
    ),
    "tests/_support/random.ts",
  ];
}

/** Writes a copy of the source with the mistake in it. */
function writeCopy(folder: string, { rule, edits }: Mistake): void {
  for (const path of copiedFiles()) {
    let text = Deno.readTextFileSync(join(ROOT, path));
    for (const [file, before, after] of edits) {
      if (file !== path) continue;
      if (!text.includes(before)) throw new Error(`${rule}: no "${before}"`);
      text = text.replace(before, () => after);
    }
    Deno.mkdirSync(dirname(join(folder, path)), { recursive: true });
    Deno.writeTextFileSync(join(folder, path), text);
  }
}

/** Runs the schedule of a seed with the copy of the source. */
async function loadSchedules(
  folder: string,
  isOfMoves: boolean,
): Promise<(seed: number) => void> {
  const load = (path: string) => import(pathToFileURL(join(folder, path)).href);
  if (isOfMoves) {
    const { SlotMoves } = await load(
      "src/cluster/slot_migration/slot_moves.ts",
    );
    const { runMoves } = await load("tests/property/_moves_schedule.ts");
    return (seed) => runMoves(SlotMoves, seed);
  }
  const { ShardMember } = await load("src/cluster/election/member.ts");
  const { runSchedule } = await load("tests/property/_shard_schedule.ts");
  return (seed) => runSchedule(ShardMember, seed);
}

/** How it was noticed, and after how many schedules. */
async function tryMistake(mistake: Mistake): Promise<string> {
  const folder = Deno.makeTempDirSync({ prefix: "aikv-shard-" });
  try {
    writeCopy(folder, mistake);
    const run = await loadSchedules(folder, mistake.rule.startsWith("S"));
    for (let seed = 1; seed <= SCHEDULES; seed++) {
      try {
        run(seed);
      } catch (error) {
        const [message] = (error as Error).message.split(" (");
        return `${seed} schedules: ${message.replace(/^seed \d+: /, "")}`;
      }
    }
    return await runUnitTests(join(folder, "tests/unit/cluster/election"));
  } finally {
    Deno.removeSync(folder, { recursive: true });
  }
}

/** Some need more coincidences than a seed is likely to bring about. */
async function runUnitTests(folder: string): Promise<string> {
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["test", "--no-check", "--no-lock", folder],
    env: { NO_COLOR: "1" },
  }).output();
  const failed = /^(.*) \.\.\. FAILED/m.exec(new TextDecoder().decode(stdout));
  return failed === null ? "NOT NOTICED" : `unit test: ${failed[1]}`;
}

for (const mistake of [...MISTAKES, ...MOVES_MISTAKES]) {
  if (Deno.args[1] !== undefined && Deno.args[1] !== mistake.rule) continue;
  const outcome = await tryMistake(mistake);
  console.log(`${mistake.rule.padEnd(5)}${mistake.text}\n       ${outcome}`);
}
