import { strict as assert } from "node:assert";
import {
  checkClusters,
  checkMaps,
} from "../../../../../src/tools/follow/cluster/checks.ts";
import { ClusterMap } from "../../../../../src/tools/common/cluster/cluster_map.ts";
import {
  type ClusterFacts,
  sumOf,
} from "../../../../../src/tools/follow/cluster/facts.ts";
import { parseOptions } from "../../../../../src/tools/follow/options.ts";
import { Info } from "../../../../../src/tools/common/server.ts";

const REDIS = "redis_version:7.0.15";
const AIKV = "redis_version:7.4.0\r\naikv_version:1.0.0";

function factsOf(...texts: readonly string[]): ClusterFacts {
  const infos = texts.map((text) => new Info(text));
  const masters = infos.map((info) => ({
    info,
    settings: new Map([["databases", "16"]]),
    users: ["user default on"],
    categories: new Map([["get", ["@read"]]]),
    disabled: [],
    refusals: new Map(),
    sentinels: 0,
  }));
  return {
    ...masters[0],
    info: sumOf(infos),
    name: "",
    isSingle: false,
    masters,
  };
}

function found(
  from: ClusterFacts,
  to: ClusterFacts,
  options = "",
): readonly string[] {
  const args = `--from a --to b ${options}`.trim().split(" ");
  return checkClusters(from, to, parseOptions(args, () => undefined))
    .map(({ kind, text }) => `${kind}: ${text}`);
}

function mapOf(...lines: readonly string[]): ClusterMap {
  return new ClusterMap([{ host: "h", text: lines.join("\n") }]);
}

Deno.test("metrics of a cluster are those of its masters together", () => {
  const info = sumOf([
    new Info(`${REDIS}\r\nused_memory:5\r\ndb0:keys=10,expires=1,avg_ttl=0`),
    new Info(`${REDIS}\r\nused_memory:7\r\ndb0:keys=20,expires=2,avg_ttl=0`),
  ]);
  assert.equal(info.number("used_memory"), 12);
  assert.equal(info.keys, 30);
  assert.equal(info.product, "Redis 7.0.15");
});

Deno.test("two whole clusters are fine, with as many masters as they like", () => {
  assert.deepEqual(found(factsOf(REDIS, REDIS), factsOf(AIKV)), []);
  assert.deepEqual(found(factsOf(AIKV), factsOf(REDIS)), []);
});

Deno.test("keys of the new cluster are deleted only if that is said", () => {
  const full = factsOf(AIKV, `${AIKV}\r\ndb0:keys=5,expires=0,avg_ttl=0`);
  const [problem] = found(factsOf(REDIS), full);
  assert.match(problem, /^stop: The new cluster has 5 keys.*--replace/);
  assert.deepEqual(found(factsOf(REDIS), full, "--replace"), []);
});

Deno.test("a server that cannot read the data is refused, and one that is too old", () => {
  const newer = factsOf("redis_version:7.4.1");
  assert.match(found(newer, factsOf(REDIS))[0], /^stop: .*cannot read/);
  const old = factsOf("redis_version:6.2.14");
  assert.match(found(old, factsOf(AIKV))[0], /^stop: .*requires Redis 7\.0/);
  const databases = factsOf(`${AIKV}\r\ndb3:keys=1,expires=0,avg_ttl=0`);
  assert.match(
    found(databases, factsOf(REDIS))[0],
    /^stop: .*database 3, which the new one does not have/,
  );
});

Deno.test("clusters must be two, and have all slots", () => {
  const whole = mapOf("a h:1@2 myself,master - 0 0 1 connected 0-16383");
  const other = mapOf("b h:1@2 myself,master - 0 0 1 connected 0-16383");
  const part = mapOf("c h:1@2 myself,master - 0 0 1 connected 0-16000");
  assert.deepEqual(checkMaps(whole, other), []);
  assert.match(checkMaps(whole, whole)[0].text, /the same cluster/);
  assert.match(checkMaps(whole, part)[0].text, /^383 slots of the new/);
});

Deno.test("a Valkey cluster takes as many databases as it is configured for", () => {
  const from = factsOf(`${AIKV}\r\ndb3:keys=1,expires=0,avg_ttl=0`);
  const valkey = (databases: string) => ({
    ...factsOf("redis_version:7.2.4\r\nvalkey_version:9.1.0"),
    settings: new Map([["cluster-databases", databases]]),
  });
  assert.deepEqual(found(from, valkey("4")), []);
  assert.match(found(from, valkey("3"))[0], /^stop: .*database 3/);
});

Deno.test("every master of the new cluster needs the users", () => {
  const withUser = (facts: ClusterFacts, count: number): ClusterFacts => {
    const users = [...facts.users, "user app on"];
    const masters = facts.masters.map((one, at) =>
      at < count ? { ...one, users } : one
    );
    return { ...facts, users, masters };
  };
  const from = withUser(factsOf(AIKV), 1);
  assert.deepEqual(found(from, withUser(factsOf(REDIS, REDIS), 1)), [
    "differs: The ACL user app. A copy would not survive a restart: start the new cluster with a configuration file.",
  ]);
  assert.deepEqual(found(from, withUser(factsOf(REDIS, REDIS), 2)), []);
});
