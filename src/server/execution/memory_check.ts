/** Memory before a command: evicting what `maxmemory` asks for, and the system's limit. */

import type { Clock } from "../../base/interfaces.ts";
import { humanBytes } from "../../framework/info_text.ts";
import type { Config } from "../../config/mod.ts";
import type { Effects } from "../../effects/mod.ts";
import {
  bytesOver,
  evict,
  type EvictionResult,
  isEvicting,
  type Keyspace,
} from "../../keyspace/mod.ts";
import type { Logs } from "../../monitoring/log/log.ts";

const LOG_INTERVAL_MS = 60_000;
/** The share of the limit that the cache of small JSON trees may take. */
const TREES_SHARE = 1 / 16;

/** Parts of the server that the check uses. */
export interface MemoryCheckParts {
  readonly keyspace: Keyspace;
  readonly config: Config;
  readonly clock: Clock;
  readonly log: Logs;
  readonly effects: Effects;
  readonly json: { writeBack(isShort: () => boolean): boolean };
  readonly pause: { readonly mode: string | undefined };
  readonly scripting: { readonly isBusy: boolean };
  readonly persistence: { readonly isLoading: boolean };
  /** Keys of a replica stay until its master removes them. */
  readonly followsMaster: boolean;
  /** Takes keys that leave memory; absent if they would be lost. */
  readonly engine:
    | { readonly throttle: { readonly isHolding: boolean } }
    | undefined;
  readonly isEvictionBehind: boolean;
  readonly stats: { readonly evictionExceededSinceMs: number | undefined };
  noteEviction(result: EvictionResult, startMs: number): void;
}

/** See the top of the file. */
export class MemoryCheck {
  /** Eviction could not make enough room before the command of the client. */
  isOutOfMemory = false;
  /** A write must wait: for a checkpoint to make room, or for the write throttle. */
  isStalled = false;
  readonly #parts: MemoryCheckParts;
  #loggedMs = -Infinity;

  constructor(parts: MemoryCheckParts) {
    this.#parts = parts;
  }

  /** Whether keys may leave memory now, if `maxmemory` asks for that. */
  get isAllowed(): boolean {
    const parts = this.#parts;
    const { maxmemory, replicaIgnoreMaxmemory } = parts.config.values;
    return maxmemory !== 0 && parts.pause.mode === undefined &&
      // A store loses no keys by that.
      !(parts.followsMaster && replicaIgnoreMaxmemory &&
        parts.engine === undefined);
  }

  /** Whether keys can be evicted at this moment, by the policy too. */
  get mayEvict(): boolean {
    const { config, engine, keyspace, persistence, scripting } = this.#parts;
    return this.isAllowed && isEvicting(keyspace, config.values) &&
      !scripting.isBusy && (engine !== undefined || !persistence.isLoading);
  }

  /** Whether `isExceeded` would do nothing and return false. */
  get isAmple(): boolean {
    if (this.isOutOfMemory || this.isStalled) return false;
    const { config, keyspace } = this.#parts;
    const { maxmemory } = config.values;
    const used = keyspace.core.x.memoryUsed() + keyspace.outsideBytes;
    if (used > keyspace.capacity.systemBytesMax) return false;
    return maxmemory === 0 || used <= maxmemory &&
        this.#isEvictionIdle(keyspace.capacity.checkedLimit(maxmemory));
  }

  /** Whether eviction has nothing to do or to report, with `used_memory` below `limit`. */
  #isEvictionIdle(limit: number): boolean {
    const { config, engine, isEvictionBehind, keyspace, stats } = this.#parts;
    return engine === undefined && !isEvictionBehind &&
      stats.evictionExceededSinceMs === undefined &&
      keyspace.core.x.jsonUnpackedBytes() <= limit * TREES_SHARE &&
      (!isEvicting(keyspace, config.values) ||
        keyspace.capacity.excessBytes <= 0);
  }

  /** Evicts what `maxmemory` asks for; true if that is not enough. */
  isExceeded(): boolean {
    const parts = this.#parts;
    const { keyspace, config, clock } = parts;
    // While a script goes on or data are loaded, keys stay.
    if (parts.scripting.isBusy || parts.persistence.isLoading) return false;
    this.isOutOfMemory = false;
    this.isStalled = false;
    if (!this.isAllowed) return this.isOutOfMemory = this.#isSystemFull();
    const startMs = clock.monotonicMs();
    this.#packSurplus();
    let result = evict(keyspace, config.values, () => clock.monotonicMs());
    if (result === "fail" && this.#packDocuments()) {
      result = evict(keyspace, config.values, () => clock.monotonicMs());
    }
    parts.noteEviction(result, startMs);
    // No part of the command's transaction.
    parts.effects.close();
    this.isStalled = result === "stalled" ||
      parts.engine?.throttle.isHolding === true;
    this.isOutOfMemory = result === "fail";
    return this.isOutOfMemory;
  }

  /** Whether a master without `maxmemory` has filled the machine. No key is evicted for that. */
  #isSystemFull(): boolean {
    const { clock, config, followsMaster, keyspace } = this.#parts;
    const { systemBytesMax } = keyspace.capacity;
    if (
      bytesOver(keyspace, systemBytesMax) === 0 ||
      config.values.maxmemory !== 0 || followsMaster
    ) return false;
    this.#packSurplus();
    this.#packDocuments();
    const settings = {
      maxmemory: systemBytesMax,
      maxmemoryPolicy: "noeviction",
      maxmemorySamples: 0,
      maxmemoryEvictionTenacity: config.values.maxmemoryEvictionTenacity,
      lazyfreeLazyEviction: false,
    };
    // This frees only what has been deleted.
    if (evict(keyspace, settings, () => clock.monotonicMs()) !== "fail") {
      return false;
    }
    this.#logSystemFull();
    return true;
  }

  #logSystemFull(): void {
    const { clock, keyspace: { capacity }, log } = this.#parts;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#loggedMs < LOG_INTERVAL_MS) return;
    this.#loggedMs = nowMs;
    log.server.warning(
      `Memory is full: data may use ${
        humanBytes(capacity.systemBytesMax)
      } of the ${
        humanBytes(capacity.systemBytes)
      } that this machine or container has. Rejecting writes; set maxmemory and an eviction policy to evict keys instead.`,
    );
  }

  /** A script can edit far more documents than the cache of trees holds. No key may be evicted for those. */
  #packSurplus(): void {
    const { config, keyspace: { capacity, core } } = this.#parts;
    const bytesMax = capacity.checkedLimit(config.values.maxmemory) *
      TREES_SHARE;
    while (core.x.jsonUnpackedBytes() > bytesMax && this.#packDocuments());
  }

  /** Edited JSON documents count several times their text until they are packed. */
  #packDocuments(): boolean {
    const { config, json, keyspace } = this.#parts;
    const maxmemory = keyspace.engine?.memoryMax ??
      keyspace.capacity.checkedLimit(config.values.maxmemory);
    return json.writeBack(() => bytesOver(keyspace, maxmemory) > 0);
  }
}
