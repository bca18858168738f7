import { strict as assert } from "node:assert";
import { keysOf, refuses, run, serverTest } from "../catalog/_server.ts";

const VECTOR = "VECTOR FLAT 6 TYPE UINT8 DIM 2 DISTANCE_METRIC L2";
const HYBRID = "FT.HYBRID j SEARCH red VSIM @v $q";

serverTest("search-strict refuses what only AiKv answers", async (server) => {
  await run(
    server,
    `FT.CREATE j ON JSON SCHEMA $.t[*] AS t TEXT $.u AS u TEXT WITHSUFFIXTRIE $.g AS g TAG $.v AS v ${VECTOR}`,
  );
  await run(server, "JSON.SET k $", '{"t":["red car"],"u":"old","v":[1,2]}');
  const knn = (
    query,
  ) => ["FT.SEARCH", "j", query, "PARAMS", 2, "q", "ab", "DIALECT", 2];
  const hybrid = (
    ...words
  ) => [...HYBRID.split(" "), ...words, "PARAMS", 2, "q", "ab"];
  const cases = [
    [["FT.SEARCH", "j", "red car", "SLOP", 1], /undefined ordering `t`/],
    [["FT.SEARCH", "j", "@t:*ed"], /without WITHSUFFIXTRIE/],
    [["FT.SEARCH", "j", "@g:{the car}"], /Syntax error near the/],
    [["FT.SEARCH", "j", "*", "LIMIT", 1, 0], /must be 0 when/],
    [
      ["FT.SEARCH", "j", "red", "RETURN", 1, "t", "HIGHLIGHT"],
      /not supported with JSON indexes$/,
    ],
    [knn("*=>[KNN 1 @v $q AS t]"), /`t` already exists/],
    [
      knn("@v:[VECTOR_RANGE 1 $q]=>{$yield_distance_as:d}=>[KNN 1 @v $q AS d]"),
      /`d` specified more than once/,
    ],
    [hybrid("LOAD", 1, "t"), /got: t in LOAD/],
    [hybrid(..."GROUPBY 0 REDUCE TOLIST 1 t".split(" ")), /got: t in TOLIST/],
    [hybrid("FILTER", "red=>{$weight:2}"), /Weight attributes/],
    [hybrid("FILTER", "@v:[VECTOR_RANGE 1 $q]"), /Vector expressions/],
  ];
  for (const [words] of cases) await server.call(...words);
  await run(server, "CONFIG SET search-strict yes");
  for (const [words, error] of cases) {
    await assert.rejects(server.call(...words), { message: error });
  }
  await server.call("FT.SEARCH", "j", "@u:(*ld old)", "SLOP", 1);
  await server.call(
    ...hybrid(..."LOAD 3 @t AS x GROUPBY 0 REDUCE COUNT 0 AS n".split(" ")),
  );
});

serverTest(
  "search-multi-text-slop separates the texts of a field",
  async (server) => {
    await run(server, "FT.CREATE j ON JSON SCHEMA $.t AS t TEXT");
    await run(server, 'JSON.SET k $ {"t":["red","car"]}');
    const count = async (slop) =>
      (await server.call("FT.SEARCH", "j", "red car", "SLOP", slop))[0];
    assert.deepEqual([await count(3), await count(4)], [0, 1]);
    await refuses(
      server,
      "FT.CONFIG SET MULTI_TEXT_SLOP 7",
      /Not modifiable at runtime/,
    );
  },
  "search-multi-text-slop 5\n",
);

serverTest(
  "without search-monitor-expiration, a key matches until it is deleted",
  async (server, world) => {
    await run(server, "DEBUG SET-ACTIVE-EXPIRE 0");
    await run(server, "FT.CREATE i SCHEMA t TEXT");
    await run(server, "HSET k t x");
    await run(server, "PEXPIRE k 5");
    await world.run(50);
    assert.deepEqual(await keysOf(server, "i"), ["k"]);
    assert.deepEqual(await run(server, "FT.SEARCH i *"), [0]);
    await run(server, "CONFIG SET search-monitor-expiration yes");
    assert.deepEqual(await keysOf(server, "i"), []);
  },
  "search-monitor-expiration no\nenable-debug-command yes\n",
);

serverTest(
  "options limit cursors, and the rows of an aggregation without LIMIT",
  async (server) => {
    await run(server, "FT.CREATE i SCHEMA n NUMERIC");
    for (let n = 0; n < 20; n++) await run(server, `HSET k${n} n ${n}`);
    await run(server, "FT.CONFIG SET INDEX_CURSOR_LIMIT 1");
    await run(server, "FT.AGGREGATE i * WITHCURSOR COUNT 1");
    await refuses(
      server,
      "FT.AGGREGATE i * WITHCURSOR COUNT 1",
      /INDEX_CURSOR_LIMIT of 1/,
    );
    await run(server, "FT.CONFIG SET MAXAGGREGATERESULTS 3");
    for (const steps of ["LOAD 1 n", "SORTBY 1 @n", "GROUPBY 1 @n"]) {
      assert.equal(
        (await run(server, `FT.AGGREGATE i * ${steps}`)).length,
        1 + 3,
        steps,
      );
    }
    await run(server, "FT.CONFIG SET MAXAGGREGATERESULTS -1");
    assert.deepEqual(await run(server, "FT.CONFIG GET MAXAGGREGATERESULTS"), [[
      "MAXAGGREGATERESULTS",
      "unlimited",
    ]]);
    assert.equal((await run(server, "FT.AGGREGATE i *")).length, 1 + 20);
  },
);

serverTest(
  "equal documents come in one order, whether or not their field is sortable",
  async (server) => {
    await run(
      server,
      "FT.CREATE i SCHEMA t AS plain TAG t AS kept TAG SORTABLE",
    );
    for (const key of ["a", "b", "c"]) await run(server, `HSET ${key} t same`);
    for (const field of ["plain", "kept"]) {
      const keys = (order) =>
        run(
          server,
          `FT.SEARCH i * NOCONTENT SORTBY ${field} ${order} LIMIT 0 2`,
        );
      assert.deepEqual(
        [await keys("ASC"), await keys("DESC")],
        [[3, "a", "b"], [3, "c", "b"]],
      );
    }
  },
);

serverTest(
  "INFO counts fields, documents, failures, queries and their problems",
  async (server) => {
    await run(server, "FT.CREATE i SCHEMA t TEXT SORTABLE n NUMERIC");
    await run(server, "HSET a n 1 t word1");
    await run(server, "HSET b n 2 t word2");
    await run(server, "HSET c n none");
    await run(server, "CONFIG SET search-max-prefix-expansions 1");
    await run(server, "FT.SEARCH i wo* DIALECT 3");
    const [, cursor] = await run(server, "FT.AGGREGATE i * WITHCURSOR COUNT 1");
    await run(server, `FT.CURSOR READ i ${cursor}`);
    await refuses(server, "FT.SEARCH i ( DIALECT 2", /Syntax/);
    await refuses(server, "FT.SEARCH i * NOSUCH", /Unknown argument/);
    const assertLines = async (text) => {
      const lines = (await run(server, "INFO modules")).split("\r\n");
      for (const line of text.split(/\s+/)) {
        assert(lines.includes(`search_${line}`), line);
      }
    };
    await assertLines(
      `total_num_docs_in_indexes:2 fields_text:Text=1,Sortable=1,IndexErrors=0
    fields_numeric:Numeric=1,IndexErrors=1 total_indexing_ops_numeric_fields:2
    errors_indexing_failures:1 total_queries_processed:2 total_query_commands:3
    global_total_user:1 dialect_2:0 dialect_3:1 coord_total_query_errors_syntax:1
    coord_total_query_errors_arguments:1 coord_total_query_warnings_max_prefix_expansions:1
    shard_total_query_errors_syntax:0`,
    );
    await run(server, "CONFIG RESETSTAT");
    await assertLines(
      "total_queries_processed:0 total_indexing_ops_numeric_fields:0",
    );
  },
);

serverTest("a temporary index needs the right to write", async (server) => {
  await run(server, "ACL SETUSER reader on nopass %R~* +@all");
  await run(server, "AUTH reader any");
  await refuses(server, "FT.CREATE a TEMPORARY 9 SCHEMA t TEXT", /^NOPERM/);
  await run(server, "FT.CREATE a SCHEMA t TEXT");
});

serverTest("a summary of Chinese has whole characters", async (server) => {
  await run(server, "FT.CREATE z LANGUAGE chinese SCHEMA t TEXT");
  await run(server, "HSET k t 我喜欢北京大学的图书馆，数据库很好用");
  const cases = [["图书馆", "学的图书馆，数... "], ["*", "我喜欢北京大"]];
  for (const [query, expected] of cases) {
    const reply = await run(
      server,
      `FT.SEARCH z ${query} SUMMARIZE LEN 2 FRAGS 1`,
    );
    const bytes = new TextEncoder().encode(expected);
    assert.equal(reply[2][1], new TextDecoder("latin1").decode(bytes));
  }
});

serverTest("FT.HYBRID tunes either graph, within any limit", async (server) => {
  const field = VECTOR.replace("FLAT", "SVS-VAMANA").replace(
    "UINT8",
    "FLOAT16",
  );
  await run(server, `FT.CREATE j SCHEMA t TEXT v ${field}`);
  for (const key of "abc") await run(server, `HSET ${key} t red v aaaa`);
  await run(server, "FT.CONFIG SET MAXAGGREGATERESULTS 2");
  const reply = await run(
    server,
    `${HYBRID} KNN 4 K 3 SEARCH_WINDOW_SIZE 20 PARAMS 2 q aaaa`,
  );
  assert.equal(reply[reply.indexOf("results") + 1].length, 2);
});
