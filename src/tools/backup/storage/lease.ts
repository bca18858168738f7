/**
 * The lock of an archive in a bucket (docs/internals/formats/backup.md). The holder
 * rewrites an object below `locks/` regularly, and another process may delete one that
 * has not changed for its duration. No clocks are compared.
 *
 * 1. To _claim_ the lock, a process writes a lease of a new name, and then lists all. Of
 *    two that do so together, at least one sees the other.
 * 2. A holder has lost the lock if it sees another lease, or misses its previous one.
 * 3. A holder that has not renewed its lease lately claims the lock before it writes.
 *
 * So the long lease of an idle holder is safe with a release that knows only short ones.
 */

import { fromBytes, toBytes } from "../../../base/byte_string.ts";
import type { Clock } from "../../../base/interfaces.ts";
import { Refusal } from "../errors.ts";
import { IDLE_MS_MAX, lockedText, type Storage } from "./storage.ts";

export const LOCKS = "locks/";
export const RENEWAL_MS = 2500;
/** A lease that has not been renewed for this long is abandoned. */
const LEASE_MS = 8000;
/** A write may begin this long after a renewal. */
const FRESH_MS = 2 * RENEWAL_MS;
/** Usually the next write comes first, and renews the lease. */
const IDLE_RENEWAL_MS = IDLE_MS_MAX + 5000;
const IDLE_LEASE_MS = IDLE_MS_MAX + 30_000;
const IDLE_MARK = " idle";
const WATCH_MS = 500;

/** The lease of one process. Methods reject with `Refusal` if another has the lock. */
export class Lease {
  /** Whether the holder writes so seldom that a long lease serves. */
  isIdle = false;
  readonly #objects: Omit<Storage, "lock">;
  readonly #clock: Clock;
  /** The beginning of the names of this process's leases. */
  readonly #prefix: string;
  /** The object of the last successful claim. */
  #name: string | undefined = undefined;
  #writeCount = 0;
  /** The monotonic time at which the last renewal or claim began. */
  #renewedMs = -Infinity;
  /** Whether the stored lease is a long one. */
  #isLong = false;
  #loss: Refusal | undefined = undefined;
  /** The renewal or claim in progress. */
  #pending: Promise<void> | undefined = undefined;

  constructor(objects: Omit<Storage, "lock">, clock: Clock, id: string) {
    this.#objects = objects;
    this.#clock = clock;
    this.#prefix = `${LOCKS}${id}-`;
  }

  get #ageMs(): number {
    return this.#clock.monotonicMs() - this.#renewedMs;
  }

  /**
   * Takes the lock once all other leases are abandoned. A process that is refused
   * anyway writes nothing, so it does not disturb the holder.
   */
  async acquire(
    pause: (durationMs: number, leftMs: number) => Promise<void>,
  ): Promise<void> {
    const objects = this.#objects;
    const read = async (): Promise<Map<string, string>> => {
      const texts = new Map<string, string>();
      for (const name of (await this.#list()).others) {
        texts.set(name, fromBytes(await objects.get(name) ?? new Uint8Array()));
      }
      return texts;
    };
    let texts = await read();
    const isLong = [...texts.values()].some((text) => text.endsWith(IDLE_MARK));
    let leftMs = isLong ? IDLE_LEASE_MS : LEASE_MS;
    for (; texts.size > 0 && leftMs > 0; leftMs -= WATCH_MS) {
      await pause(WATCH_MS, leftMs);
      const before = texts;
      texts = await read();
      if (
        [...texts].some(([name, text]) => text && text !== before.get(name))
      ) {
        throw new Refusal(lockedText(objects.location));
      }
    }
    for (const name of texts.keys()) await objects.remove(name);
    await this.confirm();
  }

  /** Claims the lock again. */
  async confirm(): Promise<void> {
    while (this.#pending !== undefined) await this.#pending.catch(() => {});
    await this.#start(() => this.#claim());
  }

  /** Resolves when the holder may write. */
  async beforeWrite(): Promise<void> {
    if (this.#ageMs < FRESH_MS) return;
    await this.#start(() => this.#claim());
  }

  /** Renews the lease if that is due. Call it every `RENEWAL_MS`. */
  async tick(): Promise<void> {
    if (this.isIdle && this.#isLong && this.#ageMs < IDLE_RENEWAL_MS) return;
    await this.#start(() => this.#renew());
  }

  async release(): Promise<void> {
    await this.#pending?.catch(() => {});
    this.#lose(`The lock of ${this.#objects.location} has been released.`);
    const { own } = await this.#list();
    for (const name of own) await this.#objects.remove(name);
  }

  /** Joins the renewal or claim in progress, if there is one. */
  #start(run: () => Promise<void>): Promise<void> {
    if (this.#loss !== undefined) return Promise.reject(this.#loss);
    return this.#pending ??= run().finally(() => this.#pending = undefined);
  }

  async #renew(): Promise<void> {
    const startMs = this.#clock.monotonicMs();
    if (this.#ageMs >= FRESH_MS) return await this.#claim();
    await this.#write(this.#name!);
    if (this.#ageMs >= LEASE_MS) return await this.#claim();
    this.#renewedMs = startMs;
  }

  async #claim(): Promise<void> {
    const { location } = this.#objects;
    const startMs = this.#clock.monotonicMs();
    const name = this.#prefix + this.#writeCount;
    await this.#write(name);
    const { own, others } = await this.#list();
    if (others.length > 0) throw this.#lose(lockedText(location));
    if (this.#name !== undefined && !own.includes(this.#name)) {
      throw this.#lose(
        `Another aikv-backup has taken the lock of ${location} meanwhile. Start this one again.`,
      );
    }
    [this.#name, this.#renewedMs] = [name, startMs];
    for (const earlier of own.filter((one) => one !== name)) {
      // If this fails, the next claim removes it.
      await this.#objects.remove(earlier).catch(() => {});
    }
  }

  #lose(reason: string): Refusal {
    this.#renewedMs = -Infinity;
    return this.#loss = new Refusal(reason);
  }

  async #write(name: string): Promise<void> {
    const { isIdle } = this;
    const text = `${this.#writeCount++}${isIdle ? IDLE_MARK : ""}`;
    this.#isLong = false;
    await this.#objects.put(name, toBytes(text));
    this.#isLong = isIdle;
  }

  async #list(): Promise<{ own: string[]; others: string[] }> {
    const names = await this.#objects.list(LOCKS);
    return {
      own: names.filter((name) => name.startsWith(this.#prefix)),
      others: names.filter((name) => !name.startsWith(this.#prefix)),
    };
  }
}
