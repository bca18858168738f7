/**
 * An archive in a bucket. Its lock is a lease: the holder rewrites `locks/ID` regularly,
 * and a lease that does not change for a while is abandoned. No clocks are compared.
 * A process writes its own lease before it looks for others, so of two that start
 * together at least one sees the other.
 */

import { fromBytes, toBytes } from "../../../base/byte_string.ts";
import { sleep } from "../../../base/sleep.ts";
import { Refusal, StorageError } from "../errors.ts";
import {
  type Bucket,
  type Lock,
  lockedText,
  type Storage,
  type StoredObject,
} from "./storage.ts";

const LOCKS = "locks/";
const RENEWAL_MS = 2500;
/** A lease that has not been renewed for this long is abandoned. */
const LEASE_MS = 8000;
const WATCH_MS = 500;

/** Adds a lock and uniform errors to a bucket. */
export class BucketStorage implements Storage {
  readonly location: string;
  readonly #bucket: Bucket;

  constructor(bucket: Bucket, location: string) {
    this.#bucket = bucket;
    this.location = location;
  }

  async #guarded<Result>(request: Promise<Result>): Promise<Result> {
    try {
      return await request;
    } catch (error) {
      const { name, message } = error as Error;
      const text = name === "Error" ? message : `${name}: ${message}`;
      // A proxy's error page would follow on further lines.
      const [line] = text.split("\n");
      throw new StorageError(`Cannot use ${this.location}: ${line}`);
    }
  }

  put(name: string, bytes: Uint8Array<ArrayBuffer>): Promise<void> {
    return this.#guarded(this.#bucket.put(name, bytes));
  }

  get(name: string): Promise<Uint8Array | undefined> {
    return this.#guarded(this.#bucket.get(name));
  }

  async list(folder: string): Promise<StoredObject[]> {
    const objects = await this.#guarded(this.#bucket.list(folder));
    return objects.filter(({ name }) => !name.startsWith(LOCKS));
  }

  remove(name: string): Promise<void> {
    return this.#guarded(this.#bucket.remove(name));
  }

  async lock(id: string): Promise<Lock> {
    const name = LOCKS + id;
    let renewals = 0;
    let renewal: Promise<void> | undefined;
    const renew = (): Promise<void> =>
      renewal ??= this.put(name, toBytes(`${renewals++}`))
        .finally(() => renewal = undefined);
    // A process that is refused anyway does not disturb the holder.
    await this.#clearAbandoned(name);
    await renew();
    const timer = setInterval(() => renew().catch(() => {}), RENEWAL_MS);
    const lock: Lock = {
      confirm: async () => {
        await renew();
        if ((await this.#otherLeases(name)).length === 0) return;
        throw new Refusal(lockedText(this.location));
      },
      release: async () => {
        clearInterval(timer);
        await renewal?.catch(() => {});
        // Otherwise it is abandoned soon.
        await this.remove(name).catch(() => {});
      },
    };
    try {
      await lock.confirm();
    } catch (error) {
      await lock.release();
      throw error;
    }
    return lock;
  }

  async #otherLeases(own: string): Promise<string[]> {
    const leases = await this.#guarded(this.#bucket.list(LOCKS));
    return leases.map(({ name }) => name).filter((name) => name !== own);
  }

  /** Removes the other leases once they are abandoned; rejects if one is renewed. */
  async #clearAbandoned(own: string): Promise<void> {
    const names = await this.#otherLeases(own);
    if (names.length === 0) return;
    const read = () =>
      Promise.all(names.map(async (name) => {
        const bytes = await this.get(name);
        return bytes && fromBytes(bytes);
      }));
    const before = await read();
    for (let waitedMs = 0; waitedMs < LEASE_MS; waitedMs += WATCH_MS) {
      await sleep(WATCH_MS);
      const now = await read();
      if (now.every((text) => text === undefined)) return;
      if (now.some((text, i) => text !== undefined && text !== before[i])) {
        throw new Refusal(lockedText(this.location));
      }
    }
    for (const name of names) await this.remove(name);
  }
}
