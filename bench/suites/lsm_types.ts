/** Each type in the LSM engine as one value of 2 GB, and as 5 GB of small ones: memory and stalls. */

import { probe } from "../load/background.ts";
import { fill } from "../load/data.ts";
import { Load } from "../load/load.ts";
import type { Variables } from "../load/traffic.ts";
import { type RowFigures, scenario } from "../runner/rounds.ts";
import { type Run, SECONDS, type Suite } from "../runner/suite.ts";
import { saveSnapshot, startLsm } from "../servers/disk.ts";
import type { Program } from "../servers/programs.ts";
import type { Server } from "../servers/server.ts";
import { replicate } from "../servers/topologies.ts";
import { halfNoise } from "./lsm.ts";

const MAXMEMORY_MIB = 512;
const PROBE_RATE = 200;
const LARGE_BYTES = 2e9;
const SMALL_BYTES = 5e9;
const STRING_BYTES_MAX = 536e6;
const TEXT = halfNoise(2000);
/** The load's own letters include some that JSON escapes. */
const LETTERS = Array.from(
  { length: 400 },
  (_, i) => (36 ** 4 + i * 104729).toString(36),
).join("");
/** As floats, digits are neither huge nor denormal. The first components tell the vectors apart. */
const VECTOR = `FP32 ${"<r>".repeat(4)}${
  Array.from({ length: 4088 }, (_, i) => `${100 + i * i % 887}0`).join("")
}`;
/** A graph of these settings is quick to build. */
const SPARSE_GRAPH = "NOQUANT M 4 EF 4";

/** Values of a type. `<n>` counts the writes. */
interface Shape {
  /** The command that creates the large value of so many bytes. */
  readonly create?: (bytes: number) => string;
  readonly write: string;
  /** The bytes of the data for each write. */
  readonly bytes: number;
  /** A read of what a write has added, and the start of its reply. */
  readonly read: readonly [send: string, expect: string];
  readonly isOrdered?: boolean;
  /** The most that the type holds in one value. */
  readonly bytesMax?: number;
}

function both(
  write: string,
  bytes: number,
  send: string,
  expect: string,
  large: Partial<Shape> = {},
): readonly [Shape, Shape] {
  const small = (text: string): string => text.replaceAll(" k ", " k<n> ");
  return [
    { write, bytes, read: [send, expect], ...large },
    { write: small(write), bytes, read: [small(send), expect] },
  ];
}

/** The writes of a filter or a sketch fall on about every page of it. */
function flat(
  create: (bytes: number) => string,
  write: string,
  pagesPerWrite: number,
  read: Shape["read"],
): readonly [Shape, Shape] {
  const [large, small] = both(`${create(8000)}; ${write}`, 8000, ...read);
  return [{ ...large, create, write, bytes: 4000 * pagesPerWrite }, small];
}

const SAMPLES = Array.from({ length: 400 }, (_, i) => i).join(" ");

const SHAPES: Readonly<Record<string, readonly [Shape, Shape?]>> = {
  string: both(`APPEND k ${TEXT}`, 2000, "GETRANGE k 0 9", "$10", {
    bytesMax: STRING_BYTES_MAX,
  }),
  list: both(`RPUSH k ${TEXT}`, 2000, "LINDEX k 0", "$2000", {
    read: ["LINDEX k -1", "$2000"],
  }),
  hash: both(`HSET k <n> ${TEXT}`, 2000, "HGET k <n>", "$2000"),
  set: both("SADD k <n><text:1990>", 2000, "SISMEMBER k <n><text:1990>", ":1"),
  zset: both(`ZADD k <n> <n>${TEXT}`, 2000, "ZCOUNT k <n> <n>", ":1"),
  stream: both(`XADD k * f ${TEXT}`, 2000, "XRANGE k - + COUNT 1", "*1"),
  "stream-pending": [{
    create: () => "XGROUP CREATE k g 0 MKSTREAM",
    write:
      "XADD k MAXLEN ~ 10000 * f <n>; XREADGROUP GROUP g c COUNT 1 STREAMS k >",
    bytes: 130,
    read: ["XPENDING k g - + 1 c", "*1"],
  }],
  array: both(`ARINSERT k ${TEXT}`, 2000, "ARGET k 0", "$2000"),
  json: both(
    `JSON.SET k $ {"a":"${LETTERS}"}`,
    2000,
    "JSON.STRLEN k .a",
    ":2000",
    {
      create: () => "JSON.SET k $ {}",
      write: `JSON.SET k $.m<n> {"a":"${LETTERS}"}`,
      read: ["JSON.STRLEN k .m<n>.a", ":2000"],
    },
  ),
  "vector-set": both(
    `VADD k ${VECTOR} <n> ${SPARSE_GRAPH}`,
    16384,
    "VSIM k ELE <n> COUNT 1 EF 4",
    "*1",
  ),
  suggestions: both(
    `FT.SUGADD k <n> 1 PAYLOAD ${TEXT}`,
    2000,
    "FT.SUGGET k <n> MAX 1",
    "*1",
  ),
  bloom: flat(
    (bytes) => `BF.RESERVE k 0.0001 ${Math.ceil(bytes / 2.57)}`,
    "BF.ADD k <n>",
    15,
    ["BF.EXISTS k <n>", ":1"],
  ),
  cuckoo: flat(
    (bytes) => `CF.RESERVE k ${Math.min(bytes, 2 ** 30)}`,
    "CF.ADD k <n>",
    1,
    ["CF.EXISTS k <n>", ":1"],
  ),
  "count-min": flat(
    (bytes) => `CMS.INITBYDIM k ${Math.ceil(bytes / 16)} 4`,
    "CMS.INCRBY k <n> 1",
    4,
    ["CMS.QUERY k <n>", "*1"],
  ),
  "top-k": flat(
    (bytes) => `TOPK.RESERVE k 10 ${Math.ceil(bytes / 32)} 4 0.9`,
    "TOPK.ADD k <n>",
    4,
    ["TOPK.COUNT k <n>", "*1"],
  ),
  "t-digest": both(
    `TDIGEST.CREATE k COMPRESSION 100; TDIGEST.ADD k ${SAMPLES}`,
    6400,
    "TDIGEST.MAX k ",
    "$3",
    {
      create: () => "TDIGEST.CREATE k COMPRESSION 100000",
      write: `TDIGEST.ADD k ${SAMPLES}`,
      bytesMax: 9.6e6,
    },
  ),
  "time-series": [{
    create: () => "TS.CREATE k ENCODING UNCOMPRESSED",
    write: `TS.MADD ${
      Array.from({ length: 100 }, (_, i) => `k 1<n>${100 + i} 1<n>`).join(" ")
    }`,
    bytes: 1600,
    read: ["TS.RANGE k 1<n>100 1<n>100", "*1"],
    isOrdered: true,
  }, {
    write: `TS.ADD k<n> 1 1 LABELS a ${TEXT}`,
    bytes: 2000,
    read: ["TS.GET k<n>", "*2"],
  }],
};

/** Reads for a while; a reply that is not as expected throws. */
function readBack(
  { port }: Server,
  [send, expect]: Shape["read"],
  variables: Variables,
  seconds: number,
): void {
  const traffic = { variables, operations: [{ send: send.trim(), expect }] };
  using load = new Load([{ port }], traffic, { connections: 8, pipeline: 1 });
  load.run({ seconds });
}

async function measure(
  { scaled, seconds }: Run,
  program: Program,
  name: string,
  shape: Shape,
  allBytes: number,
): Promise<RowFigures> {
  const bytes = scaled(Math.min(allBytes, shape.bytesMax ?? Infinity));
  const variables = {
    n: { count: Math.ceil(bytes / shape.bytes), digits: 9 },
    r: { count: 1e8, digits: 8 },
  };
  await using server = await startLsm(program, MAXMEMORY_MIB);
  const idleMib = server.takePeakMib();
  const figures: Record<string, number> = {};
  let stallMs = 0;
  let peakMib = 0;
  const phase = async (title: string, work: () => unknown): Promise<void> => {
    const all = await probe(server, work, PROBE_RATE);
    figures[`${title}, s`] = all["duration, s"]!;
    stallMs = Math.max(stallMs, all.stallMs!);
    peakMib = Math.max(peakMib, server.takePeakMib());
  };
  await phase("write", async () => {
    const [command, ...args] = shape.create?.(bytes).split(" ") ?? ["PING"];
    await server.call(command, ...args);
    const { write: send, isOrdered } = shape;
    // `TOPK.ADD` replies with a null if it expels no item.
    const mayMiss = true;
    fill(server.port, { send, variables, each: ["n"], isOrdered, mayMiss });
    readBack(server, shape.read, variables, seconds);
  });
  await phase("save", () => saveSnapshot(server));
  await phase("full sync", async () => {
    await using replica = await startLsm(program, MAXMEMORY_MIB);
    await replicate(server, replica);
    readBack(replica, shape.read, variables, seconds);
    figures["replica's peak, MiB"] = replica.takePeakMib() - idleMib;
  });
  figures["reopen, s"] = await server.restart() / 1000;
  readBack(server, shape.read, variables, seconds);
  figures["peak, MiB"] = Math.max(peakMib, server.takePeakMib()) - idleMib;
  return { [name]: { ...figures, stallMs } };
}

export const LSM_TYPES: Suite = {
  name: "lsm-types",
  summary:
    "one value of 2 GB and 5 GB of small ones of each type, under 512 MiB; needs 30 GB of disk",
  rounds: 1,
  runs: "builds",
  seconds: SECONDS,
  takes: ["scale", "seconds"],
  cases: (run) =>
    Object.entries(SHAPES).flatMap(([type, [large, small]]) =>
      ([
        [`${type}-large`, large, LARGE_BYTES],
        [`${type}-small`, small, SMALL_BYTES],
      ] as const).flatMap(([name, shape, bytes]) =>
        shape === undefined ? [] : scenario(
          name,
          run.programs.filter(({ kind }) => kind === "aikv"),
          run.rounds,
          (side: Program) => measure(run, side, name, shape, bytes),
        )
      )
    ),
};
