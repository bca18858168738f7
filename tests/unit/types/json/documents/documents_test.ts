import assert from "node:assert/strict";
import { OutOfMemory } from "../../../../../src/keyspace/mod.ts";
import {
  JsonObject,
  JsonSyntaxError,
  valueBytes,
} from "../../../../../src/json/mod.ts";
import { JsonSpace } from "./_space.ts";

function testForms(name, test) {
  for (const form of ["text", "tree"]) {
    Deno.test(`${name}, in a ${form}`, async () => {
      const space = await JsonSpace.create();
      if (form === "text") space.json.trees.configure(0, 0);
      test(space);
    });
  }
}

testForms("an edit that throws leaves the document as it was", (space) => {
  space.store("k", '{"a":[1,2,3],"b":{"c":1}}');
  const before = space.contents();
  assert.throws(
    () =>
      space.edit("k", (edit) => {
        const root = edit.document.root as JsonObject;
        edit.removeKey(root, "a");
        edit.addKey(root, 0, "z", 1);
        edit.merge(["b"], space.value('{"c":null,"d":[{}]}'));
        throw new Error("on purpose");
      }),
    /on purpose/,
  );
  assert.deepEqual(space.contents(), before);
});

testForms("undoing puts a removed key back where it was", (space) => {
  const { x } = space.core;
  space.store("k", '{"a":1,"b":2,"c":3}');
  x.undoBegin();
  for (const key of ["b", "a", "c"]) {
    space.edit(
      "k",
      (edit) => edit.removeKey(edit.document.root as JsonObject, key),
    );
  }
  space.edit(
    "k",
    (edit) => edit.addKey(edit.document.root as JsonObject, 0, "b", 9),
  );
  assert.equal(space.text("k"), '{"b":9}');
  assert.equal(x.undoRollback(0), 1);
  assert.equal(space.text("k"), '{"a":1,"b":2,"c":3}');
});

testForms(
  "edits, whole documents and marks are undone in whatever order they were done",
  (space) => {
    const { x } = space.core;
    space.store("k", "[1]");
    const before = space.contents();
    x.undoBegin();
    space.edit("k", (edit) => edit.insert(edit.document.root as [], 0, 1, [2]));
    space.delete("k");
    space.store("k", '{"new":1}');
    const mark = x.undoMark();
    space.edit("k", (edit) => edit.replaceAt(["new"], 2));
    space.edit("k", (edit) => edit.replaceAt([], 3));
    assert.equal(x.undoRollback(mark), 1);
    assert.equal(space.text("k"), '{"new":1}');
    space.edit("k", (edit) => edit.replaceAt(["new"], 4));
    assert.equal(space.text("k"), '{"new":4}');
    assert.equal(x.undoRollback(0), 1);
    assert.deepEqual(space.contents(), before);
    space.json.settle();
    assert.equal(space.json.count, 1);
  },
);

testForms("what is committed can no longer be undone", (space) => {
  const { x } = space.core;
  space.store("k", "[1]");
  x.undoBegin();
  space.edit("k", (edit) => edit.replaceAt([0], 2));
  x.undoCommit();
  x.undoBegin();
  space.edit("k", (edit) => edit.replaceAt([0], 3));
  assert.equal(x.undoRollback(0), 1);
  assert.equal(space.text("k"), "[2]");
});

Deno.test("undoing a small edit does not read a large document", async () => {
  const space = await JsonSpace.create();
  const { x } = space.core;
  const members = Array.from({ length: 100_000 }, (_, i) => `"k${i}":${i}`);
  space.store("k", `{${members.join(",")}}`);
  const root = space.json.trees.of(space.entry("k")).root as JsonObject;
  let reads = 0;
  const { forEach } = root;
  root.forEach = (callback) => {
    reads++;
    forEach.call(root, callback);
  };
  const startMs = performance.now();
  for (let i = 0; i < 1000; i++) {
    x.undoBegin();
    space.edit("k", (edit) => {
      edit.removeKey(root, "k5");
      edit.addKey(root, 0, "new", i);
      edit.replaceAt(["k7"], i);
    });
    x.undoRollback(0);
    space.json.settle();
  }
  const elapsedMs = performance.now() - startMs;
  assert.equal(reads, 0);
  assert.ok(elapsedMs < 1000, `1000 rounds took ${elapsedMs} ms`);
  assert.equal(root.size, 100_000);
});

Deno.test("holes that removed keys leave are closed, but not while they can be undone", async () => {
  const space = await JsonSpace.create();
  const { x } = space.core;
  const members = Array.from({ length: 100 }, (_, i) => `"k${i}":${i}`);
  space.store("k", `{${members.join(",")}}`);
  const root = space.json.trees.of(space.entry("k")).root as JsonObject;
  x.undoBegin();
  for (let i = 0; i < 90; i++) {
    space.edit("k", (edit) => edit.removeKey(root, `k${i}`));
  }
  assert.equal(root.isSparse, true);
  x.undoCommit();
  space.json.settle();
  assert.equal(root.isSparse, false);
  assert.equal(space.text("k"), `{${members.slice(90).join(",")}}`);
});

Deno.test("values that would nest too deep are refused, wherever they are put", async () => {
  const space = await JsonSpace.create();
  const deep = (levels: number) => "[".repeat(levels) + "]".repeat(levels);
  assert.throws(() => space.value(deep(128)), JsonSyntaxError);
  space.store("k", deep(120));
  /** Index 0 as often as there is an element. */
  const innermost = () => {
    const location: number[] = [];
    let value = space.json.of(space.entry("k")).root as unknown[];
    for (; value.length > 0; value = value[0] as unknown[]) location.push(0);
    return location;
  };
  const nest = () => {
    const location = innermost();
    space.edit("k", (edit) => {
      const array = edit.valueAt(location) as [];
      edit.insert(array, location.length, 0, [space.value(deep(120))]);
    });
  };
  for (let i = 0; i < 7; i++) nest();
  const before = space.text("k")!;
  assert.equal(before, deep(960));
  assert.throws(nest, JsonSyntaxError);
  const after = space.text("k")!;
  assert.equal(after, before);
  // What this server wrote, it can read, whatever the limit on clients' texts.
  assert.equal(
    JSON.stringify(
      space.json.tryParseOwn(new TextEncoder().encode(after))?.root,
    ),
    after,
  );
});

Deno.test("documents have a bound, beyond which memory has run out", async () => {
  const space = await JsonSpace.create(10_000);
  const before = space.contents();
  assert.throws(() => space.value(`[${"1,".repeat(5000)}1]`), OutOfMemory);
  assert.throws(() => space.value(`"${"x".repeat(20_000)}"`), OutOfMemory);
  space.store("k", `"${"x".repeat(5000)}"`);
  assert.throws(() => space.store("l", `"${"y".repeat(4990)}"`), OutOfMemory);
  assert.throws(
    () => space.edit("k", (edit) => edit.replaceAt([], "z".repeat(20_000))),
    OutOfMemory,
  );
  assert.throws(() => {
    space.json.offer(space.entry("k"));
  }, OutOfMemory);
  space.delete("k");
  space.json.settle();
  assert.deepEqual(space.contents(), before);
  assert.equal(space.json.count, 0);
});

Deno.test("values that may have to be put back take room as long as that may be", async () => {
  const space = await JsonSpace.create(400_000);
  const { x } = space.core;
  const text = `[${"[],".repeat(500)}1]`;
  space.store("k", text);
  const replace = () =>
    space.edit("k", (edit) => edit.replaceAt([], space.value(text)));
  for (let i = 0; i < 20; i++) replace();
  x.undoBegin();
  let replaced = 0;
  assert.throws(() => {
    for (; replaced < 20; replaced++) replace();
  }, OutOfMemory);
  assert.ok(replaced > 0);
  assert.equal(x.undoRollback(0), 1);
  assert.equal(space.text("k"), text);
  replace();
});

testForms(
  "when there is no memory for the undo record, the edit is taken back",
  (space) => {
    const { x } = space.core;
    space.store("k", "[1]");
    x.undoBegin();
    x.memoryLimitPages(1);
    let done = 1;
    assert.throws(() => {
      while (true) {
        space.edit("k", (edit) => edit.replaceAt([0], done + 1));
        done++;
      }
    }, OutOfMemory);
    assert.equal(space.text("k"), `[${done}]`);
    assert.equal(x.undoRollback(0), 1);
    assert.equal(space.text("k"), "[1]");
  },
);

Deno.test("what a document counts is the sum of what its values count", async () => {
  const space = await JsonSpace.create();
  const entry = space.store(
    "k",
    '{"a":[1,2.5,"x",{"b":null}],"ä":12345678901}',
  );
  const { root } = space.json.trees.of(entry);
  assert.equal(space.core.x.jsonBytes(entry), 64 + valueBytes(root));
  assert.equal(space.core.x.jsonTreeBytes(), 64 + valueBytes(root));
});

Deno.test("each place that an edit changes counts toward the memory of a rollback", async () => {
  const space = await JsonSpace.create();
  space.store("k", `[${"0,".repeat(999)}0]`);
  space.core.x.undoBegin();
  space.edit("k", (edit) => {
    for (let i = 0; i < 1000; i++) edit.replaceAt([i], 1);
  });
  assert(space.json.rollbackBytes > 100 * 1000);
});
