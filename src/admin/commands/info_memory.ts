/** INFO: memory. */

import { AIKV_VERSION } from "../../base/version.ts";
import type { Services } from "../../framework/services.ts";
import { humanBytes } from "../../framework/info_text.ts";
import { type MemoryOverhead, memoryOverhead } from "./memory_overhead.ts";
import { tierFields } from "./memory_tiers.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { Replication } from "../../replication/node/replication.ts";
import { Scripting } from "../../scripting/node/scripting.ts";

/** Name of the allocator, for `mem_allocator`. */
export const ALLOCATOR = `aikv-${AIKV_VERSION}`;

/** `# Memory` */
export function memoryLines(services: Services): string[] {
  const memory = memoryOverhead(services);
  const { stats, clock } = services;
  stats.noteMemoryPeak(memory.peak, clock.nowMs());
  return [
    ...useLines(
      memory,
      services.process.totalSystemMemoryBytes(),
      stats.memoryPeak.atMs,
    ),
    ...scriptLines(services),
    ...limitLines(services),
    ...tierFields(services).map(([name, value]) =>
      `aikv_${name.replaceAll(" ", "_")}:${value}`
    ),
    ...fragmentationLines(memory),
    `mem_not_counted_for_evict:${memory.uncounted}`,
    `mem_replication_backlog:${memory.backlog}`,
    `mem_total_replication_buffers:${memory.stream}`,
    ...fullSyncLines(services),
    `mem_clients_slaves:${memory.replicas}`,
    `mem_clients_normal:${memory.clients}`,
    "mem_clients_normal_shared:0",
    "mem_clients_normal_unshared:0",
    `mem_cluster_links:${services.cluster?.linkBytes ?? 0}`,
    `mem_aof_buffer:${services.get(Storage).appendOnly.figures.bufferedBytes}`,
    `mem_allocator:${ALLOCATOR}`,
    `mem_overhead_db_hashtable_rehashing:${memory.rehashing}`,
    `active_defrag_running:${stats.defrag.percent}`,
    `lazyfree_pending_objects:${services.core.x.retiredCount()}`,
    `lazyfreed_objects:${services.keyspace.stats.lazyFreedKeys}`,
  ];
}

/** Bytes that a replica buffers during a full sync, under Redis's name and Valkey's. */
function fullSyncLines(services: Services): string[] {
  const bytes = services.get(Replication).master?.held.bytes ?? 0;
  return [
    `mem_replica_full_sync_buffer:${bytes}`,
    `mem_replicas_repl_buffer:${bytes}`,
  ];
}

function useLines(
  memory: MemoryOverhead,
  systemBytes: number,
  peakAtMs: number,
): string[] {
  return [
    `used_memory:${memory.used}`,
    `used_memory_human:${humanBytes(memory.used)}`,
    `used_memory_rss:${memory.resident}`,
    `used_memory_rss_human:${humanBytes(memory.resident)}`,
    `used_memory_peak:${memory.peak}`,
    `used_memory_peak_human:${humanBytes(memory.peak)}`,
    `used_memory_peak_time:${Math.floor(peakAtMs / 1000)}`,
    `used_memory_peak_perc:${memory.peakPercent.toFixed(2)}%`,
    `used_memory_overhead:${memory.overhead}`,
    `used_memory_startup:${memory.startup}`,
    `used_memory_dataset:${memory.dataset}`,
    `used_memory_dataset_perc:${memory.datasetPercent.toFixed(2)}%`,
    `allocator_allocated:${memory.used}`,
    `allocator_active:${memory.active}`,
    `allocator_resident:${memory.reserved}`,
    "allocator_muzzy:0",
    `total_system_memory:${systemBytes}`,
    `total_system_memory_human:${humanBytes(systemBytes)}`,
  ];
}

/** Scripts and functions, and the interpreters they run in. */
function scriptLines(services: Services): string[] {
  const { figures } = services.get(Scripting);
  const { evalMachineBytes, functionMachineBytes } = figures;
  const { scriptBytes, libraryBytes } = figures;
  const machineBytes = evalMachineBytes + functionMachineBytes;
  const textBytes = scriptBytes + libraryBytes;
  return [
    `used_memory_lua:${evalMachineBytes}`,
    `used_memory_vm_eval:${evalMachineBytes}`,
    `used_memory_lua_human:${humanBytes(evalMachineBytes)}`,
    `used_memory_scripts_eval:${scriptBytes}`,
    `number_of_cached_scripts:${figures.scripts}`,
    `number_of_functions:${figures.functions}`,
    `number_of_libraries:${figures.libraries}`,
    `used_memory_vm_functions:${functionMachineBytes}`,
    `used_memory_vm_total:${machineBytes}`,
    `used_memory_vm_total_human:${humanBytes(machineBytes)}`,
    `used_memory_functions:${libraryBytes}`,
    `used_memory_scripts:${textBytes}`,
    `used_memory_scripts_human:${humanBytes(textBytes)}`,
  ];
}

function limitLines({ config, keyspace: { capacity } }: Services): string[] {
  const { maxmemory, maxmemoryPolicy } = config.values;
  const effective = capacity.effectiveLimit(maxmemory);
  return [
    `maxmemory:${maxmemory}`,
    `maxmemory_human:${humanBytes(maxmemory)}`,
    `maxmemory_policy:${maxmemoryPolicy}`,
    `aikv_maxmemory_effective:${effective}`,
    `aikv_maxmemory_effective_human:${humanBytes(effective)}`,
    `aikv_system_memory_limit:${capacity.systemBytes}`,
    `aikv_free_pages_bytes:${capacity.heapFreeBytes}`,
    `aikv_json_memory:${capacity.jsonBytes}`,
    `aikv_json_maxmemory:${capacity.jsonBytesMax}`,
  ];
}

function fragmentationLines(memory: MemoryOverhead): string[] {
  const { used, active, reserved, resident } = memory;
  const ratio = (part: number, whole: number) => (part / whole).toFixed(2);
  return [
    `allocator_frag_ratio:${ratio(active, used)}`,
    `allocator_frag_bytes:${active - used}`,
    `allocator_rss_ratio:${ratio(reserved, active)}`,
    `allocator_rss_bytes:${reserved - active}`,
    `rss_overhead_ratio:${ratio(resident, reserved)}`,
    `rss_overhead_bytes:${resident - reserved}`,
    `mem_fragmentation_ratio:${ratio(resident, used)}`,
    `mem_fragmentation_bytes:${resident - used}`,
  ];
}
