import assert from "node:assert/strict";
import { shortenSlices } from "../../../../_support/simulation/slices.ts";
import { run, serverTest } from "../../../search/catalog/_server.ts";

const SERIES = 4200;
const QUERIES = [
  "TS.QUERYINDEX x=y",
  "TS.QUERYLABELS VALUES n FILTER x=y",
  "TS.MGET WITHLABELS FILTER x=y",
  "TS.MRANGE - + FILTER x=y",
  "TS.MREVRANGE - + FILTER x=y GROUPBY x REDUCE sum",
];

async function populate(node) {
  const script =
    `for i=1,${SERIES} do redis.call('TS.ADD','s'..(i*7919%${SERIES}),i,i,'LABELS','x','y','n',i) end`;
  await node.call("EVAL", script, 0);
  await run(node, QUERIES[0]);
  shortenSlices(node);
}

/** Sends a query, and returns when it is under way. */
async function begin(world, node, client, query) {
  client.post(...query.split(" "));
  await world.run(1);
  assert.match(await run(node, "CLIENT LIST"), /wait=work/, query);
}

serverTest(
  "other clients are served during a query, whose reply is that of a transaction",
  async (node, world) => {
    await populate(node);
    const client = await node.connect();
    for (const query of QUERIES) {
      await run(client, "MULTI");
      await run(client, query);
      const [expected] = await run(client, "EXEC");
      await begin(world, node, client, query);
      assert.deepEqual(await client.reply(), expected, query);
    }
    const keys = Array.from({ length: SERIES }, (_, n) => `s${n}`).sort();
    assert.deepEqual(await run(node, QUERIES[0]), keys);
    assert.equal(node.server.keyspace.queries.usedBytes, 0);
  },
);

serverTest(
  "a push does not tear the reply, which lacks a series that is deleted first",
  async (node, world) => {
    await populate(node);
    const client = await node.connect();
    await run(client, "HELLO 3");
    await run(client, "SUBSCRIBE news");
    await begin(world, node, client, "TS.MRANGE - + FILTER x=y");
    await run(node, "PUBLISH news hello");
    await run(node, "DEL s999");
    assert.match(Deno.inspect(await client.reply()), /hello/);
    const reply = await client.reply();
    assert.equal(reply.size, SERIES - 1);
    assert(!reply.has("s999"));
  },
);

serverTest(
  "a query whose client has gone frees what it holds",
  async (node, world) => {
    await populate(node);
    const client = await node.connect();
    await begin(world, node, client, QUERIES.at(-1));
    await world.until(
      "it holds copies",
      () => node.server.keyspace.queries.usedBytes > 0,
    );
    await run(node, `CLIENT KILL TYPE normal SKIPME yes`);
    await world.run(10);
    assert.equal(node.server.keyspace.queries.usedBytes, 0);
  },
);

serverTest(
  "a reply beyond the output limit closes its client",
  async (node) => {
    await populate(node);
    await node.call(
      "CONFIG",
      "SET",
      "client-output-buffer-limit",
      "normal 20kb 0 0",
    );
    const client = await node.connect();
    await assert.rejects(run(client, "TS.MRANGE - + FILTER x=y"), /closed/);
  },
);

serverTest(
  "a query begins again if its database is swapped while it selects",
  async (node, world) => {
    await populate(node);
    const client = await node.connect();
    await run(client, "SELECT 1");
    await run(client, "TS.CREATE other LABELS x y");
    await run(client, "SELECT 0");
    await begin(world, node, client, QUERIES[0]);
    await run(node, "SWAPDB 0 1");
    assert.deepEqual(await client.reply(), ["other"]);
  },
);

serverTest(
  "the statistics and the slow log have the time of all slices, and the latency monitor does not",
  async (node) => {
    await populate(node);
    await run(node, "CONFIG SET latency-monitor-threshold 1000");
    await run(node, "CONFIG SET slowlog-log-slower-than 1000000");
    await run(node, "TS.MGET FILTER x=y");
    const stats = await run(node, "INFO commandstats");
    const [, usec] = /cmdstat_ts\.mget:calls=1,usec=(\d+)/.exec(stats);
    // Each series has taken a slice of at least a millisecond.
    assert(Number(usec) >= SERIES * 1000, stats);
    const [[, , logged, args]] = await run(node, "SLOWLOG GET");
    assert.deepEqual(args, ["TS.MGET", "FILTER", "x=y"]);
    assert.equal(logged, Number(usec));
    assert.deepEqual(await run(node, "LATENCY HISTORY command"), []);
  },
);
