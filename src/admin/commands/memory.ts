/** Memory use, of the server and of a key. */

import { EXPIRY_NODE_BYTES } from "../../core/mod.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { helpSpec } from "../../framework/help.ts";
import { type CommandSpec, integer, key, keyAt } from "../../framework/spec.ts";
import { allocatorReport } from "./memory_allocator.ts";
import { memoryReport } from "./memory_doctor.ts";
import { type MemoryOverhead, memoryOverhead } from "./memory_overhead.ts";
import { writeTiers } from "./memory_tiers.ts";
import type { Services } from "../../framework/services.ts";
import { Scripting } from "../../scripting/node/scripting.ts";
import { Storage } from "../../persistence/node/storage.ts";

/** The facts of a subcommand to which each shard has its own answer. */
const REPORT = {
  since: "4.0.0",
  group: "server",
  arity: 2,
  flags: [],
  tips: [
    "nondeterministic_output",
    "request_policy:all_shards",
    "response_policy:special",
  ],
} satisfies Partial<CommandSpec>;

const memoryDoctor: CommandSpec = {
  ...REPORT,
  name: "doctor",
  summary: "Explains unusual memory use and suggests remedies.",
  complexity: "O(1)",
  handler: ({ reply, services }) => reply.verbatim(memoryReport(services)),
};

const memoryMallocStats: CommandSpec = {
  ...REPORT,
  name: "malloc-stats",
  summary: "Describes the state of the slab allocator.",
  complexity: "O(N) for N heap pages",
  handler: ({ core, reply }) => reply.verbatim(allocatorReport(core)),
};

const memoryPurge: CommandSpec = {
  name: "purge",
  summary:
    "Finishes lazy freeing and releases free pages where the platform allows.",
  since: "4.0.0",
  group: "server",
  complexity: "O(N) for N values and pages freed",
  arity: 2,
  flags: [],
  tips: ["request_policy:all_shards", "response_policy:all_succeeded"],
  handler: memoryPurgeHandler,
};

const memoryStats: CommandSpec = {
  ...REPORT,
  name: "stats",
  summary: "Breaks memory use down by purpose.",
  complexity: "O(1)",
  handler: memoryStatsHandler,
};

const memoryUsage: CommandSpec = {
  name: "usage",
  summary: "Measures the bytes that a key occupies. SAMPLES has no effect.",
  since: "4.0.0",
  group: "server",
  complexity: "At most O(N) for N elements",
  arity: -3,
  flags: ["readonly"],
  keys: [keyAt(2, "RO")],
  arguments: [
    key("key"),
    integer("count", { token: "SAMPLES", optional: true }),
  ],
  handler: memoryUsageHandler,
};

/** `MEMORY` */
export const memory: CommandSpec = {
  name: "memory",
  summary: "Inspects and releases memory.",
  since: "4.0.0",
  group: "server",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node", inspectsKeys: true },
  subcommands: [
    memoryDoctor,
    helpSpec("4.0.0", "server"),
    memoryMallocStats,
    memoryPurge,
    memoryStats,
    memoryUsage,
  ],
};

/** Of a key's slot in its database's table: pointer and tag. */
const SLOT_BYTES = 5;

/** Entries freed between two looks at whether there are more. */
const PURGE_BATCH = 1024;

/** Frees what lazy freeing still holds, and releases all free pages. */
function memoryPurgeHandler(call: Call): void {
  const { x, keyspace } = call;
  const before = x.retiredCount();
  while (x.retiredFree(PURGE_BATCH) !== 0);
  keyspace.stats.lazyFreedKeys += before - x.retiredCount();
  call.services.memoryRelease.purge();
  call.reply.ok();
}

function memoryStatsHandler(call: Call): void {
  const memory = memoryOverhead(call.services);
  const fields = [...useFields(memory, call.services), ...ratioFields(memory)];
  writeTiers({
    field: (name, value) =>
      fields.push([name.replace("_", ".").replaceAll("_", "-"), Number(value)]),
  }, call.services);
  const { reply } = call;
  reply.map(fields.length + memory.databases.length);
  for (const [name, value, isDouble] of fields) {
    // After the caches of functions, Redis lists the databases.
    if (name === "overhead.db.hashtable.lut") databaseFields(call, memory);
    reply.text(name);
    if (isDouble === true) reply.double(value);
    else reply.integer(value);
  }
}

/** A name, its value, and whether that is a double. */
type StatsField = readonly [name: string, value: number, isDouble?: true];

function databaseFields({ reply }: Call, memory: MemoryOverhead): void {
  for (const { db, main, expires, blessed } of memory.databases) {
    reply.text(`db.${db}`);
    reply.map(3);
    reply.text("overhead.hashtable.main");
    reply.integer(main);
    reply.text("overhead.hashtable.expires");
    reply.integer(expires);
    reply.text("overhead.hashtable.blessed");
    reply.integer(blessed);
  }
}

function useFields(memory: MemoryOverhead, services: Services): StatsField[] {
  const { scriptBytes, libraryBytes } = services.get(Scripting).figures;
  return [
    ["peak.allocated", memory.peak],
    ["total.allocated", memory.used],
    ["startup.allocated", memory.startup],
    ["replication.backlog", memory.backlog],
    ["clients.slaves", memory.replicas],
    ["clients.normal", memory.clients],
    // Replies are copies: they share nothing with the data.
    ["clients.normal.shared", 0],
    ["clients.normal.unshared", 0],
    ["cluster.links", services.cluster?.linkBytes ?? 0],
    ["aof.buffer", services.get(Storage).appendOnly.figures.bufferedBytes],
    ["lua.caches", scriptBytes],
    ["functions.caches", libraryBytes],
    ["overhead.db.hashtable.lut", memory.tables],
    ["overhead.db.hashtable.rehashing", memory.rehashing],
    ["overhead.total", memory.overhead],
    ["db.dict.rehashing.count", memory.rehashingCount],
    ["keys.count", memory.keys],
    ["keys.bytes-per-key", memory.bytesPerKey],
    ["dataset.bytes", memory.dataset],
    ["dataset.percentage", memory.datasetPercent, true],
    ["peak.percentage", memory.peakPercent, true],
  ];
}

function ratioFields(memory: MemoryOverhead): StatsField[] {
  const { used, active, reserved, resident } = memory;
  return [
    ["allocator.allocated", used],
    ["allocator.active", active],
    ["allocator.resident", reserved],
    ["allocator.muzzy", 0],
    ["allocator-fragmentation.ratio", active / used, true],
    ["allocator-fragmentation.bytes", active - used],
    ["allocator-rss.ratio", reserved / active, true],
    ["allocator-rss.bytes", reserved - active],
    ["rss-overhead.ratio", resident / reserved, true],
    ["rss-overhead.bytes", resident - reserved],
    ["fragmentation", resident / used, true],
    ["fragmentation.bytes", resident - used],
  ];
}

/**
 * Bytes of the key's own blocks and its places in the tables, exactly. A key
 * past its time counts as long as it is there. Samples are checked and not
 * needed: nothing has to be estimated.
 */
function memoryUsageHandler(call: Call): void {
  for (let i = 3; i < call.argc; i += 2) {
    if (!call.argIs(i, "samples") || i + 1 >= call.argc) {
      return call.reply.error(errors.SYNTAX);
    }
    const samples = call.needInteger(i + 1);
    if (samples === undefined) return;
    if (samples < 0n) return call.reply.error(errors.SYNTAX);
  }
  const { x } = call;
  const entry = x.find(call.db, call.argPtr(2), call.argLength(2));
  if (entry === 0) return call.reply.null();
  const expires = x.expiryOf(entry) !== -1n;
  call.reply.integer(
    x.entryUsage(entry) + SLOT_BYTES +
      (expires ? EXPIRY_NODE_BYTES : 0),
  );
}
