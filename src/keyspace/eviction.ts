/** `maxmemory`: evicting keys until the data fits, within a time budget. */

import { FREE_BATCH } from "../base/limits.ts";
import type { Core } from "../core/mod.ts";
import {
  evictionKind,
  hasEvictingPolicy,
  isVolatileOnly,
  type PolicySettings,
} from "./eviction_policies.ts";
import type { ColdSlots } from "./slots.ts";

/** The options of the configuration that `evict` follows. */
export interface EvictionSettings extends PolicySettings {
  readonly maxmemory: number;
  readonly maxmemorySamples: number;
  readonly maxmemoryEvictionTenacity: number;
  readonly lazyfreeLazyEviction: boolean;
}

/** Whether a command that needs memory may run; `stalled`: as soon as a checkpoint is made. */
export type EvictionResult = "ok" | "running" | "fail" | "stalled";

/** Where keys go that are evicted, unless they are lost. */
export interface StorageEngine extends ColdSlots {
  /** Bytes that data may take in memory: what the engine leaves of `maxmemory`. */
  readonly memoryMax: number;
  /** Takes keys out of memory until the data fits in `memoryMax`, or the time is up. */
  evict(
    settings: EvictionSettings,
    isTimeUp: () => boolean,
    memoryMax: number,
  ): EvictionResult;
}

/** The key space, as eviction uses it. */
interface EvictedKeyspace {
  readonly core: Core;
  readonly engine: StorageEngine | undefined;
  readonly capacity: {
    readonly excessBytes: number;
    readonly systemBytesMax: number;
  };
  /** Memory outside the core that counts for `maxmemory`. */
  readonly outsideBytes: number;
  /** Frees a batch of lazily deleted values; true if there are more. */
  freeRetired(limit: number): boolean;
  readonly isExpiryPaused: boolean;
  expireAllDue(isTimeUp: () => boolean): boolean;
  evictEntry(db: number, entry: number, lazy: boolean): void;
}

/**
 * Time one round may take, microseconds: the tenacity's curve in Redis's
 * evict.c (evictionTimeLimitUs): 0 to 500 µs up to 10, then growing by 15 % a
 * step, without limit at 100.
 */
function limitMicroseconds(tenacity: number): number {
  if (tenacity <= 10) return 50 * tenacity;
  if (tenacity < 100) return 500 * 1.15 ** (tenacity - 10);
  return Infinity;
}

/** Bytes above `maxmemory`, 0 if the data fits. Temporary memory does not count. */
export function bytesOver(
  keyspace: EvictedKeyspace,
  maxmemory: number,
): number {
  if (maxmemory === 0) return 0;
  const used = keyspace.core.x.memoryCounted() + keyspace.outsideBytes;
  return Math.max(0, used - maxmemory);
}

/** So much more is evicted, so that the next writes run in the fast lane, if it is at most one part in so many. */
const MARGIN_BYTES = 16384;
const MARGIN_PARTS = 1024;

/**
 * Evicts until the data fits `maxmemory` and the heaps. `running` means that the
 * time was up: the rest is done by the caller's cron, and commands may run
 * meanwhile. Only `maxmemory` and the system's memory make it fail; the heaps refuse
 * writes themselves.
 */
export function evict(
  keyspace: EvictedKeyspace,
  settings: EvictionSettings,
  monotonicMs: () => number,
): EvictionResult {
  const maxmemory = keyspace.engine?.memoryMax ??
    Math.min(settings.maxmemory, keyspace.capacity.systemBytesMax);
  const overBytes = bytesOver(keyspace, maxmemory);
  const excessBytes = isEvicting(keyspace, settings)
    ? keyspace.capacity.excessBytes
    : 0;
  const bytes = Math.max(overBytes, excessBytes);
  if (bytes <= 0) return "ok";
  const hasMargin = overBytes > 0 && maxmemory >= MARGIN_BYTES * MARGIN_PARTS;
  const wanted = hasMargin ? bytes + MARGIN_BYTES : bytes;
  const { result } = evictBytes(keyspace, settings, wanted, monotonicMs);
  if (result !== "fail") return result;
  return bytesOver(keyspace, maxmemory) === 0 || isTolerable(keyspace, settings)
    ? "ok"
    : "fail";
}

/** Whether keys leave memory when it is full. */
export function isEvicting(
  keyspace: EvictedKeyspace,
  settings: EvictionSettings,
): boolean {
  return keyspace.engine !== undefined || hasEvictingPolicy(settings);
}

/**
 * Frees so many bytes; deleted values and expired keys go, and cold keys are compressed,
 * before any live key is evicted. Without a clock it takes as long as that needs. With
 * `firstTierOnly`, no key of the second tier is evicted.
 */
export function evictBytes(
  keyspace: EvictedKeyspace,
  settings: EvictionSettings,
  bytes: number,
  monotonicMs: () => number = () => 0,
  firstTierOnly: boolean = false,
): { readonly result: EvictionResult; readonly leftBytes: number } {
  const { x } = keyspace.core;
  const target = x.memoryCounted() - bytes;
  const end = monotonicMs() +
    limitMicroseconds(settings.maxmemoryEvictionTenacity) / 1000;
  const isTimeUp = (): boolean => monotonicMs() > end;
  const result = evictTo(keyspace, settings, target, isTimeUp, firstTierOnly);
  return { result, leftBytes: x.memoryCounted() - target };
}

/** Frees deleted values; undefined if that is not enough. */
function freeRetiredTo(
  keyspace: EvictedKeyspace,
  targetBytes: number,
  isTimeUp: () => boolean,
): EvictionResult | undefined {
  const { x } = keyspace.core;
  while (x.retiredCount() > 0) {
    const hasMore = keyspace.freeRetired(FREE_BATCH);
    if (x.memoryCounted() <= targetBytes) return "ok";
    // A snapshot may still need the rest.
    if (!hasMore) break;
    if (isTimeUp()) return "running";
  }
  return undefined;
}

/** Frees deleted values and expired keys; undefined if that is not enough. */
function freeGarbageTo(
  keyspace: EvictedKeyspace,
  targetBytes: number,
  isTimeUp: () => boolean,
): EvictionResult | undefined {
  const { x } = keyspace.core;
  const isEnough = (): boolean => x.memoryCounted() <= targetBytes;
  // An expired collection gives its memory back only when it is freed.
  const mustStop = (): boolean =>
    isEnough() || x.retiredCount() > retiredCount || isTimeUp();
  let retiredCount: number;
  let mayExpire = !keyspace.isExpiryPaused && x.undoIsOpen() === 0;
  for (;;) {
    const result = freeRetiredTo(keyspace, targetBytes, isTimeUp);
    if (result !== undefined || !mayExpire) return result;
    retiredCount = x.retiredCount();
    mayExpire = keyspace.expireAllDue(mustStop);
    if (isEnough()) return "ok";
    if (mayExpire && isTimeUp()) return "running";
  }
}

function evictTo(
  keyspace: EvictedKeyspace,
  settings: EvictionSettings,
  targetBytes: number,
  isTimeUp: () => boolean,
  firstTierOnly: boolean,
): EvictionResult {
  const result = freeGarbageTo(keyspace, targetBytes, isTimeUp);
  if (result !== undefined) return result;
  if (keyspace.engine !== undefined) {
    return keyspace.engine.evict(settings, isTimeUp, targetBytes);
  }
  const { x } = keyspace.core;
  while (x.tierCompress(targetBytes) !== 0) {
    if (x.memoryCounted() <= targetBytes) return "ok";
    if (isTimeUp()) return "running";
  }
  if (!isEvicting(keyspace, settings)) return "fail";
  return evictKeys(keyspace, settings, targetBytes, isTimeUp, firstTierOnly);
}

/** Share of `maxmemory` up to which data may grow that blessed keys keep from being evicted. */
const BLESSED_SHARE_MAX = 1.25;

/** Whether nothing could be evicted because of blessed keys, and the data is not far too large. */
function isTolerable(
  keyspace: EvictedKeyspace,
  settings: EvictionSettings,
): boolean {
  return keyspace.engine === undefined && hasEvictingPolicy(settings) &&
    keyspace.core.x.evictMetBlessed() !== 0 &&
    bytesOver(
      keyspace,
      Math.min(
        settings.maxmemory * BLESSED_SHARE_MAX,
        keyspace.capacity.systemBytesMax,
      ),
    ) === 0;
}

function evictKeys(
  keyspace: EvictedKeyspace,
  settings: EvictionSettings,
  targetBytes: number,
  isTimeUp: () => boolean,
  firstTierOnly: boolean,
): EvictionResult {
  const x = keyspace.core.x;
  const policy = settings.maxmemoryPolicy;
  const how = evictionKind(policy);
  const volatileOnly = isVolatileOnly(policy) ? 1 : 0;
  for (let evicted = 1;; evicted++) {
    const entry = x.evictPick(
      how,
      volatileOnly,
      settings.maxmemorySamples,
      firstTierOnly,
    );
    if (entry === 0) return "fail";
    keyspace.evictEntry(x.evictDb(), entry, settings.lazyfreeLazyEviction);
    if (x.memoryCounted() <= targetBytes) return "ok";
    // A large collection gives its memory back only now.
    const result = freeRetiredTo(keyspace, targetBytes, isTimeUp);
    if (result !== undefined) return result;
    if ((evicted & 15) === 0 && isTimeUp()) return "running";
  }
}
