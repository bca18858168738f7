/**
 * Churn of every data type and of the server's tables. Each operation adds an item with a
 * name that was never used, and the oldest item is deleted or expires.
 */

import type { Command } from "../../load/resp.ts";
import type { Clients, Traffic } from "../../load/traffic.ts";
import { each } from "../commands/form.ts";
import { STEP_SECONDS, STEPS_PER_TURNOVER } from "./schedule.ts";

/** All items have numbers of nine digits, so their names do not grow. */
const FIRST_ITEM = 100_000_000;
const ITEMS_MAX = 800_000_000;
/** The live items of one small collection. */
const MEMBERS_PER_GROUP = 8;
const PIPELINE = 16;

/** An item with this TTL lives for one turnover. */
const TTL = (STEPS_PER_TURNOVER - 0.5) * STEP_SECONDS;
/** No run reaches this TTL. */
const MONTH = 2_592_000;
const VALUE = "<new>-<old>-<place>-".repeat(4);

/** One kind of churn. */
export interface Churn extends Partial<Clients> {
  readonly name: string;
  /** The items that are alive at once, at scale 1. */
  readonly live: number;
  /**
   * The operation. `<new>` numbers its item, `<previous>` the one before, and `<old>` the one
   * that it replaces. `<new>` and `<old>` share their `<place>`, and their `<group>` of items.
   */
  readonly send: string;
  /** The number of replies, if not every command has one. */
  readonly replies?: number;
  /** Is sent once, at the beginning. */
  readonly setUp?: readonly Command[];
  /** Is sent after each step, on a connection of its own. */
  readonly afterStep?: readonly Command[];
}

/** The commands that create a key of each type, which `KEY` stands for. */
const TYPES: Readonly<Record<string, string>> = {
  "string": `SET KEY ${VALUE}`,
  "hash": `HSET KEY id <new> data ${VALUE}`,
  "list": `RPUSH KEY <new> ${VALUE}`,
  "set": "SADD KEY a<new> b<new>",
  "zset": "ZADD KEY 1 a<new> 2 b<new>",
  "array": `ARSET KEY 5 ${VALUE}`,
  "stream": "XADD KEY 1 id <new>; XGROUP CREATE KEY g 0; " +
    "XREADGROUP GROUP g c STREAMS KEY >",
  "hyperloglog": "PFADD KEY <new>",
  "json": 'JSON.SET KEY $ {"id<new>":<new>,"items":[1,2,3]}',
  "bloom": "BF.INSERT KEY CAPACITY 100 ITEMS <new>",
  "cuckoo": "CF.INSERT KEY CAPACITY 100 ITEMS <new>",
  "count-min": "CMS.INITBYDIM KEY 20 2; CMS.INCRBY KEY <new> 1",
  "top-k": "TOPK.RESERVE KEY 3 8 2 0.9; TOPK.ADD KEY <new>",
  "t-digest": "TDIGEST.CREATE KEY COMPRESSION 10; TDIGEST.ADD KEY <new>",
  "time-series": "TS.ADD KEY 1 1 CHUNK_SIZE 128 LABELS id <new>",
  "vector-set": "VADD KEY VALUES 2 <new> <place> e<new>",
  "suggestions": "FT.SUGADD KEY w<new> 1",
};

/** Keys of a type: half are deleted, and half expire. */
function keysOf([type, create]: [string, string]): Churn {
  const [kept, timed] = [`${type}:<new>`, `${type}:timed:<new>`];
  return {
    name: `${type}-keys`,
    live: 16,
    send: `${create.replaceAll("KEY", kept)}; DEL ${type}:<old>; ` +
      `${create.replaceAll("KEY", timed)}; EXPIRE ${timed} ${TTL}`,
  };
}

const KEYS: readonly Churn[] = [
  ...Object.entries(TYPES).map(keysOf),
  {
    name: "label-queries",
    live: 8,
    send: "TS.QUERYINDEX id=<new>",
  },
  {
    name: "renewed-ttls",
    live: 128,
    send: `SET renewed:<place> ${VALUE} NX; EXPIRE renewed:<place> ${MONTH}`,
  },
  {
    name: "deleted-ttls",
    live: 128,
    send: `SET early:<new> ${VALUE} EX ${MONTH}; UNLINK early:<old>`,
  },
  {
    name: "renames",
    live: 32,
    send:
      `SET draft ${VALUE} EX ${MONTH}; RENAME draft named:<new>; DEL named:<old>`,
  },
  {
    name: "stores",
    live: 8,
    setUp: [`SADD source ${each("m:@", 500)}`],
    send: "SUNIONSTORE union source",
  },
  {
    name: "mass-expiry",
    live: 128,
    send: `SET brief:<new> ${VALUE} EX ${STEP_SECONDS / 2}`,
  },
  {
    name: "flushes",
    live: 128,
    handshake: ["SELECT 1"],
    send: `SET flushed:<new> ${VALUE} EX ${MONTH}`,
    afterStep: ["SELECT 1", "FLUSHDB ASYNC"],
  },
  {
    name: "unlinks",
    live: 192,
    send: `HSET unlinked <new> ${VALUE}`,
    afterStep: ["UNLINK unlinked"],
  },
];

/** The commands that replace a member of the collection `KEY`. */
const COLLECTIONS: Readonly<Record<string, string>> = {
  "hash": "HSET KEY <new> value-<new>; HDEL KEY <old>",
  "hash-ttl": `HSETEX KEY EX ${TTL} FIELDS 1 <new> value-<new>`,
  "hash-renewed": `HSETEX KEY EX ${MONTH} FIELDS 1 <place> value-<new>`,
  "list": "RPUSH KEY job-<new>; LREM KEY 1 job-<old>",
  "set": "SADD KEY member-<new>; SREM KEY member-<old>",
  "set-ttl": `SADDEX KEY EX ${TTL} MEMBERS 1 member-<new>`,
  "zset": "ZADD KEY <new> member-<new>; ZREMRANGEBYSCORE KEY 0 <old>",
  "array": "ARSET KEY <new> value-<new>; ARDEL KEY <old>",
  "stream": "XADD KEY MINID <old> <new> data value-<new>",
};

/** Members of many small collections, and of one large one. */
function membersOf([type, send]: [string, string]): Churn[] {
  return [
    ["small", 32, `${type}-small:<group>`] as const,
    ["large", 192, `${type}-large`] as const,
  ].map(([size, live, key]) => (
    { name: `${type}-${size}`, live, send: send.replaceAll("KEY", key) }
  ));
}

const MEMBERS: readonly Churn[] = [
  ...Object.entries(COLLECTIONS).flatMap(membersOf),
  {
    name: "stream-consumers",
    live: 32,
    setUp: ["XGROUP CREATE events readers $ MKSTREAM"],
    send: "XADD events <new> data value-<new>; " +
      "XREADGROUP GROUP readers c<new> STREAMS events >; " +
      "XACK events readers <old>; XDEL events <old>; " +
      "XGROUP DELCONSUMER events readers c<old>",
  },
  {
    name: "stream-groups",
    live: 8,
    setUp: ["XADD topic 1 data value"],
    send: "XGROUP CREATE topic g<new> 0; " +
      "XREADGROUP GROUP g<new> c STREAMS topic >; XGROUP DESTROY topic g<old>",
  },
];

const MODULES: readonly Churn[] = [
  {
    // Its paths fill their cache before the third round.
    name: "json-members",
    live: 256,
    setUp: ["JSON.SET object $ {}"],
    send: 'JSON.SET object $.m<new> {"id":<new>}; JSON.DEL object $.m<old>',
  },
  {
    name: "cuckoo-items",
    live: 32,
    setUp: ["CF.RESERVE seen 65536"],
    send: "CF.ADD seen <new>; CF.DEL seen <old>",
  },
  {
    name: "sketches",
    live: 64,
    setUp: ["TOPK.RESERVE top 10", "TDIGEST.CREATE digest"],
    send: "TOPK.ADD top <new>; TDIGEST.ADD digest <new>",
  },
  {
    name: "samples",
    live: 128,
    send: "TS.ADD samples <new> <old> CHUNK_SIZE 128 RETENTION 128",
  },
  {
    name: "vectors",
    live: 16,
    send: "VADD vectors VALUES 3 1 <place> <group> e<new>; VREM vectors e<old>",
  },
  {
    name: "suggestions",
    live: 32,
    send: "FT.SUGADD words w<new> 1; FT.SUGDEL words w<old>",
  },
  {
    name: "documents",
    live: 32,
    setUp: [
      "FT.CREATE documents PREFIX 1 doc: SCHEMA text TEXT tag TAG id NUMERIC " +
      "vector VECTOR HNSW 6 TYPE FLOAT32 DIM 3 DISTANCE_METRIC L2",
    ],
    // Any twelve letters and digits are three floats.
    send: "HSET doc:<new> text common,w<new> tag t<new> id <new> " +
      "vector AAA<new>; DEL doc:<old>",
  },
  {
    name: "expiring-documents",
    live: 16,
    setUp: ["FT.CREATE notes ON JSON PREFIX 1 note: SCHEMA $.text AS t TEXT"],
    send: 'JSON.SET note:<new> $ {"text":"common,w<new>"}; ' +
      `EXPIRE note:<new> ${TTL}; FT.SEARCH notes common|w<new> LIMIT 0 1`,
  },
  {
    name: "indexes",
    live: 8,
    send: "FT.CREATE i<new> PREFIX 1 none: SCHEMA t TEXT; FT.DROPINDEX i<new>",
  },
];

const LIBRARY = "#!lua\tname=l<new>\n" +
  "redis.register_function('f<new>',function()return(<new>)end)";

const CLIENTS: readonly Churn[] = [
  {
    name: "tracking",
    live: 128,
    setUp: ["CONFIG SET tracking-table-max-keys 500"],
    handshake: ["CLIENT TRACKING ON"],
    send: "GET tracked:<new>; GET tracked:hot; SET tracked:hot <new>",
  },
  {
    name: "tracking-prefixes",
    live: 32,
    send: "CLIENT TRACKING ON BCAST PREFIX p<new>; CLIENT TRACKING OFF",
  },
  ...["", "P", "S"].map((kind): Churn => ({
    name: `${kind.toLowerCase()}subscriptions`,
    live: 64,
    send: `${kind}SUBSCRIBE room:<new>; ${kind}UNSUBSCRIBE room:<old>`,
  })),
  {
    name: "watches",
    live: 64,
    send: "WATCH watched:<new>; MULTI; GET watched:<new>; EXEC",
  },
  {
    // It fills the cache of 500 before the third round. A second run compiles a script.
    name: "scripts",
    live: 128,
    send: "EVAL return(<new>) 0; EVAL return(<new>) 0",
  },
  {
    name: "functions",
    live: 8,
    send: `FUNCTION LOAD ${LIBRARY}; FCALL f<new> 0; FUNCTION DELETE l<new>`,
  },
  {
    name: "users",
    live: 8,
    send: "ACL SETUSER u<new> on >secret ~k<new> +get; ACL DELUSER u<old>",
  },
  {
    // Each connection closes while it watches a key and is blocked.
    name: "connections",
    live: 8,
    transport: "connection per request",
    pipeline: 1,
    send: "CLIENT SETNAME c<new>; WATCH left:<new>; BLPOP left:<new> 0",
    replies: 2,
  },
  {
    // Most clients are served by the next, and the others time out.
    name: "blocked-clients",
    live: 16,
    connections: 4,
    pipeline: 1,
    send: "RPUSH reply:<previous> done; EXPIRE reply:<previous> 1; " +
      "BLPOP reply:<new> 0.002",
  },
];

/** The kinds of churn that share a server. */
export const CHURN_GROUPS: Readonly<Record<string, readonly Churn[]>> = {
  keys: KEYS,
  members: MEMBERS,
  modules: MODULES,
  clients: CLIENTS,
};

/** A kind of churn at one scale. */
export interface ChurnLoad {
  /** Its variables count the operations, over all steps. */
  readonly traffic: Required<Pick<Traffic, "variables" | "operations">>;
  readonly clients: Clients;
  readonly operationsPerStep: number;
}

/** The load of a kind of churn, with at least `live` items. */
export function loadOf(churn: Churn, live: number): ChurnLoad {
  const { send, replies, handshake, transport } = churn;
  const { connections = 1, pipeline = PIPELINE } = churn;
  const groups = Math.ceil(live / MEMBERS_PER_GROUP);
  const items = groups * MEMBERS_PER_GROUP;
  const from = (first: number) => ({ first, count: ITEMS_MAX, repeats: 1 });
  const variables = {
    new: from(FIRST_ITEM + items),
    previous: from(FIRST_ITEM + items - 1),
    old: from(FIRST_ITEM),
    place: { count: items, repeats: 1 },
    group: { count: groups, repeats: 1 },
  };
  return {
    traffic: { variables, operations: [{ send, replies, mayMiss: true }] },
    clients: { connections, pipeline, handshake, transport },
    operationsPerStep: items / STEPS_PER_TURNOVER,
  };
}
