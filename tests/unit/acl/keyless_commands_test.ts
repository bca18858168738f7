/**
 * Every command without key arguments, run by a user who may use `a:*` while `b:*` holds
 * canaries. A new command needs a case here, unless it is for administrators.
 * tests/property/key_rights_test.ts covers the commands with keys.
 */

import assert from "node:assert/strict";
import { ACL_BITS } from "../../../src/framework/entries.ts";
import { hasKeys } from "../../../src/framework/key_positions.ts";
import { COMMAND_TABLE } from "../../../src/composition/mod.ts";
import {
  simulate,
  type SimulatedServer,
} from "../../_support/simulation/mod.ts";
import { startCluster } from "../cluster/node/_nodes.ts";
import { run } from "../search/catalog/_server.ts";

const CANARY = /canary|7654321/;
const SCHEMA =
  "SCHEMA t TEXT g TAG n NUMERIC v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";
const list = (text: string) => text.trim().split(/\s*[,\n]\s*/);

/** `IDX` stands for an index. */
const QUERIES = list(`
  ft.search IDX *, ft.aggregate IDX * LOAD *, ft.profile IDX SEARCH QUERY *
  ft.hybrid IDX SEARCH * VSIM @v $v LOAD 1 @t PARAMS 2 v aaaa
  ft.spellcheck IDX canarx, ft.explain IDX can*, ft.explaincli IDX can*
  ft.info IDX, ft.syndump IDX, ft.aliaslist IDX
`);
const PARTS_OF_QUERIES = list(`
  ft.cursor read IDX 1, ft.cursor del IDX 1,
  ft.cursor gc IDX 0, ft._inspect SCOPE figures IDX
  ft._shard SCOPE search off IDX *, ft._spellcheck SCOPE IDX canarx
`);
const ON_WHOLE_INDEX = [
  ...list(`
    ft.create new PREFIX 2 a: b: SCHEMA t TEXT, ft.create new SCHEMA t TEXT
    ft.create new PREFIX 1 a: PREFIX 0 SCHEMA t TEXT
    ft.create IDX-alias PREFIX 1 a: SCHEMA t TEXT
    ft.alter IDX SCHEMA ADD x TAG, ft.alter IDX-alias SCHEMA ADD x TAG
    ft.dropindex IDX, ft.dropindex IDX DD, ft.drop IDX, ft.tagvals IDX g
    ft.aliasadd new IDX, ft.aliasadd IDX own, ft.aliasdel IDX-alias
    ft._inspect SCOPE tags IDX g, ft._inspect SCOPE keys IDX
  `),
  ...list(`
    ft.aliasupdate new IDX, ft.aliasupdate IDX-alias own, ft.synupdate IDX 1 x y
    ft._createifnx new SCHEMA t TEXT, ft._alterifnx IDX SCHEMA ADD x TAG
    ft._dropindexifx IDX, ft._aliasaddifnx new IDX, ft._aliasdelifx IDX-alias
    ft._dropifx IDX
  `).flatMap((line) => [line, `_${line}`]),
];
const OTHERS = list(`
  ts.mget WITHLABELS FILTER k=v, ts.mrange - + FILTER k=v GROUPBY l REDUCE sum
  ts.mrevrange - + FILTER k=v, ts.queryindex k=v, ts.querylabels VALUES l
  ts._shard SCOPE ts.mget WITHLABELS FILTER k=v, ts._labels SCOPE VALUES l
  ft.dictadd b:1 x, _ft.dictadd b:1 y, ft.dictdump b:1, ft.dictdel b:1 x, _ft.dictdel b:1 y
  keys *, scan 0 COUNT 99, clusterscan 0, randomkey, dbsize, bless scan 0 NO-EVICT, info everything
  unlinkmatch b:*
  asking, auth u x, hello, echo b:1, lolwut, ping, quit, readonly, readwrite, reset
  select 0, time, multi, exec, discard, unwatch, wait 0 1, waitaof 0 0 1
  publish b:1 x, spublish b:1 x, subscribe b:1, ssubscribe b:1, psubscribe *
  unsubscribe, sunsubscribe, punsubscribe, pubsub channels, pubsub numpat, pubsub numsub
  pubsub shardchannels, pubsub shardnumsub, acl cat, acl genpass 8, acl whoami
  client caching yes, client capa redirect, client getname, client getredir, client id
  client import-source on, client info, client no-touch on, client reply on
  client setinfo lib-name x, client setname x, client tracking on bcast, client trackinginfo
  cluster countkeysinslot 0, cluster getkeysinslot 15495 9, cluster info, cluster keyslot b:1
  cluster links, cluster members, cluster myid, cluster myshardid, cluster nodes
  cluster shards, cluster slot-stats orderby key-count, cluster slots, cluster scanstep 0
  command, command count, command docs get, command info get, command list
  command getkeys get b:1, command getkeysandflags get b:1
  function delete x, function dump, function flush, function kill, function list
  function load x, function restore x, function stats
  himport prepare b:1 t, himport discard b:1, himport discardall
  memory doctor, memory malloc-stats, memory purge, memory stats
  script debug no, script exists x, script flush, script kill, script load return, script show x
`);
/** These act on all keys by design, and are in `@dangerous`. */
const UNRESTRICTED = ["flushall", "flushdb", "swapdb", "trimslots"];

Deno.test("every command without keys has a case", () => {
  const lines = [
    QUERIES,
    PARTS_OF_QUERIES,
    ON_WHOLE_INDEX,
    OTHERS,
    UNRESTRICTED,
  ].flat();
  const missing = COMMAND_TABLE.entries
    .filter(({ hasHandler, spec, aclBits }) =>
      hasHandler && !hasKeys(spec) && spec.name !== "help" &&
      (aclBits & ACL_BITS.admin) === 0
    )
    .map(({ fullName }) => fullName.replace("|", " "))
    .filter((name) => !lines.some((line) => `${line} `.startsWith(`${name} `)));
  assert.deepEqual(missing, []);
});

Deno.test("an argument that names an index or alias has a fixed position", () => {
  for (const { spec, parent, fullName } of COMMAND_TABLE.entries) {
    if (spec.group !== "search") continue;
    const all = spec.arguments ?? [];
    const count =
      all.findLastIndex(({ name }) => /^(index|alias)$/.test(name)) + 1;
    assert(count + (parent ? 2 : 1) <= Math.abs(spec.arity), fullName);
    for (const one of all.slice(0, count)) {
      assert.deepEqual(one, { name: one.name, type: "string" }, fullName);
    }
  }
});

async function fill(server: SimulatedServer) {
  for (
    const line of list(`
    FT.CREATE own PREFIX 1 a: ${SCHEMA}, FT.CREATE shared ${SCHEMA}
    FT.CREATE foreign PREFIX 1 b: ${SCHEMA}, FT.SYNUPDATE foreign 1 canary bird
    FT.ALIASADD shared-alias shared, FT.ALIASADD foreign-alias foreign
    HSET a:{a} t hello g hello v aaaa, HSET b:{a} t canary g canary v aaaa
    SET b:{a}canary v, BLESS SET b:{a}canary NO-EVICT
    HSET b:{a}bad n canary, TS.ADD b:{a}ts 1 7654321 LABELS k v l canary
    ACL SETUSER u on nopass ~a:* &* +@all -@admin
  `)
  ) await run(server, line);
}

async function stateOf(server: SimulatedServer) {
  const state = [];
  for (
    const line of list("FT._DUMP, DUMP b:{a}, DUMP b:{a}bad, DUMP b:{a}ts")
  ) {
    state.push(await run(server, line));
  }
  return state;
}

/** In a cluster, the key takes the transaction or script to the shard with the canaries. */
const CONTEXTS = [
  (line: string) => [line],
  (line: string) => ["MULTI", "EXISTS a:{a}", line, "EXEC"],
  (line: string) => [`EVAL return(redis.call(unpack(ARGV))) 1 a:{a} ${line}`],
];

/** The replies and errors of a new connection, which must be free of canaries. */
async function asUser(server: SimulatedServer, lines: string[]) {
  const user = await server.connect();
  await run(user, "AUTH u x");
  let text = "";
  for (const line of lines) {
    text += await run(user, line.replace("SCOPE", "8192-16383")).then(
      String,
      (error) => `-${error.message}`,
    );
  }
  user.close();
  assert.doesNotMatch(text, CANARY, lines.join("; "));
  assert.doesNotMatch(
    text,
    /wrong number of arg|unknown (sub)?command/,
    lines.join("; "),
  );
  return text;
}

async function assertDenied(
  server: SimulatedServer,
  lines: string[],
  index: string,
) {
  for (const line of lines.map((one) => one.replace("IDX", index))) {
    for (const context of CONTEXTS) {
      assert.match(
        await asUser(server, context(line)),
        /permissions to query the index|not allowed from script/,
        line,
      );
    }
    assert.match(
      await run(server, `ACL DRYRUN u ${line}`),
      /access the '(b:)?\*' key/,
      line,
    );
  }
}

for (const isCluster of [false, true]) {
  Deno.test(`no command without keys reads or changes forbidden ones ${isCluster ? "in a cluster" : "on one server"}`, () =>
    simulate(async (world) => {
      const [server] = isCluster
        ? await startCluster(world, 2, 'save ""\ncluster-forward yes\n')
        : [await world.start("server", 'save ""\n')];
      await fill(server);
      const before = await stateOf(server);
      const queries = [...QUERIES, ...PARTS_OF_QUERIES];
      await assertDenied(server, [...queries, ...ON_WHOLE_INDEX], "foreign");
      await assertDenied(server, queries, "foreign-alias");
      await assertDenied(server, ON_WHOLE_INDEX, "shared");
      for (const context of CONTEXTS) {
        for (const line of [...queries, ...OTHERS]) {
          await asUser(server, context(line.replace("IDX", "shared")));
        }
      }
      for (const [mode, index] of [["filter", "shared"], ["deny", "own"]]) {
        for (const node of world.servers) {
          await run(node, `CONFIG SET search-partial-access ${mode}`);
        }
        for (const line of QUERIES) {
          assert.doesNotMatch(
            await asUser(server, [line.replace("IDX", index)]),
            /^-/,
          );
        }
      }
      await assertDenied(server, queries, "shared");
      assert.deepEqual(await stateOf(server), before);
    }));
}
