import { strict as assert } from "node:assert";
import {
  EMPTY_STATE,
  type State,
} from "../../../../src/persistence/lsm/edit.ts";
import {
  DEFAULT_OPTIONS,
  tableOptionsOf,
} from "../../../../src/persistence/lsm/options.ts";
import {
  pendingBytesOf,
  pickTask,
  shapeOf,
} from "../../../../src/persistence/lsm/pick.ts";
import type { TableInfo } from "../../../../src/persistence/lsm/table_info.ts";
import { bytes, text } from "./_store.ts";

const OPTIONS = {
  baseBytes: 100,
  levelFactor: 10,
  level0Compact: 4,
};

let last = 0;

function table(
  first: string,
  lastKey: string,
  fileBytes = 10,
  tombstones = 0,
): TableInfo {
  return {
    number: ++last,
    fileBytes,
    first: bytes(first),
    last: bytes(lastKey),
    entries: 10,
    tombstones,
    keyBytes: 1,
    valueBytes: 1,
    epochFrom: 1,
    epochTo: 1,
    dropsApplied: 0,
    indexOffset: 0,
    indexStored: 0,
    filterOffset: 0,
    filterStored: 0,
    filterProbes: 0,
    fingerprintPartitions: 0,
    format: 2,
  };
}

function state(
  levels: Record<number, TableInfo[]>,
  rest: Partial<State> = {},
): State {
  return {
    ...EMPTY_STATE,
    ...rest,
    levels: EMPTY_STATE.levels.map((_, level) => levels[level] ?? []),
  };
}

const pick = (from: State, excluded: number[] = []) =>
  pickTask(from, OPTIONS, new Map(), new Set(excluded));

Deno.test("a small store has only level 0 and the last", () => {
  assert.equal(
    shapeOf(state({ 6: [table("a", "b", 900)] }).levels, OPTIONS).base,
    6,
  );
});

Deno.test("the levels in use follow from the size of the last, each a tenth of the next", () => {
  const { base, limits } = shapeOf(
    state({ 6: [table("a", "b", 50_000)] }).levels,
    OPTIONS,
  );
  assert.equal(base, 4);
  assert.deepEqual(limits.slice(4), [500, 5000, Infinity]);
});

Deno.test("nothing is picked while level 0 is short and no level is full", () => {
  const short = state({
    0: [table("a", "z"), table("a", "z")],
    6: [table("a", "z")],
  });
  assert.equal(pick(short), null);
});

Deno.test("all of level 0 goes to the base, with what overlaps there", () => {
  const zero = [1, 2, 3, 4].map(() => table("d", "k"));
  const six = [
    table("a", "c"),
    table("e", "f"),
    table("k", "m"),
    table("n", "z"),
  ];
  const task = pick(state({ 0: zero, 6: six }))!;
  assert.deepEqual(
    [task.fromLevel, task.toLevel, task.isBottom, task.isMove],
    [0, 6, true, false],
  );
  assert.deepEqual(task.upper, zero);
  assert.deepEqual(task.lower, [six[1], six[2]]);
});

Deno.test("a level 0 below the base size gathers until it is nearly as large as the last level", () => {
  const levelOf = (bytesEach: number, lastBytes: number, baseBytes: number) =>
    pickTask(
      state({
        0: Array.from({ length: 4 }, () => table("a", "z", bytesEach)),
        6: [table("a", "z", lastBytes)],
      }),
      { baseBytes, levelFactor: 10, level0Compact: 4, tableBytes: 100 },
      new Map(),
      new Set(),
    )!.toLevel;
  assert.equal(levelOf(10, 80, 100), 0);
  assert.equal(levelOf(16, 80, 100), 6);
  assert.equal(levelOf(10, 80, 40), 6);
});

Deno.test("a merge takes no more of level 0 than it keeps open: the oldest to sink, the newest to stay", () => {
  const level0 = Array.from({ length: 100 }, () => table("a", "z"));
  const pick = (lastBytes: number) =>
    pickTask(
      state({ 0: level0, 6: [table("a", "z", lastBytes)] }),
      { baseBytes: 1e6, levelFactor: 10, level0Compact: 4, tableBytes: 100 },
      new Map(),
      new Set(),
    )!;
  assert.deepEqual([pick(10).toLevel, pick(10).upper], [6, level0.slice(43)]);
  assert.deepEqual(
    [pick(1e5).toLevel, pick(1e5).upper],
    [0, level0.slice(0, 57)],
  );
});

Deno.test("level 0 stops at a level above the base that holds its keys: nothing newer sinks below it", () => {
  const zero = [1, 2, 3, 4].map(() => table("d", "k"));
  const task = pick(
    state({ 0: zero, 3: [table("j", "j")], 6: [table("a", "z", 50_000)] }),
  );
  assert.ok(task !== null);
  if (task.fromLevel === 0) assert.equal(task.toLevel, 3);
  else assert.equal(task.fromLevel, 3);
});

Deno.test("where keys come in order, the oldest of level 0 sinks without being written again", () => {
  const zero = ["j", "h", "f", "d"].map((key) => table(key, `${key}z`));
  const six = [table("a", "c")];
  const task = pick(state({ 0: zero, 6: six }))!;
  assert.deepEqual(task.upper, [zero[3]]);
  assert.deepEqual([task.toLevel, task.isMove], [6, true]);
  // What overlaps another of level 0 goes with it.
  const mixed = [table("d", "e"), ...zero.slice(1)];
  assert.deepEqual(pick(state({ 0: mixed, 6: six }))!.upper, mixed);
});

Deno.test("a level that is too large gives a table to the next, each time the next one", () => {
  const five = [
    table("a", "c", 300),
    table("d", "f", 300),
    table("g", "i", 300),
  ];
  const pointers = new Map<number, Uint8Array>();
  const from = state({ 5: five, 6: [table("b", "e", 1500)] });
  const picked: string[] = [];
  for (let i = 0; i < 4; i++) {
    const task = pickTask(from, OPTIONS, pointers, new Set())!;
    assert.deepEqual([task.fromLevel, task.toLevel], [5, 6]);
    picked.push(text(task.upper[0].first));
    pointers.set(5, task.upper[0].first);
    assert.equal(task.isMove, task.upper[0] === five[2]);
  }
  assert.deepEqual(picked, ["a", "d", "g", "a"]);
});

Deno.test("a table with tombstones is not moved to the bottom, but rewritten", () => {
  const from = state({
    5: [table("a", "c", 900, 3)],
    6: [table("m", "z", 1500)],
  });
  const task = pick(from)!;
  assert.equal(task.isMove, false);
  assert.equal(task.isBottom, true);
});

Deno.test("it is not the bottom while something below overlaps", () => {
  const zero = [1, 2, 3, 4].map(() => table("d", "k"));
  const below = table("a", "z", 50_000);
  const task = pick(state({ 0: zero, 4: [table("e", "f", 500)], 6: [below] }))!;
  assert.equal(task.isBottom, false);
});

Deno.test("tables that cannot be read are left alone", () => {
  const five = [table("a", "c", 900), table("d", "f", 900)];
  const from = state({ 5: five, 6: [table("b", "e", 1500)] });
  assert.equal(pick(from, [five[0].number])!.upper[0], five[1]);
  const zero = [1, 2, 3, 4].map(() => table("a", "z"));
  assert.equal(pick(state({ 0: zero }), [zero[1].number]), null);
});

Deno.test("a table of which a drop hides a part is rewritten in its level", () => {
  const drop = { number: 1, from: bytes("b"), to: bytes("c") };
  const six = [table("a", "f"), table("g", "z")];
  const task = pick(state({ 6: six }, { drops: [drop], lastDrop: 1 }))!;
  assert.deepEqual(
    [task.fromLevel, task.toLevel, task.isBottom, task.isMove],
    [6, 6, true, false],
  );
  assert.deepEqual(task.upper, [six[0]]);
  assert.deepEqual(task.lower, []);
});

Deno.test("the pending bytes are those that bring every level within its limit", () => {
  const pending = (levels: Record<number, TableInfo[]>) =>
    pendingBytesOf(state(levels), OPTIONS);
  const level0 = (count: number) =>
    Array.from({ length: count }, () => table("a", "z", 100));
  const small = [table("a", "z", 900)];
  assert.equal(pending({ 0: level0(3), 6: small }), 0);
  assert.equal(pending({ 0: level0(4), 6: small }), 400 + 900);
  const large = [table("a", "z", 5000)];
  assert.equal(pending({ 5: [table("a", "z", 500)], 6: large }), 0);
  assert.equal(pending({ 5: [table("a", "z", 1000)], 6: large }), 500 + 2500);
});

Deno.test("tables grow with a store above 8 GiB, up to 64 MiB", () => {
  const mibAt = (gib: number) =>
    tableOptionsOf(DEFAULT_OPTIONS, 6, gib * 2 ** 30).tableBytes / 2 ** 20;
  assert.deepEqual([0, 8, 16, 32, 1000].map(mibAt), [16, 16, 32, 64, 64]);
});
