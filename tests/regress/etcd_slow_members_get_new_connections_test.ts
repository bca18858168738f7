/** While etcd was slow, nearly each request cost it another connection, and so a TLS handshake. */

import assert from "node:assert/strict";
import { sleep } from "../../src/base/sleep.ts";
import { EtcdClient } from "../../src/cluster/metadata_store/etcd/client.ts";
import { PooledHttpClient } from "../../src/platform/_http_client.ts";
import { denoPlatform } from "../../src/platform/deno/mod.ts";

/** Two members. Each request is answered when `hold` resolves. */
function membersOf(hold, beforeConnect = () => {}) {
  const servers = [0, 1].map((index) =>
    Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async () => {
      await hold(index);
      return Response.json({ index });
    })
  );
  const connects = [];
  const connect = async (target, timeoutMs) => {
    const connected = Promise.resolve(beforeConnect())
      .then(() => denoPlatform.network.connect(target, timeoutMs));
    connects.push(connected);
    return await connected;
  };
  return {
    connects,
    endpoints: servers.map(({ addr }) => `http://127.0.0.1:${addr.port}`),
    http: new PooledHttpClient({ connect }, { authorities: [] }),
    async [Symbol.asyncDispose]() {
      this.http.close();
      await Promise.all(servers.map((server) => server.shutdown()));
    },
  };
}

Deno.test("a member that was outrun keeps its connection", async () => {
  let slow;
  await using members = membersOf((index) =>
    index === slow.index && slow.promise
  );
  const { http, endpoints, connects } = members;
  const client = new EtcdClient(http, { endpoints, answerMsMax: 60_000 });
  const post = http.post.bind(http);
  let ends = [];
  http.post = async (request) => {
    const end = Promise.withResolvers();
    ends.push(end.promise);
    const { status, body } = await post(request).catch(end.resolve);
    const pieces = await Array.fromAsync(body, (piece) => piece.slice());
    end.resolve();
    return { status, body: ReadableStream.from(pieces) };
  };
  for (const index of [0, 1, 0]) {
    slow = { index, ...Promise.withResolvers() };
    assert.deepEqual(await client.ask("/", {}), { index: 1 - index });
    slow.resolve();
    await Promise.all(ends);
    ends = [];
  }
  client.close();
  assert.equal(connects.length, 2);
});

Deno.test("a connection that came too late serves the next request", async () => {
  const handshake = Promise.withResolvers();
  await using members = membersOf(() => {}, () => handshake.promise);
  const { http, endpoints: [url], connects } = members;
  const post = (signal) => http.post({ url, headers: {}, body: "", signal });
  await assert.rejects(post(AbortSignal.timeout(1)));
  handshake.resolve();
  await connects[0];
  await sleep(0);
  const { body } = await post(new AbortController().signal);
  await Array.fromAsync(body);
  assert.equal(connects.length, 1);
});

Deno.test("equal reads share one request, which begins after them", async () => {
  const releases = [];
  const post = async () => {
    const { promise, resolve } = Promise.withResolvers();
    const number = releases.push(resolve);
    await promise;
    return { status: 200, body: Response.json({ number }).body };
  };
  const client = new EtcdClient(
    { post, close() {} },
    { endpoints: ["http://one"], answerMsMax: 60_000 },
  );
  const read = () => client.ask("/v3/kv/range", { key: "AA==" });
  const first = read();
  await sleep(0);
  const later = Array.from({ length: 20 }, read);
  await sleep(0);
  assert.equal(releases.length, 1);
  releases[0]();
  assert.deepEqual(await first, { number: 1 });
  await sleep(0);
  releases[1]();
  assert.deepEqual(await Promise.all(later), Array(20).fill({ number: 2 }));
  assert.equal(releases.length, 2);
  client.close();
});
