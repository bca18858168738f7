/** Definitions and data that use each feature of Redis 8's query engine, and the replies that follow. */

import { strict as assert } from "node:assert";
import { pairs } from "../catalog/_server.ts";

export const SETTINGS =
  'save ""\nsearch-enable-unstable-features yes\nrepl-diskless-sync-delay 0\n';

const SQUARE = "POLYGON((0 0, 0 10, 10 10, 10 0, 0 0))";
const vector = (type: string, algorithm = "FLAT") =>
  `VECTOR ${algorithm} 6 TYPE ${type} DIM 2 DISTANCE_METRIC L2`;
const bytes = (array: ArrayBufferView) => new Uint8Array(array.buffer);

/** A text as the test client reads its bytes. */
const latin1 = (text: string) =>
  new TextDecoder("latin1").decode(new TextEncoder().encode(text));

/** A text is split at blanks, and what follows it is taken as it is. */
export const command = (text: string, ...more) => [...text.split(" "), ...more];

/** The hash tag keeps the keys in one shard of a cluster, so that the scores are the same there. */
export const WRITES = [
  command(
    "FT.CREATE shapes PREFIX 1 app:s SCHEMA flat GEOSHAPE FLAT globe GEOSHAPE",
  ),
  command("HSET app:s1 flat", "POINT(5 5)", "globe", "POINT(179.5 0)"),
  command(
    "HSET app:s2 flat",
    "POLYGON((8 8, 8 12, 12 12, 12 8, 8 8))",
    "globe",
    "POINT(0 0)",
  ),
  command(
    "HSET app:s3 flat",
    "POLYGON((-5 -5, -5 20, 20 20, 20 -5, -5 -5))",
    "globe",
    "POINT(30 62)",
  ),
  // The box around it overlaps the square, but it does not.
  command("HSET app:s4 flat", "POLYGON((9 30, 30 30, 30 9, 9 30))"),
  command("HSET app:s5 flat", "POLYGON((0 0, 4 4, 4 0, 0 4, 0 0))"),
  command(
    "FT.CREATE words PREFIX 1 app:{w} LANGUAGE_FIELD lang PAYLOAD_FIELD data SCHEMA t TEXT PHONETIC dm:en g TAG n NUMERIC",
  ),
  command("HSET app:{w}1 g a n 1 data ab t", "Jon Smith"),
  command("HSET app:{w}2 g a n 2 data ac t", "John John Smyth"),
  command("HSET app:{w}3 g b n 3 lang chinese t", "我们在北京学习中文"),
  command(
    "FT.CREATE bare PREFIX 1 app:{b} NOOFFSETS NOFIELDS NOFREQS SCHEMA t TEXT u TEXT",
  ),
  command("HSET app:{b}1 t", "red red red car", "u", "old"),
  command(
    `FT.CREATE json ON JSON PREFIX 1 app:j SCHEMA $.tags[*] AS tags TAG $.n AS n NUMERIC $.v AS i8 ${
      vector("INT8")
    } ` +
      `$.u AS u8 ${vector("UINT8", "HNSW")} $.v AS b16 ${
        vector("BFLOAT16")
      } $.v AS svs ${vector("FLOAT32", "SVS-VAMANA")}`,
  ),
  command('JSON.SET app:j1 $ {"tags":["x","y"],"n":1,"v":[-3,4],"u":[200,0]}'),
  command('JSON.SET app:j2 $ {"tags":["y"],"n":2.5,"v":[1,1],"u":[0,3]}'),
];

const shapes = (field: string, relation: string, shape: string) =>
  command(
    "FT.SEARCH shapes",
    `@${field}:[${relation} $s]`,
    ...command("NOCONTENT DIALECT 2 PARAMS 2 s", shape),
  );
const nearest = (field: string, query: ArrayBufferView, more = "") =>
  command(
    "FT.SEARCH json",
    `*=>[KNN 2 @${field} $v ${more} AS d]`,
    ...command("SORTBY d RETURN 1 d DIALECT 2 PARAMS 2 v", bytes(query)),
  );

/** Queries, and the keys that they find. */
const FOUND = [
  [shapes("flat", "WITHIN", SQUARE), "s1"],
  [shapes("flat", "CONTAINS", SQUARE), "s3"],
  [shapes("flat", "INTERSECTS", SQUARE), "s1 s2 s3"],
  [shapes("flat", "DISJOINT", SQUARE), "s4"],
  // Across the antimeridian, and below an edge that bulges towards the pole.
  [
    shapes(
      "globe",
      "WITHIN",
      "POLYGON((179 -1, -179 -1, -179 1, 179 1, 179 -1))",
    ),
    "s1",
  ],
  [
    shapes("globe", "WITHIN", "POLYGON((0 50, 60 50, 60 60, 0 60, 0 50))"),
    "s3",
  ],
  [shapes("globe", "DISJOINT", "POINT(0 0)"), "s1 s3"],
  [command("FT.SEARCH words smith NOCONTENT"), "{w}1 {w}2"],
  [command("FT.SEARCH words smith=>{$phonetic:false} NOCONTENT"), "{w}1"],
  [command("FT.SEARCH words 北京 NOCONTENT LANGUAGE chinese"), "{w}3"],
  [command("FT.SEARCH words 学习中文 NOCONTENT LANGUAGE chinese"), "{w}3"],
  [command("FT.SEARCH words 上海 NOCONTENT LANGUAGE chinese"), ""],
  [command("FT.SEARCH bare", '"car red"', "NOCONTENT"), "{b}1"],
  [command("FT.SEARCH bare @u:car NOCONTENT"), "{b}1"],
];

const REPLIES = [
  [
    command(
      "FT.AGGREGATE words",
      "jon|smyth|@g:{b}",
      ...command("VERBATIM LOAD 1 n APPLY matched_terms() AS m SORTBY 1 @n"),
    ),
    [
      3,
      ["n", "1", "m", ["jon"]],
      ["n", "2", "m", ["smyth"]],
      ["n", "3", "m", [
        "b",
      ]],
    ],
  ],
  [command("FT.SEARCH bare red NOCONTENT WITHSCORES SCORER DISMAX"), [
    1,
    "app:{b}1",
    "1",
  ]],
  [nearest("i8", Int8Array.of(-3, 0)), [2, "app:j1", ["d", "16"], "app:j2", [
    "d",
    "17",
  ]]],
  [nearest("u8", Uint8Array.of(255, 0)), [
    2,
    "app:j1",
    ["d", "3025"],
    "app:j2",
    ["d", "65034"],
  ]],
  [nearest("b16", Uint16Array.of(0x3f80, 0)), [
    2,
    "app:j2",
    ["d", "1"],
    "app:j1",
    ["d", "32"],
  ]],
  [nearest("svs", Float32Array.of(1, 0), "SEARCH_WINDOW_SIZE 20"), [
    2,
    "app:j2",
    ["d", "1"],
    "app:j1",
    ["d", "32"],
  ]],
  [
    command(
      "FT.SEARCH words @g:{a} WITHSCORES WITHPAYLOADS NOCONTENT SCORER HAMMING PAYLOAD ac",
    ),
    [2, "app:{w}2", "1", "ac", "app:{w}1", "0.5", "ab"],
  ],
  [command("FT.SEARCH words 北京 LANGUAGE chinese RETURN 1 t HIGHLIGHT"), [
    1,
    "app:{w}3",
    ["t", latin1("我们在<b>北京</b>学习中文")],
  ]],
  [
    command(
      "FT.SEARCH words",
      "john smyth",
      ...command("VERBATIM NOCONTENT WITHSCORES EXPLAINSCORE SCORER DISMAX"),
    ),
    [1, "app:{w}2", ["3", ["3.00 = Weight 1.00 * children DISMAX 3.00", [
      "DISMAX 2.00 = Weight 1.00 * Frequency 2",
      "DISMAX 1.00 = Weight 1.00 * Frequency 1",
    ]]]],
  ],
  [
    command(
      "FT.AGGREGATE words @g:{a} GROUPBY 1 @g REDUCE COLLECT 10 FIELDS 1 @t SORTBY 2 @n DESC LIMIT 0 1 AS top",
    ),
    [1, ["g", "a", "top", [["t", "John John Smyth"]]]],
  ],
  [command("FT.AGGREGATE words * WITHCOUNT LIMIT 0 1"), [3, []]],
  [
    command(
      "FT.AGGREGATE json @tags:{x} LOAD 2 @tags @n APPLY @n+1 AS m DIALECT 3",
    ),
    [1, ["tags", '["x","y"]', "n", "[1]", "m", "2"]],
  ],
  [command("FT.GET words app:{w}1"), ["g", "a", "n", "1", "t", "Jon Smith"]],
];

async function assertScorers(client) {
  const scores = async (scorer: string) => {
    const [, ...rest] = await client.call(
      ...command(`FT.SEARCH words john NOCONTENT WITHSCORES SCORER ${scorer}`),
    );
    return Object.values(pairs(rest)).map(Number);
  };
  const plain = await scores("BM25STD");
  assert.equal(plain.length, 2);
  assert.deepEqual(
    await scores("BM25STD.NORM"),
    plain.map((score) => score / plain[0]),
  );
  assert.deepEqual(
    await scores("BM25STD.TANH BM25STD_TANH_FACTOR 2"),
    plain.map((score) => Math.tanh(score / 2)),
  );
}

/** It leaves the client in RESP3. */
export async function assertFeatures(client) {
  for (const [words, keys] of FOUND) {
    const [, ...found] = await client.call(...words);
    assert.equal(
      found.sort().join(" ").replaceAll("app:", ""),
      keys,
      words.join(" "),
    );
  }
  for (const [words, reply] of REPLIES) {
    assert.deepEqual(await client.call(...words), reply, words.join(" "));
  }
  await assertScorers(client);
  await client.call("HELLO", 3);
  const expanded = await client.call(
    ...command(
      "FT.SEARCH json",
      "@n:[2 3]",
      ...command("RETURN 2 tags n FORMAT EXPAND"),
    ),
  );
  assert.match(
    JSON.stringify(
      expanded,
      (_, value) => value instanceof Map ? [...value] : value,
    ),
    /"tags"[,:]\["y"\]\W+"n"[,:]\[2\.5\]/,
  );
}
