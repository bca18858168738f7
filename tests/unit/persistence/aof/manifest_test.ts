import { strict as assert } from "node:assert";
import { toBytes } from "../../../../src/base/byte_string.ts";
import {
  Manifest,
  ManifestError,
} from "../../../../src/persistence/aof/manifest.ts";

const parse = (text: string) => Manifest.parse(toBytes(text));

function failure(text: string): string {
  try {
    parse(text);
  } catch (error) {
    assert.ok(error instanceof ManifestError);
    return `${error.lineNumber} ${error.message}`;
  }
  assert.fail(`no error: ${text}`);
}

Deno.test("a manifest is read back as it was written", () => {
  let manifest = new Manifest().withBase("a b.aof", "rdb", 0)
    .withIncr("a b.aof").withIncr("a b.aof").withBase("a b.aof", "aof", 1);
  const text = new TextDecoder().decode(manifest.format());
  assert.equal(
    text,
    'file "a b.aof.2.base.aof" seq 2 type b\n' +
      'file "a b.aof.1.incr.aof" seq 1 type h\n' +
      'file "a b.aof.1.base.rdb" seq 1 type h\n' +
      'file "a b.aof.2.incr.aof" seq 2 type i\n',
  );
  assert.deepEqual({ ...parse(text) }, { ...manifest });
  manifest = manifest.withoutHistory();
  assert.deepEqual(manifest.files.map(({ name }) => name), [
    "a b.aof.2.base.aof",
    "a b.aof.2.incr.aof",
  ]);
});

Deno.test("comments and unknown keys are passed over", () => {
  const manifest = parse(
    "# made by hand\nfile x seq 3 type i colour blue\n",
  );
  assert.deepEqual(manifest.incr, [{ name: "x", sequence: 3, type: "i" }]);
  assert.equal(manifest.incrSequence, 3);
});

Deno.test("a manifest that is wrong says where and why", () => {
  const invalid = "Invalid AOF manifest file format";
  const cases: [string, string][] = [
    ["", "0 Found an empty AOF manifest"],
    ["file a seq 1 type i\n\n", `2 ${invalid}`],
    ["file a seq 1 type i", "0 The AOF manifest file contains too long line"],
    [
      `file ${"a".repeat(2000)} seq 1 type i\n`,
      "0 The AOF manifest file contains too long line",
    ],
    ["file a seq 1 type\n", `1 ${invalid}`],
    ["file a seq 0 type i\n", `1 ${invalid}`],
    ["file a seq 1 type x\n", "1 Unknown AOF file type"],
    [
      "file ../a seq 1 type i\n",
      "1 A file name must not include a directory",
    ],
    [
      "file a seq 1 type b\nfile b seq 2 type b\n",
      "2 Found duplicate base file information",
    ],
    [
      "file a seq 2 type i\nfile b seq 1 type i\n",
      "2 Found a non-monotonic sequence number",
    ],
  ];
  for (const [text, expected] of cases) {
    assert.equal(failure(text), expected, JSON.stringify(text.slice(0, 60)));
  }
});
