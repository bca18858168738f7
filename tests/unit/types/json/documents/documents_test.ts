import assert from "node:assert/strict";
import { OutOfMemory } from "../../../../../src/keyspace/mod.ts";
import {
  type JsonObject,
  JsonSyntaxError,
} from "../../../../../src/json/mod.ts";
import { JsonSpace } from "./_space.ts";

function testSpace(name, test) {
  Deno.test(name, async () => test(await JsonSpace.create()));
}

function removeKey(space, edit, key) {
  edit.merge([], space.value(`{"${key}":null}`));
}

testSpace("an edit that throws leaves the document as it was", (space) => {
  space.store("k", '{"a":[1,2,3],"b":{"c":1}}');
  const before = space.contents();
  assert.throws(
    () =>
      space.edit("k", (edit) => {
        const root = edit.document.root as JsonObject;
        removeKey(space, edit, "a");
        edit.addKey(root, 0, "z", 1);
        edit.merge(["b"], space.value('{"c":null,"d":[{}]}'));
        throw new Error("on purpose");
      }),
    /on purpose/,
  );
  assert.deepEqual(space.contents(), before);
});

testSpace("undoing puts a removed key back where it was", (space) => {
  const { x } = space.core;
  space.store("k", '{"a":1,"b":2,"c":3}');
  x.undoBegin();
  for (const key of ["b", "a", "c"]) {
    space.edit(
      "k",
      (edit) => removeKey(space, edit, key),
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

testSpace(
  "edits, whole documents and marks are undone in whatever order they were done",
  (space) => {
    const { x } = space.core;
    space.store("k", "[1]");
    const before = space.contents();
    x.undoBegin();
    space.edit(
      "k",
      (edit) => edit.insert(edit.document.root as [], 0, 1, space.value("[2]")),
    );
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
    assert.equal(space.json.count, 1);
  },
);

testSpace("what is committed can no longer be undone", (space) => {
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

testSpace(
  "small edits of a large document copy only their pieces for a rollback",
  (space) => {
    const { x } = space.core;
    const text = `{${
      Array.from({ length: 100_000 }, (_, i) => `"k${i}":${i}`)
    }}`;
    space.store("k", text);
    space.entry("k");
    const usedBytes = x.memoryUsed();
    x.undoBegin();
    space.edit("k", (edit) => {
      removeKey(space, edit, "k5");
      edit.addKey(edit.document.root, 0, "new", 1);
      edit.replaceAt(["k70000"], 1);
    });
    assert(x.memoryUsed() - usedBytes < text.length / 20);
    x.undoRollback(0);
    assert(space.text("k") === text);
  },
);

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
      edit.insert(array, location.length, 0, space.value(deep(121)));
    });
  };
  for (let i = 0; i < 7; i++) nest();
  const before = space.text("k")!;
  assert.equal(before, deep(960));
  assert.throws(nest, JsonSyntaxError);
  const after = space.text("k")!;
  assert.equal(after, before);
  // What this server wrote, it can read, whatever the limit on clients' texts.
  const stored = space.json.tryParseOwn(
    space.core.putText(after),
    after.length,
  );
  space.json.store(0, space.core.putText("l"), 1, stored);
  assert.equal(space.text("l"), after);
});

Deno.test("values and documents do not count toward a command's bound", async () => {
  const space = await JsonSpace.create(10_000);
  const long = `"${"x".repeat(20_000)}"`;
  space.store("k", long);
  assert.equal(space.text("k"), long);
  space.edit("k", (edit) => edit.replaceAt([], space.value(`[${long}]`)));
  assert.equal(space.text("k"), `[${long}]`);
});

testSpace(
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
