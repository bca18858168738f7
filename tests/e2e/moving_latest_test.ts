/** Taking over a Redis 8.8 and a Valkey 9.1 by `bin/aikv-follow`, and going back, while clients write. */

import { strict as assert } from "node:assert";
import { TestCluster } from "../_support/cluster.ts";
import {
  assertSameContents,
  caughtUp,
  contentsOf,
  infoField,
} from "../_support/contents.ts";
import {
  latestBinary,
  type LatestServer,
  latestTest,
  startLatest,
} from "../_support/latest.ts";
import { startServer, type TestServer } from "../_support/mod.ts";
import { follow, Load } from "./_moving.ts";

const options = ["--repl-diskless-sync-delay", "0"];

async function switchOver(
  from: TestServer,
  to: TestServer,
  ...more: string[]
): Promise<string> {
  const { code, text } = await follow(from, to, "--switch", ...more);
  assert.equal(code, 0, text);
  assert.match(text, /Switched: /);
  return text;
}

async function assertSame(
  kind: LatestServer,
  actual: readonly TestServer[],
  expected: readonly TestServer[],
): Promise<void> {
  const hasProducers = kind === "redis";
  const contents = await contentsOf(expected, { hasProducers });
  assert(Object.keys(contents).length >= 100);
  assertSameContents(await contentsOf(actual, { hasProducers }), contents);
}

for (const kind of ["redis", "valkey"] as const) {
  latestTest(kind, `a running ${kind} moves to AiKv and back`, async () => {
    await using old = await startLatest(kind, options);
    await using aikv = await startServer({ options });
    for (const [from, to] of [[old, aikv], [aikv, old]]) {
      await using load = new Load(kind, [from, to]);
      await load.progress();
      const text = await switchOver(from, to);
      assert.equal(
        /If you need to switch back: /.test(text),
        to === aikv,
        text,
      );
      assert.match(text, /so you can switch back/);
      await load.progress();
      await load.end();
      using master = await to.connect();
      using replica = await from.connect();
      await caughtUp(master, replica);
      await assertSame(kind, [from], [to]);
      assert.equal(await infoField(replica, "unexpected_error_replies"), "0");
    }
  });

  latestTest(kind, `a ${kind} cluster moves to AiKv and back`, async () => {
    await using old = await TestCluster.create(2, {
      binary: latestBinary(kind),
      options: kind === "valkey"
        ? [...options, "--cluster-databases", "4"]
        : options,
    });
    await using aikv = await TestCluster.create(2, { options });
    if (kind === "valkey") {
      using client = await old.nodes[0].connect();
      await client.call("SELECT", 3);
      await client.call("SET", "b", "in another database");
    }
    for (const [from, to] of [[old, aikv], [aikv, old]]) {
      await using load = new Load(kind, from.nodes);
      await load.progress();
      const more = to === old ? ["--replace"] : [];
      await switchOver(from.nodes[0], to.nodes[0], ...more);
      await load.end();
      await assertSame(kind, to.nodes, from.nodes);
      for (const node of to.nodes) {
        // A command that fails there costs a copy of its whole key.
        using client = await node.connect();
        const stats = String(await client.call("INFO", "commandstats"));
        assert.match(stats, /cmdstat_xadd:/);
        assert.doesNotMatch(stats, /cmdstat_[xhav]\w+:.*failed_calls=[1-9]/);
      }
    }
  });
}

latestTest(
  "valkey",
  "data that Valkey cannot hold are named before anything changes",
  async () => {
    await using valkey = await startLatest("valkey", options);
    await using aikv = await startServer({ options });
    using client = await aikv.connect();
    await client.call("ARSET", "a", 0, "v");
    await client.call("VADD", "v", "VALUES", 2, 1, 2, "e");
    await client.call("SADDEX", "s", "EX", 1000, "MEMBERS", 1, "m");
    await client.call("XADD", "x", "IDMP", "p", "i", "*", "f", "v");
    await client.call("BLESS", "SET", "x", "NO-EVICT");
    const refused = await follow(aikv, valkey, "--switch", "--force");
    assert.equal(refused.code, 3, refused.text);
    for (const name of ["1 array", "1 vector set", "sets with members that"]) {
      assert.match(refused.text, new RegExp(`${name}.* does not support`));
    }
    await client.call("DEL", "a", "v", "s");
    assert.equal((await follow(aikv, valkey, "--switch")).code, 3);
    const text = await switchOver(aikv, valkey, "--waive", "data");
    assert.match(
      text,
      /producers .* does not preserve them[^]*1 BLESS flag[^]*Switched/,
    );
  },
);
