/** The commands that query an index, on one server and on a cluster. */

import assert from "node:assert/strict";
import { TestCluster } from "../_support/cluster.ts";
import { until } from "../_support/contents.ts";
import { slotOfKey } from "../_support/slots.ts";
import {
  type Argument,
  type RespClient,
  sleep,
  startServer,
} from "../_support/mod.ts";

const SCHEMA =
  "PREFIX 1 p: SCHEMA title TEXT brand TAG SORTABLE price NUMERIC " +
  "v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";
const PRODUCTS = [
  ["red shoe", "Acme", 30],
  ["red red hat", "Bolt", 10],
  ["blue shoe", "Acme", 20],
  ["green scarf", "Core", 40],
];
/** A vector as an argument. */
const vector = (x: number) => new Uint8Array(Float32Array.of(x).buffer);
/** One row in 10^12 groups. */
const ENDLESS = "FT.AGGREGATE i * LIMIT 0 1 " +
  `APPLY split('${
    "x,".repeat(1000)
  }') AS a APPLY @a AS b APPLY @a AS c APPLY @a AS d ` +
  "GROUPBY 4 @a @b @c @d";

/** Runs a line of words. `PARAMS 2 q X` gets the vector with the component X. */
// deno-lint-ignore no-explicit-any
function run(client: RespClient, line: string): Promise<any> {
  return client.call(
    ...line.split(" ").map((word, i, words): Argument =>
      words[i - 1] === "q" ? vector(Number(word)) : word
    ),
  );
}

async function fill(client: RespClient, products = PRODUCTS) {
  await run(client, "FLUSHALL");
  await run(client, `FT.CREATE i ${SCHEMA}`);
  for (const [i, [title, brand, price]] of products.entries()) {
    await client.call(
      "HSET",
      `p:${i}`,
      "title",
      title,
      "brand",
      brand,
      "price",
      price,
      "v",
      vector(i),
    );
  }
}

/** Compares replies as JSON without quotes. */
async function assertReplies(
  client: RespClient,
  cases: Record<string, string | RegExp>,
) {
  for (const [line, expected] of Object.entries(cases)) {
    if (typeof expected !== "string") {
      await assert.rejects(run(client, line), expected, line);
    } else assert.equal(shown(await run(client, line)), expected, line);
  }
}

function shown(reply: unknown): string {
  return JSON.stringify(
    reply,
    (_, value) => value instanceof Map ? Object.fromEntries(value) : value,
  )
    .replaceAll('"', "");
}

Deno.test("queries on one server", async (t) => {
  await using server = await startServer();
  const step = (name: string, test: (client: RespClient) => Promise<void>) =>
    t.step(name, async () => {
      using client = await server.connect();
      await fill(client);
      await test(client);
    });

  await step(
    "FT.SEARCH sorts, pages and selects fields",
    (client) =>
      assertReplies(client, {
        "FT.SEARCH i red NOCONTENT": "[2,p:1,p:0]",
        "FT.SEARCH i * LIMIT 0 0": "[4]",
        "FT.SEARCH i hats EXPANDER SBSTEM NOCONTENT": "[1,p:1]",
        "FT.SEARCH i hats EXPANDER SYNONYM": "[0]",
        "FT.SEARCH i * SORTBY price DESC LIMIT 1 2 RETURN 3 price AS p":
          "[4,p:0,[p,30],p:2,[p,20]]",
        "FT.SEARCH i * SORTBY title LIMIT 0 1 RETURN 1 nothing": "[4,p:2,[]]",
        "FT.SEARCH i hat SORTBY brand WITHSORTKEYS RETURN 1 brand":
          "[1,p:1,$bolt,[brand,Bolt]]",
        "FT.SEARCH i hat SORTBY price WITHSORTKEYS RETURN 0": "[1,p:1,#10]",
        "FT.SEARCH i hat WITHSCORES SCORER DOCSCORE NOCONTENT": "[1,p:1,1]",
        "FT.SEARCH i shoe FILTER price 0 (30 NOCONTENT": "[1,p:2]",
        "FT.SEARCH i shoe INKEYS 2 p:0 p:1 NOCONTENT": "[1,p:0]",
        "FT.SEARCH i hat RETURN 1 title HIGHLIGHT TAGS < >":
          "[1,p:1,[title,red red <hat>]]",
        "FT.SEARCH nope *": /nope: no such index/,
        "FT.SEARCH i * SORTBY nope": /Property `nope` not loaded nor in schema/,
        "FT.SEARCH i * LIMIT 0 1000001": /LIMIT exceeds maximum of 1000000/,
        "FT.SEARCH i * EXPLAINSCORE": /must be accompanied with WITHSCORES/,
        "FT.SEARCH i * WHAT": /Unknown argument `WHAT` at position 1/,
      }),
  );

  await step(
    "a JSONPath returns its first match, or from dialect 3 on all",
    async (client) => {
      await run(client, "FT.CREATE j ON JSON SCHEMA $.n AS n NUMERIC");
      await run(client, 'JSON.SET j:1 $ {"n":1.5,"t":["a",true]}');
      await assertReplies(client, {
        "FT.SEARCH j * RETURN 2 n $.t[*]": "[1,j:1,[n,1.5,$.t[*],a]]",
        "FT.SEARCH j * RETURN 1 $.t[*] DIALECT 3":
          "[1,j:1,[$.t[*],[\\a\\,true]]]",
        "FT.AGGREGATE j * LOAD 4 $.t[1] AS b n APPLY @b+@n AS s":
          "[1,[b,1,n,1.5,s,2.5]]",
        "FT.AGGREGATE j * LOAD * APPLY @n AS m": /not loaded nor in pipeline/,
      });
    },
  );

  await step(
    "FT.AGGREGATE reads sortable fields from the index unless they are loaded",
    (client) =>
      assertReplies(client, {
        "FT.AGGREGATE i shoe GROUPBY 1 @brand REDUCE AVG 1 @price AS a":
          "[1,[brand,acme,a,25]]",
        "FT.AGGREGATE i shoe LOAD 1 @brand GROUPBY 1 @brand":
          "[1,[brand,Acme]]",
        "FT.AGGREGATE i hat ADDSCORES SCORER DOCSCORE LOAD 1 __key":
          "[1,[__score,1,__key,p:1]]",
        "FT.AGGREGATE i * LOAD 1 price FILTER @price>10 LIMIT 0 0": "[3]",
      }),
  );

  await step("RESP3 replies are maps", async (client) => {
    await run(client, "HELLO 3");
    const around = (row: string) =>
      `{attributes:[],format:STRING,results:[{${row},values:[]}],total_results:1,warning:[]}`;
    await assertReplies(client, {
      "FT.SEARCH i hat WITHSCORES SCORER DOCSCORE RETURN 1 price": around(
        "id:p:1,score:1,extra_attributes:{price:10}",
      ),
      "FT.AGGREGATE i hat LOAD 1 price": around("extra_attributes:{price:10}"),
    });
  });

  await step("FT.HYBRID fuses ranks or scores", async (client) => {
    const results = async (rest: string) =>
      shown((await run(client, `FT.HYBRID i SEARCH ${rest} PARAMS 2 q 2`))[3]);
    assert.equal(
      await results("red VSIM @v $q KNN 2 K 1 COMBINE RRF 2 CONSTANT 0"),
      "[[__key,p:1,__score,1],[__key,p:2,__score,1],[__key,p:0,__score,0.5]]",
    );
    assert.equal(
      await results(
        "hat SCORER DOCSCORE VSIM @v $q RANGE 2 RADIUS 1 FILTER -blue YIELD_SCORE_AS near " +
          "COMBINE LINEAR 6 ALPHA 1 BETA 4 YIELD_SCORE_AS all LOAD 1 @price",
      ),
      "[[price,10,near,0.5,all,3],[price,40,near,0.5,all,2]]",
    );
    assert.equal(
      await results("@brand:{bolt} VSIM @v $q KNN 2 K 1 COMBINE LINEAR 0"),
      "[[__key,p:2,__score,0.7],[__key,p:1,__score,0]]",
    );
  });

  await step("FT.PROFILE counts the rows of each step", async (client) => {
    const [rows, profile] = await run(
      client,
      "FT.PROFILE i AGGREGATE QUERY shoe GROUPBY 1 @brand",
    );
    assert.equal(shown(rows), "[1,[brand,acme]]");
    assert.match(
      shown(profile),
      /Type,Index,Time,[^,]+,Counter,2.*Type,Grouper,Time,[^,]+,Counter,1/,
    );
  });

  await step(
    "a cursor pages through the rows, for its user alone",
    async (client) => {
      const open = (rest = "") =>
        run(client, `FT.AGGREGATE i * LOAD 1 price WITHCURSOR COUNT 1${rest}`);
      const [first, id] = await open();
      assert.equal(shown(first), "[1,[price,30]]");
      await run(client, "DEL p:1");
      await run(client, "ACL SETUSER other on nopass ~* +@all");
      using other = await server.connect();
      await run(other, "AUTH other x");
      await assert.rejects(
        run(other, `FT.CURSOR READ i ${id}`),
        /Cursor not found/,
      );
      await assertReplies(client, {
        [`FT.CURSOR READ i ${id}`]: `[[1,[price,20]],${id}]`,
        [`FT.CURSOR READ i ${id} COUNT 5`]: "[[1,[price,40]],0]",
        [`FT.CURSOR DEL i ${id}`]: /Cursor does not exist/,
      });
      const [, idle] = await open(" MAXIDLE 1");
      await sleep(20);
      await assert.rejects(
        run(client, `FT.CURSOR READ i ${idle}`),
        /Cursor not found/,
      );
      const ids = [];
      while (ids.length < 128) ids.push((await open())[1]);
      await assert.rejects(open(), /INDEX_CURSOR_LIMIT of 128/);
      await run(client, `FT.CURSOR DEL i ${ids[0]}`);
      assert.notEqual((await open())[1], 0);
    },
  );

  await step(
    "expired keys and keys that the user may not read are neither returned nor counted",
    async (client) => {
      await run(client, "ACL SETUSER some on nopass ~p:[01] %W~p:2 +@all");
      await run(client, "PEXPIRE p:1 1");
      await sleep(20);
      await run(client, "AUTH some x");
      await assertReplies(client, {
        "FT.SEARCH i * NOCONTENT": "[1,p:0]",
        "FT.AGGREGATE i * GROUPBY 0 REDUCE SUM 1 price AS s": "[1,[s,30]]",
      });
      const knn = [
        "*=>[KNN 1 @v $q]",
        "NOCONTENT",
        "PARAMS",
        2,
        "q",
        vector(3),
        "DIALECT",
        2,
      ];
      assert.deepEqual(await client.call("FT.SEARCH", "i", ...knn), [1, "p:0"]);
    },
  );

  await step(
    "a long query lets others run, and obeys its time limit",
    async (client) => {
      using other = await server.connect();
      const dropped = assert.rejects(
        run(client, `${ENDLESS} TIMEOUT 0`),
        /index was dropped/,
      );
      while (
        !/cmd=ft.aggregate/.test(await run(other, "CLIENT LIST"))
      ) await sleep(5);
      await fill(other);
      await dropped;
      await run(client, "CONFIG SET search-on-timeout fail");
      await assert.rejects(
        run(client, `${ENDLESS} TIMEOUT 20`),
        /Timeout limit was reached/,
      );
      await run(client, "MULTI");
      await run(client, `${ENDLESS} TIMEOUT 20`);
      assert.match(
        String(await run(client, "EXEC")),
        /Timeout limit was reached/,
      );
      await run(client, "CONFIG SET search-on-timeout return");
      await run(client, "HELLO 3");
      assert.match(
        shown(await run(client, `${ENDLESS} TIMEOUT 20`)),
        /results:\[\].*warning:\[Timeout/,
      );
    },
  );
});

Deno.test("a key that is written between matching and loading is checked again", async () => {
  await using server = await startServer();
  using client = await server.connect();
  const products = Array.from({ length: 4 }, (_, i) => ["shoe", "Acme", i]);
  const cases = {
    "@brand:{Acme}": "[[price,7],[price,2],[price,3]]",
    "@brand:{Acme}=>[KNN\t5\t@v\t$q\tAS\td]":
      "[[d,1,price,7],[d,81,price,2],[d,4,price,3]]",
    "@brand:{Acme}\t@v:[VECTOR_RANGE\t20\t$q]": "[[price,7],[price,3]]",
  };
  for (const [query, expected] of Object.entries(cases)) {
    await fill(client, [["shoe", "Acme", -1], ...products]);
    const [, id] = await run(
      client,
      `FT.AGGREGATE i ${query} LOAD 1 price WITHCURSOR COUNT 1 PARAMS 2 q 0 DIALECT 2`,
    );
    await run(client, "HSET p:1 price 7");
    await run(client, "HSET p:2 brand Bolt");
    await client.call("HSET", "p:3", "v", vector(9));
    await client.call("HSET", "p:4", "v", vector(2));
    const [[, ...rows]] = await run(client, `FT.CURSOR READ i ${id} COUNT 9`);
    assert.equal(shown(rows), expected, query);
  }
});

Deno.test("matches of a JSONPath that exceed the limit of a query are refused", async () => {
  await using server = await startServer();
  using client = await server.connect();
  await run(client, "FT.CREATE j ON JSON SCHEMA $.t AS t TEXT");
  const document = { t: "hello", b: "\x01".repeat(2 ** 20) };
  await client.call("JSON.SET", "j", "$", JSON.stringify(document));
  const path = `$[${Array(100).fill('"b"')}]`;
  await assert.rejects(
    run(client, `FT.SEARCH j hello RETURN 1 ${path} DIALECT 3 TIMEOUT 0`),
    /needs more than/,
  );
});

Deno.test("a query that the JavaScript heap has no room for is refused", async () => {
  await using server = await startServer({
    environment: { AIKV_V8_FLAGS: "--max-old-space-size=128" },
  });
  using client = await server.connect();
  await fill(client);
  const parts = Array.from(
    { length: 1000 },
    (_, i) => String(i).padEnd(4000, "x"),
  );
  const groups = ENDLESS.replace("x,".repeat(1000), String(parts));
  await assert.rejects(run(client, `${groups} TIMEOUT 0`), /OOM/);
  await assert.rejects(
    client.call("FT.SEARCH", "i", new Uint8Array(60 << 20)),
    /OOM/,
  );
  await assert.rejects(
    client.call("FT.SEARCH", "i", new Uint8Array(65 << 20)),
    /bytes in all/,
  );
  assert.deepEqual(await run(client, "FT.SEARCH i hat NOCONTENT"), [1, "p:1"]);
});

Deno.test("any node of a cluster answers as one server does", async () => {
  await using server = await startServer();
  await using cluster = await TestCluster.create(2, {
    options: ["--cluster-forward", "yes"],
  });
  using single = await server.connect();
  using first = await cluster.nodes[0].connect();
  using second = await cluster.nodes[1].connect();
  const products = Array.from(
    { length: 30 },
    (_, i) => [`item ${i % 2 ? "odd" : "even"}`, `b${i % 4}`, i * 7 % 31],
  );
  await fill(single, products);
  await fill(first, products);
  const knn = "PARAMS 2 q 11.25 DIALECT 2";
  for (
    const line of [
      "FT.SEARCH i odd SORTBY price DESC LIMIT 3 4 WITHSORTKEYS",
      "FT.SEARCH i even LIMIT 0 0",
      "FT.SEARCH i odd SORTBY price RETURN 1 title HIGHLIGHT",
      `FT.SEARCH i odd=>[KNN\t5\t@v\t$q] SORTBY price LIMIT 1 3 ${knn}`,
      `FT.AGGREGATE i *=>[KNN\t6\t@v\t$q] LOAD 1 price FILTER @price>9 SORTBY 1 @price ${knn}`,
      "FT.AGGREGATE i * GROUPBY 1 @brand REDUCE AVG 1 price REDUCE QUANTILE 2 price 0.5 SORTBY 1 @brand",
      "FT.HYBRID i SEARCH @price:[7\t7] VSIM @v $q COMBINE LINEAR 4 ALPHA 0 BETA 1 PARAMS 2 q 11.25",
    ]
  ) {
    const reply = async (client: RespClient) =>
      shown(await run(client, line)).replace(/execution_time.*/, "");
    const expected = await reply(single);
    assert.equal(await reply(first), expected, line);
    assert.equal(await reply(second), expected, line);
  }
  const [page, id] = await run(second, "FT.AGGREGATE i * WITHCURSOR COUNT 20");
  const [rest] = await run(second, `FT.CURSOR READ i ${id}`);
  assert.equal(page.length + rest.length - 2, products.length);
  const [, profile] = await run(second, "FT.PROFILE i SEARCH QUERY odd");
  assert.equal(profile[1].length, 2);
});

Deno.test("a slot that moves key by key is searched once, and its keys are deleted", async () => {
  await using cluster = await TestCluster.create(2);
  const slot = slotOfKey("b");
  const owner = await cluster.masterOf(slot);
  const other = cluster.nodes.find((node) => node !== owner)!;
  using source = await owner.connect();
  using target = await other.connect();
  const [from, to] = [
    await run(source, "CLUSTER MYID"),
    await run(target, "CLUSTER MYID"),
  ];
  const count = async () => (await run(target, "FT.SEARCH i * LIMIT 0 0"))[0];
  await run(source, "FT.CREATE i SCHEMA t TEXT");
  for (let i = 0; i < 4; i++) await run(source, `HSET {b}${i} t x`);
  await run(target, `CLUSTER SETSLOT ${slot} IMPORTING ${from}`);
  await run(source, `CLUSTER SETSLOT ${slot} MIGRATING ${to}`);
  await run(source, `MIGRATE 127.0.0.1 ${other.port} {b}0 0 5000`);
  await until("4 matches", async () => await count() === 4);
  // The key at the target is out of every client's reach now.
  await run(source, `CLUSTER SETSLOT ${slot} STABLE`);
  await until("3 matches", async () => await count() === 3);
  await run(source, `CLUSTER SETSLOT ${slot} MIGRATING ${to}`);
  await until("4 matches", async () => await count() === 4);
  await run(target, "FT.DROPINDEX i DD");
  for (const client of [source, target]) {
    assert.equal(await run(client, `CLUSTER COUNTKEYSINSLOT ${slot}`), 0);
  }
});

Deno.test("a query's time limit holds while a shard is stalled", async () => {
  await using cluster = await TestCluster.create(2, {
    options: ["--cluster-node-timeout", "60000"],
  });
  using client = await cluster.nodes[0].connect();
  await run(client, "FT.CREATE i SCHEMA t TEXT");
  cluster.nodes[1].signal("SIGSTOP");
  try {
    await assert.rejects(run(client, "FT.SEARCH i * TIMEOUT 100"), /Timeout/);
  } finally {
    cluster.nodes[1].signal("SIGCONT");
  }
  assert.deepEqual(await run(client, "FT.SEARCH i *"), [0]);
});
