/**
 * The types of the replies that ioredis and node-redis lack or get wrong, each with its
 * commands. npm/tests/reply_types.test.mjs checks all types against real replies.
 *
 * A type may use the names of replies.d.ts. `Options` stands for the arguments after those
 * that always come first, and `Args` for all arguments. A container's type applies to those of
 * its subcommands that have no other.
 */

const ZADD_FLAGS =
  'Leading<Options, "NX" | "XX" | "GT" | "LT" | "CH" | "INCR">';
const GEO_MATCHES =
  'When<Options, "WITHDIST" | "WITHHASH" | "WITHCOORD", GeoMatch[], string[]>';
const CURSOR_PAGE = "[page: AggregateReply, cursor: number]";

const KEYS_AND_STRINGS: Readonly<Record<string, string>> = {
  '"OK" | "NOKEY"': "migrate",
  "string | null": "digest",
  "string | Uint8Array | null": "dump",
  "string | Uint8Array": "function dump",
  "[cursor: string, keys: string[]]": "bless scan, clusterscan",
  "[local: number, replicas: number]": "waitaof",
  'When<Options, "STORE", number, When<Options, "GET", (string | null)[], string[]>>':
    "sort, sort_ro",
  'When<Options, "GET", string | null, When<Options, "NX" | "XX" | "IFEQ" | "IFNE" | "IFDEQ" | "IFDNE", "OK" | null, "OK">>':
    "set",
  'When<Options, "IDX", ["matches", LcsMatch[], "len", number], When<Options, "LEN", number, string>>':
    "lcs",
  "string": "substr",
  "number": "delifeq, msetnx, bitroarop, unlinkmatch",
  '"OK"': "restore-chunks, restore-asking, bitconvert, pfselftest",
  "string | number | number[]": "pfdebug",
};

const COLLECTIONS: Readonly<Record<string, string>> = {
  "string | null": "lmove, rpoplpush",
  "ByCount<Options, string[] | null, string | null>": "lpop, rpop",
  "ByCount<Options, string[], string | null>":
    "spop, srandmember, hrandfield, zrandmember, vrandmember",
  'When<Options, "COUNT", number[], number | null>': "lpos",
  "string[]": "hgetall",
  "number": "saddex",
  "number[]":
    "sexpire, sexpireat, sexpiretime, spersist, spexpire, spexpireat, spexpiretime, spttl, sttl, xackdel, xdelex",
  [`When<${ZADD_FLAGS}, "INCR", When<${ZADD_FLAGS}, "NX" | "XX" | "GT" | "LT", string | null, string>, number>`]:
    "zadd",
  "ByCount<Options, [rank: number, score: string], number> | null":
    "zrank, zrevrank",
  "[key: string, members: [member: string, score: string][]] | null":
    "zmpop, bzmpop",
  "[member: string, score: string][] | null": "zmove, bzmove, zmovemember",
  "(string | null)[]": "geohash",
  [`When<Options, "STORE" | "STOREDIST", number, ${GEO_MATCHES}>`]:
    "georadius, georadiusbymember",
  [GEO_MATCHES]: "georadius_ro, georadiusbymember_ro, geosearch",
  'When<Options, "WITHVALUES", [index: number, value: string][], number[]>':
    "argrep",
  'When<Options, "MATCH" | "USED", number, When<Options, "AND" | "OR" | "XOR", number | null, string | null>>':
    "arop",
  'When<Options, "WITHATTRIBS", (string | null)[], string[]>': "vsim",
};

const STREAMS: Readonly<Record<string, string>> = {
  '"OK"': "xidmprecord",
  "ByCount<Options, PendingEntry[], PendingSummary>": "xpending",
  'When<Options, "JUSTID", string[], StreamEntry[]>': "xclaim",
  '[cursor: string, claimed: When<Options, "JUSTID", string[], StreamEntry[]>, deleted: string[]]':
    "xautoclaim",
  '[key: string, entries: When<Before<Options, "STREAMS">, "CLAIM", ClaimedEntry | DeliveredEntry, DeliveredEntry>[]][] | null':
    "xreadgroup",
  "Properties<number | null>[]": "xinfo consumers, xinfo groups",
  "Properties<number | null | Reply[]>": "xinfo stream",
};

const JSON_DOCUMENTS: Readonly<Record<string, string>> = {
  "string | null": "json.get",
  "string": "json.numincrby, json.nummultby, json.numpowby",
  '"OK" | null': "json.merge",
  "ByPath<Args[1], (number | null)[], number>":
    "json.arrappend, json.arrindex, json.arrinsert, json.arrtrim, json.strappend",
  "ByPath<Args[1], (number | null)[], number | null>":
    "json.arrlen, json.objlen, json.strlen",
  "ByPath<Args[1], (string | null)[], string | null>": "json.arrpop",
  "ByPath<Args[1], (string[] | null)[], string[] | null>": "json.objkeys",
  'ByPath<Args[1], (number | null)[], "true" | "false">': "json.toggle",
  "ByPath<Args[1], string[], string> | null": "json.type",
  "ByPath<Args[1], JsonResp[] | null, JsonResp>": "json.resp",
  "(string | null)[]": "json.mget",
  "number | number[] | string[]": "json.debug",
};

const SKETCHES: Readonly<Record<string, string>> = {
  "(number | Error)[]": "bf.madd, bf.insert, cms.incrby",
  "string[]": "bf.debug",
  "string": "cf.debug",
  '"OK"': "cf.compact",
  "Properties<number | null>": "bf.info",
  "Properties": "cf.info, cms.info, topk.info, tdigest.info",
  "[iterator: number, chunk: string | Uint8Array]": "bf.scandump",
  "[iterator: number, chunk: string | Uint8Array | null]": "cf.scandump",
  "(string | null)[]": "topk.add",
  "(string | null | Error)[]": "topk.incrby",
  "ByCount<Options, Properties, string[]>": "topk.list",
};

const TIME_SERIES: Readonly<Record<string, string>> = {
  "Sample | []": "ts.get",
  "Sample[]": "ts.range, ts.revrange, ts.read",
  "[timestamp: number, values: string[]][]": "ts.nrange, ts.nrevrange",
  "Series<Sample | []>[]": "ts.mget",
  "Series<Sample[]>[]": "ts.mrange, ts.mrevrange",
  "Properties<number | null | Reply[]>": "ts.info",
  '"OK"': "ts.loadchunk",
  "string[]": "ts._labels",
  "string": "ts._shard",
};

const SEARCH: Readonly<Record<string, string>> = {
  "SearchReply": "ft.search",
  [`When<Options, "WITHCURSOR", ${CURSOR_PAGE}, AggregateReply>`]:
    "ft.aggregate",
  [CURSOR_PAGE]: "ft.cursor read",
  "Properties<number | Reply[]>": "ft.hybrid, ft.info",
  "[result: SearchReply | AggregateReply | Properties<number | Reply[]>, profile: Reply[]]":
    "ft.profile",
  '["TERM", term: string, suggestions: [score: string, suggestion: string][]][]':
    "ft.spellcheck",
  "Properties<string[]>": "ft.syndump",
  "[name: string, ...value: (string | null)[]][]":
    "ft.config get, ft.config help",
  "string[]": "ft._list",
  "string[][]": "ft._dump",
  "string": "ft._inspect, ft._shard, ft._spellcheck",
  "string[] | null": "ft.get",
  "(string[] | null)[]": "ft.mget",
  'When<Options, "WITHPAYLOADS", (string | null)[], string[]>': "ft.sugget",
  "number": "ft.del, ft.cursor gc",
  '"OK" | "NOADD"': "ft.add, ft.safeadd",
  '"OK"':
    "ft.drop, ft._aliasaddifnx, ft._aliasdelifx, ft._alterifnx, ft._createifnx, ft._dropifx, ft._dropindexifx",
};

const SERVER: Readonly<Record<string, string>> = {
  // What a script or a debugging aid returns can be anything.
  "Reply": "eval, eval_ro, evalsha, evalsha_ro, fcall, fcall_ro, debug",
  "Reply[] | null": "exec",
  '"OK"':
    "multi, client capa, client import-source, commandlog reset, slowlog reset, trimslots, module loadex, archive hold, archive release, archive report",
  '"RESET"': "reset",
  'ByCount<Options, string, "PONG">': "ping",
  "string":
    "bgsave, replicaof, slaveof, acl dryrun, client list, script show, archive file, lsm backup, lsm checkpoint, lsm compact, lsm scrub",
  "number": "commandlog len, slowlog len, lsm evict, archive receipt",
  '"OK" | number': "client kill",
  "[seconds: string, microseconds: string]": "time",
  "Properties<number | Reply[]>":
    "hello, client trackinginfo, memory stats, latency histogram, command docs",
  "Properties": "pubsub numsub, pubsub shardnumsub, lsm stats",
  "Properties<Reply[]> | null": "acl getuser",
  "Properties<null | Reply[]>[]": "function list",
  "Properties<null | Reply[]>": "function stats",
  "Properties<number | Reply[]>[]": "module list, cluster links",
  "Properties<number | Reply[]>[] | null": "hotkeys get",
  'When<Options, "RESET", "OK", Properties[]>': "acl log",
  "CommandInfo[]": "command",
  "(CommandInfo | null)[]": "command info",
  "[key: string, flags: string[]][]": "command getkeysandflags",
  "SlowlogEntry[]": "slowlog get, commandlog get",
  "[unixTime: number, milliseconds: number][]": "latency history",
  "[event: string, unixTime: number, latestMs: number, maxMs: number, ...more: number[]][]":
    "latency latest",
  "[role: string, ...details: (string | number | string[][])[]]": "role",
  "[id: string, offset: number, timeMs: number]": "archive begin",
  "[id: string, isDescendant: number, cluster: string, receipts: string[][]]":
    "archive lineage",
  "(string | number | Reply[])[]": "archive status",
  "(string | Uint8Array | number | Reply[])[] | string": "archive read",
  "[position: Reply[], files: string[][]] | null": "archive checkpoint",
  "[start: number, end: number, ...nodes: [host: string, port: number, id: string, more: Reply[]][]][]":
    "cluster slots",
  // A database is never a node of a cluster.
  "string | number | Reply[]": "cluster",
};

/** By names such as `get` and `client id`. */
export const OWN_REPLIES: ReadonlyMap<string, string> = new Map(
  [
    ...[KEYS_AND_STRINGS, COLLECTIONS, STREAMS, JSON_DOCUMENTS, SKETCHES],
    ...[TIME_SERIES, SEARCH, SERVER],
  ].flatMap((group) => Object.entries(group)).flatMap(([type, names]) =>
    names.split(", ").map((name): [string, string] => [name, type])
  ),
);
