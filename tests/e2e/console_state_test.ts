/** The console's warnings, databases and value formats, with a real server but no browser. */

import { strict as assert } from "node:assert";
import { toBytes, toText } from "../../console/keys/bytes.ts";
import { openCollection } from "../../console/keys/collections.ts";
import { DatabaseSession } from "../../console/keys/database_session.ts";
import { decodeGeohash, withCoordinates } from "../../console/keys/geo.ts";
import { readHyperLogLog } from "../../console/keys/hyperloglog.ts";
import { addKey, readKey } from "../../console/keys/key.ts";
import { readString } from "../../console/keys/string.ts";
import { findKeyType } from "../../console/types/registry.tsx";
import { History } from "../../console/overview/history.ts";
import { ServerStatus } from "../../console/status/server_status.ts";
import { TcpSession } from "../_support/console_session.ts";
import { until } from "../_support/contents.ts";
import { startServer } from "../_support/mod.ts";

const KEY = toBytes("key");

Deno.test("a warning appears when the server refuses writes, and goes when it accepts them", async () => {
  await using server = await startServer({ options: ["--save", "3600 1"] });
  await using session = await TcpSession.open(server.port);
  const set = (...args) => session.call("CONFIG", "SET", ...args);
  const warns = (pattern) =>
    until(`the warnings match ${pattern}`, async () => {
      const history = new History(session);
      const status = new ServerStatus(session, history);
      await history.look();
      await status.update(0);
      return pattern.test(status.warnings.map(({ cause }) => cause).join());
    });
  const refuses = async (pattern, error) => {
    await warns(pattern);
    await assert.rejects(session.call("SET", "a", "b"), error);
  };
  const accepts = async () => {
    await warns(/^$/);
    assert.equal(await session.call("SET", "a", "b"), "OK");
  };
  await accepts();
  await set("maxmemory", 1);
  await refuses(/memory is full .* noeviction/, /OOM/);
  await set("maxmemory-policy", "volatile-lru");
  await refuses(/no key to evict/, /OOM/);
  await set("maxmemory", 0, "min-replicas-to-write", 1);
  await refuses(/^too few replicas/, /NOREPLICAS/);
  await set("min-replicas-to-write", 0);
  await session.call("CLIENT", "PAUSE", 60_000, "WRITE");
  await warns(/CLIENT PAUSE/);
  await session.call("CLIENT", "UNPAUSE");
  // A directory cannot be replaced by the snapshot.
  const dir = (await session.call("CONFIG", "GET", "dir")).get("dir");
  await Deno.mkdir(`${dir}/dump.rdb/occupied`, { recursive: true });
  await session.call("BGSAVE");
  await refuses(/snapshot failed/, /MISCONF/);
  await set("save", "");
  await accepts();
  // A server that replicates from itself never gets a link.
  await session.call("REPLICAOF", "127.0.0.1", server.port);
  await refuses(/read-only replica/, /READONLY/);
  await set("replica-read-only", "no", "replica-serve-stale-data", "no");
  await refuses(/link to the master/, /MASTERDOWN/);
  await session.call("REPLICAOF", "NO", "ONE");
  await accepts();
});

Deno.test("a database session stays in its database, in transactions and after reconnecting", async () => {
  await using server = await startServer();
  await using parent = await TcpSession.open(server.port);
  const session = new DatabaseSession(parent, 3);
  await session.call("RPUSH", KEY, "old");
  const list = openCollection(session, KEY, "list");
  await list.change((await list.load(undefined)).entries[0], toBytes("new"));
  assert.equal(await parent.call("DBSIZE"), 0);
  const id = await session.call("CLIENT", "ID");
  await parent.call("CLIENT", "KILL", "ID", id);
  await until(
    "it has reconnected",
    () => session.call("PING").then(() => true, () => false),
  );
  assert.deepEqual(await session.call("LRANGE", KEY, 0, -1), ["new"]);
  assert.match(await session.call("CLIENT", "INFO"), /flags=T /);
  session.close();
  await assert.rejects(session.call("PING"), /closed/);
  await assert.rejects(new DatabaseSession(parent, 16).call("PING"), /range/);
});

Deno.test("lengths, HyperLogLogs and locations agree with the server", async () => {
  await using server = await startServer();
  await using session = await TcpSession.open(server.port);
  const lengths = {
    ...{ string: "1 byte", hash: "1 field", list: "1 element" },
    ...{ set: "1 member", zset: "1 member", stream: "1 entry" },
    ...{ array: "1 value", vectorset: "1 element", "ReJSON-RL": undefined },
  };
  for (const [type, length] of Object.entries(lengths)) {
    await addKey(
      session,
      toBytes(type),
      findKeyType(type),
      ["1", "2"].map(toBytes),
    );
    assert.equal((await readKey(session, toBytes(type))).length, length);
  }

  const sketch = async () =>
    readHyperLogLog(session, KEY, (await readString(session, KEY)).bytes);
  await session.call("PFADD", KEY, "a", "b", "c");
  const stored = await session.call("GET", KEY);
  assert.deepEqual(await sketch(), { encoding: "sparse", cardinality: 3 });
  assert.deepEqual(await session.call("GET", KEY), stored, "viewing writes");
  for (const text of ["HYLL is a word in this text", "HYLL\0 but too short"]) {
    await session.call("SET", KEY, text);
    assert.equal(await sketch(), undefined);
  }

  await session.call("DEL", KEY);
  const sortedSet = openCollection(session, KEY, "zset");
  const places = withCoordinates(session, KEY, sortedSet);
  for (const place of ["a 13.361389 38.115556", "b -74 40.7", "c 179.9 -85"]) {
    const [member] = place.split(" ");
    await places.add(place.split(" ").map(toBytes));
    const [expected] = await session.call("GEOPOS", KEY, member);
    const found = decodeGeohash(await session.call("ZSCORE", KEY, member));
    assert.deepEqual(
      found.map((degrees) => degrees.toFixed(9)),
      expected.map((degrees) => Number(degrees).toFixed(9)),
    );
  }
  const { entries } = await places.load(undefined, toBytes("a"));
  assert.deepEqual(entries[0].cells.map(toText), [
    ...["a", "13.361389", "38.115556", "3479099956230698"],
  ]);
  assert.equal((await readKey(session, KEY)).isGeospatial, true);
  await session.call("ZADD", KEY, 1_800_000_000_000, "a time in milliseconds");
  assert.equal((await readKey(session, KEY)).isGeospatial, false);
});
