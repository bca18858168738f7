/** The calls that are bound from libc, in processes of their own, since binding revokes a permission. */

import { strict as assert } from "node:assert";
import { temporaryDirectory } from "../../_support/temporary.ts";

const SOURCE = new URL("../../../src/platform/deno/", import.meta.url);
const PROGRAM = `
  import { deviceCalls } from "${SOURCE}libc.ts";
  import { DenoFiles } from "${SOURCE}files.ts";
  const data = Uint8Array.from({ length: 200_000 }, (_, i) => i % 251);
  Deno.writeFileSync("file", data);
  const file = new DenoFiles(deviceCalls).openPositioned("file");
  const read = (offset: number, length: number) => {
    const guarded = new Uint8Array(length + 2).fill(255);
    const isRead = file.readCachedAt?.(guarded, 1, length, offset);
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

const RELEASE_PROGRAM = `
  import { releasePages } from "${SOURCE}libc.ts";
  const PAGE = 65536;
  const { buffer } = new WebAssembly.Memory({ initial: 40_000 });
  const outcomes = [0, 39_000 * PAGE].map((base) => {
    const bytes = new Uint8Array(buffer, base, 4 * PAGE).fill(1);
    const results = [[1, PAGE + 1], [0, PAGE + 4096], [PAGE, 3 * PAGE]].map(([from, to]) => {
      try { return releasePages?.(bytes.subarray(from, to)); } catch (error) { return error.name; }
    });
    return [...results, bytes.indexOf(0), bytes.lastIndexOf(0) + 1];
  });
  console.log(JSON.stringify(outcomes));
`;

async function run(permission: string, program = PROGRAM): Promise<unknown> {
  const cwd = await temporaryDirectory();
  await Deno.writeTextFile(`${cwd}/program.ts`, program);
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

Deno.test({
  name: "exactly the given pages are released, and part of a page is refused",
  ignore: Deno.build.os !== "linux",
  async fn() {
    const outcome = ["RangeError", "RangeError", true, 65536, 3 * 65536];
    assert.deepEqual(await run("--allow-ffi", RELEASE_PROGRAM), [
      outcome,
      outcome,
    ]);
  },
});

Deno.test("without the FFI permission, no pages are released", async () => {
  const outcome = [null, null, null, -1, 0];
  assert.deepEqual(await run("--deny-ffi", RELEASE_PROGRAM), [
    outcome,
    outcome,
  ]);
});

Deno.test({
  name: "the bound clock runs as performance.now does",
  ignore: Deno.build.os !== "linux",
  async fn() {
    const program = `
      import { monotonicMs } from "${SOURCE}libc.ts";
      const read = () => [performance.now(), monotonicMs(), performance.now()];
      const first = read();
      await new Promise((resolve) => setTimeout(resolve, 1100));
      console.log(JSON.stringify(read().map((ms, i) => ms - first[2 - i])));
    `;
    const [least, bound, most] = await run("--allow-ffi", program);
    assert(least - 0.01 <= bound && bound <= most + 0.01, `${bound} ms`);
  },
});

Deno.test("only the start of I/O threads precedes the revocation of FFI, in any thread", () => {
  const importsOf = (path: string) =>
    [
      ...Deno.readTextFileSync(new URL(path, SOURCE)).matchAll(
        /^import (?!type)[^;]*"(.+)";/gm,
      ),
    ]
      .map((found) => found[1]);
  assert.deepEqual(importsOf("../../bin/deno_server.ts").slice(0, 2), [
    "../platform/deno/early_threads.ts",
    "../platform/deno/libc.ts",
  ]);
  assert.deepEqual(importsOf("../../main.ts").slice(0, 2), [
    "./platform/deno/early_threads.ts",
    "./platform/deno/libc.ts",
  ]);
  assert.equal(
    importsOf("../../bin/io_worker.ts")[0],
    "../platform/deno/libc.ts",
  );
  assert.deepEqual(importsOf("early_threads.ts"), ["./program_files.ts"]);
  assert.deepEqual(importsOf("program_files.ts"), []);
  assert.deepEqual(importsOf("libc.ts"), [
    "./_direct_reads.ts",
    "./_page_cache.ts",
    "./_socket_calls.ts",
  ]);
  assert.deepEqual(importsOf("_direct_reads.ts"), ["./_socket_calls.ts"]);
  assert.deepEqual(importsOf("_page_cache.ts"), ["./_socket_calls.ts"]);
  assert.deepEqual(importsOf("_socket_calls.ts"), []);
});
