/**
 * The files as docs/internals/formats/lsm.md describes them: read here by a reader that
 * shares no code with the store, and compared with files of the past, which
 * must stay readable.
 */

import { strict as assert } from "node:assert";
import { LsmCore } from "../../../../src/core/mod.ts";
import {
  checkStore,
  type LsmStore,
} from "../../../../src/persistence/lsm/mod.ts";
import { readState } from "../../../../src/persistence/lsm/recovery.ts";
import { Salvage } from "../../../../src/persistence/lsm/salvage.ts";
import { MemoryFiles } from "../../../_support/memory_files.ts";
import {
  bytes,
  DIRECTORY,
  lsmModule,
  openStore,
  read,
  readAll,
  SMALL,
  text,
  write,
} from "./_store.ts";

const core = await LsmCore.start(lsmModule(), 0);

type Entry = [key: string, value: string | null];

const ENTRIES: readonly Entry[] = [
  ["", "the empty key"],
  ...[...Array(40).keys()].map((i): Entry => [
    `user:${1000 + i}`,
    i % 7 === 0 ? null : `name ${i}`,
  ]),
  ["user:1007:x", ""],
].sort(([a], [b]) => a! < b! ? -1 : 1) as Entry[];

/** Enough for several partitions of the filter and of the index. */
const MANY_ENTRIES: readonly Entry[] = [
  ...ENTRIES,
  ...[...Array(900).keys()].map((i): Entry => [`v${1000 + i}`, ""]),
];
const PROBES = 6;

async function makeStore(
  compress: boolean,
  entries = ENTRIES,
): Promise<MemoryFiles> {
  const files = new MemoryFiles();
  const store = await openStore(files, {
    ...SMALL,
    compress,
    batchBytes: 1 << 20,
    level0Compact: 100,
  });
  await write(store, entries, "mark");
  await store.close();
  return files;
}

/** Reads little-endian numbers and varints. */
class Reader {
  at = 0;
  readonly view: DataView;
  constructor(readonly data: Uint8Array) {
    this.view = new DataView(data.buffer, data.byteOffset, data.length);
  }
  u8 = () => this.view.getUint8(this.at++);
  u32 = () => this.view.getUint32((this.at += 4) - 4, true);
  u64 = () => Number(this.view.getBigUint64((this.at += 8) - 8, true));
  take = (count: number) => this.data.slice(this.at, this.at += count);
  bytes = () => text(this.take(this.u32()));
  varint = () => {
    let value = 0;
    for (let scale = 1;; scale *= 128) {
      const byte = this.u8();
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  };
}

/** A block that was stored without compression. */
function readStored(
  file: Uint8Array,
  table: number,
  offset: number,
  stored: number,
): Uint8Array {
  const block = file.subarray(offset, offset + stored - 9);
  const trailer = new Reader(
    file.subarray(offset + stored - 9, offset + stored),
  );
  assert.equal(trailer.u8(), 0, "compression");
  assert.equal(trailer.u32(), block.length);
  const place = new Uint8Array(8 + stored - 4);
  new DataView(place.buffer).setUint32(0, table, true);
  new DataView(place.buffer).setUint32(4, offset, true);
  place.set(file.subarray(offset, offset + stored - 4), 8);
  assert.equal(trailer.u32(), core.crc32c(place), "checksum");
  return block;
}

function readBlock(block: Uint8Array, interval: number) {
  const count = new Reader(block.subarray(-4)).u32();
  const end = block.length - 4 - 4 * count;
  const restarts = new Reader(block.subarray(end));
  const entries: { key: string; value: Uint8Array; deleted: boolean }[] = [];
  const reader = new Reader(block.subarray(0, end));
  let key = new Uint8Array();
  while (reader.at < end) {
    const start = reader.at;
    const shared = reader.varint();
    const rest = reader.varint();
    const valueBytes = reader.varint();
    if (entries.length % interval === 0) {
      assert.equal(restarts.u32(), start, "restart");
      assert.equal(shared, 0);
    }
    key = new Uint8Array([...key.subarray(0, shared), ...reader.take(rest)]);
    const value = reader.take(valueBytes >> 1);
    entries.push({ key: text(key), value, deleted: (valueBytes & 1) === 1 });
  }
  assert.equal(count, Math.ceil(entries.length / interval));
  return entries;
}

Deno.test("a table is what the document says", async () => {
  const files = await makeStore(false, MANY_ENTRIES);
  const name = files.readDirectory(DIRECTORY).find((n) => n.endsWith(".sst"))!;
  const file = files.readFile(`${DIRECTORY}/${name}`);
  const number = Number(name.slice(0, -4));

  const footer = new Reader(file.subarray(-48));
  const [
    filterAt,
    filterStored,
    indexAt,
    indexStored,
    propertiesAt,
    propertiesStored,
  ] = Array.from({ length: 6 }, footer.u32);
  assert.deepEqual(
    [footer.u32(), footer.u32(), footer.u32()],
    [number, 3, PROBES],
  );
  assert.equal(footer.u32(), core.crc32c(file.subarray(-48, -12)));
  assert.equal(text(footer.take(8)), "AiKvLSMT");

  const top = readBlock(readStored(file, number, indexAt, indexStored), 1);
  let end = filterAt + filterStored;
  const index = top.flatMap(({ key, value }) => {
    const handle = new Reader(value);
    const [offset, stored] = [handle.varint(), handle.varint()];
    assert.equal(offset, end);
    end += stored;
    const partition = readBlock(readStored(file, number, offset, stored), 16);
    for (const [i, { value }] of partition.entries()) {
      if (i % 16 !== 0) assert.equal(value[0], 0, "offset");
    }
    assert.equal(partition.at(-1)!.key, key);
    return partition;
  });
  assert.equal(end, indexAt);
  assert.ok(top.length > 2);
  const entries: Entry[] = [];
  let blockEnd = 0;
  for (const { key: bound, value } of index) {
    const handle = new Reader(value);
    const [offset, stored] = [handle.varint() || blockEnd, handle.varint()];
    blockEnd = offset + stored;
    const block = readBlock(readStored(file, number, offset, stored), 16);
    assert.ok(block.every(({ key }) => key <= bound));
    assert.ok(entries.every(([key]) => key < block[0].key));
    for (const { key, value, deleted } of block) {
      entries.push([key, deleted ? null : text(value)]);
    }
  }
  assert.deepEqual(entries, MANY_ENTRIES);
  assert.ok(index.length > 2);

  const properties = new Reader(
    readStored(file, number, propertiesAt, propertiesStored),
  );
  assert.deepEqual([properties.u32(), properties.u32()], [number, 0]);
  const deleted = MANY_ENTRIES.filter(([, value]) => value === null).length;
  const sum = (of: (entry: Entry) => string) =>
    MANY_ENTRIES.reduce((total, entry) => total + of(entry).length, 0);
  assert.deepEqual(Array.from({ length: 6 }, properties.u64), [
    1,
    1,
    MANY_ENTRIES.length,
    deleted,
    sum(([key]) => key),
    sum(([, value]) => value ?? ""),
  ]);
  assert.equal(properties.u32(), index.length);
  const [firstBytes, lastBytes, zero] = Array.from(
    { length: 3 },
    properties.u32,
  );
  assert.equal(zero, 0);
  assert.equal(text(properties.take(firstBytes)), MANY_ENTRIES[0][0]);
  assert.equal(text(properties.take(lastBytes)), MANY_ENTRIES.at(-1)![0]);

  const filter = new Uint8Array([
    ...readStored(file, number, filterAt, 969),
    ...readStored(file, number, filterAt + 969, filterStored - 969),
  ]);
  for (const [key] of MANY_ENTRIES) assert.ok(mayHold(filter, key), key);
  const others = [...Array(1000).keys()].filter((i) =>
    mayHold(filter, `x${i}`)
  );
  assert.ok(others.length < 60, `${others.length} of 1000`);
});

/** The filter as the document has it, in arithmetic of its own. */
function mayHold(filter: Uint8Array, key: string): boolean {
  const lines = filter.length / 64;
  const ptr = core.put(bytes(key));
  const hash = BigInt.asUintN(64, core.x.xxh64(ptr, bytes(key).length, 0n));
  const line = Number((hash >> 32n) * BigInt(lines) >> 32n);
  let bits = Number(hash & 0xffffffffn);
  for (let probe = 0; probe < PROBES; probe++) {
    const bit = bits >>> 23;
    if ((filter[line * 64 + (bit >> 3)] >> (bit & 7) & 1) === 0) {
      return false;
    }
    bits = Math.imul(bits, 0x9e3779b1) >>> 0;
  }
  return true;
}

Deno.test("a manifest is what the document says", async () => {
  const files = await makeStore(false);
  const name = text(files.readFile(`${DIRECTORY}/CURRENT`)).trimEnd();
  const file = files.readFile(`${DIRECTORY}/${name}`);
  const reader = new Reader(file);
  assert.equal(text(reader.take(8)), "AiKvLSMM");
  assert.equal(reader.u32(), 7);
  assert.equal(reader.u32(), core.crc32c(file.subarray(0, 12)));
  const records: Reader[] = [];
  while (reader.at < file.length) {
    const length = reader.u32();
    const checksum = reader.u32();
    const payload = reader.take(length);
    assert.equal(checksum, core.crc32c(payload));
    records.push(new Reader(payload));
  }
  assert.equal(records.length, 2);
  const edit = records[1];
  assert.deepEqual([edit.u8(), edit.u8()], [9, 0], "a table, to level 0");
  const number = edit.u32();
  assert.equal(
    edit.u32(),
    files.stat(`${DIRECTORY}/${String(number).padStart(6, "0")}.sst`)!
      .sizeBytes,
  );
  assert.deepEqual([edit.bytes(), edit.bytes()], ["", "user:1039"]);
  assert.deepEqual([edit.u64(), edit.u64()], [ENTRIES.length, 6]);
  edit.take(8 * 4 + 4 * 5);
  assert.deepEqual([edit.u8(), edit.u8()], [3, PROBES], "format and probes");
  assert.equal(edit.u32(), 0, "fingerprint partitions");
  assert.deepEqual([edit.u8(), edit.u64()], [5, 1], "the epoch");
  assert.deepEqual([edit.u8(), edit.u64()], [7, number + 1], "the next number");
  assert.deepEqual([edit.u8(), edit.bytes()], [6, "mark"]);
  assert.equal(edit.at, edit.data.length);
});

const FORMAT_1 = new URL("./golden/", import.meta.url);
const FORMAT_2 = new URL("./golden/format_2/", import.meta.url);
const FORMAT_3 = new URL("./golden/format_3/", import.meta.url);
const FORMAT_4 = new URL("./golden/format_4/", import.meta.url);
const FORMAT_5 = new URL("./golden/format_5/", import.meta.url);
const FORMAT_6 = new URL("./golden/format_6/", import.meta.url);
const CURRENT = new URL("./golden/current/", import.meta.url);

function loadGolden(folder: URL): MemoryFiles {
  const files = new MemoryFiles();
  for (const { name, isFile } of Deno.readDirSync(folder)) {
    if (!isFile) continue;
    const path = `${DIRECTORY}/${name.slice(0, -".bin".length)}`;
    files.open(path, { mode: "create-new" })
      .write(Deno.readFileSync(new URL(name, folder)));
  }
  return files;
}

/** Checks a store by a scan, by lookups and by a scrub. */
async function assertHolds(store: LsmStore, entries: readonly Entry[]) {
  assert.deepEqual(
    await readAll(store),
    entries.filter(([, value]) => value !== null),
  );
  for (const [key, value] of entries) {
    assert.equal(await read(store, key), value);
    assert.equal(await read(store, `${key}?`), null);
  }
  const first = await store.scrubNext();
  assert.ok(first);
  while (await store.scrubNext() !== first);
  assert.deepEqual(store.corruptions, []);
}

function tableFormats(files: MemoryFiles): number[] {
  return files.readDirectory(DIRECTORY).filter((name) => name.endsWith(".sst"))
    .sort().map((name) => files.readFile(`${DIRECTORY}/${name}`).at(-20)!);
}

Deno.test("a store that version 1 wrote is read, and compaction converts it", async () => {
  const files = loadGolden(FORMAT_1);
  let store = await openStore(files);
  assert.equal(store.epoch, 1);
  assert.deepEqual(store.mark, bytes("mark"));
  await assertHolds(store, ENTRIES);
  await write(store, [ENTRIES[5]]);
  await store.close();
  assert.deepEqual(tableFormats(files), [1, 3]);
  store = await openStore(files);
  await assertHolds(store, ENTRIES);
  await store.compactAll();
  assert.deepEqual(new Set(tableFormats(files)), new Set([3]));
  await assertHolds(store, ENTRIES);
  await store.close();
});

Deno.test("a table of version 1 with a corrupt filter, index or properties is salvaged without loss", async () => {
  for (const field of [0, 8, 16]) {
    const files = loadGolden(FORMAT_1);
    files.damage(`${DIRECTORY}/000002.sst`, (data) => {
      data[new Reader(data.subarray(field - 48)).u32()] ^= 1;
    });
    const own = await LsmCore.start(lsmModule(), 0);
    const found = await checkStore(
      files,
      DIRECTORY,
      own,
      () => Promise.resolve(),
    );
    assert.equal(found!.problems.length, 1);
    const [table] =
      readState(files, DIRECTORY, (b) => own.crc32c(b))!.state.levels[0];
    const entries: Entry[] = [];
    const lost = new Salvage(
      own,
      table,
      files.readFile(`${DIRECTORY}/000002.sst`),
    )
      .run(([key, value]) => entries.push([text(key), value && text(value)]));
    assert.deepEqual({ lost, entries }, { lost: [], entries: ENTRIES });
  }
});

Deno.test("the stores that versions 2 to 6 wrote are read", async () => {
  for (const folder of [FORMAT_2, FORMAT_3, FORMAT_4, FORMAT_5, FORMAT_6]) {
    const store = await openStore(loadGolden(folder));
    await assertHolds(store, MANY_ENTRIES);
    await store.close();
  }
});

Deno.test("a store is written as its golden files are (AIKV_UPDATE_GOLDEN=1 rewrites them)", async () => {
  const made = await makeStore(true, MANY_ENTRIES);
  const names = made.readDirectory(DIRECTORY).filter((name) => name !== "LOCK");
  if (Deno.env.get("AIKV_UPDATE_GOLDEN") === "1") {
    for (const name of names) {
      Deno.writeFileSync(
        new URL(`${name}.bin`, CURRENT),
        made.readFile(`${DIRECTORY}/${name}`),
      );
    }
  }
  const files = loadGolden(CURRENT);
  for (const name of names) {
    const path = `${DIRECTORY}/${name}`;
    assert.deepEqual(made.readFile(path), files.readFile(path), name);
  }
  const store = await openStore(files);
  await assertHolds(store, MANY_ENTRIES);
  await store.close();
});
