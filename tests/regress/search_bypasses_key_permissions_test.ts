import assert from "node:assert/strict";
import { simulate, type SimulatedServer } from "../_support/simulation/mod.ts";
import { startCluster } from "../unit/cluster/node/_nodes.ts";
import {
  infoOf,
  keysOf,
  pairs,
  refuses,
  run,
  serverTest,
} from "../unit/search/catalog/_server.ts";

const NOPERM =
  "NOPERM User does not have the required permissions to query the index";
const CLUSTER = 'save ""\ncluster-forward yes\n';

async function userWith(server: SimulatedServer, rules: string) {
  await run(server, `ACL SETUSER u reset on nopass ${rules}`);
  const user = await server.connect();
  await run(user, "AUTH u x");
  return user;
}

serverTest(
  "a user can neither index the keys of others nor change their indexes",
  async (server) => {
    await run(server, "HSET b:1 pw secret");
    await run(server, "FT.CREATE theirs PREFIX 1 b: SCHEMA pw NUMERIC");
    const user = await userWith(server, "~a:* +@all -@admin -@dangerous");
    await refuses(
      user,
      "FT.CREATE mine PREFIX 1 b:1 SCHEMA pw NUMERIC",
      NOPERM,
    );
    const { reason, object } = pairs((await run(server, "ACL LOG"))[0]);
    assert.deepEqual([reason, object], ["key", "b:1*"]);
    await run(user, "FT.CREATE mine PREFIX 1 a: SCHEMA pw NUMERIC");
    for (
      const line of [
        "FT.INFO %",
        "FT.ALTER % SCHEMA ADD t TEXT",
        "FT.ALIASUPDATE x %",
        "FT.SYNUPDATE % 1 x y",
      ]
    ) {
      await refuses(user, line.replace("%", "theirs"), NOPERM);
      await run(user, line.replace("%", "mine"));
    }
    await refuses(user, "FT.CREATE mine SCHEMA t TEXT", "Index already exists");
    await refuses(
      user,
      "FT.CREATE bad PREFIX 1 a:",
      "SEARCH_PARSE_ARGS No schema found",
    );
  },
);

serverTest(
  "FT.INFO shows indexing errors only to a user who may read all keys of the index",
  async (server) => {
    await run(server, "FT.CREATE all SCHEMA n NUMERIC");
    await run(server, "FT.CREATE own PREFIX 1 a: SCHEMA n NUMERIC");
    const user = await userWith(server, "~a:* +@read");
    await run(server, "HSET a:1 n secret");
    await run(server, "HSET b:1 n secret");
    const errorsOf = async (index) =>
      String((await infoOf(user, index))["Index Errors"]);
    assert.match(await errorsOf("own"), /secret/);
    assert.match(await errorsOf("all"), /^indexing failures,0,[^,]*,Hidden/);
  },
);

serverTest(
  "one selector must allow the command, the database and every prefix",
  async (server) => {
    await run(server, "FT.CREATE i PREFIX 2 a: b: SCHEMA g TAG");
    for (
      const [rules, line, isAllowed] of [
        ["+@all %R~[ab]:*", "FT.TAGVALS i g", true],
        ["+@all %W~*", "FT.SEARCH i *", false],
        ["+@all ~a: ~b:", "FT.TAGVALS i g", false],
        ["+@all ~a:* (+@all ~b:*)", "FT.TAGVALS i g", false],
        ["+@all (+get ~*)", "FT.INFO i", false],
        ["(+ft.tagvals ~a:* ~b:*)", "FT.TAGVALS i g", true],
        ["+@all %R~*", "FT.DROP i KEEPDOCS", true],
        ["+@all %R~*", "FT.DROP i", false],
        ["+@all %R~* ~a:*", "FT.DROPINDEX i dd\0x", false],
        ["+@all %R~* %W~?:*", "FT.DROPINDEX i DD", true],
        ["+@all ~* -ft.search", "FT._SHARD 0 search off i *", false],
      ] as const
    ) {
      await run(server, `ACL SETUSER u reset ${rules}`);
      assert.equal(
        await run(server, `ACL DRYRUN u ${line}`) === "OK",
        isAllowed,
        `${rules}: ${line}`,
      );
    }
    const user = await userWith(server, "+@all ~* db=1");
    await run(user, "SELECT 1");
    await refuses(user, "FT.SYNDUMP i", /^NOPERM .* database/);
  },
);

serverTest(
  "EXEC checks the index that a name stands for by then",
  async (server) => {
    const user = await userWith(server, "~a:* +@all");
    await run(user, "MULTI");
    await run(user, "FT.DROPINDEX i");
    await run(server, "FT.CREATE i PREFIX 1 b: SCHEMA g TAG");
    assert.match(String(await run(user, "EXEC")), /NOPERM/);
    assert.deepEqual(await run(server, "FT._LIST"), ["i"]);
  },
);

serverTest(
  "a cursor does not outlast the permissions for its rows",
  async (server) => {
    await run(server, "FT.CREATE i PREFIX 2 a: b: SCHEMA g TAG");
    for (const n of [1, 2, 3]) await run(server, `HSET b:${n} g x`);
    const user = await userWith(server, "~a:* ~b:* ~c:* +@all");
    const [, id] = await run(
      user,
      "FT.AGGREGATE i * LOAD * WITHCURSOR COUNT 1",
    );
    await run(server, "ACL SETUSER u resetkeys ~[ab]*");
    await run(user, `FT.CURSOR READ i ${id}`);
    await run(server, "ACL SETUSER u resetkeys ~a:*");
    await refuses(user, `FT.CURSOR READ i ${id}`, /^NOPERM/);
    assert.equal(await run(user, `FT.CURSOR DEL i ${id}`), "OK");
  },
);

serverTest(
  "module commands are in the categories of Redis 8.8 and of their flags",
  async (server) => {
    for (
      const [category, names] of Object.entries({
        admin: "ft._list ft._dump ft.config|get",
        dangerous: "ft.tagvals ft.dropindex ft.drop ft._dropindexifx",
        fast: "ts.create ts.deleterule ts.get ts.info",
        slow: "ts.get json.get",
        read: "ft.info ft._list",
        write: "ft.create",
      })
    ) {
      const members = await run(server, `ACL CAT ${category}`);
      assert.deepEqual(
        names.split(" ").filter((name) => !members.includes(name)),
        [],
      );
    }
  },
);

serverTest(
  "a compaction rule needs access to both series, and then applies to every writer",
  async (server) => {
    for (const key of ["a:1", "b:1"]) await run(server, `TS.CREATE ${key}`);
    const user = await userWith(server, "~a:* +@all");
    for (const keys of ["a:1 b:1", "b:1 a:1"]) {
      await refuses(
        user,
        `TS.CREATERULE ${keys} AGGREGATION sum 10`,
        /^NOPERM/,
      );
    }
    await run(server, "TS.CREATERULE a:1 b:1 AGGREGATION sum 10");
    await run(user, "TS.MADD a:1 1 5 a:1 11 6");
    await refuses(user, "TS.DELETERULE a:1 b:1", /^NOPERM/);
    assert.deepEqual(await run(server, "TS.RANGE b:1 - +"), [[0, "5"]]);
  },
);

Deno.test("a shard applies the permissions of the client's command", () =>
  simulate(async (world) => {
    const [node] = await startCluster(world, 2, CLUSTER);
    await run(node, "FT.CREATE i PREFIX 1 k SCHEMA t TEXT g TAG");
    for (const key of ["k{a}", "k{b}"]) {
      await run(node, `HSET ${key} t hello g x`);
    }
    const user = await userWith(
      node,
      "~k* +ft.spellcheck +ft.search|i +ft.tagvals +eval",
    );
    assert.deepEqual(await run(user, "FT.SPELLCHECK i hello"), []);
    assert.deepEqual(await keysOf(user, "i"), ["k{a}", "k{b}"]);
    assert.deepEqual(await run(user, "FT.TAGVALS i g"), ["x"]);
    await refuses(
      user,
      "EVAL return(redis.call(unpack(ARGV))) 1 k{a} TS._SHARD 8192-16383 ts.queryindex k=v",
      /ACL failure/,
    );
    await userWith(node, "~k{a} +ft.search (~k{b} +ft.aggregate)");
    assert.deepEqual(await keysOf(user, "i"), ["k{a}"]);
    await userWith(node, "~k* +ft.drop +del");
    await run(user, "FT.DROP i");
    assert.equal(await run(node, "DBSIZE"), 0);
  }));

Deno.test("a change does not reach an alias that was created after its check", () =>
  simulate(async (world) => {
    const [node] = await startCluster(world, 2, CLUSTER);
    const user = await userWith(node, "~a:* +@all");
    const admin = await node.connect();
    await run(user, "FT.CREATE own PREFIX 1 a: SCHEMA g TAG");
    await run(admin, "FT.CREATE theirs PREFIX 1 b: SCHEMA g TAG");
    let races = 0;
    for (let n = 0; n < 20; n++) {
      admin.post("FT.ALIASUPDATE", `x${n}`, "theirs");
      const reply = await run(user, `FT.ALIASUPDATE x${n} own`).catch(String);
      if (reply.includes("TRYAGAIN")) races++;
      assert.equal(await admin.reply(), "OK");
      assert.equal((await infoOf(admin, `x${n}`)).index_name, "theirs");
    }
    assert(races > 0);
  }));
