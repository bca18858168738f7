import assert from "node:assert/strict";
import { ADDITIONS } from "./_adaptations.ts";
import { instanceScript } from "./_instances.ts";
import { parseSuiteOutput, type UnitResult } from "./_output.ts";
import {
  findProblems,
  raisedBaseline,
  resultTable,
  totalLine,
  unitsOf,
  unusedWaiting,
} from "./_report.ts";
import { unitVariant } from "./_suite.ts";
import { leaveOutBlocks, renewWords, waitingInSoak } from "./_waiting.ts";

const OUTPUT = `Starting test server at port 21168
[ready]: 4711
Testing unit/x
[\x1b[0;32mok\x1b[0m]: first (with brackets) (12 ms)
[ok]: second (1 ms)
[skip]: third
[ignore]: fourth: Tag: slow denied
[err]: fifth in tests/unit/x.tcl
Expected 'a' to be equal to 'b' (context: type eval
line 3)
[ok]: sixth (0 ms)
[1/1 done]: unit/x (1 seconds)

                   The End

*** [err]: fifth in tests/unit/x.tcl
Expected 'a' to be equal to 'b'
`;

function result(changes: Partial<UnitResult>): UnitResult {
  return {
    unit: "unit/x",
    passed: ["a", "b"],
    failed: [],
    skipped: [],
    ignored: [],
    aborted: undefined,
    durationMs: 1,
    ...changes,
  };
}

Deno.test("the suite's output is read test by test", () => {
  assert.deepEqual(parseSuiteOutput(OUTPUT), {
    passed: ["first (with brackets)", "second", "sixth"],
    failed: [{
      name: "fifth",
      detail: "Expected 'a' to be equal to 'b' (context: type eval\nline 3)",
    }],
    skipped: ["third"],
    ignored: ["fourth: Tag: slow denied"],
    aborted: undefined,
  });
});

Deno.test("what a test prints before its status hides no failure", () => {
  const { passed, failed } = parseSuiteOutput(
    "2 messages needed. [err]: a in tests/x.tcl\ntoo bad\n...[ok]: b (1 ms)\n",
  );
  assert.deepEqual(failed, [{ name: "a", detail: "too bad" }]);
  assert.deepEqual(passed, ["b"]);
});

Deno.test("a unit may be run with a directive", () => {
  assert.deepEqual(unitVariant("unit/x"), { unit: "unit/x", directive: "" });
  assert.deepEqual(unitVariant("unit/type/x (an-option no)"), {
    unit: "unit/type/x",
    directive: "an-option no",
  });
  assert.throws(() => unitVariant("unit/x unit/y"), /no unit/);
});

Deno.test("an exception, a time-out and a silent end abort a unit", () => {
  assert.match(
    parseSuiteOutput("[ok]: a (1 ms)\n[exception]: bad\nwhere").aborted!,
    /^exception: bad\nwhere/,
  );
  assert.match(
    parseSuiteOutput("[TIMEOUT]: clients state report follows.\n").aborted!,
    /^TIMEOUT/,
  );
  assert.match(parseSuiteOutput("[ok]: a (1 ms)\n").aborted!, /without/);
});

Deno.test("lower counts, failures and aborts are problems, higher counts not", () => {
  const baseline = { "unit/x": { passed: 2 } };
  assert.deepEqual(findProblems([result({})], baseline), []);
  assert.deepEqual(
    findProblems([result({ passed: ["a", "b", "c"] })], baseline),
    [],
  );
  assert.equal(findProblems([result({ passed: ["a"] })], baseline).length, 1);
  assert.equal(findProblems([result({ aborted: "x" })], baseline).length, 1);
  const failed = [{ name: "n", detail: "d" }];
  assert.equal(findProblems([result({ failed })], baseline).length, 1);
});

Deno.test("the baseline only goes up, and not by an aborted run", () => {
  const raised = (changes: Partial<UnitResult>) =>
    raisedBaseline([result(changes)], { "unit/x": { passed: 2 } })["unit/x"]
      .passed;
  assert.equal(raised({ passed: ["a"] }), 2);
  assert.equal(raised({ passed: ["a", "b", "c"] }), 3);
  assert.equal(raised({ passed: ["a", "b", "c"], aborted: "x" }), 2);
});

Deno.test("a unit that repeats tests at random keeps the least that it can have", () => {
  const baseline = { "unit/x": { passed: 1, varies: true } } as const;
  assert.deepEqual(raisedBaseline([result({})], baseline), baseline);
  assert.equal(findProblems([result({ passed: [] })], baseline).length, 1);
});

Deno.test("long units take turns, and none is left out", () => {
  const long = { passed: 1, soak: "slow" } as const;
  const baseline = { a: long, b: { passed: 1 }, c: long, d: long };
  assert.deepEqual(unitsOf(baseline), ["a", "b", "c", "d"]);
  assert.deepEqual(unitsOf(baseline, "1/2"), ["a", "b", "d"]);
  assert.deepEqual(unitsOf(baseline, "2/2"), ["b", "c"]);
  assert.throws(() => unitsOf(baseline, "3/2"), RangeError);
});

Deno.test("totals count an aborted unit as a failure", () => {
  assert.equal(
    totalLine([result({}), result({ aborted: "x" })]),
    "conformance: 4 passed, 1 failed",
  );
  assert.match(resultTable([result({})], {}), /unit\/x +2 +0 +0 +0 +- +0\.0/);
});

Deno.test("waiting names that no test has are reported", () => {
  const waiting = {
    "unit/x": [
      { tests: ["seen", "misspelt"], reason: "r" },
      { line: "start_server {} {", reason: "r" },
    ],
  };
  assert.deepEqual(unusedWaiting([result({ skipped: ["seen"] })], waiting), [
    'unit/x: no test is named "misspelt"',
  ]);
});

Deno.test("a left-out block becomes a list, and must be there once", () => {
  const block = { line: "start_server {tags {a}} {", reason: "r" };
  const source = "x\n    start_server {tags {a}} {\n    }\n";
  assert.equal(
    leaveOutBlocks(source, [block]),
    "x\n    list {tags {a}} {\n    }\n",
  );
  assert.throws(() => leaveOutBlocks("x", [block]), /occurs 0 times/);
  assert.throws(() => leaveOutBlocks(source + source, [block]), /2 times/);
  const other = "start_server {tags {a}} {\n  test b\n}\n";
  assert.equal(
    leaveOutBlocks(source + other, [{ ...block, next: "test b" }]),
    source + "list {tags {a}} {\n  test b\n}\n",
  );
});

Deno.test("an edit applies everywhere, and must apply somewhere", () => {
  const change = {
    expected: "{*keys*}",
    now: "{*a $& key*}",
    reason: "r",
  };
  assert.equal(
    renewWords("test {keys} {x} {*keys*}\n{*keys*}", [change]),
    "test {keys} {x} {*a $& key*}\n{*a $& key*}",
  );
  assert.throws(() => renewWords("{*key*}", [change]), /no test has "\{\*keys/);
});

Deno.test("the soak tier runs its own tests, and skips the other exceptions", () => {
  const gap = { tests: ["gap"], reason: "r" };
  const slow = { tests: ["slow"], reason: "r", soak: true } as const;
  assert.deepEqual(waitingInSoak({ unit: [gap, slow] }), { unit: [gap] });
});

function hasTcl(): boolean {
  try {
    return new Deno.Command("tclsh", { stdin: "null" }).outputSync().success;
  } catch {
    return false;
  }
}

/** Lines that a Tcl script prints. */
async function runTcl(script: string): Promise<string[]> {
  const tcl = new Deno.Command("tclsh", {
    stdin: "piped",
    stdout: "piped",
    stderr: "inherit",
  }).spawn();
  const input = tcl.stdin.getWriter();
  await input.write(new TextEncoder().encode(script));
  await input.close();
  const { stdout } = await tcl.output();
  return new TextDecoder().decode(stdout).trim().split("\n");
}

const ignore = Deno.env.get("CI") !== "true" && !hasTcl();
const reason = ignore ? " (ignored: needs tclsh)" : "";

Deno.test({
  name:
    `short waits get longer, and still see the caller's variables, as in Tcl 8.5${reason}`,
  ignore,
  async fn() {
    const output = await runTcl(`
catch {rename tailcall {}}
proc wait_for_condition {tries delay condition else script} {
    puts "$tries [uplevel 1 [list expr $condition]]"
}
${ADDITIONS["tests/support/test.tcl"]}
proc check {count} {wait_for_condition $count 100 {$count} else {}}
check 5
check 900
`);
    assert.deepEqual(output, ["200 5", "900 900"]);
  },
});

const SENTINEL_UNIT = `
test "first" {after 1}
test {odd "name" [1]} {error "assertion:must be skipped"}
test "not asked for" {error "assertion:must not run"}
test "fails" {error "assertion:too bad"}
test "counts on the one that failed" {}
`;

Deno.test({
  name:
    `units for Sentinel print what the others print, and end at a failure${reason}`,
  ignore,
  async fn() {
    const directory = await Deno.makeTempDir();
    await Deno.mkdir(`${directory}/tests`);
    await Deno.mkdir(`${directory}/tmp`);
    await Deno.writeTextFile(`${directory}/tests/01-x.tcl`, SENTINEL_UNIT);
    const skipFile = `${directory}/skip.txt`;
    await Deno.writeTextFile(skipFile, 'odd "name" [1]');
    const script = instanceScript({
      unit: "sentinel/01-x",
      directive: "",
      skipFile,
      only: ["first", "fails"],
      basePort: 1,
      portCount: 2,
      keepsFiles: false,
    });
    const output = await runTcl(`
cd ${directory}/tmp
proc exec_instance {} {}
proc RI {} {}
set ::failed 0
${script}
run_tests
end_tests
`);
    await Deno.remove(directory, { recursive: true });
    assert.deepEqual(parseSuiteOutput(output.join("\n")), {
      passed: ["first"],
      failed: [{ name: "fails", detail: "assertion:too bad" }],
      skipped: ['odd "name" [1]'],
      ignored: [],
      aborted: undefined,
    });
  },
});
