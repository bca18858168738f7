/** On a forwarding port, BLESS SCAN listed only the keys of the client's node. */

import { strict as assert } from "node:assert";
import { slotOfKey } from "../_support/slots.ts";
import { pipeline } from "../unit/cluster/forwarding/node/_cluster.ts";
import { spanning } from "../unit/cluster/transactions/node/_spanning.ts";

const NAMES = [
  ...Array.from({ length: 60 }, (_, at) => `key${at}`),
  ...Array.from({ length: 9 }, (_, at) => `{crowded}${at}`),
];

async function bless(client, names: readonly string[]) {
  await client.call("MSET", ...names.flatMap((key) => [key, 1, `${key}-`, 1]));
  for (const key of names) await client.call("BLESS", "SET", key, "NO-EVICT");
}

/** Scans at the nodes in turn. */
async function scan(nodes, between = async (_step: number) => {}) {
  const found = [];
  let [cursor, steps] = ["0", 0];
  do {
    const [next, keys] = await nodes[steps++ % nodes.length]
      .call("BLESS", "SCAN", cursor, "NO-EVICT", "COUNT", 5);
    found.push(...keys);
    cursor = next;
    await between(steps);
  } while (cursor !== "0");
  assert(steps > 6, "it pages");
  return found;
}

spanning(
  "BLESS SCAN lists the keys of all shards, whichever slots move",
  async ({ cluster, servers, client }) => {
    await bless(client, NAMES);
    assert.deepEqual((await scan(servers)).sort(), NAMES.toSorted());
    const [slot] = NAMES.map(slotOfKey).filter((one) => one > 15000);
    const moving = await scan(servers, async (step) => {
      if (step === 7) await cluster.moveAtOnce(slot, 0);
    });
    assert.deepEqual(new Set(moving), new Set(NAMES));
    const crowded = slotOfKey("crowded");
    await cluster.move(crowded, (cluster.owners[crowded] + 2) % 3, async () => {
      assert.deepEqual(new Set(await scan(servers)), new Set(NAMES));
    });
  },
);

spanning(
  "BLESS SCAN checks its options and its user, also in a transaction",
  async ({ keys: [, b], client }) => {
    await bless(client, [b]);
    const first = "BLESS SCAN 0 NO-EVICT";
    const [[cursor]] = await pipeline(client, first);
    const second = `BLESS SCAN ${cursor} NO-EVICT`;
    const inTransaction = async () =>
      (await pipeline(client, "MULTI", second, "EXEC"))[2][0];
    assert.deepEqual((await inTransaction())[1], [b]);
    const script = "return redis.call('BLESS', 'SCAN', ARGV[1], 'NO-EVICT')";
    assert.deepEqual((await client.call("EVAL", script, 0, cursor))[1], [b]);
    assert.deepEqual(
      await pipeline(
        client,
        `${second} MATCH *`,
        `${second} COUNT 0`,
        "BLESS SCAN x NO-EVICT",
        "SCAN blessed 0 NO-EVICT",
      ),
      [
        ...Array(2).fill("-ERR syntax error"),
        ...Array(2).fill("-ERR invalid cursor"),
      ],
    );
    await pipeline(
      client,
      "ACL SETUSER all on nopass ~* +bless|scan",
      "ACL SETUSER some on nopass ~other* +@all",
      "AUTH all any",
    );
    assert.deepEqual((await pipeline(client, second))[0][1], [b]);
    await client.call("AUTH", "some", "any");
    assert.match(String(await pipeline(client, second)), /NOPERM/);
    assert.match(String(await inTransaction()), /NOPERM/);
  },
);
