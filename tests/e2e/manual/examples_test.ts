/**
 * Runs the shell and redis-cli examples of the manual as they are written, each page
 * from top to bottom in a sandbox. A command must succeed, and a transcript must match,
 * with `...` for any lines. _notes.ts has what the prose around them asks of the reader.
 */

import assert from "node:assert/strict";
import { redisTest, sleep } from "../../_support/mod.ts";
import { pagesOfManual } from "../../unit/docs/_manual.ts";
import { installPackage, pinned } from "../_installed.ts";
import { examplesOf, quote } from "./_examples.ts";
import { EXEMPT, NOTES } from "./_notes.ts";
import { canSandbox, openShell } from "./_shell.ts";

/** Commands that serve until Ctrl-C. */
const SERVES = /(aikv-server|npx aikv|(task|npm|aikv-cluster) start)( [^&]*)?$/;
/** Commands that need a server on the default port. */
const USES_DEFAULT_SERVER = /^redis-cli(?! -[hp] )/;
const PROGRAMS = [
  "redis-cli",
  "redis-server",
  "redis-sentinel",
  "etcd",
  "curl",
  "node",
  "pytest",
];
const POLL_MS = 250;

const EXAMPLES = new Map(
  pagesOfManual().map((page) => [page, examplesOf(page)]),
);

/** The page's examples that run, each with its note. */
function planOf(page) {
  const notes = [...NOTES[page] ?? []];
  const plan = EXAMPLES.get(page).map((example) => {
    const hasNote = notes.length > 0 && example.typed.includes(notes[0].at);
    return { ...example, ...hasNote ? notes.shift() : {} };
  });
  assert.deepEqual(notes, [], `notes without an example in ${page}`);
  return plan.filter(({ typed, exempt }) =>
    !exempt && !EXEMPT.some(([pattern]) => pattern.test(typed))
  );
}

function isRight(
  { shown, prints, varies = /^$/g, exitCode = 0 },
  { code, output },
) {
  if (code !== exitCode) return false;
  if (prints !== undefined) return prints.test(output);
  if (shown === undefined) return !output.includes("(error)");
  const plain = (text) =>
    text.replace(varies, "").replace(/[ \r]+$/gm, "").trim();
  const parts = plain(shown).split(/^\.\.\.\n?/m).map(RegExp.escape);
  return new RegExp(`^${parts.join("[^]*")}$`).test(plain(output));
}

async function check(shell, example) {
  const { before = "", after = "", replace = ["", ""], eventually, shown } =
    example;
  const prepare = async (script) => {
    const { code, output } = await shell.run(script);
    assert.equal(code, 0, `${script}\n${output}`);
  };
  let script = example.script.replace(...replace).replace(
    /^npx --yes deno@\S+/,
    "deno",
  );
  if (shown === undefined && SERVES.test(script)) {
    script = `serve ${quote(script)}`;
  }
  await prepare(before);
  if (USES_DEFAULT_SERVER.test(script)) {
    await prepare('[ "$server" ] || serve aikv-server');
  }
  for (;; await sleep(POLL_MS)) {
    const result = await shell.run(script);
    if (isRight(example, result)) break;
    assert(
      eventually,
      `${script}\nexited with ${result.code} and printed:\n${result.output}`,
    );
  }
  await prepare(after);
}

Deno.test("every note and exemption is about an example of the manual", () => {
  Object.keys(NOTES).forEach(planOf);
  const all = [...EXAMPLES.values()].flat();
  for (const [pattern] of EXEMPT) {
    assert(all.some(({ typed }) => pattern.test(typed)), `${pattern}`);
  }
});

const isPossible = canSandbox();
let project;

for (const page of EXAMPLES.keys()) {
  const name = `the examples of ${page} work`;
  const plan = planOf(page);
  if (plan.length === 0) continue;
  if (!isPossible) {
    Deno.test.ignore(
      `${name} (ignored: cannot make network namespaces)`,
      () => {},
    );
    continue;
  }
  redisTest(name, async () => {
    project ??= await installPackage(pinned("redis"));
    await using shell = await openShell(project);
    for (const example of plan) await check(shell, example);
  }, PROGRAMS);
}
