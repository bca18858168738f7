/**
 * The command table beside a live `redis-server` 7.0: `COMMAND INFO`,
 * `COMMAND GETKEYSANDFLAGS`, and what a client may write by `COMMAND DOCS`. Sets
 * (flags, categories, tips, subcommands) are compared without regard to order.
 * Where Redis 7.4 says something else, the table says that.
 */

import assert from "node:assert/strict";
import {
  type CommandEntry,
  visibleFlags,
} from "../../src/framework/entries.ts";
import { getKeys, legacyKeyRange } from "../../src/framework/key_positions.ts";
import {
  type ArgumentSpec,
  type CommandSpec,
  keyAt,
  type KeyFlag,
  keyRange,
  type KeySpec,
} from "../../src/framework/spec.ts";
import { COMMAND_TABLE } from "../../src/composition/mod.ts";
import {
  type PlainValue,
  redisBinary,
  redisTest,
  REFERENCE_VERSION,
  ReplyError,
  RespClient,
  startServer,
} from "../_support/mod.ts";
import { OTHER_GROUPS } from "./_acl.ts";

/** What AiKv has and the reference has not: options of later versions. Nothing else may differ. */
const NEWER_THAN_REFERENCE = [
  "acl|log history 7.2.0",
  "arcount 8.8.0",
  "ardel 8.8.0",
  "ardelrange 8.8.0",
  "arget 8.8.0",
  "argetrange 8.8.0",
  "argrep 8.8.0",
  "arinfo 8.8.0",
  "arinsert 8.8.0",
  "arlastitems 8.8.0",
  "arlen 8.8.0",
  "armget 8.8.0",
  "armset 8.8.0",
  "arnext 8.8.0",
  "arop 8.8.0",
  "arring 8.8.0",
  "arscan 8.8.0",
  "arseek 8.8.0",
  "arset 8.8.0",
  "bgsave argument cancel 8.1.0",
  "bgsave history 8.1.0",
  "bitop argument andor 8.2.0",
  "bitop argument diff 8.2.0",
  "bitop argument diff1 8.2.0",
  "bitop argument one 8.2.0",
  "bless 8.12.0",
  "bless|clear 8.12.0",
  "bless|get 8.12.0",
  "bless|help 8.12.0",
  "bless|scan 8.12.0",
  "bless|set 8.12.0",
  "blmovem 8.10.0",
  "bzmove 8.12.0",
  "client|capa 8.0.0",
  "client|import-source 8.1.0",
  "client|kill argument maxage 7.4.0",
  "client|kill argument primary 8.0.0",
  "client|kill history 7.4.0",
  "client|kill history 8.1.0",
  "client|kill history 9.0.0",
  "client|list argument addr 8.1.0",
  "client|list argument laddr 8.1.0",
  "client|list argument maxage 8.1.0",
  "client|list argument skipme 8.1.0",
  "client|list argument username 8.1.0",
  "client|list history 8.1.0",
  "client|list history 9.0.0",
  "client|no-touch 7.2.0",
  "client|setinfo 7.2.0",
  "clusterscan 9.1.0",
  "cluster|cancelslotmigrations 9.0.0",
  "cluster|flushslot 9.0.0",
  "cluster|getslotmigrations 9.0.0",
  "cluster|hotprefixes 0.4.0",
  "cluster|members 0.3.0",
  "cluster|migrateslots 9.0.0",
  "cluster|migration 8.4.0",
  "cluster|myshardid 7.2.0",
  "cluster|preferred 0.3.0",
  "cluster|replicate history 9.0.0",
  "cluster|scanstep 0.4.0",
  "cluster|setslot argument timeout 8.0.0",
  "cluster|slot-stats 8.2.0",
  "cluster|syncslots 8.4.0",
  "commandlog 8.1.0",
  "commandlog|get 8.1.0",
  "commandlog|help 8.1.0",
  "commandlog|len 8.1.0",
  "commandlog|reset 8.1.0",
  "delex 8.4.0",
  "delifeq 9.0.0",
  "digest 8.4.0",
  "geosearch argument polygon 9.0.0",
  "geosearch history 9.0.0",
  "geosearchstore argument polygon 9.0.0",
  "geosearchstore history 9.0.0",
  "hexpire 7.4.0",
  "hexpireat 7.4.0",
  "hexpiretime 7.4.0",
  "hgetdel 8.0.0",
  "hgetex 8.0.0",
  "himport 8.10.0",
  "himport|discard 8.10.0",
  "himport|discardall 8.10.0",
  "himport|help 8.10.0",
  "himport|prepare 8.10.0",
  "himport|set 8.10.0",
  "hotkeys 8.6.0",
  "hotkeys|get 8.6.0",
  "hotkeys|help 8.6.1",
  "hotkeys|reset 8.6.0",
  "hotkeys|start 8.6.0",
  "hotkeys|stop 8.6.0",
  "hpersist 7.4.0",
  "hpexpire 7.4.0",
  "hpexpireat 7.4.0",
  "hpexpiretime 7.4.0",
  "hpttl 7.4.0",
  "hsetex 8.0.0",
  "httl 7.4.0",
  "increx 8.8.0",
  "lmovem 8.10.0",
  "msetex 8.4.0",
  "restore-chunks 0.4.0",
  "saddex 8.12.0",
  "script|show 8.0.0",
  "sdiffcard 8.10.0",
  "set argument ifdeq-digest 8.4.0",
  "set argument ifdne-digest 8.4.0",
  "set argument ifeq-value 8.4.0",
  "set argument ifne-value 8.4.0",
  "set history 8.4.0",
  "sexpire 8.12.0",
  "sexpireat 8.12.0",
  "sexpiretime 8.12.0",
  "shutdown argument failover 9.0.0",
  "shutdown argument safe 9.0.0",
  "shutdown history 9.0.0",
  "slowlog|get history 8.10.0",
  "slowlog|get history 8.12.0",
  "spersist 8.12.0",
  "spexpire 8.12.0",
  "spexpireat 8.12.0",
  "spexpiretime 8.12.0",
  "spttl 8.12.0",
  "sttl 8.12.0",
  "sunioncard 8.10.0",
  "trimslots 8.4.0",
  "vadd 8.0.0",
  "vcard 8.0.0",
  "vdim 8.0.0",
  "vemb 8.0.0",
  "vgetattr 8.0.0",
  "vinfo 8.0.0",
  "vismember 8.2.0",
  "vlinks 8.0.0",
  "vrandmember 8.0.0",
  "vrange 8.4.0",
  "vrem 8.0.0",
  "vsetattr 8.0.0",
  "vsim 8.0.0",
  "waitaof 7.2.0",
  "xackdel 8.2.0",
  "xadd argument idmp 8.6.0",
  "xadd history 8.2.0",
  "xcfgset 8.6.0",
  "xdelex 8.2.0",
  "xidmprecord 8.6.2",
  "xinfo|consumers history 7.2.0",
  "xinfo|stream history 7.2.0",
  "xnack 8.8.0",
  "xread argument maxcount 8.10.0",
  "xread argument maxsize 8.10.0",
  "xread history 8.10.0",
  "xreadgroup argument maxcount 8.10.0",
  "xreadgroup argument maxsize 8.10.0",
  "xreadgroup history 8.10.0",
  "xtrim history 8.2.0",
  "zinter argument count 8.8.0",
  "zinter history 8.8.0",
  "zinterstore argument count 8.8.0",
  "zinterstore history 8.8.0",
  "zmove 8.12.0",
  "zmovemember 8.12.0",
  "zrank history 7.2.0",
  "zrevrank history 7.2.0",
  "zscan argument noscores 8.0.0",
  "zunion argument count 8.8.0",
  "zunion history 8.8.0",
  "zunionstore argument count 8.8.0",
  "zunionstore history 8.8.0",
];

/** Filters of Valkey 9.0, which CLIENT KILL and CLIENT LIST have both. */
const NEWER_FILTERS = [
  ...["capa", "db", "flags", "idle", "ip", "lib-name", "lib-ver", "name"],
  ...["not-addr", "not-capa", "not-client-id", "not-client-type", "not-db"],
  ...["not-flags", "not-ip", "not-laddr", "not-lib-name", "not-lib-ver"],
  ...["not-name", "not-username"],
].flatMap((name) => [
  `client|kill argument ${name} 9.0.0`,
  `client|list argument ${name} 9.0.0`,
]);

/** What the reference says of commands that Redis 7.4 describes otherwise. */
const CHANGED_SINCE_REFERENCE: Readonly<
  Record<string, Readonly<Record<string, unknown>>>
> = {
  ...calledByScriptsSince("blmove", "write", "denyoom", "blocking"),
  ...calledByScriptsSince("blpop", "write", "blocking"),
  ...calledByScriptsSince("brpop", "write", "blocking"),
  ...calledByScriptsSince("brpoplpush", "write", "denyoom", "blocking"),
  ...calledByScriptsSince("bzpopmax", "write", "blocking", "fast"),
  ...calledByScriptsSince("bzpopmin", "write", "blocking", "fast"),
  "acl|deluser": { tips: [] },
  "acl|save": { tips: [] },
  "acl|setuser": { tips: [] },
  "client|setname": { tips: [] },
  "cluster|replicate": { arity: 3 },
  "cluster|shards": { flags: ["stale"] },
  "cluster|slots": { flags: ["stale"] },
  "command|getkeys": { arity: -4 },
  "command|getkeysandflags": { arity: -4 },
  "config|resetstat": { tips: [] },
  "config|rewrite": { tips: [] },
  "latency|reset": {
    tips: ["request_policy:all_nodes", "response_policy:all_succeeded"],
  },
  msetnx: { tips: ["request_policy:multi_shard", "response_policy:agg_min"] },
  randomkey: { tips: ["nondeterministic_output", "request_policy:all_shards"] },
  scan: { tips: ["nondeterministic_output", "request_policy:special"] },
  sinterstore: {
    keys: [keyAt(1, "RW", "update"), keyRange(2, -1, 1, "RO", "access")],
  },
  wait: { flags: ["noscript"], categories: ["@connection", "@slow"] },
  zrank: { arity: 3 },
  zrevrank: { arity: 3 },
};

/** A command that scripts may call since Redis 7.2, where it never waits. */
function calledByScriptsSince(name: string, ...flags: string[]) {
  return { [name]: { flags: [...flags, "noscript"].sort() } };
}

type Reply = Map<string, PlainValue>;

function isNewer(since: string | undefined): boolean {
  if (since === undefined) return false;
  // AiKv's own commands have its version.
  if (since.startsWith("0.")) return true;
  const [a, b] = [since, REFERENCE_VERSION].map((version) =>
    version.split(".").map(Number)
  );
  const index = a.findIndex((part, i) => part !== b[i]);
  return index >= 0 && a[index] > b[index];
}

async function withRedis(
  run: (client: RespClient) => Promise<void>,
): Promise<void> {
  await using server = await startServer({ binary: redisBinary() });
  using client = await RespClient.connect({ port: server.port });
  await client.call("HELLO", "3");
  await run(client);
}

/** For what Redis replies as a set. */
function sorted(value: PlainValue | readonly string[] | undefined): string[] {
  return [...(value as readonly string[] | undefined) ?? []].sort();
}

// What the live server says, in one comparable form.

/** The names Redis and the table give the same number. */
const SPEC_FIELDS: Readonly<Record<string, string>> = {
  startfrom: "startFrom",
  lastkey: "lastKey",
  keystep: "keyStep",
  keynumidx: "keyNumIndex",
  firstkey: "firstKey",
};

function liveKeySpec(value: PlainValue): KeySpec {
  const reply = value as Reply;
  const part = (name: string) => {
    const map = reply.get(name) as Reply;
    const fields = [...map.get("spec") as Reply].map(([field, content]) => [
      SPEC_FIELDS[field] ?? field,
      content,
    ]);
    return { type: map.get("type"), ...Object.fromEntries(fields) };
  };
  const notes = reply.get("notes") as string | undefined;
  return {
    flags: reply.get("flags") as KeyFlag[],
    beginSearch: part("begin_search"),
    findKeys: part("find_keys"),
    ...notes === undefined ? {} : { notes },
  };
}

function liveInfo(value: PlainValue): Record<string, unknown> {
  const [
    fullName,
    arity,
    flags,
    firstKey,
    lastKey,
    keyStep,
    categories,
    tips,
    keys,
    subcommands,
  ] = value as PlainValue[];
  return {
    fullName,
    arity,
    flags: sorted(flags),
    firstKey,
    lastKey,
    keyStep,
    categories: sorted(categories),
    tips: sorted(tips),
    keys: (keys as PlainValue[]).map(liveKeySpec),
    subcommands: sorted(
      (subcommands as PlainValue[]).map((one) => (one as string[])[0]),
    ),
  };
}

function tableInfo(entry: CommandEntry): Record<string, unknown> {
  return {
    fullName: entry.fullName,
    arity: entry.spec.arity,
    flags: sorted(visibleFlags(entry)),
    firstKey: entry.firstKey,
    lastKey: entry.lastKey,
    keyStep: entry.keyStep,
    categories: sorted(
      COMMAND_TABLE.categoriesOf(entry).map((name) => `@${name}`),
    ),
    tips: sorted(entry.spec.tips),
    keys: entry.spec.keys ?? [],
    subcommands: sorted(
      entry.subcommands.filter((one) => !isNewer(one.spec.since)).map((one) =>
        one.fullName
      ),
    ),
  };
}

/** The words that a client may write, such as `NX`. */
function wordsOf(list: readonly ArgumentSpec[] = []): string[] {
  return list.flatMap(({ token, arguments: parts }) => [
    ...token ? [token] : [],
    ...wordsOf(parts),
  ]);
}

function liveWords(list: PlainValue | undefined): string[] {
  return ((list ?? []) as Reply[]).flatMap((argument) => [
    ...argument.get("token") ? [argument.get("token") as string] : [],
    ...liveWords(argument.get("arguments")),
  ]);
}

/** Everything in the table that is newer than the reference. */
function newerThanReference(): string[] {
  const found: string[] = [];
  const visit = (fullName: string, list: readonly ArgumentSpec[]) => {
    for (const argument of list) {
      if (isNewer(argument.since)) {
        found.push(`${fullName} argument ${argument.name} ${argument.since}`);
      }
      visit(fullName, argument.arguments ?? []);
    }
  };
  for (const { fullName, spec } of COMMAND_TABLE.entries) {
    if (OTHER_GROUPS.includes(spec.group)) continue;
    if (isNewer(spec.since)) {
      found.push(`${fullName} ${spec.since}`);
      continue;
    }
    visit(fullName, spec.arguments ?? []);
    for (const [since] of spec.history ?? []) {
      if (isNewer(since)) found.push(`${fullName} history ${since}`);
    }
  }
  return found.sort();
}

const shared = COMMAND_TABLE.entries.filter(({ spec }) =>
  !isNewer(spec.since) && !OTHER_GROUPS.includes(spec.group)
);

Deno.test("what the command table has beyond the reference is listed and explained", () => {
  assert.deepEqual(
    newerThanReference(),
    [...NEWER_THAN_REFERENCE, ...NEWER_FILTERS].sort(),
  );
});

redisTest(
  "the command table says what COMMAND INFO of redis-server says",
  async () => {
    await withRedis(async (client) => {
      for (const entry of shared) {
        const [live] = await client.call(
          "COMMAND",
          "INFO",
          entry.fullName,
        ) as PlainValue[];
        assert.ok(live, `redis-server does not know ${entry.fullName}`);
        const { fullName } = entry;
        const known = CHANGED_SINCE_REFERENCE[fullName];
        assert.deepEqual(
          { ...tableInfo(entry), ...known },
          liveInfo(live),
          fullName,
        );
      }
    });
  },
);

redisTest(
  "every word that COMMAND DOCS of redis-server knows is in the command table",
  async () => {
    await withRedis(async (client) => {
      for (const { fullName, spec } of shared) {
        const docs = await client.call("COMMAND", "DOCS", fullName) as Reply;
        const live = docs.get(fullName) as Reply;
        assert.equal(spec.group, live.get("group"), fullName);
        const words = new Set(wordsOf(spec.arguments));
        const missing = liveWords(live.get("arguments")).filter((word) =>
          !words.has(word)
        );
        assert.deepEqual(missing, [], fullName);
      }
    });
  },
);

redisTest(
  "legacy key ranges are derived as redis-server derives them, for all its commands",
  async () => {
    await withRedis(async (client) => {
      const visit = (value: PlainValue) => {
        const { fullName, flags, firstKey, lastKey, keyStep, keys } = liveInfo(
          value,
        );
        const isMovable = (flags as string[]).includes("movablekeys");
        assert.deepEqual(
          legacyKeyRange(keys as KeySpec[]),
          { firstKey, lastKey, keyStep, isMovable },
          String(fullName),
        );
        const subcommands = (value as PlainValue[])[9] as PlainValue[];
        subcommands.forEach(visit);
      };
      const commands = await client.call("COMMAND") as PlainValue[];
      assert.ok(commands.length > 200);
      commands.forEach(visit);
    });
  },
);

/** Calls whose keys are asked for; the last ones use key specs of commands the table lacks. */
const CALLS = [
  "get a",
  "mget a b c",
  "mset a 1 b 2",
  "mset a 1 b",
  "msetnx a 1 b 2 c",
  "set a 1",
  "set a get",
  "set a 1 nx GET",
  "set a 1 ex 10",
  "getex a persist",
  "copy a b db 1",
  "rename a b",
  "lcs a b len",
  "del a b",
  "unlink a",
  "touch a b c",
  "exists a a",
  "watch a b",
  "object encoding a",
  "memory usage a samples 5",
  "expire a 10 nx",
  "append a b",
  "eval return 2 a b c",
  "eval return 0 a",
  "eval return 3 a b",
  "eval return x a b",
  "eval return -1 a b",
  "zunionstore d 2 a b weights 1 2",
  "zunionstore d 5 a b weights 1",
  "zinter 2 a b",
  "lmpop 2 a b left",
  "xread count 1 streams a b 0 0",
  "xread count 1 streams a b 0",
  "xreadgroup group g c streams a 0",
  "blpop a b 0",
  "bitop and d a b",
  "bitfield a get u8 0 overflow sat",
  "bitfield a get u8 0 set u8 0 1",
  "bitfield a get u8",
  "pfmerge d a b",
  "pfcount a b",
  "pfdebug getreg a",
  "migrate host 1 a 0 1000",
  "migrate host 1 a 0 1000 copy auth keys replace",
  "migrate host 1 a 0 1000 keys b",
  "migrate host 1  0 1000 auth2 keys keys KEYS b c",
  "migrate host 1  0 1000",
  "xgroup create a g $",
  "sintercard 2 a b limit 1",
];

redisTest(
  "keys and their flags are found as redis-server finds them",
  async () => {
    await withRedis(async (client) => {
      for (const line of CALLS) {
        const args = line.split(" ");
        const entry = COMMAND_TABLE.find(args[0]);
        const spec = COMMAND_TABLE.find(`${args[0]}|${args[1]}`)?.spec ??
          entry?.spec ?? await borrowedSpec(client, args);
        const { value } = await client.send(
          "COMMAND",
          "GETKEYSANDFLAGS",
          ...args,
        );
        const found = getKeys(spec, args).map(({ index, flags }) => [
          args[index],
          flags,
        ]);
        const plain = value.kind === "error"
          ? []
          : await client.call("COMMAND", "GETKEYSANDFLAGS", ...args);
        assert.deepEqual(found, plain, line);
      }
    });
  },
);

/** A spec with nothing but the key specs the live server gives. */
async function borrowedSpec(
  client: RespClient,
  args: readonly string[],
): Promise<CommandSpec> {
  const names = [`${args[0]}|${args[1]}`, args[0]];
  const replies = await client.call(
    "COMMAND",
    "INFO",
    ...names,
  ) as PlainValue[];
  const live = replies.find((reply) => reply !== null);
  if (live === undefined) throw new ReplyError(`unknown command ${args[0]}`);
  const info = liveInfo(live);
  return {
    name: args[0],
    summary: "",
    since: "",
    group: "generic",
    arity: info.arity as number,
    flags: [],
    keys: info.keys as KeySpec[],
  };
}

Deno.test("PFMERGE without sources names its key, which Redis lets anybody write", () => {
  const { spec } = COMMAND_TABLE.names.get("pfmerge")!;
  assert.deepEqual(getKeys(spec, ["pfmerge", "d"]).map(({ index }) => index), [
    1,
  ]);
});
