/** Files, whatever platform they are of. */

import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { FileError } from "../../../../src/base/file_error.ts";
import type { Files } from "../../../../src/base/interfaces.ts";
import { inDirectory, type Test } from "./support.ts";

const textOf = (path: string) => readFileSync(path, "utf8");

function errorCode(operation: () => unknown): string {
  try {
    operation();
  } catch (error) {
    assert.ok(error instanceof FileError, String(error));
    return error.code;
  }
  return "none";
}

/** Registers a test that is given the files of the platform, and a directory. */
type TestInDirectory = (
  name: string,
  run: (files: Files, directory: string) => void | Promise<void>,
) => void;

/** @param make makes the files of the platform */
export function filesSuite(test: Test, make: () => Files): void {
  test("a file system without fsync for directories is no error, a missing directory is", async () => {
    const files = make();
    // Linux answers EINVAL there.
    const path = files.stat("/proc") === null ? "." : "/proc";
    files.syncDirectory(path);
    await files.syncDirectoryInBackground(path);
    assert.throws(() => files.syncDirectory("missing"), { code: "ENOENT" });
    await assert.rejects(files.syncDirectoryInBackground("missing"), {
      code: "ENOENT",
    });
  });

  const testInDirectory: TestInDirectory = (name, run) =>
    test(name, () => inDirectory((directory) => run(make(), directory)));
  readingAndWriting(testInDirectory);
  locksAndNames(testInDirectory);
}

function readingAndWriting(testInDirectory: TestInDirectory): void {
  testInDirectory(
    "a readable file is read at any place, short only at its end",
    async (files, directory) => {
      const path = `${directory}/a`;
      writeFileSync(path, Uint8Array.from({ length: 1000 }, (_, i) => i));
      const file = files.openPositioned(path);
      const bytes = new Uint8Array(10);
      assert.equal(file.readAt(bytes, 100), 10);
      assert.deepEqual([...bytes], [...Array(10).keys()].map((i) => 100 + i));
      assert.equal(file.readAt(bytes, 995), 5);
      assert.equal(file.readAt(bytes, 2000), 0);
      const reads = await Promise.all([...Array(50).keys()].map(async (i) => {
        const own = new Uint8Array(3);
        assert.equal(await file.readAtInBackground(own, i * 7), 3);
        return own[0];
      }));
      assert.deepEqual(reads, [...Array(50).keys()].map((i) => i * 7 % 256));
      assert.equal(await file.readAtInBackground(bytes, 995), 5);
      assert.equal(file.stat().sizeBytes, 1000);
      file.close();
    },
  );

  testInDirectory(
    "what is written without waiting is there once it resolves",
    async (files, directory) => {
      const path = `${directory}/a`;
      const file = files.open(path, { mode: "append" });
      await file.writeInBackground(new TextEncoder().encode("one "));
      await file.writeInBackground(new TextEncoder().encode("two"));
      await file.syncInBackground();
      assert.equal(textOf(path), "one two");
      file.close();
    },
  );

  for (const mode of ["append", "create-new", "truncate"] as const) {
    testInDirectory(
      `a file opened to ${mode} is written at its end, whoever cuts it off`,
      (files, directory) => {
        const path = `${directory}/a`;
        if (mode !== "create-new") writeFileSync(path, "old");
        const file = files.open(path, { mode });
        file.write(new TextEncoder().encode("one two"));
        files.truncate(path, 3);
        file.write(new TextEncoder().encode("!"));
        assert.equal(
          textOf(path),
          mode === "append" ? "old!" : "one!",
        );
        file.close();
      },
    );
  }
}

function locksAndNames(testInDirectory: TestInDirectory): void {
  testInDirectory(
    "a lock is held against others and let go by closing",
    (files, directory) => {
      const path = `${directory}/LOCK`;
      const first = files.open(path, { mode: "append" });
      const second = files.open(path, { mode: "append" });
      assert.equal(first.tryLock(), true);
      assert.equal(second.tryLock(), false);
      first.close();
      assert.equal(second.tryLock(), true);
      second.close();
    },
  );

  testInDirectory(
    "a lock is gone with the process that held it, even if that is killed",
    async (files, directory) => {
      const path = `${directory}/LOCK`;
      const file = files.open(path, { mode: "append" });
      // One process only: a child of it would inherit the lock and survive the kill.
      const script = "echo locked; exec sleep 60";
      const child = spawn("flock", ["--no-fork", path, "sh", "-c", script]);
      await once(child.stdout, "data");
      assert.equal(file.tryLock(), false);
      child.kill("SIGKILL");
      assert.deepEqual(await once(child, "close"), [null, "SIGKILL"]);
      assert.equal(file.tryLock(), true);
      file.close();
    },
  );

  testInDirectory(
    "a link is the same file, and outlives the first name",
    (files, directory) => {
      writeFileSync(`${directory}/a`, "text");
      files.link(`${directory}/a`, `${directory}/b`);
      assert.equal(
        files.stat(`${directory}/a`)!.inode,
        files.stat(`${directory}/b`)!.inode,
      );
      files.remove(`${directory}/a`);
      assert.equal(textOf(`${directory}/b`), "text");
    },
  );

  testInDirectory(
    "failures carry the code of the system",
    (files, directory) => {
      assert.equal(
        errorCode(() => files.openPositioned(`${directory}/no`)),
        "ENOENT",
      );
      assert.equal(
        errorCode(() => files.link(`${directory}/no`, `${directory}/b`)),
        "ENOENT",
      );
      files.makeDirectory(`${directory}/sub/deep`);
      files.makeDirectory(`${directory}/sub/deep`);
      const file = files.openPositioned(`${directory}/sub`);
      assert.equal(
        errorCode(() => file.readAt(new Uint8Array(1), 0)),
        "EISDIR",
      );
      file.close();
    },
  );
}
