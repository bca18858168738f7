import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { repositoryRoot } from "../_support/mod.ts";
import baseline from "../conformance/baseline.json" with { type: "json" };
import { importSpecifiers, stripSource } from "../unit/_source_text.ts";
import { selectJobs } from "./jobs.ts";
import { parseOptions } from "./options.ts";
import { outcomeOf } from "./outcome.ts";
import { execute } from "./process.ts";
import {
  LONGEST,
  matches,
  NOT_QUICK,
  NOT_SHARED,
  QUICK,
  SHARED,
  SOAK,
  testFiles,
  tierOf,
} from "./tiers.ts";

const namesOf = (...args) =>
  selectJobs(parseOptions(args)).flatMap(({ paths }) => paths);
const read = (path) => Deno.readTextFileSync(join(repositoryRoot, path));
const quick = namesOf("quick");

function below(folder) {
  return [...Deno.readDirSync(join(repositoryRoot, folder))].flatMap(
    ({ name, isDirectory }) =>
      isDirectory ? below(`${folder}/${name}`) : [`${folder}/${name}`],
  );
}

Deno.test("every test file is in a tier, and each tier includes the one before", () => {
  const [full, soak] = [namesOf("full"), namesOf("soak")];
  const files = ["tests", "src", "asm", "bench", "console", "npm"].flatMap(
    below,
  )
    .filter((path) => /_test\.tsx?$/.test(path));
  assert.deepEqual(files.filter((path) => !soak.includes(path)), []);
  assert.deepEqual(
    [...quick, ...namesOf("full", "--skip-quick")].sort(),
    full.toSorted(),
  );
  const named = [
    ...Object.keys(SOAK).map((name) => `tests/${name}_test.ts`),
    ...Object.keys(baseline).filter((unit) => baseline[unit].soak).map((
      unit,
    ) => `conformance/${unit}`),
  ];
  assert.deepEqual(namesOf("soak", "--skip-full").sort(), named.sort());
  assert.deepEqual(soak.toSorted(), [...full, ...named].sort());
  assert.equal(soak.length, testFiles().length + Object.keys(baseline).length);
});

Deno.test("no regression, crash or compatibility test is left to the soak tier", () => {
  const files = ["regress", "crash", "compatibility"].flatMap((name) =>
    testFiles(`tests/${name}`)
  );
  assert.deepEqual(files.filter((path) => tierOf(path) === "soak"), []);
});

Deno.test("a shared process runs the tests of each of its files", async () => {
  const paths = [
    "tests/_support/ports_test.ts",
    "tests/_support/scale_test.ts",
  ];
  const [job, ...others] = selectJobs(parseOptions(["quick", ...paths]));
  assert.deepEqual(others, []);
  const execution = await execute(job.args, {}, new AbortController().signal);
  assert.deepEqual(outcomeOf(execution), {
    passed: paths.map(read).join("").match(/^Deno\.test/gm).length,
    failed: 0,
    skipped: [],
  });
});

Deno.test("the longest job starts first", () => {
  assert.equal(namesOf("full")[0], `tests/${LONGEST[0]}_test.ts`);
});

Deno.test("a new file takes the tier of its folder", () => {
  assert.equal(tierOf("tests/unit/new/thing_test.ts"), "quick");
  assert.equal(tierOf("tests/e2e/thing_test.ts"), "full");
  assert.equal(tierOf("tests/new/thing_test.ts"), "full");
});

Deno.test("every rule of the tiers applies to a file", () => {
  const files = testFiles();
  const unused = [
    ...LONGEST,
    ...QUICK,
    ...NOT_QUICK,
    ...SHARED,
    ...NOT_SHARED,
    ...Object.keys(SOAK),
  ]
    .filter((rule) => !files.some((path) => matches([rule], path)));
  assert.deepEqual(unused, []);
});

/** Subsystems that tests reach through a server instead of importing them. */
const THROUGH_A_SERVER = {
  "src/pubsub/": "unit/commands/pubsub",
  "src/server/changes/": "unit/types/list/list_blocking",
  "src/persistence/snapshots/": "unit/persistence/node/save",
  "src/migrate/node/": "unit/commands/migrate",
  "src/replication/node/": "smoke/replication",
  "src/scripting/node/": "unit/commands/scripting",
  "src/persistence/rdb/": "unit/persistence/rdb/load",
  "src/admin/otel/": "smoke/monitoring",
  "src/commands/": "unit/commands/pubsub",
  "src/persistence/commands/": "unit/persistence/node/save",
  "src/replication/commands/": "smoke/replication",
  "src/cluster/commands/": "smoke/cluster",
};

Deno.test("the quick tier covers every subsystem", () => {
  // Imports are followed through the tests' own helpers, but not through the source.
  const helpers = below("tests").filter((path) => path.endsWith(".ts"));
  const reached = new Set(quick);
  for (const path of reached) {
    if (!helpers.includes(path)) continue;
    for (
      const { specifier, isTypeOnly } of importSpecifiers(
        stripSource(read(path)),
      )
    ) {
      if (specifier.startsWith(".") && !isTypeOnly) {
        reached.add(join(dirname(path), specifier));
      }
    }
  }
  const subsystems = new Set(
    ["src", "console"].flatMap(below).flatMap((path) =>
      /^(?:src\/(?:(?:server|persistence|cluster|replication|monitoring|types)\/)?\w+|console)\//
        .exec(path) ?? []
    ),
  );
  const missing = [...subsystems].filter((folder) =>
    !reached.values().some((path) => path.startsWith(folder)) &&
    !quick.includes(`tests/${THROUGH_A_SERVER[folder]}_test.ts`) &&
    // A data type has its tests in the folder of the same name.
    !(folder.startsWith("src/types/") &&
      quick.some((path) =>
        path.startsWith(folder.replace("src", "tests/unit"))
      ))
  );
  assert.deepEqual(missing, []);
  for (const name of ["clients", "persistence", "replication", "cluster"]) {
    assert(quick.includes(`tests/smoke/${name}_test.ts`), name);
  }
});

Deno.test("paths select files of any tier, and an order is the same for the same seed", () => {
  assert.deepEqual(namesOf("quick", "tests/compatibility/"), [
    "tests/compatibility/releases_test.ts",
    "tests/compatibility/migration_test.ts",
    "tests/compatibility/shards_test.ts",
  ]);
  assert.deepEqual(namesOf("full", "conformance/unit/auth"), [
    "conformance/unit/auth",
  ]);
  assert.throws(() => namesOf("quick", "tests/uni"), /no tests in tests\/uni/);
  const inOrder = (seed) => namesOf("full", "--order", seed);
  assert.deepEqual(inOrder("1"), inOrder("1"));
  assert.notDeepEqual(inOrder("1"), inOrder("2"));
  assert.deepEqual(inOrder("1").sort(), namesOf("full").sort());
});
