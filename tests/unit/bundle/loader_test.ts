import assert from "node:assert/strict";
import { lineTable } from "../../../bundle/line_table.ts";
import { Archive, writeArchive } from "../../../bundle/runtime/archive.ts";
import {
  CHUNK_END,
  CHUNK_START,
  Loader,
} from "../../../bundle/runtime/loader.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";

/** Writes a bundle whose chunks each have a module `m`, with the given exports. */
function write(path: string, chunks: Record<string, string>): void {
  writeArchive(
    path,
    new Map(
      Object.entries(chunks).map(([name, exports]): [string, string] => [
        `${name}.js`,
        `${CHUNK_START}module.exports = { m: ${exports} }${CHUNK_END}`,
      ]),
    ),
  );
}

async function open(chunks: Record<string, string>): Promise<Archive> {
  const path = `${await temporaryDirectory()}/bundle`;
  write(path, chunks);
  return new Archive(path);
}

Deno.test("a chunk loads when an export is first read, and its bindings are live", async () => {
  using archive = await open({
    state: "{ loaded: [] }",
    a: `{ b: require("b:m") }`,
    b: `require("state:m").loaded.push("b") && ((n) => ({ get count() { return ++n; } }))(0)`,
  });
  const loader = new Loader(archive, "");
  const b = loader.load("a").m.b as { count: number };
  const { loaded } = loader.load("state").m;
  assert.deepEqual(loaded, []);
  assert.deepEqual([b.count, b.count], [1, 2]);
  assert.deepEqual(loaded, ["b"]);
  assert.equal(Object.getPrototypeOf(b), loader.load("b").m);
});

Deno.test("a built-in module has its named exports and its default export", async () => {
  using archive = await open({ a: `require("node:assert")` });
  const { m } = new Loader(archive, "").load("a");
  assert.equal(m.strict, assert);
  assert.equal(typeof m.default, "function");
});

Deno.test("chunks that need each other while they load fail with advice", async () => {
  using archive = await open({ a: `require("b:m").x`, b: `require("a:m").x` });
  assert.throws(
    () => new Loader(archive, "").load("a"),
    /"a" is used before it has loaded.*bundle\/chunks\.ts/,
  );
});

Deno.test("a chunk that has failed to load is tried again", async () => {
  using archive = await open({
    state: "{ attempts: [] }",
    a: `require("state:m").attempts.push(0) === 1 ? null.x : { x: 1 }`,
  });
  const loader = new Loader(archive, "");
  assert.throws(() => loader.load("a"), TypeError);
  assert.equal(loader.load("a").m.x, 1);
});

Deno.test("a running program keeps its bundle when the file is replaced", async () => {
  const path = `${await temporaryDirectory()}/bundle`;
  write(path, { a: "{ version: 1 }" });
  using archive = new Archive(path);
  write(`${path}.new`, { other: "{}", a: "{ version: 2 }" });
  Deno.renameSync(`${path}.new`, path);
  assert.equal(new Loader(archive, "").load("a").m.version, 1);
});

Deno.test("a cached chunk is not taken for another build of the same length, and may throw", async () => {
  for (const version of [1, 1, 2]) {
    using archive = await open({ server: `{ version: ${version} }` });
    assert.equal(new Loader(archive, "").load("server").m.version, version);
  }
  using archive = await open({ server: "{" });
  assert.throws(() => new Loader(archive, "").load("server"), SyntaxError);
});

Deno.test("the line table has a row for each change of the source line", () => {
  const rows = new Uint32Array(lineTable("AAAA,EAAE,gBACA;;CCDF,E").buffer);
  assert.deepEqual(
    [...rows],
    [...[0, 0, 0, 0, 0], ...[0, 18, 0, 1, 2], ...[2, 1, 1, 0, 0]],
  );
});
