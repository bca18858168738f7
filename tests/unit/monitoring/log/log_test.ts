import assert from "node:assert/strict";
import type { Clock, Files } from "../../../../src/base/interfaces.ts";
import { Log, type LogRole } from "../../../../src/monitoring/log/log.ts";
import { DenoFiles } from "../../../../src/platform/deno/files.ts";
import type { LogSettings } from "../../../../src/monitoring/log/log.ts";
import { temporaryDirectory } from "../../../_support/temporary.ts";

const NOON: Clock = {
  nowMs: () => new Date(2026, 1, 3, 4, 5, 6, 7).getTime(),
  monotonicMs: () => 0,
};

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

class TestLog {
  readonly settings: Mutable<LogSettings> = {
    loglevel: "notice",
    logLevels: {},
    logfile: "",
    logFormat: "legacy",
    logTimestampFormat: "legacy",
    logRotateSize: 0,
    logRotateAge: 0,
    logRotateKeep: 7,
    logRotateCompress: true,
  };
  stdout = "";
  role: LogRole = "M";
  readonly log: Log;

  constructor(files: Files = new DenoFiles()) {
    this.log = new Log({
      settings: this.settings,
      files,
      clock: NOON,
      pid: 42,
      role: () => this.role,
      writeStandardOutput: (bytes) => {
        this.stdout += new TextDecoder().decode(bytes);
      },
    });
  }
}

Deno.test("lines have Redis's format, in local time", () => {
  const test = new TestLog();
  test.log.notice("Ready to accept {connections}");
  test.role = "S";
  test.log.warning("100% sure");
  assert.equal(
    test.stdout,
    "42:M 03 Feb 2026 04:05:06.007 * Ready to accept {connections}\n" +
      "42:S 03 Feb 2026 04:05:06.007 # 100% sure\n",
  );
  test.log.close();
});

Deno.test("the level counts at once", () => {
  const test = new TestLog();
  const all = () => {
    test.stdout = "";
    test.log.debug("a");
    test.log.verbose("b");
    test.log.notice("c");
    test.log.warning("d");
    return test.stdout.replace(/^.*\d (\S \S)\n/gm, "$1|");
  };
  assert.equal(all(), "* c|# d|");
  test.settings.loglevel = "debug";
  assert.equal(all(), ". a|- b|* c|# d|");
  test.settings.loglevel = "warning";
  assert.equal(all(), "# d|");
  test.settings.loglevel = "nothing";
  assert.equal(all(), "");
  assert(!test.log.isOn("warning"));
  test.log.close();
});

Deno.test("a subsystem may have a level of its own", () => {
  const test = new TestLog();
  const messages = () => test.stdout.match(/(?<= \S )\w+$/gm);
  test.settings.logLevels = { cluster: "debug", storage: "nothing" };
  assert(test.log.cluster.isOn("debug") && !test.log.storage.isOn("warning"));
  for (const subsystem of ["server", "cluster", "storage"] as const) {
    test.log[subsystem].debug(`${subsystem}1`);
    test.log[subsystem].warning(`${subsystem}2`);
  }
  assert.deepEqual(messages(), ["server2", "cluster1", "cluster2"]);
  test.stdout = "";
  test.settings.logLevels = {};
  test.log.cluster.debug("no");
  test.log.storage.notice("yes");
  assert.deepEqual(messages(), ["yes"]);
  test.log.close();
});

Deno.test("JSON lines carry the fields", () => {
  const test = new TestLog();
  test.settings.logFormat = "json";
  test.log.notice('say "hi"\n', {
    port: 6379,
    size: 5n,
    error: new TypeError("x"),
  });
  const line = JSON.parse(test.stdout);
  assert(
    test.stdout.endsWith("}\n") &&
      test.stdout.indexOf("\n") === test.stdout.length - 1,
  );
  assert.equal(line.message, 'say "hi"\n');
  assert.equal(line.level, "notice");
  assert.equal(line.subsystem, "server");
  assert.equal(line.timestamp, "03 Feb 2026 04:05:06.007");
  assert.equal(line.time, new Date(2026, 1, 3, 4, 5, 6, 7).toISOString());
  assert.equal(line.fields.size, "5");
  assert.equal(line.fields.error.name, "TypeError");
  test.log.close();
});

Deno.test("lines with names are those of Valkey, with the subsystem behind", () => {
  const test = new TestLog();
  const lineOf = (format: LogSettings["logFormat"]) => {
    test.settings.logFormat = format;
    test.stdout = "";
    test.log.storage.warning('say "hi"\r\nlevel=debug');
    return test.stdout;
  };
  assert.equal(
    lineOf("logfmt"),
    'pid=42 role=primary timestamp="03 Feb 2026 04:05:06.007" level=warning ' +
      "message=\"say 'hi'  level=debug\" subsystem=storage\n",
  );
  assert.equal(
    lineOf("json"),
    '{"pid":42,"role":"primary","timestamp":"03 Feb 2026 04:05:06.007",' +
      '"level":"warning","message":"say \\"hi\\"\\r\\nlevel=debug",' +
      `"subsystem":"storage","time":"${
        new Date(2026, 1, 3, 4, 5, 6, 7).toISOString()
      }"}\n`,
  );
  test.role = "S";
  test.settings.loglevel = "debug";
  test.stdout = "";
  test.log.verbose("x");
  assert.match(test.stdout, /"role":"replica".*"level":"info"/);
  test.log.close();
});

Deno.test("the time in lines has the form that log-timestamp-format names", () => {
  const test = new TestLog();
  const timeIn = (
    format: LogSettings["logFormat"],
    timestampFormat: LogSettings["logTimestampFormat"],
  ) => {
    test.settings.logFormat = format;
    test.settings.logTimestampFormat = timestampFormat;
    test.stdout = "";
    test.log.notice("x");
    return /^42:M (.*) \* x$|timestamp="(.*?)"|"timestamp":"(.*?)"/m
      .exec(test.stdout)!.slice(1).join("");
  };
  for (const format of ["legacy", "logfmt", "json"] as const) {
    assert.equal(timeIn(format, "legacy"), "03 Feb 2026 04:05:06.007");
    assert.equal(timeIn(format, "milliseconds"), String(NOON.nowMs()));
    const text = timeIn(format, "iso8601");
    assert.match(text, /^2026-02-03T04:05:06\.007[+-]\d\d:\d\d$/);
    assert.equal(Date.parse(text), NOON.nowMs());
  }
  test.log.close();
});

Deno.test("two logs of one process are independent", () => {
  const [first, second] = [new TestLog(), new TestLog()];
  first.log.storage.notice("one");
  first.log.close();
  second.log.storage.notice("two");
  assert.match(first.stdout, /^.*\* one\n$/);
  assert.match(second.stdout, /^.*\* two\n$/);
});

Deno.test("a log file is appended to, and opened anew after rotation", async () => {
  const directory = await temporaryDirectory();
  const path = `${directory}/a.log`;
  await Deno.writeTextFile(path, "before\n");
  const test = new TestLog();
  test.settings.logfile = path;
  test.log.notice("one");
  assert.match(await Deno.readTextFile(path), /^before\n.* one\n$/);
  await Deno.rename(path, `${path}.1`);
  test.log.notice("two");
  assert.match(await Deno.readTextFile(path), /^\S+ .* two\n$/);
  await Deno.remove(path);
  test.log.notice("three");
  test.log.close();
  test.log.notice("four");
  assert.match(await Deno.readTextFile(path), /three\n.*four\n$/);
  assert.doesNotMatch(await Deno.readTextFile(`${path}.1`), /two/);
  // Truncating in place ("copytruncate") leaves no hole, as lines are appended.
  await Deno.truncate(path);
  test.log.notice("five");
  assert.match(await Deno.readTextFile(path), /^42:M/);
  assert.equal(test.stdout, "");
  test.log.close();
});

Deno.test("a log that cannot be written does not stop the server", async () => {
  const test = new TestLog();
  test.settings.logfile = "/no/such/directory/a.log";
  test.log.warning("lost");
  test.settings.logfile = `${await temporaryDirectory()}/a.log`;
  test.log.warning("kept");
  assert.match(
    await Deno.readTextFile(test.settings.logfile),
    /^\S+ .* # kept\n\S+ .* # Log lines lost while the log was not writable: 1\n$/,
  );
  test.log.close();
});
