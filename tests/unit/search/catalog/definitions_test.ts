import { strict as assert } from "node:assert";
import { infoOf, keysOf, pairs, refuses, run, serverTest } from "./_server.ts";

const VECTOR = "TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";

const REFUSED: [string, string | RegExp][] = [
  ["ON HASH PREFIX 1 a", "SEARCH_PARSE_ARGS No schema found"],
  ["ON HASH SCHEMA", "SEARCH_PARSE_ARGS Fields arguments are missing"],
  ["ON SET SCHEMA a TAG", "SEARCH_PARSE_ARGS Invalid rule type: SET"],
  ["WHAT SCHEMA a TAG", "SEARCH_ARG_UNRECOGNIZED Unknown argument `WHAT`"],
  ["PREFIX 9 a SCHEMA a TAG", /PREFIX: Expected an argument/],
  ["LANGUAGE klingon SCHEMA a TAG", "SEARCH_ADD_ARGS Invalid language"],
  ["SCORE 2 SCHEMA a TAG", "SEARCH_ADD_ARGS Invalid score"],
  ["FILTER @a== SCHEMA a TAG", /Syntax error/],
  ["SCHEMA a TAG b", "SEARCH_PARSE_ARGS Field `b` does not have a type"],
  ["SCHEMA a WORDS", "SEARCH_PARSE_ARGS Invalid field type for field `a`"],
  [
    "SCHEMA a TAG b AS a TEXT",
    "SEARCH_FIELD_DUP Duplicate field in schema - a",
  ],
  ["SCHEMA a TAG SEPARATOR ab", /must be a single character/],
  ["SCHEMA a TEXT WEIGHT -1", /weight: Value is outside/],
  ["SCHEMA a TAG INDEXMISSING NOINDEX", /both `NOINDEX` and `INDEXMISSING`/],
  ["ON JSON SCHEMA $..[ TAG", /Invalid JSONPath/],
  ["SCHEMA v VECTOR FLAT 4 TYPE FLOAT32 DIM 2", /specifying DISTANCE_METRIC/],
  [`SCHEMA v VECTOR FLAT 5 ${VECTOR}`, /expected even number/],
  [
    `SCHEMA v VECTOR FLAT 8 ${VECTOR}`,
    "SEARCH_PARSE_ARGS Expected 8 parameters but got 6",
  ],
  [
    `SCHEMA v VECTOR FLAT 8 ${VECTOR} M 4`,
    "SEARCH_PARSE_ARGS Bad arguments for algorithm FLAT: M",
  ],
  [`SCHEMA v VECTOR HNSW 8 ${VECTOR} DIM 32769`, /`DIM`: Value is outside/],
  ["TEMPORARY soon SCHEMA a TAG", /Bad arguments for TEMPORARY/],
  ["SCHEMA a TEXT PHONETIC dm:xx", /Matcher Format/],
  [
    "SCHEMA v VECTOR SVS-VAMANA 6 TYPE INT8 DIM 2 DISTANCE_METRIC L2",
    /Not supported data type/,
  ],
  [`SCHEMA v VECTOR SVS-VAMANA 8 ${VECTOR} REDUCE 1`, /REDUCE is irrelevant/],
  [
    `SCHEMA ${Array.from({ length: 129 }, (_, n) => `f${n} TEXT`).join(" ")}`,
    "SEARCH_LIMIT_OVER Schema is limited to 128 TEXT fields",
  ],
];

serverTest(
  "FT.CREATE refuses bad definitions",
  async (server) => {
    for (const [text, error] of REFUSED) {
      await refuses(
        server,
        `FT.CREATE i ${text}`,
        error,
      );
    }
    assert.deepEqual(await run(server, "FT._LIST"), []);
    await run(server, "FT.CREATE i SCHEMA a TAG");
    await refuses(server, "FT.CREATE i SCHEMA a TAG", "Index already exists");
    await refuses(server, "FT.DROPINDEX j", "Unknown Index name");
    await refuses(
      server,
      "FT.DROPINDEX i D",
      "SEARCH_ARG_UNRECOGNIZED Unknown argument",
    );
    await refuses(server, "FT.INFO j", "Unknown index name");
    await run(server, "SELECT 1");
    await refuses(
      server,
      "FT.CREATE j SCHEMA a TAG",
      "Cannot create index on db != 0",
    );
    for (const text of ["FT.SEARCH i *", "FT.DROPINDEX i", "FT.ALIASADD a i"]) {
      await refuses(server, text, "Cannot use index on db != 0");
    }
  },
);

serverTest(
  "FT.INFO has RediSearch's layout, and counts documents that do not fit",
  async (server) => {
    await run(
      server,
      `FT.CREATE i PREFIX 2 a b SCHEMA t AS title TEXT WEIGHT 2 NOSTEM SORTABLE n NUMERIC v VECTOR HNSW 6 ${VECTOR}`,
    );
    await run(server, "HSET a1 t one n 1");
    await run(server, "HSET b2 n many");
    const reply = await run(server, "FT.INFO i");
    assert.deepEqual(reply.slice(0, 10), [
      ...["index_name", "i", "index_options", []],
      "index_definition",
      [
        "key_type",
        "HASH",
        "prefixes",
        ["a", "b"],
        "default_score",
        "1",
        "indexes_all",
        "false",
      ],
      "attributes",
      [
        "identifier t attribute title type TEXT WEIGHT 2 SORTABLE NOSTEM".split(
          " ",
        ),
        "identifier n attribute n type NUMERIC".split(" "),
        [
          ..."identifier v attribute v type VECTOR algorithm HNSW".split(" "),
          ...["data_type", "FLOAT32", "dim", 2, "distance_metric", "L2"],
          ...["M", 16, "ef_construction", 200],
        ],
      ],
      ...["num_docs", 1],
    ]);
    const info = pairs(reply);
    assert.equal(info.hash_indexing_failures, 1);
    assert.deepEqual(pairs(info["field statistics"][1])["Index Errors"], [
      ...["indexing failures", 1],
      ...[
        "last indexing error",
        "SEARCH_NUMERIC_VALUE_INVALID Invalid numeric value: 'many'",
      ],
      ...["last indexing error key", "b2"],
    ]);
    await run(server, "HELLO 3");
    const [title] = (await run(server, "FT.INFO i")).get("attributes");
    assert.deepEqual(title.get("flags"), ["SORTABLE", "NOSTEM"]);
    assert.equal(title.get("WEIGHT"), 2);
  },
);

serverTest(
  "prefixes, FILTER and SKIPINITIALSCAN choose the keys",
  async (server) => {
    await run(server, "HSET a1 age 30");
    await run(server, "HSET b1 age 30");
    await run(
      server,
      "FT.CREATE adults PREFIX 1 a FILTER @age>=18 SCHEMA age NUMERIC",
    );
    await run(server, "FT.CREATE later SKIPINITIALSCAN SCHEMA age NUMERIC");
    await run(server, "HSET a2 age 9");
    await run(server, "HSET a3 name nobody");
    assert.deepEqual(await keysOf(server, "adults"), ["a1"]);
    assert.deepEqual(await keysOf(server, "later"), ["a2", "a3"]);
    await run(server, "HSET a1 age 17");
    await run(server, "HSET a2 age 100");
    assert.deepEqual(await keysOf(server, "adults"), ["a2"]);
  },
);

serverTest(
  "FT.ALTER indexes the new field of existing keys, and keeps aliases",
  async (server) => {
    await run(server, "HSET k t hello g x,y");
    await run(server, "FT.CREATE i SCHEMA t TEXT");
    await run(server, "FT.ALIASADD a i");
    await refuses(
      server,
      "FT.ALTER a SCHEMA ADD t TAG",
      "SEARCH_FIELD_DUP Duplicate field in schema - t",
    );
    await refuses(
      server,
      "FT.ALTER a SCHEMA ADD WEIGHT 2",
      /Invalid field type/,
    );
    await refuses(server, "FT.ALTER a SCHEMA DROP t", /Unknown action/);
    await run(server, "FT.ALTER a SCHEMA ADD g TAG");
    assert.deepEqual(await keysOf(server, "a", "hello @g:{y}"), ["k"]);
    assert.deepEqual(await run(server, "FT.TAGVALS a g"), ["x", "y"]);
    await refuses(server, "FT.TAGVALS a t", "SEARCH_ATTR_BAD Not a tag field");
  },
);

serverTest(
  "aliases move between indexes, and go with theirs",
  async (server) => {
    await run(server, "FT.CREATE i SCHEMA t TEXT");
    await run(server, "FT.CREATE j SCHEMA t TEXT");
    await run(server, "FT.ALIASADD a i");
    await refuses(
      server,
      "FT.ALIASADD a j",
      "SEARCH_INDEX_EXISTS Alias already exists",
    );
    await refuses(server, "FT.ALIASADD b a", /name is an alias itself/);
    await run(server, "FT.ALIASUPDATE a j");
    assert.equal((await infoOf(server, "a")).index_name, "j");
    await run(server, "FT.DROPINDEX a");
    assert.deepEqual(await run(server, "FT._LIST"), ["i"]);
    await refuses(
      server,
      "FT.ALIASDEL a",
      "SEARCH_INDEX_NOT_FOUND Alias does not exist",
    );
  },
);

serverTest(
  "synonyms apply to existing keys unless the scan is skipped",
  async (server) => {
    await run(server, "FT.CREATE i SCHEMA t TEXT");
    await run(server, "HSET k t boy");
    await run(server, "FT.SYNUPDATE i g SKIPINITIALSCAN Boy child");
    assert.deepEqual(await keysOf(server, "i", "child"), []);
    await run(server, "FT.SYNUPDATE i g kid");
    assert.deepEqual(await keysOf(server, "i", "child"), ["k"]);
    assert.deepEqual(
      await run(server, "FT.SYNDUMP i"),
      ["boy", ["g"], "child", ["g"], "kid", ["g"]],
    );
  },
);

serverTest(
  "dictionaries count their changes, up to the size of the catalog",
  async (server) => {
    assert.equal(await run(server, "FT.DICTADD d b a b"), 2);
    assert.equal(await run(server, "FT.DICTDEL d b c"), 1);
    assert.deepEqual(await run(server, "FT.DICTDUMP d"), ["a"]);
    const words = Array.from({ length: 2500 }, (_, n) => `w${n}`);
    await run(server, "FT.DICTADD d", ...words, "x".repeat(3 << 20));
    await run(server, "DEBUG RELOAD");
    assert.equal(await run(server, "FT.DICTDEL d", ...words), 2500);
    await assert.rejects(
      run(server, "FT.DICTADD d", "y".repeat(2 << 20)),
      /limited to 4194304 bytes/,
    );
  },
);

serverTest(
  "FT.DROPINDEX DD and FT.DROP delete the keys that the user may write",
  async (server) => {
    const fill = async () => {
      await run(server, "FT.CREATE i PREFIX 1 a SCHEMA t TEXT");
      for (const key of ["a1", "a2", "b"]) await run(server, `HSET ${key} t x`);
    };
    await fill();
    await run(server, "ACL SETUSER u on nopass ~a1 +@search");
    const user = await server.connect();
    await run(user, "AUTH u any");
    assert.deepEqual(await keysOf(user, "i"), ["a1"]);
    await refuses(user, "FT.DROPINDEX i DD", /^NOPERM/);
    await run(server, "FT.DROP i KEEPDOCS");
    assert.equal(await run(server, "DBSIZE"), 3);
    for (const drop of ["FT.DROPINDEX i DD", "FT.DROP i"]) {
      await fill();
      await run(server, drop);
      assert.deepEqual(await run(server, "KEYS *"), ["b"]);
    }
  },
);

serverTest("FT.CONFIG and CONFIG share the options", async (server) => {
  await run(server, "FT.CONFIG SET default_dialect 2");
  assert.deepEqual(await run(server, "CONFIG GET search-default-dialect"), [
    "search-default-dialect",
    "2",
  ]);
  await run(server, "CONFIG SET search-timeout 7");
  assert.deepEqual(await run(server, "FT.CONFIG GET TIMEOUT"), [[
    "TIMEOUT",
    "7",
  ]]);
  assert.equal((await run(server, "FT.CONFIG HELP *"))[0].length, 5);
  await refuses(
    server,
    "FT.CONFIG SET NOGC 1",
    "SEARCH_OPTION_INVALID Invalid option",
  );
  await refuses(
    server,
    "FT.CONFIG SET TIMEOUT soon",
    /Could not convert argument/,
  );
});

serverTest(
  "the commands that RediSearch replicates can be repeated",
  async (server) => {
    for (const name of ["FT", "_FT"]) {
      await run(server, `${name}._CREATEIFNX i SCHEMA t TEXT`);
      await run(server, `${name}._ALTERIFNX i SCHEMA ADD x AS g TAG`);
      await run(server, `${name}._ALIASADDIFNX a i`);
    }
    assert.deepEqual(
      (await run(server, "FT._DUMP")).map((words: string[]) => words.join(" ")),
      ["FT.CREATE i SCHEMA t TEXT x AS g TAG", "FT.ALIASADD a i"],
    );
    for (const name of ["FT", "_FT"]) {
      await run(server, `${name}._ALIASDELIFX a`);
      await run(server, `${name}._DROPINDEXIFX i _FORCEKEEPDOCS`);
    }
    assert.deepEqual(await run(server, "FT._DUMP"), []);
  },
);

serverTest(
  "options that tune RediSearch's structures change no result, and FT.INFO shows them",
  async (server) => {
    await run(server, "HSET k t hello");
    await run(server, "FT.CREATE plain SCHEMA t TEXT");
    await run(
      server,
      "FT.CREATE tuned MAXTEXTFIELDS INDEXALL ENABLE SCHEMA t TEXT WITHSUFFIXTRIE",
    );
    for (const query of ["*", "*llo", "*ell*", "-bye"]) {
      assert.deepEqual(await keysOf(server, "plain", query), ["k"]);
      assert.deepEqual(await keysOf(server, "tuned", query), ["k"]);
    }
    const info = await infoOf(server, "tuned");
    assert.deepEqual(info.index_options, ["MAXTEXTFIELDS"]);
    assert.deepEqual(info.index_definition.slice(-2), ["indexes_all", "true"]);
    assert.equal(info.attributes[0].at(-1), "WITHSUFFIXTRIE");
  },
);
