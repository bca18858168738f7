import { strict as assert } from "node:assert";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import { LsmCore } from "../../../../src/core/mod.ts";
import {
  applyEdit,
  decodeEdit,
  type Edit,
  EMPTY_STATE,
  encodeEdit,
  wholeState,
} from "../../../../src/persistence/lsm/edit.ts";
import {
  Manifest,
  readCurrent,
  readManifest,
} from "../../../../src/persistence/lsm/manifest.ts";
import type { TableInfo } from "../../../../src/persistence/lsm/table_info.ts";
import { bytes, lsmModule } from "./_store.ts";

const core = await LsmCore.start(lsmModule(), 0);
const checksum = (data: Uint8Array) => core.crc32c(data);

function table(number: number, first: string, last: string): TableInfo {
  return {
    number,
    fileBytes: 1000 + number,
    first: bytes(first),
    last: bytes(last),
    entries: 10,
    tombstones: 2,
    keyBytes: 100,
    valueBytes: 2 ** 40,
    epochFrom: 3,
    epochTo: 2 ** 50,
    dropsApplied: 1,
    indexOffset: 1500,
    indexStored: 20,
    filterOffset: 400,
    filterStored: 73,
    ...[
      { format: 1, filterProbes: 0, fingerprintPartitions: 0 },
      { format: 2, filterProbes: 6, fingerprintPartitions: 0 },
      { format: 3, filterProbes: 6, fingerprintPartitions: 1 },
    ][number % 3],
  };
}

const EDITS: readonly Edit[] = [
  { added: [{ level: 0, table: table(1, "a", "m") }], epoch: 1 },
  {
    added: [
      { level: 0, table: table(2, "b", "c") },
      { level: 0, table: table(3, "", "z") },
    ],
    epoch: 2,
    mark: bytes("appendonly.aof.7.incr.aof:1234"),
    nextNumber: 4,
  },
  {
    removed: [{ level: 0, number: 1 }],
    added: [
      { level: 6, table: table(5, "n", "z") },
      { level: 6, table: table(4, "a", "b") },
    ],
    dropsAdded: [{ number: 1, from: bytes("x"), to: bytes("y") }],
    lastDrop: 1,
  },
  {
    dropsRemoved: [1],
    dropsAdded: [{ number: 2, from: bytes("p"), to: bytes("q") }],
    lastDrop: 2,
  },
];

const STATE = EDITS.reduce(applyEdit, EMPTY_STATE);

Deno.test("edits add and remove tables: level 0 newest first, others by their keys", () => {
  assert.deepEqual(STATE.levels[0].map(({ number }) => number), [3, 2]);
  assert.deepEqual(STATE.levels[6].map(({ number }) => number), [4, 5]);
  assert.deepEqual(STATE.drops.map(({ number }) => number), [2]);
  assert.equal(STATE.epoch, 2);
  assert.equal(STATE.nextNumber, 4);
  assert.equal(STATE.lastDrop, 2);
});

Deno.test("an edit comes back from its record as it was, and so does a whole state", () => {
  for (const edit of EDITS) {
    assert.deepEqual(
      applyOr(decodeEdit(encodeEdit(edit))),
      applyOr(edit),
    );
  }
  const whole = decodeEdit(encodeEdit(wholeState(STATE)));
  assert.deepEqual(applyEdit(EMPTY_STATE, whole), STATE);
  function applyOr(edit: Edit) {
    const { added = [], removed = [], dropsAdded = [], dropsRemoved = [] } =
      edit;
    return { ...edit, added, removed, dropsAdded, dropsRemoved };
  }
});

Deno.test("edits that do not fit are refused", () => {
  const refused: [Edit, RegExp][] = [
    [{ removed: [{ level: 0, number: 9 }] }, /table 9 is not in level 0/],
    [{ added: [{ level: 6, table: table(9, "b", "c") }] }, /overlap/],
    [{ added: [{ level: 6, table: table(9, "A", "zz") }] }, /overlap/],
  ];
  for (const [edit, why] of refused) {
    assert.throws(() => applyEdit(STATE, edit), why);
  }
  assert.throws(() => decodeEdit(Uint8Array.of(99)), /unknown field/);
  const record = encodeEdit(EDITS[1]);
  for (let length = 1; length < record.length; length++) {
    const part = record.subarray(0, length);
    // Where a field happens to end, a shorter edit remains; else it is refused.
    try {
      const edit = decodeEdit(part);
      assert.ok((edit.added ?? []).length <= 2);
    } catch (error) {
      assert.ok(error instanceof RangeError, String(error));
    }
  }
});

Deno.test("a descriptor with an unknown format or an impossible filter is refused", () => {
  const valid = encodeEdit({
    added: [{ level: 0, table: table(1, "a", "b") }],
  });
  // It ends with u32 filter offset, u32 filter size, u8 format and u8 probes.
  for (
    const [at, byte] of [
      [-1, 0],
      [-1, 17],
      [-2, 1],
      [-2, 4],
      [-6, 72],
      [-6, 9],
      [-8, 1],
    ]
  ) {
    assert.throws(
      () => decodeEdit(new Uint8Array([...valid.with(at, byte), 0, 0, 0, 0])),
      /invalid SSTable format/,
    );
  }
});

Deno.test("a manifest of a later format is refused as that, not as corrupt", () => {
  const header = new Uint8Array([...bytes("AiKvLSMM"), 8, 0, 0, 0, 0, 0, 0, 0]);
  new DataView(header.buffer).setUint32(
    12,
    checksum(header.subarray(0, 12)),
    true,
  );
  assert.throws(() => readManifest("MANIFEST-000001", header, checksum), {
    name: "LsmUnusable",
    message: /has format version 8/,
  });
});

async function written(edits: readonly Edit[]) {
  const files = new MemoryFiles();
  const manifest = new Manifest(files, "/d", checksum);
  await manifest.begin(1, EMPTY_STATE);
  const sizeBytes = () =>
    files.stat(`/d/${readCurrent(files, "/d")}`)!.sizeBytes;
  const ends = [sizeBytes()];
  for (const edit of edits) {
    await manifest.append(edit);
    ends.push(sizeBytes());
  }
  manifest.close();
  const name = readCurrent(files, "/d")!;
  return { files, name, contents: files.readFile(`/d/${name}`), ends };
}

Deno.test("a manifest gives the state back that its edits lead to", async () => {
  const { name, contents } = await written(EDITS);
  assert.equal(name, "MANIFEST-000001");
  assert.deepEqual(readManifest(name, contents, checksum), {
    state: STATE,
    torn: null,
  });
});

Deno.test("a manifest cut anywhere gives the state of its whole records, and says what was cut", async () => {
  const { name, contents, ends } = await written(EDITS);
  for (let length = ends[0]; length < contents.length; length++) {
    const whole = ends.findLastIndex((end) => end <= length);
    const read = readManifest(name, contents.subarray(0, length), checksum);
    assert.deepEqual(
      read.state,
      EDITS.slice(0, whole).reduce(applyEdit, EMPTY_STATE),
    );
    assert.deepEqual(
      read.torn,
      length === ends[whole]
        ? null
        : { offset: ends[whole], bytes: length - ends[whole] },
    );
  }
});

Deno.test("zeroes behind the last record are what a crash leaves", async () => {
  const { name, contents } = await written(EDITS);
  const longer = new Uint8Array(contents.length + 100);
  longer.set(contents);
  const { state, torn } = readManifest(name, longer, checksum);
  assert.deepEqual(state, STATE);
  assert.deepEqual(torn, { offset: contents.length, bytes: 100 });
});

Deno.test("a bit that flipped is found, and is not taken for a crash if records follow", async () => {
  const { name, contents, ends } = await written(EDITS);
  for (let at = 0; at < contents.length; at++) {
    const damaged = contents.slice();
    damaged[at] ^= 1 << at % 8;
    if (at >= ends.at(-2)!) {
      const { state, torn } = readManifest(name, damaged, checksum);
      assert.deepEqual(
        state,
        EDITS.slice(0, -1).reduce(applyEdit, EMPTY_STATE),
      );
      assert.equal(torn?.offset, ends.at(-2));
    } else {
      assert.throws(
        () => readManifest(name, damaged, checksum),
        { name: "LsmCorruption", file: name },
        `byte ${at}`,
      );
    }
  }
});

Deno.test("CURRENT that names no manifest is corrupt", async () => {
  const { files } = await written([]);
  for (const wrong of ["", "MANIFEST-000001", "000001.sst\n", "x\n"]) {
    files.damage("/d/CURRENT", () => bytes(wrong));
    assert.throws(() => readCurrent(files, "/d"), { name: "LsmCorruption" });
  }
});
