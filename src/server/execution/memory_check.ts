/** Memory before a command: evicting what `maxmemory` asks for, and the system's limit. */

import { humanBytes } from "../../framework/info_text.ts";
import {
  bytesOver,
  evict,
  type EvictionResult,
  isEvicting,
} from "../../keyspace/mod.ts";
import type { Services } from "../../framework/services.ts";

const LOG_INTERVAL_MS = 60_000;

/** Makes room before commands, and remembers whether that has succeeded. */
export class MemoryCheck {
  /** Eviction could not make enough room before the command of the client. */
  isOutOfMemory = false;
  /** A write must wait: for a checkpoint to make room, or for the write throttle. */
  isStalled = false;
  readonly #services: Services;
  #loggedMs = -Infinity;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Whether keys may leave memory now, if `maxmemory` asks for that. */
  get isAllowed(): boolean {
    const services = this.#services;
    const { maxmemory, replicaIgnoreMaxmemory } = services.config.values;
    // A store loses no keys by that, and nothing is propagated.
    if (services.engine.evictsToDisk) return true;
    return maxmemory !== 0 && services.pause.mode === undefined &&
      !(services.state.followsMaster && replicaIgnoreMaxmemory);
  }

  /** Whether keys can be evicted at this moment, by the policy too. */
  get mayEvict(): boolean {
    const { config, engine, keyspace, state } = this.#services;
    return this.isAllowed && isEvicting(keyspace, config.values) &&
      !state.isScriptBusy && (engine.evictsToDisk || !state.isLoading);
  }

  /** Whether `isExceeded` would do nothing and return false. */
  get isAmple(): boolean {
    if (this.isOutOfMemory || this.isStalled) return false;
    const { config, keyspace } = this.#services;
    const { maxmemory } = config.values;
    const used = keyspace.core.x.memoryCounted() + keyspace.outsideBytes;
    if (used > keyspace.capacity.systemBytesMax) return false;
    return maxmemory === 0 || used <= maxmemory &&
        this.#isEvictionIdle;
  }

  /** Whether eviction has nothing to do or to report, with `used_memory` below its limit. */
  get #isEvictionIdle(): boolean {
    const { config, engine, keyspace, state, stats } = this.#services;
    return !engine.evictsToDisk && !state.isEvictionBehind &&
      stats.evictionExceededSinceMs === undefined &&
      (!isEvicting(keyspace, config.values) ||
        keyspace.capacity.excessBytes <= 0);
  }

  /** Evicts what `maxmemory` asks for; true if that is not enough. */
  isExceeded(): boolean {
    if (this.isAmple) return false;
    const services = this.#services;
    const { keyspace, config, clock } = services;
    // While a script goes on or data are loaded, keys stay.
    if (services.state.isScriptBusy || services.state.isLoading) return false;
    this.isOutOfMemory = false;
    this.isStalled = false;
    if (!this.isAllowed) return this.isOutOfMemory = this.#isSystemFull();
    const startMs = clock.monotonicMs();
    const result = evict(keyspace, config.values, () => clock.monotonicMs());
    this.noteEviction(result, startMs);
    // No part of the command's transaction.
    services.effects.close();
    this.isStalled = result === "stalled" ||
      services.engine.isThrottling;
    this.isOutOfMemory = result === "fail";
    return this.isOutOfMemory;
  }

  /** After evicting, which began at `startMs` of the monotonic clock. */
  noteEviction(result: EvictionResult, startMs: number): void {
    const { clock, latency, state, stats, turns } = this.#services;
    const nowMs = clock.monotonicMs();
    stats.noteExceeded(result !== "ok", nowMs);
    state.isEvictionBehind = result === "running";
    latency.note("eviction-cycle", nowMs - startMs, turns.nowMs);
  }

  /** Whether a master without `maxmemory` has filled the machine. No key is evicted for that. */
  #isSystemFull(): boolean {
    const { clock, config, keyspace, state } = this.#services;
    const { systemBytesMax } = keyspace.capacity;
    if (
      bytesOver(keyspace, systemBytesMax) === 0 ||
      config.values.maxmemory !== 0 || state.followsMaster
    ) return false;
    const settings = {
      maxmemory: systemBytesMax,
      maxmemoryPolicy: "noeviction",
      maxmemoryDbPolicy: new Map(),
      maxmemorySamples: 0,
      maxmemoryEvictionTenacity: config.values.maxmemoryEvictionTenacity,
      lazyfreeLazyEviction: false,
    };
    // This frees only what has been deleted or has expired.
    const result = evict(keyspace, settings, () => clock.monotonicMs());
    this.#services.effects.close();
    if (result !== "fail") return false;
    this.#logSystemFull();
    return true;
  }

  #logSystemFull(): void {
    const { clock, keyspace: { capacity }, log } = this.#services;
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
}
