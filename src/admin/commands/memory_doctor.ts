/** MEMORY DOCTOR: what is unusual in the use of memory, and what may help. */

import { humanBytes } from "../../framework/info_text.ts";
import { type MemoryOverhead, memoryOverhead } from "./memory_overhead.ts";
import { compressionSavedBytes, tierKeys } from "./memory_tiers.ts";
import type { Services } from "../../framework/services.ts";
import { limitWarning } from "../../server/configuration.ts";
import { Replication } from "../../replication/node/replication.ts";

/** Below this, shares say nothing. */
const TOO_LITTLE_BYTES = 5 << 20;
/** Differences below this are not worth a word. */
const NOTABLE_BYTES = 10 << 20;
/** Less than this share of a limit left is worth a word. */
const LOW_SHARE = 0.15;
/** The same for the heap's free pages while demotion keeps them near that share. */
const DEMOTING_LOW_SHARE = 0.05;
const CLIENT_BYTES = 200 << 10;
const REPLICA_BYTES = 10 << 20;

/** The report, as a text of lines. */
export function memoryReport(services: Services): string {
  return findingsText(services) + tiersText(services) +
    compressionText(services);
}

/** The estimate is rounded to tenths, so that it says nothing of single values. */
function compressionText(services: Services): string {
  const { config: { values }, core: { x }, engine } = services;
  if (values.maxmemoryCompression && engine.evictsToDisk) {
    return "maxmemory-compression has no effect with the LSM engine.\n";
  }
  const savedBytes = compressionSavedBytes(services);
  if (savedBytes > 0) return `Compression saves ${humanBytes(savedBytes)}.\n`;
  if (
    values.maxmemoryCompression || engine.evictsToDisk ||
    x.memoryUsed() < TOO_LITTLE_BYTES
  ) return "";
  const percent = 10 * Math.round(10 * x.tierEstimateSaving());
  return percent === 0
    ? ""
    : `A sample of the keys compresses by about ${percent}%. With 'maxmemory-compression yes', more of them fit in the same memory.\n`;
}

function tiersText(services: Services): string {
  const { x } = services.core;
  const { first, second } = tierKeys(services);
  if (second === 0) return "";
  return `The first tier holds ${first} keys in ${
    humanBytes(x.heapBytes())
  }, and the second tier ${second} keys in ${
    humanBytes(x.tieredBytes())
  } of at most ${humanBytes(x.tierSecondMax())}.\n`;
}

function findingsText(services: Services): string {
  const memory = memoryOverhead(services);
  const limits = limitFindings(services);
  if (memory.used < TOO_LITTLE_BYTES && limits.length === 0) {
    return `This instance uses too little memory (${
      humanBytes(memory.used)
    }) for a meaningful analysis.\n`;
  }
  const replicas = services.get(Replication).replicas.length;
  const findings = [
    ...limits,
    ...findingsOf(
      memory,
      services.clients.count - replicas,
      services.memoryRelease.canReleasePages,
    ),
  ];
  if (findings.length === 0) {
    return "No memory problem was found in this instance.\n";
  }
  return `Memory issues found in this instance:\n\n${
    findings.map((finding) => ` * ${finding}\n\n`).join("")
  }`;
}

/** Limits that apply before `maxmemory` does. */
function limitFindings(services: Services): string[] {
  const { config, core: { x }, keyspace: { capacity } } = services;
  const { heapBytesMax, heapFreeBytes } = capacity;
  const findings: string[] = [];
  const warning = limitWarning(config.values, capacity);
  if (warning !== undefined) findings.push(`Limit: ${warning}`);
  const { systemBytes, systemBytesMax } = capacity;
  if (
    config.values.maxmemory === 0 &&
    x.memoryUsed() > systemBytesMax * (1 - LOW_SHARE)
  ) {
    findings.push(
      `Capacity: data use ${humanBytes(x.memoryUsed())}, and may use ${
        humanBytes(systemBytesMax)
      } of the ${
        humanBytes(systemBytes)
      } that this machine or container has. At that limit, writes are rejected. Set maxmemory and an eviction policy to evict keys instead.`,
    );
  }
  const canDemote = x.tieredBytes() < x.tierSecondMax();
  const lowShare = canDemote ? DEMOTING_LOW_SHARE : LOW_SHARE;
  if (heapFreeBytes < heapBytesMax * lowShare) {
    findings.push(
      `Heap: only ${humanBytes(heapFreeBytes)} of ${
        humanBytes(heapBytesMax)
      } is left in free pages. When they run out, writes that fit no free slot are rejected, or evict keys if maxmemory and an eviction policy are set. Use more memory, a cluster or 'storage-engine lsm' to store more, or 'activedefrag yes' to remove fragmentation.`,
    );
  }
  return findings;
}

function findingsOf(
  memory: MemoryOverhead,
  clients: number,
  canReleasePages: boolean,
): string[] {
  const { used, peak, active, reserved, resident } = memory;
  const findings: string[] = [];
  if (peak > used * 1.5) {
    findings.push(
      `Peak: the instance used ${humanBytes(peak)} at its peak and uses ${
        humanBytes(used)
      } now. ${
        canReleasePages
          ? "Pages that are entirely free are returned to the operating system after 10 seconds."
          : "The process keeps freed memory and reuses it for new data; only a restart returns it to the operating system."
      }`,
    );
  }
  if (active > used * 1.1 && active - used > NOTABLE_BYTES) {
    findings.push(
      `Fragmentation: ${
        humanBytes(active - used)
      } is unused within allocated pages. This is normal after many keys were deleted or resized, and the space is reused for data of the same size classes. With 'activedefrag yes' the server frees such pages. See MEMORY MALLOC-STATS for details.`,
    );
  }
  if (reserved > active * 1.1 && reserved - active > NOTABLE_BYTES) {
    findings.push(
      `Free pages: ${
        humanBytes(reserved - active)
      } is available for data of any size, ${
        canReleasePages
          ? "and is returned to the operating system within 10 seconds, or at once by MEMORY PURGE."
          : "but is not returned to the operating system. That needs Deno on Linux with glibc, and the FFI permission."
      }`,
    );
  }
  if (resident > reserved * 1.1 && resident - reserved > NOTABLE_BYTES) {
    findings.push(
      `Runtime: ${
        humanBytes(resident - reserved)
      } of the process's memory is overhead: code, the JavaScript heap, the slow log and other logs, and client read buffers. The runtime alone needs tens of megabytes.`,
    );
  }
  if (clients > 0 && memory.clients / clients > CLIENT_BYTES) {
    findings.push(
      `Clients: buffers use ${
        humanBytes(Math.floor(memory.clients / clients))
      } per client on average. Some clients read their replies too slowly, or send very large commands or pipelines. Check tot-mem in CLIENT LIST to find them.`,
    );
  }
  if (memory.replicas > REPLICA_BYTES) {
    findings.push(
      `Replicas: ${
        humanBytes(memory.replicas)
      } is buffered for slow or unreachable replicas. Check their lag in INFO REPLICATION and their output buffers (omem) in CLIENT LIST TYPE replica.`,
    );
  }
  return findings;
}
