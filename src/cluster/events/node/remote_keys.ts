/**
 * Client-side caching of keys that forwarded commands read. The owner is asked to report
 * a key's next change before the command is sent. The report and the reply travel
 * separately, so a key that is reported while its reply is under way is invalidated
 * behind that reply, and any other enters this node's tracking table.
 */

import type { Client } from "../../../framework/client.ts";
import type { Tracking } from "../../../server/changes/tracking.ts";
import { SLOT_COUNT } from "../../../base/slot_ranges.ts";
import type { ClusterView } from "../../topology/view.ts";
import type { Feed } from "../feed.ts";
import { slotOfName } from "./local_events.ts";

/** A key whose reply is under way. */
interface Read {
  readonly client: Client;
  readonly key: string;
  /** The reply may be outdated, or a later change may go unreported. */
  isStale: boolean;
}

/** Keeps the tracking table right for the keys of other nodes. */
export class RemoteKeys {
  readonly #tracking: Tracking;
  readonly #feeds: ReadonlyMap<string, Feed>;
  readonly #byKey = new Map<string, Set<Read>>();
  /** The reads of each client that tracks the keys of all shards. */
  readonly #byClient = new Map<Client, Set<Read>>();
  #view: ClusterView;

  constructor(
    tracking: Tracking,
    feeds: ReadonlyMap<string, Feed>,
    view: ClusterView,
  ) {
    this.#tracking = tracking;
    this.#feeds = feeds;
    this.#view = view;
  }

  get hasClients(): boolean {
    return this.#byClient.size > 0;
  }

  add(client: Client): void {
    if (!this.#byClient.has(client)) this.#byClient.set(client, new Set());
  }

  remove(client: Client): void {
    const reads = this.#byClient.get(client);
    if (reads === undefined) return;
    for (const read of reads) {
      read.isStale = true;
      this.#end(read);
    }
    this.#byClient.delete(client);
    if (this.hasClients) return;
    for (const feed of this.#feeds.values()) feed.untrackAll();
  }

  /** Tracks keys that a command is about to read; returns what to call behind its reply. */
  track(client: Client, keys: readonly string[]): () => void {
    const own = this.#byClient.get(client);
    const reads = keys.map((key): Read => {
      const isStale = own === undefined || !this.#register(client, key);
      const read = { client, key, isStale };
      if (isStale) return read;
      own.add(read);
      this.#byKey.set(key, (this.#byKey.get(key) ?? new Set<Read>()).add(read));
      return read;
    });
    return () => {
      for (const read of reads) {
        this.#end(read);
        this.#tracking.afterRemoteRead(client, read.key, read.isStale);
      }
    };
  }

  /** Whether the key's next change is certain to be reported. */
  #register(client: Client, key: string): boolean {
    const view = this.#view;
    const slot = slotOfName(key);
    if (view.served[slot] === 1) return true;
    const owner = view.ownerOf(slot);
    if (owner === undefined || owner.migrating.has(slot)) return false;
    const feed = this.#feeds.get(owner.master.id);
    if (feed === undefined) return false;
    return client.tracking!.isBroadcast ? feed.isCurrent : feed.track(key);
  }

  #end(read: Read): void {
    this.#byClient.get(read.client)?.delete(read);
    const reads = this.#byKey.get(read.key);
    if (reads?.delete(read) && reads.size === 0) this.#byKey.delete(read.key);
  }

  /** Marks the replies under way for a key as outdated, except a NOLOOP author's. */
  outdate(key: string, author?: Client): void {
    for (const read of this.#byKey.get(key) ?? []) {
      read.isStale ||= read.client !== author || !author.tracking?.isNoLoop;
    }
  }

  outdateAll(): void {
    for (const key of this.#byKey.keys()) this.outdate(key);
  }

  /** Invalidates the keys of a node whose changes may have gone unreported. */
  noteGap(node: string): void {
    const view = this.#view;
    if (!this.hasClients) return;
    const shard = view.shardsByNode.get(node);
    if (shard?.master.id !== node || shard.slotCount === 0) return;
    this.#lose((slot) => view.ownerOf(slot) === shard, true);
  }

  /** Invalidates the keys of slots that have another master now, or have begun to leave. */
  follow(view: ClusterView): void {
    const before = this.#view;
    this.#view = view;
    if (!this.hasClients) return;
    const lost = new Uint8Array(SLOT_COUNT);
    let hasGap = false;
    for (let slot = 0; slot < SLOT_COUNT; slot++) {
      const [former, owner] = [before.ownerOf(slot), view.ownerOf(slot)];
      const node = owner?.master.id;
      if (before.served[slot] > view.served[slot]) lost[slot] = 1;
      if (former === undefined || former.master.id === node) continue;
      lost[slot] = 1;
      // A master that was replaced may have failed before it reported its last writes.
      hasGap ||= view.shardsByNode.get(former.master.id)?.master.id !==
          former.master.id ||
        (node !== view.me && !this.#feeds.get(node ?? "")?.isCurrent);
    }
    if (lost.includes(1)) this.#lose((slot) => lost[slot] === 1, hasGap);
  }

  #lose(isLost: (slot: number) => boolean, hasGap: boolean): void {
    const hasLeft = (key: string) => isLost(slotOfName(key));
    for (const key of this.#byKey.keys()) {
      if (hasGap || hasLeft(key)) this.outdate(key);
    }
    this.#tracking.invalidateWhere(hasLeft);
    if (!hasGap) return;
    for (const client of this.#byClient.keys()) {
      if (client.tracking?.isBroadcast) this.#tracking.invalidateAll(client);
    }
  }

  /** Any key may have changed. */
  flush(): void {
    this.outdateAll();
    for (const client of this.#byClient.keys()) {
      this.#tracking.invalidateAll(client);
    }
  }
}
