/**
 * WATCH. While anybody watches, it listens to the keys that change; the clients
 * concerned are marked.
 */

import { RETAINED_NAME_BYTES } from "../../base/limits.ts";
import type { Client, WatchedKey } from "../../commands/client.ts";
import type { WatchControl } from "../../commands/services.ts";
import type { Core } from "../../core/mod.ts";
import type { Outcomes } from "./outcomes.ts";
import type { TouchedKeys, TouchedListener } from "./touched.ts";

function nameOf(db: number, key: string): string {
  return `${db}:${key}`;
}

/** Memory of a watched key, which is kept with and without its database. */
function bytesOf(key: string): number {
  return 2 * key.length + RETAINED_NAME_BYTES;
}

/** Watched keys and who watches them. */
export class Watches implements WatchControl, TouchedListener {
  readonly #core: Core;
  readonly #keys: TouchedKeys;
  readonly #outcomes: Outcomes;
  readonly #retain: (bytes: number) => void;
  /** Per key, each watching client with its own record of the key. */
  readonly #watchers = new Map<string, Map<Client, WatchedKey>>();

  /** `retain` counts the memory of watched keys; negative when they are released. */
  constructor(
    core: Core,
    keys: TouchedKeys,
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
    return this.#watchers.size;
  }

  watch(client: Client, db: number, keyPtr: number, keyLength: number): void {
    const { x } = this.#core;
    const key = this.#core.text(keyPtr, keyLength);
    if (this.#watchers.get(nameOf(db, key))?.has(client)) return;
    const entry = x.find(db, keyPtr, keyLength);
    const wasExpired = entry !== 0 && x.isExpired(entry) !== 0;
    const watched = { db, key, wasExpired };
    client.watched.push(watched);
    this.#count(client, bytesOf(key));
    const name = nameOf(db, key);
    const watchers = this.#watchers.get(name);
    if (watchers !== undefined) {
      watchers.set(client, watched);
      return;
    }
    this.#watchers.set(
      name,
      new Map<Client, WatchedKey>().set(client, watched),
    );
    this.#keys.add(this);
  }

  unwatchAll(client: Client): void {
    if (client.watched.length === 0) return;
    for (const watched of client.watched) {
      const name = nameOf(watched.db, watched.key);
      const watchers = this.#watchers.get(name);
      this.#count(client, -bytesOf(watched.key));
      watchers?.delete(client);
      if (watchers?.size === 0) this.#watchers.delete(name);
    }
    client.watched = [];
    if (this.#watchers.size === 0) this.#keys.remove(this);
  }

  #count(client: Client, bytes: number): void {
    client.retainedBytes += bytes;
    this.#retain(bytes);
  }

  touched(db: number, key: string): void {
    this.#mark(db, key);
  }

  #mark(db: number, key: string): void {
    const watchers = this.#watchers.get(nameOf(db, key));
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
  everythingTouched(): void {
    for (const watchers of this.#watchers.values()) {
      for (const client of watchers.keys()) client.isDirtyCas = true;
    }
  }

  keysLeft(hasLeft: (key: string) => boolean): void {
    for (const watchers of [...this.#watchers.values()]) {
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
    this.#outcomes.run(() => this.#keys.databaseTouched(db));
    for (const watchers of this.#watchers.values()) {
      for (const [client, watched] of watchers) {
        if (watched.db !== db) continue;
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
