/**
 * Arbitrary bytes as every kind of name, through every tool. A server either refuses a name,
 * or has it unchanged after each tool. `AIKV_NAME_ROUNDS` sets the number of rounds.
 */

import { strict as assert } from "node:assert";
import { fromBytes, toBytes } from "../../src/base/byte_string.ts";
import { sha256Hex } from "../../src/base/sha256.ts";
import { scaled, SeededRandom, testSeed } from "../_support/mod.ts";
import {
  BackupMachine,
  synchronousWasm,
} from "../_support/simulation/backup_tool.ts";
import { simulate } from "../_support/simulation/mod.ts";
import {
  addReplicas,
  startCluster,
  startNode,
} from "../unit/cluster/node/_nodes.ts";

/** What decoders, `trim`, changes of case, and parsers of lines and words get wrong. */
const PIECES = [
  ...[
    "\xef\xbb\xbf",
    "\xef\xbf\xbd",
    "\xc2\xa0",
    "\xc3\xa0",
    "\xe2\x80\xa8",
    "\xed\xa0\x80",
  ],
  ...[
    "\xa0",
    "\x85",
    "\xac\xed",
    "\xa3",
    "\xb5",
    "\xc9",
    "\xdf",
    "\xff",
    "\xc0\x80",
  ],
  ...[
    "\0",
    "\r\n",
    "\n",
    "\t",
    " ",
    '"',
    "'",
    "\\",
    "%41",
    ",",
    "(",
    ")",
    "#",
    "{",
    "aB",
  ],
];
/** Each kind gets these, so that none depends on luck. */
const FIXED = ["\xef\xbb\xbfsku", "\xac\xed\xa3\xa0", "\xef\xbf\xbd"];
const SETTINGS = "repl-diskless-sync-delay 0\n";
const CLUSTER = `${SETTINGS}cluster-forward yes`;

/**
 * By kind, the commands that write the name `$`, and the last one reads it. `@` is a word
 * that no other case has, and `^` is the name in escapes.
 */
const KINDS = {
  "key": "SET @$ $; GET @$",
  "key that begins with it": "SET $@ $ EX 100000; GET $@",
  "blessed key": "SET @$ $; BLESS SET @$ NO-EVICT; BLESS GET @$; GET @$",
  "hash field": "HSET @ $ $; HPEXPIRE @ 100000000 FIELDS 1 $; HGETALL @",
  "list element": "RPUSH @ $; LRANGE @ 0 -1",
  "set member": "SADD @ $; SMEMBERS @",
  "sorted set member": "ZADD @ 1 $; ZRANGE @ 0 -1",
  "array element": "ARSET @ 0 $; ARGET @ 0",
  "stream field": "XADD @ 1-1 $ $; XRANGE @ - +",
  "stream group and consumer":
    "XADD @ 1-1 f v; XGROUP CREATE @ $ 0; XREADGROUP GROUP $ $ STREAMS @ >; XPENDING @ $",
  "time series label": "TS.CREATE @ LABELS $ $; TS.INFO @",
  "compaction":
    "TS.CREATE {@}; TS.CREATE {@}$; TS.CREATERULE {@} {@}$ AGGREGATION max 10; TS.INFO {@}",
  "vector element": "VADD @ VALUES 2 1 2 $; VRANGE @ - +",
  "top-k item": "TOPK.RESERVE @ 3; TOPK.ADD @ $; TOPK.LIST @",
  "suggestion payload":
    "FT.SUGADD @ word 1 PAYLOAD $; FT.SUGGET @ wo WITHPAYLOADS",
  "function code":
    "FUNCTION LOAD #!lua_name=@\nredis.register_function('@',function()end)--[==[$]==]; FUNCTION LIST LIBRARYNAME @ WITHCODE",
  "library name":
    "FUNCTION LOAD #!lua_name=@$\nredis.register_function('@',function()end); FUNCTION LIST LIBRARYNAME @* WITHCODE",
  "index name": "FT.CREATE $@ PREFIX 1 none SCHEMA f TAG; FT._DUMP",
  "index prefix": "FT.CREATE @ PREFIX 1 $none SCHEMA f TAG; FT._DUMP",
  "index field": "FT.CREATE @ PREFIX 1 none SCHEMA $ TAG; FT._DUMP",
  "field alias": "FT.CREATE @ PREFIX 1 none SCHEMA f AS $ TAG; FT._DUMP",
  "index alias":
    "FT.CREATE @ PREFIX 1 none SCHEMA f TAG; FT.ALIASADD $@a @; FT._DUMP",
  "synonym group":
    "FT.CREATE @ PREFIX 1 none SCHEMA f TEXT; FT.SYNUPDATE @ $ word; FT.SYNDUMP @",
  "synonym":
    "FT.CREATE @ PREFIX 1 none SCHEMA f TEXT; FT.SYNUPDATE @ group $; FT.SYNDUMP @",
  "stop word":
    "FT.CREATE @ PREFIX 1 none STOPWORDS 1 $ SCHEMA f TEXT; FT._DUMP",
  "dictionary": "FT.DICTADD $@ $; FT.DICTDUMP $@",
  "user": "ACL SETUSER $@ on; ACL LIST",
  "key pattern": "ACL SETUSER @ ~$*; ACL GETUSER @",
  "channel pattern": "ACL SETUSER @ &$; ACL GETUSER @",
  "pattern of a selector": 'ACL SETUSER @ (~"^"); ACL GETUSER @',
  "first argument": "ACL SETUSER @ +select|$; ACL GETUSER @",
  "password": "ACL SETUSER @ on >$; ACL GETUSER @",
};
/** These are words, whose case is folded. They must only stay as the first server has them. */
const FOLDED = ["synonym", "stop word", "first argument"];
/** Redis's rule for these is letters, digits and underscores. */
const MOSTLY_REFUSED = ["library name"];

function drawName(random) {
  return Array.from(
    { length: random.integer(1, 4) },
    () => random.chance(0.8) ? random.pick(PIECES) : fromBytes(random.bytes(1)),
  ).join("");
}

/** A reply with byte strings. */
function plain({ kind, items, bytes, text, value }) {
  if (items) return items.map(plain);
  if (kind === "error") return new Error(text);
  return bytes ? fromBytes(bytes) : text ?? String(value ?? null);
}

async function send(client, words) {
  client.post(...words.map(toBytes));
  return plain(await client.typedReply());
}

const percentEncoded = (bytes) =>
  Buffer.from(bytes, "latin1").toString("hex").replace(/../g, "%$&");

class Site {
  /** The names that a server has taken, with the replies of that server. */
  cases = [];
  #count = 0;

  constructor(
    readonly world,
    readonly random,
    readonly machine = new BackupMachine(world),
  ) {}

  /** The part of the replies that is about a case. */
  async #read(client, { word, reads }, lists) {
    const replies = [];
    for (const words of reads) {
      const isList = /^(FT._DUMP|ACL LIST)$/.test(words.join(" "));
      if (isList) lists[words[0]] ??= await send(client, words);
      const reply = isList
        ? lists[words[0]].filter((one) => `${one}`.includes(word))
        : await send(client, words);
      if (words[0] === "TS.INFO") reply.splice(reply.indexOf("memoryUsage"), 2);
      replies.push(reply);
    }
    return replies;
  }

  /** Gives a server a name of each kind. */
  async write(server, drawName) {
    const client = await server.connect();
    for (const [kind, template] of Object.entries(KINDS)) {
      const [name, word] = [drawName(), `w${this.#count++}w`];
      const commands = template.split("; ").map((line) =>
        line.split(" ").map((one) =>
          one.replace("lua_", "lua ").replace(
            /[@$^]/g,
            (sign) =>
              ({
                "@": word,
                "$": name,
                "^": percentEncoded(name).replaceAll("%", "\\x"),
              })[sign],
          )
        )
      );
      const reads = commands.splice(kind === "blessed key" ? -2 : -1);
      let isRefused = false;
      for (const words of commands) {
        isRefused ||= await send(client, words) instanceof Error;
      }
      if (isRefused) continue;
      const one = { kind, name, word, reads };
      const replies = await this.#read(client, one, {});
      const shown = kind === "password" ? sha256Hex(toBytes(name)) : name;
      assert(
        FOLDED.includes(kind) ||
          replies.flat(Infinity).some((part) => `${part}`.includes(shown)),
        `the server changed a ${kind}: ${JSON.stringify([name, replies])}`,
      );
      this.cases.push({ ...one, replies });
    }
    client.close();
  }

  async assertHasAll(server, tool) {
    const client = await server.connect();
    const lists = {};
    for (const one of this.cases) {
      const what = `${tool} changed the ${one.kind} ${
        JSON.stringify(one.name)
      }`;
      const replies = await this.#read(client, one, lists);
      assert.deepEqual({ what, replies }, { what, replies: one.replies });
    }
    client.close();
  }

  async finish(run) {
    await this.world.until(
      "the tool has ended",
      () => run.exitCode !== undefined,
      300_000,
    );
    assert.equal(run.exitCode, 0, run.output);
  }

  /** Some names are in the snapshot, and those that are written meanwhile in the log. */
  async backUpAndRestore(from, to) {
    const { machine, world } = this;
    const archive = ["--archive", `/${from.name}`];
    const backup = machine.start("run", ...archive, "--from", from.host);
    await world.until(
      "there is a snapshot",
      () => /can be restored/.test(backup.output),
    );
    await this.writeSome(from);
    await world.run(1500);
    backup.interrupt();
    await this.finish(backup);
    await this.finish(machine.start("verify", ...archive));
    await this.finish(
      machine.start("restore", ...archive, "--to", to.host, "--users"),
    );
    await this.assertHasAll(to, "aikv-backup");
  }

  async writeSome(server) {
    await this.write(server, () => this.random.pick(FIXED));
    await this.write(server, () => drawName(this.random));
  }

  /** Some names are in the snapshot, and those that are written meanwhile in the stream. */
  async follow(from, to, login = "") {
    const sides = ["--from", `redis://${login}${from.host}`, "--to", to.host];
    const run = this.machine.startFollow(...sides, "--waive", "users");
    await this.world.until(
      "it is in sync",
      () => run.exitCode !== undefined || /In sync/.test(run.output),
    );
    await this.writeSome(from);
    await this.finish(
      this.machine.startFollow(...sides, "--waive", "users", "--switch"),
    );
    run.interrupt();
    await this.finish(run);
    await this.assertHasAll(to, "aikv-follow");
  }
}

async function round(world, random) {
  const site = new Site(world, random);
  const { machine } = site;
  const source = await world.start("source", SETTINGS);
  for (const name of FIXED) await site.write(source, () => name);
  for (const kind of Object.keys(KINDS)) {
    const isTaken = site.cases.some((one) => one.kind === kind);
    assert(isTaken || MOSTLY_REFUSED.includes(kind), `no ${kind} is taken`);
  }
  await site.writeSome(source);

  const [node] = await startCluster(world, 1, CLUSTER);
  await site.backUpAndRestore(source, node);

  const added = await startNode(world, "added", CLUSTER);
  const shards = [node, added].flatMap((
    { host },
  ) => ["--shard", `${host}:6379`]);
  await site.finish(machine.startAdmin("apply", ...shards));
  await addReplicas(world, added, 1, CLUSTER);
  await site.finish(
    machine.startAdmin("compare", "--node", `${node.host}:6379`),
  );
  await site.assertHasAll(added, "aikv-cluster");

  const single = await world.start(
    "single",
    `${SETTINGS}storage-engine ${random.pick(["memory", "lsm"])}`,
  );
  await site.backUpAndRestore(node, single);

  // The login is bytes too, and becomes the value of two options.
  const [user, password] = [
    "\xef\xbb\xbfcitt\xe0",
    drawName(random).replaceAll("\0", "") + "\xa3",
  ];
  await single.call(
    "ACL",
    "SETUSER",
    toBytes(user),
    "on",
    toBytes(`>${password}`),
    "~*",
    "&*",
    "+@all",
  );
  const login = `${percentEncoded(user)}:${percentEncoded(password)}@`;
  const replica = await world.start("replica", `${SETTINGS}appendonly yes`);
  await site.follow(single, replica, login);
  assert.deepEqual(
    await send(await replica.connect(), ["CONFIG", "GET", "masterauth"]),
    ["masterauth", password],
  );

  await replica.call("SAVE");
  await site.finish(
    machine.startCheck(
      replica.files,
      "dump.rdb",
      "appendonlydir/appendonly.aof.manifest",
    ),
  );

  const last = await startNode(world, "last", `${CLUSTER}\nappendonly yes`);
  await last.call("CLUSTER", "ADDSLOTSRANGE", 0, 16383);
  await site.follow(replica, last);
}

Deno.test("every kind of name passes through every tool unchanged, or is refused", async () => {
  using _ = synchronousWasm();
  const random = new SeededRandom(testSeed());
  for (let left = scaled(2, "AIKV_NAME_ROUNDS"); left > 0; left--) {
    await simulate((world) => round(world, random));
  }
});
