/** The call that is bound from libc, in processes of their own, since binding revokes a permission. */

import { strict as assert } from "node:assert";
import { temporaryDirectory } from "../../_support/temporary.ts";

const SOURCE = new URL("../../../src/platform/deno/", import.meta.url);
const PROGRAM = `
  import { cachedRead } from "${SOURCE}libc.ts";
  import { DenoFiles } from "${SOURCE}files.ts";
  const data = Uint8Array.from({ length: 200_000 }, (_, i) => i % 251);
  Deno.writeFileSync("file", data);
  const { readCachedAt } = new DenoFiles(cachedRead).openPositioned("file");
  const read = (offset: number, length: number) => {
    const guarded = new Uint8Array(length + 2).fill(255);
    const isRead = readCachedAt?.(guarded.subarray(1, -1), offset);
    const expected = [255, ...data.subarray(offset, offset + length), 255];
    if (isRead && guarded.join() !== expected.join()) throw new Error("wrong bytes");
    return isRead;
  };
  const isDenied = (use: () => unknown) => {
    try { use(); return false; } catch (error) { return error instanceof Deno.errors.NotCapable; }
  };
  console.log(JSON.stringify({
    reads: [read(7, 100), read(1, 150_000), read(199_990, 11), read(300_000, 1)],
    denied: [
      isDenied(() => Deno.dlopen("libc.so.6", {})),
      isDenied(() => Deno.UnsafePointer.of(data)),
    ],
  }));
`;

async function run(permission: string): Promise<unknown> {
  const cwd = await temporaryDirectory();
  await Deno.writeTextFile(`${cwd}/program.ts`, PROGRAM);
  // A file of this name in the data directory must not be loaded.
  await Deno.writeTextFile(`${cwd}/libc.so.6`, "not a library");
  const { stdout, stderr, success } = await new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      "--no-prompt",
      "--no-config",
      "-RW",
      permission,
      "program.ts",
    ],
    cwd,
  }).output();
  assert.ok(success, new TextDecoder().decode(stderr));
  return JSON.parse(new TextDecoder().decode(stdout));
}

Deno.test({
  name:
    "a read from the page cache fills exactly its buffer or fails, and FFI is revoked",
  ignore: Deno.build.os !== "linux",
  async fn() {
    const { reads, denied } = await run("--allow-ffi") as Record<
      string,
      boolean[]
    >;
    // Some file systems, such as tmpfs, refuse every such read.
    assert.deepEqual(reads, [reads[0], reads[0], false, false]);
    assert.equal(typeof reads[0], "boolean");
    assert.deepEqual(denied, [true, true]);
  },
});

Deno.test("without the FFI permission, files have no reads from the page cache", async () => {
  assert.deepEqual(await run("--deny-ffi"), {
    reads: [null, null, null, null],
    denied: [true, true],
  });
});

Deno.test("the server imports the module that revokes FFI before any other", () => {
  const main = Deno.readTextFileSync(new URL("../../main.ts", SOURCE));
  assert.equal(
    /^import [^;]*"(.+)";/m.exec(main)![1],
    "./platform/deno/libc.ts",
  );
});
