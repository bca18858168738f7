/**
 * `deno task explore [--minutes N] [path …]`: runs the generated tests again
 * and again, each time from a fresh seed and longer than the tests do, until
 * one fails or the time is up. A failure tells the seed that repeats it.
 */

import { parseArgs } from "node:util";

const GENERATED = [
  "tests/metamorphic",
  "tests/operator",
  "tests/property",
  "tests/differential",
  "tests/crash",
  "tests/e2e/high_availability/operator_test.ts",
];

/** How much longer than by default; a setting that is there already wins. */
const LONGER: Readonly<Record<string, string>> = {
  AIKV_DIFF_COMMANDS: "20000",
  AIKV_DIFF_LUA_PROGRAMS: "20000",
  AIKV_DIFF_SEQUENCES: "200",
  AIKV_DIFF_ROUNDS: "30",
  AIKV_OPERATOR_RUNS: "50",
  AIKV_PROPERTY_RUNS: "30",
  AIKV_ROLLBACK_SCRIPTS: "20000",
  AIKV_CRASH_ROUNDS: "10",
};

function parseOptions(): { minutes: number; paths: string[] } {
  try {
    const { values, positionals } = parseArgs({
      args: Deno.args,
      allowPositionals: true,
      options: { minutes: { type: "string", default: "60" } },
    });
    const minutes = Number(values.minutes);
    if (!(minutes > 0)) throw new Error("--minutes must be a positive number");
    return { minutes, paths: positionals.length > 0 ? positionals : GENERATED };
  } catch (error) {
    console.error(
      `${
        (error as Error).message
      }\nUsage: deno task explore [--minutes N] [PATH]...`,
    );
    Deno.exit(2);
  }
}

const { minutes, paths } = parseOptions();
const endMs = Date.now() + minutes * 60_000;

for (let round = 1; Date.now() < endMs; round++) {
  const seed = String(crypto.getRandomValues(new Uint32Array(1))[0]);
  console.log(`\nround ${round}: AIKV_TEST_SEED=${seed}`);
  const { success } = await new Deno.Command(Deno.execPath(), {
    args: ["test", "--allow-all", "--no-check", "--fail-fast", ...paths],
    env: { ...LONGER, ...Deno.env.toObject(), AIKV_TEST_SEED: seed },
  }).spawn().status;
  if (!success) {
    console.error(
      `\nAIKV_TEST_SEED=${seed} deno test --allow-all ${paths.join(" ")}\n` +
        "repeats this, with the settings at the top of tests/explore.ts.",
    );
    Deno.exit(1);
  }
}
