/** Vector fields through a server. */

import { strict as assert } from "node:assert";
import { Buffer } from "node:buffer";
import { createClient } from "redis";
import { SeededRandom, testSeed } from "../_support/random.ts";
import { sleep, startServer } from "../_support/server.ts";

Deno.test("the example of the manual finds a JSON document, by its nearest vector", async () => {
  await using server = await startServer();
  const client = createClient({ url: `redis://127.0.0.1:${server.port}` });
  await client.connect();
  try {
    await client.ft.create(
      "items",
      {
        "$.color": { type: "TAG", AS: "color" },
        "$.embedding": {
          type: "VECTOR",
          AS: "embedding",
          ALGORITHM: "HNSW",
          TYPE: "FLOAT32",
          DIM: 2,
          DISTANCE_METRIC: "L2",
        },
      },
      { ON: "JSON", PREFIX: "item:" },
    );
    for (const embedding of [[1, 2], [[9, 9], [1, 2], [5, 5]]]) {
      await client.json.set("item:1", "$", { color: "red", embedding });
      const { documents } = await client.ft.search(
        "items",
        "@color:{red}=>[KNN 5 @embedding $v AS distance]",
        {
          PARAMS: { v: Buffer.from(new Float32Array([1, 0]).buffer) },
          SORTBY: "distance",
          RETURN: ["distance"],
          DIALECT: 2,
        },
      );
      assert.deepEqual(
        documents.map(({ id, value }) => [id, value.distance]),
        [["item:1", "4"]],
      );
    }
  } finally {
    client.destroy();
    await sleep(5);
  }
});

Deno.test("HNSW answers as FLAT does with every attribute, also after a reload", async () => {
  await using server = await startServer();
  using client = await server.connect();
  const random = new SeededRandom(testSeed());
  const draw = () => {
    const [x, y] = [random.integer(0, 9999), random.integer(0, 9999)];
    const component = (_: unknown, i: number) =>
      (x * Math.sin(i) + y * Math.cos(i)) / 9999;
    return new Uint8Array(Float16Array.from({ length: 40 }, component).buffer);
  };
  for (const algorithm of ["FLAT", "HNSW"]) {
    await client.call(
      "FT.CREATE",
      ...[algorithm, "SCHEMA", "n", "NUMERIC", "v", "VECTOR", algorithm, 6],
      ...["TYPE", "FLOAT16", "DIM", 40, "DISTANCE_METRIC", "L2"],
    );
  }
  for (let n = 0; n < 1000; n++) {
    await client.call("HSET", n, "n", n, "v", draw());
  }
  const knn = (attributes: string) =>
    `@n:[0 699]=>[KNN 5 @v $q ${attributes}AS d]`;
  const range = (attributes: string) =>
    `@v:[VECTOR_RANGE 0.2 $q]=>{${attributes}$YIELD_DISTANCE_AS: d}`;
  const pairs = [
    [knn(""), knn("EF_RUNTIME 20 ")],
    [knn(""), knn("HYBRID_POLICY ADHOC_BF ")],
    [knn(""), knn("HYBRID_POLICY BATCHES BATCH_SIZE 30 ")],
    [range(""), range("$EPSILON: 0.1; ")],
  ];
  for (let round = 0; round < 2; round++) {
    const vector = draw();
    const search = (index: string, query: string) =>
      client.call(
        "FT.SEARCH",
        ...[index, query, "PARAMS", 2, "q", vector, "SORTBY", "d"],
        ...["RETURN", 1, "d", "DIALECT", 2],
      );
    for (const [flat, hnsw] of pairs) {
      const expected = await search("FLAT", flat) as unknown[];
      assert(expected.length > 1, flat);
      assert.deepEqual(await search("HNSW", hnsw), expected, hnsw);
    }
    await client.call("DEBUG", "RELOAD");
  }
});
