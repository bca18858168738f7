/**
 * WATCH. While anybody watches, it listens to the keys that change; the clients
 * concerned are marked.
 */

import { LinkedMap } from "../../base/linked_map.ts";
import { RETAINED_NAME_BYTES } from "../../base/limits.ts";
import type { Client, WatchedKey } from "../../framework/client.ts";
import type { WatchControl } from "../../framework/services.ts";
import type { Core } from "../../core/mod.ts";
import type { Outcomes } from "./outcomes.ts";
import type { ChangeLog, KeyListener } from "../../keyspace/mod.ts";

/** The clients that watch a key, each with its own record of the key. */
type Watchers = Map<Client, WatchedKey>;

/** Memory of a watched key, about. */
function bytesOf(key: string): number {
  return 2 * key.length + RETAINED_NAME_BYTES;
}

/** Watched keys and who watches them. */
export class Watches implements WatchControl, KeyListener {
  readonly isSelective = true;
  readonly #core: Core;
  readonly #keys: ChangeLog;
  readonly #outcomes: Outcomes;
  readonly #retain: (bytes: number) => void;
  /** The watchers by database and key. */
  readonly #databases: (LinkedMap<Watchers> | undefined)[] = [];
  #keyCount = 0;

  /** `retain` counts the memory of watched keys; negative when they are released. */
  constructor(
    core: Core,
    keys: ChangeLog,
    outcomes: Outcomes,
    retain: (bytes: number) => void,
  ) {
    this.#retain = retain;
    this.#core = core;
    this.#keys = keys;
    this.#outcomes = outcomes;
  }

  /** Keys watched by anybody. */
  get count(): number {
    return this.#keyCount;
  }

  watch(client: Client, db: number, keyPtr: number, keyLength: number): void {
    const { x } = this.#core;
    const key = this.#core.text(keyPtr, keyLength);
    const watchers = this.#databases[db]?.get(key);
    if (watchers?.has(client)) return;
    const entry = x.find(db, keyPtr, keyLength);
    const wasExpired = entry !== 0 && x.isExpired(entry) !== 0;
    const watched = { db, key, wasExpired };
    client.watched.push(watched);
    this.#count(client, bytesOf(key));
    if (watchers !== undefined) {
      watchers.set(client, watched);
      return;
    }
    const byKey = this.#databases[db] ??= new LinkedMap(this.#core.hashSeed);
    byKey.set(key, new Map<Client, WatchedKey>().set(client, watched));
    this.#keys.interest.countKey(key, 1);
    if (++this.#keyCount === 1) this.#keys.add(this);
  }

  unwatchAll(client: Client): void {
    if (client.watched.length === 0) return;
    for (const watched of client.watched) this.#unwatch(client, watched);
    client.watched = [];
    if (this.#keyCount === 0) this.#keys.remove(this);
  }

  #unwatch(client: Client, { db, key }: WatchedKey): void {
    this.#count(client, -bytesOf(key));
    const byKey = this.#databases[db]!;
    const watchers = byKey.get(key)!;
    if (watchers.size > 1) {
      watchers.delete(client);
      return;
    }
    this.#keyCount--;
    this.#keys.interest.countKey(key, -1);
    byKey.delete(key);
  }

  /** The watchers of all keys, as a copy. */
  #allWatchers(): Watchers[] {
    return this.#databases.flatMap((byKey) => byKey?.values() ?? []);
  }

  #count(client: Client, bytes: number): void {
    client.retainedBytes += bytes;
    this.#retain(bytes);
  }

  keyChanged(db: number, key: string): void {
    const watchers = this.#databases[db]?.get(key);
    if (watchers === undefined) return;
    for (const [client, watched] of watchers) {
      if (watched.wasExpired) {
        // The first change of such a key is its removal, which changes nothing
        // for the client; what may have been put in its place does.
        watched.wasExpired = false;
        if (!this.#isAlive(db, key)) continue;
      }
      client.isDirtyCas = true;
      // Nothing can make it dirtier.
      this.unwatchAll(client);
    }
  }

  /** Some changes went unrecorded: all watchers must assume the worst. */
  everythingChanged(): void {
    for (const watchers of this.#allWatchers()) {
      for (const client of watchers.keys()) client.isDirtyCas = true;
    }
  }

  keysLeft(hasLeft: (key: string) => boolean): void {
    for (const watchers of this.#allWatchers()) {
      for (const [client, { key }] of watchers) {
        if (!hasLeft(key)) continue;
        client.isDirtyCas = true;
        this.unwatchAll(client);
      }
    }
  }

  #isExpired(entry: number): boolean {
    return entry !== 0 && this.#core.x.isExpired(entry) !== 0;
  }

  #isAlive(db: number, key: string): boolean {
    const entry = this.#core.tryFind(db, key);
    return entry === undefined || entry !== 0 && !this.#isExpired(entry);
  }

  touchDatabase(db: number, replacedBy?: number): void {
    this.#outcomes.run(() => this.#keys.databaseChanged(db));
    for (const watchers of this.#databases[db]?.values() ?? []) {
      for (const [client, watched] of watchers) {
        // The meaning of this depends on the keys there are now.
        const change = this.#changeOf(watched, replacedBy);
        if (change === undefined) continue;
        this.#outcomes.run(() => {
          watched.wasExpired = change.wasExpired;
          if (change.isDirty) client.isDirtyCas = true;
        });
      }
    }
  }

  /** Redis's touchAllWatchedKeysInDb for one watcher of one key. */
  #changeOf(
    watched: WatchedKey,
    replacedBy: number | undefined,
  ): { wasExpired: boolean; isDirty: boolean } | undefined {
    const { wasExpired } = watched;
    const entry = this.#core.tryFind(watched.db, watched.key);
    const other = replacedBy === undefined
      ? 0
      : this.#core.tryFind(replacedBy, watched.key);
    // A key that cannot be read counts as changed.
    if (entry === undefined || other === undefined) {
      return { wasExpired, isDirty: true };
    }
    const exists = entry !== 0;
    if (!exists && other === 0) return undefined;
    if (wasExpired) {
      // Expired and now deleted: no change that a client could see.
      if (other === 0) return { wasExpired: false, isDirty: false };
      if (this.#isExpired(other)) return undefined;
    } else if (!exists && this.#isExpired(other)) {
      return { wasExpired: true, isDirty: false };
    }
    return { wasExpired, isDirty: true };
  }

  anyExpired(client: Client): boolean {
    return client.watched.some(({ db, key, wasExpired }) => {
      if (wasExpired) return false;
      const entry = this.#core.tryFind(db, key);
      return entry === undefined || this.#isExpired(entry);
    });
  }
}
