import assert from "node:assert/strict";
import { fromBytes } from "../../../../src/base/byte_string.ts";
import { FileError } from "../../../../src/base/file_error.ts";
import { keptSecret } from "../../../../src/cluster/bus/secret.ts";
import { DenoFiles } from "../../../../src/platform/deno/files.ts";
import { SystemRandom } from "../../../../src/platform/random.ts";

const random = new SystemRandom();

Deno.test("the first node makes the secret, which only its user may read, and all others find it", async () => {
  const folder = await Deno.makeTempDir();
  try {
    const files = new DenoFiles();
    const secret = keptSecret(files, folder, random);
    assert.match(fromBytes(secret), /^[0-9a-f]{80}$/);
    assert.deepEqual(keptSecret(files, folder, random), secret);
    assert.deepEqual(files.readDirectory(folder), ["secret"]);
    const { mode } = await Deno.stat(`${folder}/secret`);
    assert.equal(mode! & 0o777, 0o600);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("of two nodes that make one at the same time, both have the same", async () => {
  const folder = await Deno.makeTempDir();
  try {
    const files = new DenoFiles();
    let other: Uint8Array | undefined = undefined;
    const link = files.link.bind(files);
    files.link = (existing, name) => {
      files.link = link;
      // Another node was faster.
      other = keptSecret(files, folder, random);
      link(existing, name);
    };
    assert.deepEqual(keptSecret(files, folder, random), other);
    assert.deepEqual(files.readDirectory(folder), ["secret"]);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("a folder that is not there is an error", () => {
  assert.throws(
    () => keptSecret(new DenoFiles(), "/nowhere/at/all", random),
    FileError,
  );
});
