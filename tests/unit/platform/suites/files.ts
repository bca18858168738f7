/** Files, whatever platform they are of. */

import { strict as assert } from "node:assert";
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Files } from "../../../../src/base/interfaces.ts";
import { anyFilesSuite, type TestInDirectory } from "./any_files.ts";
import { inDirectory, type Test } from "./support.ts";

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
  anyFilesSuite(testInDirectory);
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
}
