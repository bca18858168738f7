/** What files do on every platform, a browser included. */

import { strict as assert } from "node:assert";
import { FileError } from "../../../../src/base/file_error.ts";
import type { Files } from "../../../../src/base/interfaces.ts";

const textOf = (files: Files, path: string) =>
  new TextDecoder().decode(files.readFile(path));

function write(files: Files, path: string, content: string | Uint8Array): void {
  const file = files.open(path, { mode: "truncate" });
  file.write(
    typeof content === "string" ? new TextEncoder().encode(content) : content,
  );
  file.close();
}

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
export type TestInDirectory = (
  name: string,
  run: (files: Files, directory: string) => void | Promise<void>,
) => void;

export function anyFilesSuite(testInDirectory: TestInDirectory): void {
  readingAndWriting(testInDirectory);
  locksAndNames(testInDirectory);
  testInDirectory(
    "a file that is replaced or removed stays whole while it is open",
    (files, directory) => {
      const [a, b] = [`${directory}/a`, `${directory}/b`];
      write(files, a, "old");
      const file = files.openPositioned(a);
      write(files, b, "new");
      files.rename(b, a);
      write(files, b, "other");
      files.remove(b);
      const bytes = new Uint8Array(3);
      file.readAt(bytes, 0);
      assert.deepEqual(
        [new TextDecoder().decode(bytes), textOf(files, a)],
        ["old", "new"],
      );
      assert.ok(file.stat().inode !== files.stat(a)!.inode);
      assert.deepEqual(files.readDirectory(directory), ["a"]);
      file.close();
    },
  );
}

function readingAndWriting(testInDirectory: TestInDirectory): void {
  testInDirectory(
    "a readable file is read at any place, short only at its end",
    async (files, directory) => {
      const path = `${directory}/a`;
      write(files, path, Uint8Array.from({ length: 1000 }, (_, i) => i));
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
      assert.equal(textOf(files, path), "one two");
      file.close();
    },
  );

  for (const mode of ["append", "create-new", "truncate"] as const) {
    testInDirectory(
      `a file opened to ${mode} is written at its end, whoever cuts it off`,
      (files, directory) => {
        const path = `${directory}/a`;
        if (mode !== "create-new") write(files, path, "old");
        const file = files.open(path, { mode });
        file.write(new TextEncoder().encode("one two"));
        files.truncate(path, 3);
        file.write(new TextEncoder().encode("!"));
        assert.equal(
          textOf(files, path),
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
    "a link is the same file, and outlives the first name",
    (files, directory) => {
      write(files, `${directory}/a`, "text");
      files.link(`${directory}/a`, `${directory}/b`);
      assert.equal(
        files.stat(`${directory}/a`)!.inode,
        files.stat(`${directory}/b`)!.inode,
      );
      files.remove(`${directory}/a`);
      assert.equal(textOf(files, `${directory}/b`), "text");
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
