/**
 * `maxmemory-clients`: when all clients together need more than that, those
 * that need most are closed. As in Redis, clients are kept in classes by the
 * power of two of what they need; the class of the largest goes first, in it
 * whoever has been there for longest. While no limit is set, nothing is counted.
 *
 * The memory of a client is looked at anew whenever it was read from, executed
 * for, or written to, and by the cron. The limit is enforced then, and before
 * each command, so that no key has to go for what clients hold.
 */

import {
  CLIENTS_MEMORY_BYTES_MIN,
  EVICTION_CLASS_LOG_MAX,
  EVICTION_CLASS_LOG_MIN,
} from "../../base/limits.ts";
import type { Client } from "../../framework/client.ts";
import { clientInfoLine } from "../../framework/client_info.ts";
import type { Services } from "../../framework/services.ts";

/** The class of a client by the bytes it needs; greater ones go first. */
function sizeClass(bytes: number): number {
  const log = 31 - Math.clz32(Math.min(bytes, 0xffffffff) >>> 0);
  const exponent = bytes > 0xffffffff ? EVICTION_CLASS_LOG_MAX : log + 1;
  return Math.min(
    EVICTION_CLASS_LOG_MAX,
    Math.max(EVICTION_CLASS_LOG_MIN, exponent),
  ) - EVICTION_CLASS_LOG_MIN;
}

const CLASSES = EVICTION_CLASS_LOG_MAX - EVICTION_CLASS_LOG_MIN + 1;

/** A client as it was last seen. */
interface Need {
  bytes: number;
  /** The class it can be evicted from; undefined if it is to be spared. */
  from: Set<Client> | undefined;
}

function isEvictable(client: Client): boolean {
  return !client.isNoEvict &&
    (client.type === "normal" || client.type === "pubsub");
}

/** Keeps the memory of clients below its limit. */
export class ClientEviction {
  readonly #services: Services;
  readonly #needs = new Map<Client, Need>();
  /** Clients that may be evicted, by size, the longest there first. */
  readonly #classes = Array.from({ length: CLASSES }, () => new Set<Client>());
  #total = 0;
  #limit = 0;
  /** Everyone who may be closed has been; said so once. */
  #isHelpless = false;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Whether there is a limit. */
  get isOn(): boolean {
    return this.#limit > 0;
  }

  /** The limit, or 0. */
  get limitBytes(): number {
    return this.#limit;
  }

  /** Follows `maxmemory-clients` and `maxmemory`. */
  configure(): void {
    const { maxmemoryClients, maxmemory } = this.#services.config.values;
    let limit = maxmemoryClients;
    // A percentage of no maxmemory limits nothing.
    if (limit < 0) limit = Math.floor(maxmemory * -limit / 100);
    this.#limit = limit === 0 ? 0 : Math.max(limit, CLIENTS_MEMORY_BYTES_MIN);
    this.#needs.clear();
    for (const clients of this.#classes) clients.clear();
    this.#total = 0;
    this.noteAll();
  }

  /** Looks anew at what a client needs. */
  note(client: Client): void {
    if (this.#limit === 0 || client.isClosed) return;
    const bytes = client.port.memoryBytes();
    let need = this.#needs.get(client);
    if (need === undefined) {
      need = { bytes: 0, from: undefined };
      this.#needs.set(client, need);
    }
    this.#total += bytes - need.bytes;
    need.bytes = bytes;
    const from = isEvictable(client)
      ? this.#classes[sizeClass(bytes)]
      : undefined;
    if (from === need.from) return;
    need.from?.delete(client);
    from?.add(client);
    need.from = from;
  }

  /** Looks anew at all clients. */
  noteAll(): void {
    if (this.#limit === 0) return;
    for (const client of this.#services.clients.all()) this.note(client);
  }

  /** Forgets a client that goes. */
  remove(client: Client): void {
    const need = this.#needs.get(client);
    if (need === undefined) return;
    this.#total -= need.bytes;
    need.from?.delete(client);
    this.#needs.delete(client);
  }

  /** After a client has sent or been sent something. May close anyone. */
  afterTurn(client: Client): void {
    if (this.#limit === 0) return;
    this.note(client);
    this.enforce();
  }

  /** Closes the largest clients until the rest fits. May close anyone. */
  enforce(): void {
    if (this.#limit === 0) return;
    for (let at = CLASSES - 1; this.#total >= this.#limit && at >= 0; at--) {
      for (const client of this.#classes[at]) {
        this.evict(client, "is among the largest beyond maxmemory-clients");
        if (this.#total < this.#limit) break;
      }
    }
    const wasHelpless = this.#isHelpless;
    this.#isHelpless = this.#total >= this.#limit;
    if (this.#isHelpless && !wasHelpless) {
      this.#services.log.clients.warning(
        "Clients still exceed maxmemory-clients, and none of them can be evicted",
      );
    }
  }

  /** Closes a client for the memory that it holds. */
  evict(client: Client, reason: string): void {
    const { log, stats, turns: { nowMs } } = this.#services;
    log.clients.notice(
      `Evicting client: ${
        clientInfoLine(client, nowMs, client.port.argumentBytes())
      } (it ${reason})`,
    );
    stats.evictedClients++;
    if (client.origin !== undefined) client.origin.isBeyondLimit = true;
    client.port.close();
  }
}
