/** The data of the golden directories: how they are written, and how they are read. */

import {
  type Argument,
  type PlainValue,
  type RespClient,
  sleep,
  startServer,
  type TestServer,
} from "../_support/mod.ts";

/** The options of each kind of directory. */
export const FORMS: Readonly<Record<string, readonly string[]>> = {
  rdb: [],
  aof: ["--appendonly", "yes"],
  aof_commands: ["--appendonly", "yes", "--aof-use-rdb-preamble", "no"],
  lsm: ["--storage-engine", "lsm", "--maxmemory", "256mb"],
  lsm_paged: [
    ...["--storage-engine", "lsm", "--maxmemory", "256mb"],
    ...["--lsm-paging-threshold", "1"],
  ],
  cluster: ["--appendonly", "yes", "--cluster-enabled", "yes"],
  cluster_catalog: [...["--appendonly", "yes", "--cluster-enabled", "yes"], ...[
    "--cluster-forward",
    "yes",
  ]],
};

/** Starts a server on a directory, and waits until it serves its data. */
export async function startOn(
  directory: string,
  form: string,
  binary?: string,
): Promise<TestServer> {
  const isNode = form.startsWith("cluster");
  const store = isNode ? ["--cluster-store", `file:${directory}/store`] : [];
  const server = await startServer({
    binary,
    options: ["--dir", directory, ...FORMS[form], ...store],
  });
  await until(server, ["INFO", "persistence"], /^loading:0/m);
  return server;
}

/** Waits until a reply matches. */
export async function until(
  server: TestServer,
  command: readonly Argument[],
  pattern: RegExp,
): Promise<void> {
  using client = await server.connect();
  for (let tries = 0; !pattern.test(`${await client.call(...command)}`);) {
    if (++tries === 1500) throw new Error(`no ${pattern}\n${server.logs}`);
    await sleep(20);
  }
}

/** Rewrites the log; with the LSM engine that is a checkpoint. */
export async function rewrite(server: TestServer): Promise<void> {
  using client = await server.connect();
  await client.call("BGREWRITEAOF");
  const isDone = /aof_rewrite_in_progress:0\s+aof_rewrite_scheduled:0/;
  await until(server, ["INFO", "persistence"], isDone);
}

/** 1 January 2100. */
const LATER_MS = 4_102_444_800_000;

const words = (count: number) =>
  Array.from({ length: count }, (_, index) => `e${index}`).join(" ");
const pairs = (count: number) =>
  Array.from({ length: count }, (_, index) => `${index}.5 e${index}`).join(" ");

/** Every type in its small and its large encoding. `@` stands for the prefix of keys. */
const TYPES = [
  "SET @text hello",
  "SET @integer 12345",
  `SET @long ${"abc".repeat(100)}`,
  `SET @expiring 1 PXAT ${LATER_MS}`,
  "INCRBYFLOAT @float 1.25",
  "SETBIT @bits 100 1",
  `PFADD @hyperloglog ${words(20)}`,
  "RPUSH @list a 1 -70000",
  `RPUSH @long-list ${words(140)} ${"x".repeat(9000)}`,
  "SADD @integers 1 -2 5000000000",
  "SADD @set a b c",
  `SADD @large-set ${words(140)}`,
  "HSET @hash f 1 g two",
  `HSET @large-hash f 1 g ${"x".repeat(100)}`,
  "HSET @timed-hash f 1 g 2",
  `HPEXPIREAT @timed-hash ${LATER_MS} FIELDS 1 f`,
  `HSET @large-timed-hash f 1 g ${"x".repeat(100)}`,
  `HPEXPIREAT @large-timed-hash ${LATER_MS} FIELDS 1 g`,
  "ZADD @zset 1.5 a -inf b",
  `ZADD @large-zset ${pairs(140)}`,
  "GEOADD @places 13.36 38.11 Palermo",
  ...[1, 2, 3].map((id) => `XADD @stream ${id}-1 f ${id}`),
  "XGROUP CREATE @stream group 0",
  "XREADGROUP GROUP group ada COUNT 2 STREAMS @stream >",
  "XACK @stream group 1-1",
  "XDEL @stream 3-1",
  'JSON.SET @json $ {"a":[1,1.0,9007199254740993],"é":{"b":null}}',
  "JSON.ARRAPPEND @json $.a true",
];

/** Types that the first release has not, each behind the command that tells. */
const LATER_TYPES: Readonly<Record<string, readonly string[]>> = {
  arset: ["ARSET @array 0 a 7", "ARSET @array 5000000000 far"],
  vadd: [
    'VADD @vectors VALUES 2 1 0 east SETATTR {"n":1}',
    "VADD @vectors VALUES 2 0 1 north",
  ],
  spexpireat: [
    "SADD @timed-set a b",
    `SPEXPIREAT @timed-set ${LATER_MS} MEMBERS 1 a`,
  ],
  xcfgset: [
    "XADD @producers IDMP producer first * f 1",
    "XCFGSET @producers IDMP-MAXSIZE 7",
    "XADD @producers IDMP producer second * f 2",
  ],
  bless: ["BLESS SET @text NO-EVICT"],
  "ts.add": ["TS.ADD @series 1000 1.5 LABELS room a", "TS.ADD @series 2000 -2"],
  "bf.add": ["BF.ADD @bloom a"],
  "cf.add": ["CF.ADD @cuckoo a"],
  "cms.incrby": ["CMS.INITBYDIM @counts 8 2", "CMS.INCRBY @counts a 3"],
  "topk.add": ["TOPK.RESERVE @top 2", "TOPK.ADD @top a a b"],
  "tdigest.add": ["TDIGEST.CREATE @digest", "TDIGEST.ADD @digest 1 2 7"],
  "ft.sugadd": ["FT.SUGADD @suggestions hello 2"],
  "ft.create": ["FT.CREATE @index PREFIX 1 @hash SCHEMA f NUMERIC g TEXT"],
};

/**
 * Commands that some release refuses or runs otherwise than another. The effect of
 * those on keys named `changed-…` depends on the release.
 */
const CHANGED = [
  "XADD @set-back 5-0 f 1",
  "XDEL @set-back 5-0",
  "XSETID @set-back 1-0",
  "XADD @set-back 2-0 f 2",
  "RPUSH @removed a b a",
  "LREM @removed -9223372036854775808 a",
  'JSON.SET @changed-json $ [{"n":"a"},{"n":"é"},{"n":"!"}]',
  'JSON.DEL @changed-json $[?(\0.n=~"^\\\\w$")]',
  "XGROUP CREATE @changed-stream group 0 MKSTREAM ENTRIESREAD 7",
];

/** Writes all that the release has, to keys whose names begin with `part`. */
export async function writeData(
  client: RespClient,
  part: string,
): Promise<void> {
  const run = (line: string) =>
    client.call(
      ...line.replaceAll("@", `${part}:`).replaceAll("\0", "@").split(" "),
    );
  const known = await client.call("COMMAND", "LIST") as string[];
  const later = Object.keys(LATER_TYPES).filter((name) => known.includes(name));
  for (const line of [...TYPES, ...later.flatMap((one) => LATER_TYPES[one])]) {
    await run(line);
  }
  for (const line of CHANGED) await run(line).catch(() => {});
  await client.call(
    ...["FUNCTION", "LOAD"],
    `#!lua name=${part}\nredis.register_function('${part}', function() return 7 end)`,
  );
  const transaction = ["MULTI", "SELECT 3", "SET @elsewhere 1", "SELECT 0"];
  for (const line of [...transaction, "EXEC"]) await run(line);
}

/** Fields of a reply that lists names and values. */
function pick(reply: PlainValue, ...names: string[]): PlainValue[] {
  const list = reply as PlainValue[];
  return names.map((name) => list[list.indexOf(name) + 1]);
}

async function streamOf(client: RespClient, key: string): Promise<unknown> {
  const info = await client.call("XINFO", "STREAM", key) as PlainValue[];
  const groups: unknown[] = [];
  for (const group of await client.call("XINFO", "GROUPS", key) as []) {
    const [name, last, read] = pick(
      ...[group, "name", "last-delivered-id", "entries-read"] as const,
    );
    const pending = await client.call("XPENDING", key, `${name}`);
    // The first release does not log how many entries a group has read.
    groups.push([name, last, pending, key.includes("changed") ? read : null]);
  }
  return [
    await client.call("XRANGE", key, "-", "+"),
    pick(info, "last-generated-id", "max-deleted-entry-id", "entries-added"),
    groups,
    // The additions that it remembers expire; the setting does not.
    ...key.endsWith("producers") ? pick(info, "idmp-maxsize") : [],
  ];
}

async function valueOf(client: RespClient, key: string): Promise<unknown> {
  const ask = (name: string, ...rest: Argument[]) =>
    client.call(name, key, ...rest);
  const sorted = async (name: string) => (await ask(name) as string[]).sort();
  switch (await ask("TYPE")) {
    case "string":
      return ask("GET");
    case "list":
      return ask("LRANGE", 0, -1);
    case "zset":
      return ask("ZRANGE", 0, -1, "WITHSCORES");
    case "set":
      return key.endsWith("timed-set")
        ? ask("SPEXPIRETIME", "MEMBERS", 2, "a", "b")
        : sorted("SMEMBERS");
    case "hash": {
      const fields = await sorted("HKEYS");
      const times = ask("HPEXPIRETIME", "FIELDS", fields.length, ...fields);
      return [fields, await times, await ask("HMGET", ...fields)];
    }
    case "stream":
      return streamOf(client, key);
    case "array":
      return ask("ARSCAN", 0, "18446744073709551614");
    case "vectorset":
      return ask("VSIM", "VALUES", 2, 1, 0, "WITHSCORES", "WITHATTRIBS");
    case "TSDB-TYPE":
      return ask("TS.RANGE", "-", "+");
    case "MBbloom--":
      return ask("BF.MEXISTS", "a", "b");
    case "MBbloomCF":
      return ask("CF.MEXISTS", "a", "b");
    case "CMSk-TYPE":
      return ask("CMS.QUERY", "a", "b");
    case "TopK-TYPE":
      return ask("TOPK.LIST", "WITHCOUNT");
    case "TDIS-TYPE":
      return ask("TDIGEST.QUANTILE", 0, 0.5, 1);
    case "trietype0":
      return ask("FT.SUGGET", "he");
    default:
      return ask("JSON.GET");
  }
}

/** All data of a server as texts, by database and key. */
export async function readData(
  server: TestServer,
  hasBlessed: boolean,
): Promise<Record<string, string>> {
  using client = await server.connect();
  const data: Record<string, string> = {};
  const put = (name: string, value: unknown) =>
    data[name] = JSON.stringify(
      value,
      (_, each) => typeof each === "bigint" ? `${each}` : each,
    ).replace(/x{100,}/g, ({ length }) => `x*${length}`);
  for (const db of [3, 0]) {
    await client.call("SELECT", db);
    for (const key of (await client.call("KEYS", "*") as string[]).sort()) {
      const expiry = await client.call("PEXPIRETIME", key);
      put(`${db} ${key}`, [expiry, await valueOf(client, key)]);
    }
  }
  for (const name of ["base", "log"]) {
    put(`function ${name}`, await client.call("FCALL", name, 0));
  }
  const known = await client.call("COMMAND", "LIST") as string[];
  const indexes = known.includes("ft.create")
    ? await client.call("FT._LIST") as string[]
    : [];
  for (const name of indexes) {
    await until(server, ["FT.INFO", name], /,indexing,0,/);
    put(`index ${name}`, await client.call("FT.SEARCH", name, "two @f:[1 1]"));
  }
  if (hasBlessed) {
    const [, keys] = await client.call("BLESS", "SCAN", 0, "NO-EVICT") as [
      string,
      string[],
    ];
    put("blessed", keys.sort());
  }
  return data;
}
