import { strict as assert } from "node:assert";
import fc from "../../../_support/fast_check.ts";
import { toText } from "../../../../console/keys/bytes.ts";
import { KeyTable } from "../../../../console/keys/key_table.ts";
import { KeyTree, listKeys } from "../../../../console/keys/key_tree.ts";

const encoder = new TextEncoder();

function tableOf(sizes: Record<string, number>): KeyTable {
  const table = new KeyTable();
  for (const [name, size] of Object.entries(sizes)) {
    const [number] = table.add([encoder.encode(name)]);
    table.column("size")[number] = size;
  }
  return table;
}

/** The tree as text: two spaces a depth, folders with their number of keys. */
function draw(table: KeyTable, tree: KeyTree): string[] {
  return tree.rows(0, tree.rowCount).map((row) => {
    const label = toText(table.name(row.number))
      .slice(row.labelStart, row.labelEnd);
    const count = row.isFolder ? ` (${row.end - row.start})` : "";
    return `${"  ".repeat(row.depth)}${label}${count}`;
  });
}

Deno.test("keys are folders by prefix, and a folder of one key is that key", () => {
  const table = tableOf({ "b:1": 1, "a:x:1": 1, "a:x:2": 1, "a:y": 1, a: 1 });
  const tree = new KeyTree(table);
  assert.deepEqual(draw(table, tree), ["a", "a: (3)", "b:1"]);
  tree.toggle(tree.row(1));
  assert.deepEqual(draw(table, tree), [
    "a",
    "a: (3)",
    "  x: (2)",
    "  y",
    "b:1",
  ]);
  tree.toggle(tree.row(2));
  assert.deepEqual(draw(table, tree).slice(2, 6), [
    "  x: (2)",
    "    1",
    "    2",
    "  y",
  ]);
  assert.equal(tree.parentIndex(4), 2);
  assert.equal(tree.parentIndex(1), undefined);
  tree.toggle(tree.row(1));
  assert.deepEqual(draw(table, tree), ["a", "a: (3)", "b:1"]);
});

Deno.test("opening a folder opens the folder that is alone in it", () => {
  const table = tableOf({ "a:b:c:1": 1, "a:b:c:2": 1 });
  const tree = new KeyTree(table);
  tree.toggle(tree.row(0));
  assert.deepEqual(draw(table, tree), [
    "a: (2)",
    "  b: (2)",
    "    c: (2)",
    "      1",
    "      2",
  ]);
});

Deno.test("folders stay open while keys come and go", () => {
  const table = tableOf({ "b:1": 1, "b:2": 1 });
  const tree = new KeyTree(table);
  tree.toggle(tree.row(0));
  table.add(["a", "b:0"].map((name) => encoder.encode(name)));
  tree.refresh();
  assert.deepEqual(draw(table, tree), ["a", "b: (3)", "  0", "  1", "  2"]);
  [...table.sorted.subarray(1, 3)].forEach((number) => table.remove(number));
  tree.refresh();
  assert.deepEqual(draw(table, tree), ["a", "b:2"]);
});

Deno.test("the greatest come first, in the tree by their sum", () => {
  const table = tableOf({ "a:1": 5, "a:2": 5, b: 7, "c:1": NaN, "c:2": NaN });
  const tree = new KeyTree(table);
  tree.sort({ by: "size", isDescending: true });
  assert.deepEqual(draw(table, tree), ["a: (2)", "b", "c: (2)"]);
  const names = [...listKeys(table, { by: "size", isDescending: true })]
    .map((number) => toText(table.name(number)));
  assert.deepEqual(names, ["b", "a:1", "a:2", "c:1", "c:2"]);
});

Deno.test("a folder's memory is reckoned from the keys that have been measured", () => {
  const table = tableOf({ "a:1": 10, "a:2": 30, "a:3": NaN, "a:4": NaN });
  const { count, size, isSizeExact } = new KeyTree(table).summary(0, 4);
  assert.deepEqual(
    { count, size, isSizeExact },
    { count: 4, size: 80, isSizeExact: false },
  );
});

Deno.test("whatever is open and sorted, all keys of open folders are there once", async () => {
  const name = fc.array(fc.constantFrom("a", "b", ":", "\xff"), {
    maxLength: 6,
  }).map((letters) => letters.join(""));
  await fc.assert(fc.property(
    fc.array(fc.array(name, { maxLength: 8 }), { maxLength: 8 }),
    fc.constantFrom("name" as const, "count" as const, "size" as const),
    (slices, by) => {
      const table = new KeyTable();
      for (const slice of slices) {
        table.add(slice.map((each) => encoder.encode(each)));
      }
      const names = [...new Set(slices.flat())];
      assert.equal(table.count, names.length);
      const tree = new KeyTree(table);
      tree.sort({ by, isDescending: true });
      for (let i = 0; i < tree.rowCount; i++) {
        const row = tree.row(i);
        if (row.isFolder && !row.isOpen) tree.toggle(row);
      }
      const keys = tree.rows(0, tree.rowCount).filter((row) => !row.isFolder)
        .map((row) => toText(table.name(row.number)));
      assert.deepEqual(keys.toSorted(), names.toSorted());
    },
  ));
});
