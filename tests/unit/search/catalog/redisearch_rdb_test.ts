/** Snapshots with RediSearch's auxiliary data, built after docs/internals/formats/search.md. */

import { strict as assert } from "node:assert";
import { importModuleData } from "../../../../src/search/catalog/redisearch_rdb.ts";
import { SeededRandom } from "../../../_support/mod.ts";
import { startCodec } from "../../../_support/rdb_codec.ts";
import {
  doublePart,
  file,
  moduleData,
  string,
  stringPart,
  unsignedPart,
} from "../../persistence/rdb/_format.ts";
import { keysOf, run, serverTest } from "./_server.ts";
import { simulate } from "../../../_support/simulation/mod.ts";
import { startCluster } from "../../cluster/node/_nodes.ts";

type Value = number | string | { double: number };

const text = (
  name: string,
  options = 0,
): Value[] => [`${name}\0`, 0, 0x1, options, 0, 0, { double: 2 }];
const HNSW_BEFORE_25 = [2, 1, 1024, 3, 4, 2, 0, 500, 8, 100, 20];
const HNSW = [2, 1, 1024, 3, 4, 2, 0, 8, 100, 20, { double: 0 }];

const GERMAN = 9;
const MALAY = 30;

function index(version: number, language = GERMAN): Value[] {
  return [
    ...[1, "idx\0", 0x14b, 4],
    ...text("t", 0x2 | 0x1 | 0x8),
    ...["tags\0", 1, "g\0", 0x8, 0x200, 0, 0x3, ";"],
    ...["shape\0", 0, 0x20, 0, 0, 1],
    ...["v\0", 0, 0x10, 0, 0, 8, ...version < 25 ? HNSW_BEFORE_25 : HNSW],
    ...version >= 28 ? [1, 10_240] : [],
    ...version >= 27 ? [1] : [],
    ...[
      "HASH\0",
      1,
      "d:\0",
      1,
      "@t!='x'\0",
      0,
      1,
      "s\0",
      0,
      { double: 0.5 },
      language,
    ],
    ...version >= 24 ? [0] : [],
    ...[1, "the", 1, "boy\0", 1, "7\0", 0, 1, "alias\0"],
  ];
}

function record(type: string, version: number, values: Value[]) {
  const parts = values.map((value) =>
    typeof value === "number"
      ? unsignedPart(value)
      : typeof value === "string"
      ? stringPart(value)
      : doublePart(value.double)
  );
  return [247, ...moduleData(type, version, unsignedPart(1), ...parts)];
}

const snapshot = (version: number) =>
  file(
    "REDIS0012",
    record("ft_index0", version, index(version)),
    record("scdtype00", 1, []),
    record("scdtype00", 1, [1, "words\0", 1, "hello\0", { double: 1 }]),
  );

const COMMANDS = [
  "FT.CREATE idx ON HASH PREFIX 1 d: FILTER @t!='x' SCORE_FIELD s SCORE 0.5 LANGUAGE german STOPWORDS 1 the NOFREQS" +
  " SCHEMA t TEXT WEIGHT 2 PHONETIC dm:en NOSTEM SORTABLE g AS tags TAG CASESENSITIVE SEPARATOR ; INDEXMISSING" +
  " shape GEOSHAPE SPHERICAL v VECTOR HNSW 12 TYPE FLOAT16 DIM 4 DISTANCE_METRIC COSINE M 8 EF_CONSTRUCTION 100 EF_RUNTIME 20",
  "FT.SYNUPDATE idx 7 boy",
  "FT.ALIASADD alias idx",
  "FT.DICTADD words hello",
];

const joined = (commands: string[][]) =>
  commands.map((words) => words.join(" "));

serverTest(
  "the definitions in a snapshot of RediSearch are loaded",
  async (server) => {
    const load = async (version: number) => {
      server.files.put("dump.rdb", snapshot(version));
      await run(server, "DEBUG RELOAD NOSAVE");
      return joined(await run(server, "FT._DUMP"));
    };
    for (const version of [23, 24, 25, 27, 28, 29]) {
      assert.deepEqual(await load(version), COMMANDS);
    }
    await run(server, "HSET d:1 t boy");
    assert.deepEqual(await keysOf(server, "alias", "boy"), ["d:1"]);
  },
);

/** An index with one `SVS-VAMANA` field, whose training threshold is 2048. */
function vamanaSnapshot(compression: number, reducedDimension: number) {
  const values = [
    ...[1, "idx\0", 0x53, 1, "v\0", 0, 0x10, 0, 0, 32, 2, 3, 2048, 0, 8, 0, 0],
    ...[compression, 40, 250, reducedDimension, 30, { double: 0.5 }],
    ...["HASH\0", 1, "d:\0", 0, 0, 0, 0, { double: 1 }, 0, 0, 0, 0],
  ];
  return file("REDIS0012", record("ft_index0", 25, values));
}

serverTest("SVS-VAMANA keeps all its parameters", async (server) => {
  const graph =
    "GRAPH_MAX_DEGREE 40 CONSTRUCTION_WINDOW_SIZE 250 SEARCH_WINDOW_SIZE 30 EPSILON 0.5";
  for (
    const [compression, reduced, expected] of [
      [0, 0, ""],
      [0x804, 4, " COMPRESSION LVQ4x8 TRAINING_THRESHOLD 2048"],
      [0x10808, 4, " COMPRESSION LeanVec8x8 TRAINING_THRESHOLD 2048 REDUCE 4"],
    ] as const
  ) {
    server.files.put("dump.rdb", vamanaSnapshot(compression, reduced));
    await run(server, "DEBUG RELOAD NOSAVE");
    const [definition] = joined(await run(server, "FT._DUMP"));
    assert.equal(definition.split("L2 ")[1], graph + expected);
  }
  server.files.put("dump.rdb", vamanaSnapshot(0x77, 0));
  assert.match(
    String(await server.call("DEBUG", "RELOAD", "NOSAVE").catch(String)),
    /ERR/,
  );
});

const KEY = [0, ...string("k"), ...string("v")];

for (
  const [name, data] of [
    [
      "the indexes of RediSearch (type 'ft_index0', encoding 30)",
      record("ft_index0", 30, index(29)),
    ],
    [
      "the search definition FT.CREATE idx (",
      record("ft_index0", 28, index(28, MALAY)),
    ],
    [
      "the indexes of Valkey's search module",
      record("Vk-Search", 1, [65536, 1, "schema"]),
    ],
    [
      "the data of a module (type 'GearsType', encoding 1)",
      record("GearsType", 1, [0, "code"]),
    ],
  ] as const
) {
  serverTest(`only the operator can leave out ${name}`, async (server) => {
    const bytes = file("REDIS0017", data, KEY);
    const isLogged = (...parts: string[]) =>
      server.log.some((line) => parts.every((part) => line.includes(part)));
    server.files.put("dump.rdb", bytes);
    await assert.rejects(run(server, "DEBUG RELOAD NOSAVE"));
    assert(
      isLogged(`cannot load ${name}`, "rdb-skip-unsupported-module-data yes"),
      server.log.join("\n"),
    );
    await run(server, "CONFIG SET rdb-skip-unsupported-module-data yes");
    await run(server, "DEBUG RELOAD NOSAVE");
    assert(isLogged(`without ${name}`));
    assert.equal(await run(server, "GET k"), "v");

    const reader = await (await startCodec()).openSnapshot();
    reader.add(bytes);
    reader.next();
    assert(reader.omissions[0].startsWith(name));
  });
}

serverTest(
  "the record of a module that holds nothing needs no consent",
  async (server) => {
    const empty = [
      record("ft_index0", 30, [0]),
      record("graphdata", 13, [0]),
      record("TSDB-TYPE", 5, []),
    ];
    server.files.put("dump.rdb", file("REDIS0017", ...empty, KEY));
    await run(server, "DEBUG RELOAD NOSAVE");
    assert.equal(await run(server, "GET k"), "v");
  },
);

serverTest(
  "a suggestion dictionary with document counts loads",
  async (server) => {
    const entry = [
      stringPart("hello\0"),
      doublePart(2),
      stringPart("load\0"),
      unsignedPart(0),
    ];
    const value = moduleData("trietype0", 2, unsignedPart(1), ...entry);
    server.files.put("dump.rdb", file("REDIS0014", [7], string("s"), value));
    await run(server, "DEBUG RELOAD NOSAVE");
    assert.deepEqual(await run(server, "FT.SUGGET s he WITHPAYLOADS"), [
      "hello",
      "load",
    ]);
  },
);

Deno.test("aikv-follow finds the same definitions in a snapshot", async () => {
  const reader = await (await startCodec()).openSnapshot();
  reader.add(snapshot(28));
  assert.equal(reader.next(), undefined);
  assert.deepEqual(joined(reader.definitions), COMMANDS);
});

Deno.test("changed values give commands or an omission, never an exception", () => {
  const random = new SeededRandom(1);
  for (let round = 0; round < 2000; round++) {
    const values = index(25).map((value) =>
      typeof value === "object" ? value.double : value
    );
    const others = random.pick([[], [0], [2 ** 60], [-1], [NaN], ["x"]]);
    values.splice(random.integer(0, values.length - 1), 1, ...others);
    const { commands, omissions } = importModuleData({
      type: "ft_index0",
      version: 25,
      values,
    });
    assert(commands.length > 0 || omissions.length > 0);
  }
});

Deno.test("a node names the indexes of a snapshot that its cluster does not have", () =>
  simulate(async (world) => {
    const [node] = await startCluster(world, 1, 'save ""\n');
    await run(node, "FT.CREATE other SCHEMA t TEXT");
    node.files.put("dump.rdb", snapshot(28));
    await run(node, "DEBUG RELOAD NOSAVE");
    assert.deepEqual(await run(node, "FT._LIST"), ["other"]);
    assert.match(node.log.join("\n"), /without the index idx, .*restore --rdb/);
  }));
