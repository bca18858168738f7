/** INFO: memory. */

import { policyOf } from "../../keyspace/mod.ts";
import { AIKV_VERSION } from "../../base/version.ts";
import type { Services } from "../../framework/services.ts";
import {
  humanBytes,
  hundredths,
  type InfoOutput,
} from "../../framework/info_text.ts";
import { type MemoryOverhead, memoryOverhead } from "./memory_overhead.ts";
import { writeTiers } from "./memory_tiers.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { Replication } from "../../replication/node/replication.ts";
import { Scripting } from "../../scripting/node/scripting.ts";

/** Name of the allocator, for `mem_allocator`. */
export const ALLOCATOR = `aikv-${AIKV_VERSION}`;

/** `# Memory` */
export function writeMemory(
  out: InfoOutput,
  services: Services,
  db?: number,
): void {
  const memory = memoryOverhead(services);
  const { stats } = services;
  writeUse(out, memory, services);
  writeScripts(out, services);
  writeLimits(out, services, db);
  writeTiers(out, services);
  writeFragmentation(out, memory);
  out.field("mem_not_counted_for_evict", memory.uncounted);
  out.field("mem_replication_backlog", memory.backlog);
  out.field("mem_total_replication_buffers", memory.stream);
  // The buffer of a replica during a full sync, under Redis's name and Valkey's.
  const heldBytes = services.get(Replication).master?.held.bytes ?? 0;
  out.field("mem_replica_full_sync_buffer", heldBytes);
  out.field("mem_replicas_repl_buffer", heldBytes);
  out.field("mem_clients_slaves", memory.replicas);
  out.field("mem_clients_normal", memory.clients);
  out.field("mem_clients_normal_shared", 0);
  out.field("mem_clients_normal_unshared", 0);
  out.field("mem_cluster_links", services.cluster?.linkBytes ?? 0);
  out.field(
    "mem_aof_buffer",
    services.get(Storage).appendOnly.figures.bufferedBytes,
  );
  out.field("mem_allocator", ALLOCATOR);
  out.field("mem_overhead_db_hashtable_rehashing", memory.rehashing);
  out.field("active_defrag_running", stats.defrag.percent);
  out.field("lazyfree_pending_objects", services.core.x.retiredCount());
  out.field("lazyfreed_objects", services.keyspace.stats.lazyFreedKeys);
}

function writeUse(
  out: InfoOutput,
  memory: MemoryOverhead,
  { clock, process, stats }: Services,
): void {
  stats.noteMemoryPeak(memory.peak, clock.nowMs());
  const systemBytes = process.totalSystemMemoryBytes();
  out.field("used_memory", memory.used);
  out.field("used_memory_human", humanBytes(memory.used));
  out.field("used_memory_rss", memory.resident);
  out.field("used_memory_rss_human", humanBytes(memory.resident));
  out.field("used_memory_peak", memory.peak);
  out.field("used_memory_peak_human", humanBytes(memory.peak));
  out.field("used_memory_peak_time", Math.floor(stats.memoryPeak.atMs / 1000));
  out.field("used_memory_peak_perc", `${hundredths(memory.peakPercent)}%`);
  out.field("used_memory_overhead", memory.overhead);
  out.field("used_memory_startup", memory.startup);
  out.field("used_memory_dataset", memory.dataset);
  out.field(
    "used_memory_dataset_perc",
    `${hundredths(memory.datasetPercent)}%`,
  );
  out.field("allocator_allocated", memory.used);
  out.field("allocator_active", memory.active);
  out.field("allocator_resident", memory.reserved);
  out.field("allocator_muzzy", 0);
  out.field("total_system_memory", systemBytes);
  out.field("total_system_memory_human", humanBytes(systemBytes));
}

/** Scripts and functions, and the interpreters they run in. */
function writeScripts(out: InfoOutput, services: Services): void {
  const { figures } = services.get(Scripting);
  const { evalMachineBytes, functionMachineBytes } = figures;
  const { scriptBytes, libraryBytes } = figures;
  const machineBytes = evalMachineBytes + functionMachineBytes;
  const textBytes = scriptBytes + libraryBytes;
  out.field("used_memory_lua", evalMachineBytes);
  out.field("used_memory_vm_eval", evalMachineBytes);
  out.field("used_memory_lua_human", humanBytes(evalMachineBytes));
  out.field("used_memory_scripts_eval", scriptBytes);
  out.field("number_of_cached_scripts", figures.scripts);
  out.field("number_of_functions", figures.functions);
  out.field("number_of_libraries", figures.libraries);
  out.field("used_memory_vm_functions", functionMachineBytes);
  out.field("used_memory_vm_total", machineBytes);
  out.field("used_memory_vm_total_human", humanBytes(machineBytes));
  out.field("used_memory_functions", libraryBytes);
  out.field("used_memory_scripts", textBytes);
  out.field("used_memory_scripts_human", humanBytes(textBytes));
}

function writeLimits(
  out: InfoOutput,
  { config, keyspace: { capacity } }: Services,
  db: number | undefined,
): void {
  const { values } = config;
  const { maxmemory, maxmemoryPolicy, maxmemoryDbPolicy } = values;
  const effective = capacity.effectiveLimit(maxmemory);
  out.field("maxmemory", maxmemory);
  out.field("maxmemory_human", humanBytes(maxmemory));
  // Job queues read this field to learn whether their own keys can be evicted.
  out.field(
    "maxmemory_policy",
    db === undefined ? maxmemoryPolicy : policyOf(values, db),
  );
  if (maxmemoryDbPolicy.size > 0) {
    const own = [...maxmemoryDbPolicy].map(([at, name]) => `db${at}=${name}`);
    out.field(
      "aikv_maxmemory_policies",
      `default=${maxmemoryPolicy},${own.join()}`,
    );
  }
  out.field("aikv_maxmemory_effective", effective);
  out.field("aikv_maxmemory_effective_human", humanBytes(effective));
  out.field("aikv_system_memory_limit", capacity.systemBytes);
  out.field("aikv_free_pages_bytes", capacity.heapFreeBytes);
  out.field("aikv_json_maxmemory", capacity.jsonBytesMax);
}

function writeFragmentation(out: InfoOutput, memory: MemoryOverhead): void {
  const { used, active, reserved, resident } = memory;
  const ratio = (part: number, whole: number) => hundredths(part / whole);
  out.field("allocator_frag_ratio", ratio(active, used));
  out.field("allocator_frag_bytes", active - used);
  out.field("allocator_rss_ratio", ratio(reserved, active));
  out.field("allocator_rss_bytes", reserved - active);
  out.field("rss_overhead_ratio", ratio(resident, reserved));
  out.field("rss_overhead_bytes", resident - reserved);
  out.field("mem_fragmentation_ratio", ratio(resident, used));
  out.field("mem_fragmentation_bytes", resident - used);
}
