/** Whole databases. */

import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import {
  type CommandSpec,
  type HistoryEntry,
  integer,
  oneOf,
  OPTIONAL,
  token,
} from "../../framework/spec.ts";
import {
  allDatabases,
  databasesAt,
} from "../../framework/database_positions.ts";
import { everywhere } from "../../framework/forwarding_policy.ts";
import { FREE_BATCH } from "../../base/limits.ts";
import { runSlice } from "../../base/work.ts";
import type { Services } from "../../framework/services.ts";
import {
  type Ending,
  runInSlices,
  type SlicedWork,
} from "../../server/clients/sliced_command.ts";

/** A step of freeing may be as short as one small value, so the clock is read once in so many. */
const CLOCK_STEPS = 32;

const FLUSH_MODE = oneOf("flush-type", [
  token("async", "ASYNC", { since: "4.0.0" }),
  token("sync", "SYNC", { since: "6.2.0" }),
], OPTIONAL);
const RENAME_HISTORY: readonly HistoryEntry[] = [
  ["4.0.0", "Accepts `ASYNC`."],
  ["6.2.0", "Accepts `SYNC`."],
];

/** `FLUSHALL` */
export const flushall: CommandSpec = {
  name: "flushall",
  summary: "Empties every database.",
  since: "1.0.0",
  group: "server",
  complexity: "O(N) for N keys, which ASYNC frees in the background",
  arity: -1,
  flags: ["write"],
  acl: ["keyspace", "dangerous"],
  tips: ["request_policy:all_shards", "response_policy:all_succeeded"],
  history: RENAME_HISTORY,
  arguments: [FLUSH_MODE],
  traits: {
    scope: "cluster",
    databases: allDatabases,
    forwarding: everywhere("first"),
    usesAllKeys: true,
    usesAllDatabases: true,
    removes: "all keys",
  },
  handler: (call) => flush(call, true),
};

/** `FLUSHDB` */
export const flushdb: CommandSpec = {
  ...flushall,
  name: "flushdb",
  summary: "Empties the selected database.",
  traits: {
    scope: "cluster",
    forwarding: everywhere("first"),
    usesAllKeys: true,
    removes: "all keys",
  },
  handler: (call) => flush(call, false),
};

/** `SWAPDB` */
export const swapdb: CommandSpec = {
  name: "swapdb",
  summary: "Exchanges the contents of two databases.",
  since: "4.0.0",
  group: "server",
  complexity: "O(N) for N keys that clients watch or wait for",
  arity: 3,
  flags: ["write", "fast"],
  acl: ["keyspace", "dangerous"],
  arguments: [integer("index1"), integer("index2")],
  traits: {
    scope: "cluster",
    inStream: { role: "everything" },
    databases: databasesAt(1, 2),
    forwarding: everywhere("first"),
  },
  handler: swapdbHandler,
};

/** `DBSIZE` */
export const dbsize: CommandSpec = {
  name: "dbsize",
  summary: "Counts the selected database's keys.",
  since: "1.0.0",
  group: "server",
  complexity: "O(1)",
  arity: 1,
  flags: ["readonly", "fast"],
  acl: ["keyspace"],
  tips: ["request_policy:all_shards", "response_policy:agg_sum"],
  traits: {
    scope: "cluster",
    forwarding: everywhere("sum"),
    usesAllKeys: true,
  },
  handler: (call) => call.reply.integer(call.keyspace.shownSize(call.db)),
};

const INT32_MIN = -(2 ** 31);
const INT32_MAX = 2 ** 31 - 1;

/** Whether what is flushed is freed later; replies and returns undefined if the option is wrong. */
function isAsyncOrReply(call: Call): boolean | undefined {
  if (call.argc === 1) return call.services.config.values.lazyfreeLazyUserFlush;
  if (call.argc === 2 && call.argIs(1, "sync")) return false;
  if (call.argc === 2 && call.argIs(1, "async")) return true;
  return call.refuse(errors.SYNTAX);
}

/** Empties all databases, or the client's own. */
function flush(call: Call, isAll: boolean): void {
  const isAsync = isAsyncOrReply(call);
  if (isAsync === undefined) return;
  const { keyspace, services, x } = call;
  const [first, last] = isAll
    ? [0, keyspace.databases - 1]
    : [call.db, call.db];
  for (let db = first; db <= last; db++) services.watches.touchDatabase(db);
  services.tracking.flushed();
  services.hotKeys.flushed();
  const retiredBefore = x.retiredCount();
  for (let db = first; db <= last; db++) call.addDirty(keyspace.flush(db));
  services.events.emit("flushed", call, first);
  // As in Redis 7.4, a client's own flush counts as one in the background.
  const isCounted = call.canBlock && !call.isReplay;
  // In a cluster a failover could undo the flush before a late reply.
  const mayWait = isCounted && services.cluster === undefined;
  if (!isAsync && !mayWait) {
    keyspace.freeAllRetired(isCounted ? x.retiredCount() : retiredBefore);
  }
  // Replicas may have keys that are not here.
  call.forceEffect();
  if (!isAsync && mayWait) runInSlices(call, freeing(services));
  else call.reply.ok();
  if (isAll) services.events.emit("flushedAll");
}

/** Frees what was flushed. If a load begins, it leaves the rest to the cron. */
function freeing({ clock, keyspace, state }: Services): SlicedWork {
  const ok: Ending = ({ reply }) => reply.ok();
  const step = (): boolean => {
    let steps = 0;
    while (steps < CLOCK_STEPS && keyspace.freeRetired(FREE_BATCH)) steps++;
    return steps === CLOCK_STEPS;
  };
  return {
    slice: () => runSlice(clock, step) ? undefined : ok,
    resume: () => state.isLoading ? ok : undefined,
  };
}

function swapdbHandler(call: Call): void {
  const { keyspace, services, x } = call;
  if (services.cluster !== undefined) {
    // The databases of the other nodes would stay as they are.
    call.reply.error("ERR SWAPDB is not allowed in cluster mode");
    return;
  }
  const a = call.needIntegerIn(
    1,
    INT32_MIN,
    INT32_MAX,
    "ERR invalid first DB index",
  );
  if (a === undefined) return;
  const b = call.needIntegerIn(
    2,
    INT32_MIN,
    INT32_MAX,
    "ERR invalid second DB index",
  );
  if (b === undefined) return;
  const { databases } = keyspace;
  if (a < 0 || a >= databases || b < 0 || b >= databases) {
    call.reply.error(errors.DB_OUT_OF_RANGE);
    return;
  }
  if (a !== b) {
    services.watches.touchDatabase(a, b);
    services.watches.touchDatabase(b, a);
    keyspace.need(x.databaseSwap(a, b));
    services.events.emit("swapped");
  }
  call.addDirty(1);
  call.reply.ok();
}
