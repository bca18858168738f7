import assert from "node:assert/strict";
import { gunzipSync } from "node:zlib";
import type { Files } from "../../../../src/base/interfaces.ts";
import { Log, type LogSettings } from "../../../../src/monitoring/log/log.ts";
import { DenoFiles } from "../../../../src/platform/deno/files.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { sleep } from "../../../_support/mod.ts";
import { temporaryDirectory } from "../../../_support/temporary.ts";

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/** A log whose lines are 47 bytes long, or as much longer as their message than `aaaaaaaaaa`. */
class RotatingLog {
  readonly settings: Mutable<LogSettings> = {
    loglevel: "notice",
    logLevels: {},
    logfile: "logs/a.log",
    logFormat: "legacy",
    logTimestampFormat: "legacy",
    logRotateSize: 100,
    logRotateAge: 0,
    logRotateKeep: 7,
    logRotateCompress: false,
  };
  nowMs = Date.UTC(2026, 1, 3, 4, 5, 6, 7);
  readonly log: Log;

  constructor(readonly files: Files) {
    this.log = new Log({
      settings: this.settings,
      files,
      clock: { nowMs: () => this.nowMs, monotonicMs: () => 0 },
      pid: 42,
      writeStandardOutput: () => assert.fail("not to standard output"),
    });
  }

  /** Messages in the file of a name. */
  messages(name = this.settings.logfile): string[] {
    return messagesIn(this.files.readFile(name));
  }

  names(): string[] {
    return this.files.readDirectory("logs").toSorted();
  }
}

function messagesIn(bytes: Uint8Array): string[] {
  return new TextDecoder().decode(bytes).split("\n").slice(0, -1).map((line) =>
    /^42:M \d\d \w{3} 2026 [\d:.]{12} [*#] (.*)$/.exec(line)?.[1] ?? line
  );
}

/** Waits for what is done in the background. */
async function until(isDone: () => boolean): Promise<void> {
  for (let i = 0; i < 500 && !isDone(); i++) await sleep(10);
  assert(isDone());
}

Deno.test("a log file that would grow too large is moved aside", async () => {
  const test = new RotatingLog(new MemoryFiles());
  for (const letter of "abcdef") test.log.notice(letter.repeat(10));
  const all = test.names().map((name) => test.messages(`logs/${name}`));
  const letters = all.map((messages) => messages.map((text) => text[0]));
  assert.deepEqual(test.names(), [
    "a.log",
    "a.log.20260203T040506.007Z",
    "a.log.20260203T040506.008Z",
  ]);
  assert.deepEqual(letters, [["e", "f"], ["a", "b"], ["c", "d"]]);
  await sleep(0);
  test.log.close();
});

Deno.test("the oldest of the files that were moved aside are deleted", async () => {
  const test = new RotatingLog(new MemoryFiles());
  test.settings.logRotateKeep = 2;
  test.files.open("logs/a.log.old", { mode: "append" }).close();
  for (const letter of "abcdefghij") {
    test.log.notice(letter.repeat(10));
    test.nowMs += 1000;
    // Deleting goes on in the background.
    await sleep(1);
  }
  assert.deepEqual(test.names(), [
    "a.log",
    "a.log.20260203T040512.007Z",
    "a.log.20260203T040514.007Z",
    "a.log.old",
  ]);
  test.log.close();
});

Deno.test("files that were moved aside are compressed, those that a crash has left included", async () => {
  const test = new RotatingLog(new MemoryFiles());
  test.settings.logRotateCompress = true;
  const left = test.files.open("logs/a.log.20260101T000000.000Z", {
    mode: "append",
  });
  left.write(new TextEncoder().encode("left\n".repeat(20_000)));
  left.close();
  const part = "logs/a.log.20260101T000000.000Z.gz.part";
  test.files.open(part, { mode: "append" }).write(new Uint8Array(7));
  (test.files as MemoryFiles).killProcesses();
  for (const letter of "abc") test.log.notice(letter.repeat(10));
  await until(() => test.names().every((name) => /log$|gz$/.test(name)));
  assert.deepEqual(test.names(), [
    "a.log",
    "a.log.20260101T000000.000Z.gz",
    "a.log.20260203T040506.007Z.gz",
  ]);
  const [, older, newer] = test.names().map((name) =>
    test.files.readFile(`logs/${name}`)
  );
  assert.equal(gunzipSync(older).toString(), "left\n".repeat(20_000));
  assert.deepEqual(
    messagesIn(gunzipSync(newer)).map((text) => text[0]),
    ["a", "b"],
  );
  test.log.close();
});

Deno.test("a file that is moved aside while another is compressed is compressed too", async () => {
  const test = new RotatingLog(new MemoryFiles());
  test.settings.logRotateCompress = true;
  for (const letter of "abcde") test.log.notice(letter.repeat(10));
  await until(() => test.names().every((name) => /log$|gz$/.test(name)));
  assert.equal(test.names().length, 3);
  test.log.close();
});

Deno.test("a new log file begins with each period, whenever the server was started", async () => {
  const directory = await temporaryDirectory();
  const test = new RotatingLog(new DenoFiles());
  test.settings.logfile = `${directory}/a.log`;
  test.settings.logRotateSize = 0;
  test.settings.logRotateAge = 86400;
  const noon = new Date(2026, 1, 3, 12);
  const lastWritten = (hours: number) => {
    const time = new Date(noon.getTime() + hours * 3_600_000);
    Deno.utimeSync(test.settings.logfile, time, time);
  };
  const oldCount = () => [...Deno.readDirSync(directory)].length - 1;
  test.log.notice("first");
  test.nowMs = noon.getTime();
  lastWritten(-11);
  test.log.notice("same day");
  assert.equal(oldCount(), 0);
  lastWritten(-13);
  test.log.notice("next day");
  assert.equal(oldCount(), 1);
  assert.deepEqual(test.messages(), ["next day"]);
  lastWritten(-1);
  test.settings.logRotateAge = 3600;
  test.log.notice("next hour");
  assert.equal(oldCount(), 2);
  await sleep(0);
  test.log.close();
});

Deno.test("a log file that cannot be moved aside is written on, and says so once a minute", () => {
  const files = new MemoryFiles();
  const test = new RotatingLog(files);
  files.failures.set("rename", "EACCES");
  for (const letter of "abcd") test.log.notice(letter);
  const problem = "Cannot rotate the log file: Permission denied";
  assert.deepEqual(test.messages(), ["a", "b", problem, "c", "d"]);
  test.nowMs += 60_000;
  test.log.notice("e");
  assert.deepEqual(test.messages().slice(5), [problem, "e"]);
  test.log.close();
});

Deno.test("a full disk costs lines, not their format, and the log says how many", () => {
  const files = new MemoryFiles();
  const test = new RotatingLog(files);
  test.settings.logRotateSize = 0;
  test.log.notice("a");
  files.roomBytes = 20;
  test.log.notice("b");
  test.log.notice("c");
  files.roomBytes = Infinity;
  test.log.notice("d");
  const [first, torn, ...rest] = test.messages();
  assert.equal(first, "a");
  assert.match(torn, /^42:M 03 Feb 2026 \d\d:$/);
  assert.deepEqual(rest, [
    "d",
    "Log lines lost while the log was not writable: 2",
  ]);
  test.log.close();
});
