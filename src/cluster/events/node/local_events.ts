/**
 * The events that originate on this node, and their way to the outgoing feeds. An event
 * originates where its write is first executed, so replication and slot migration
 * repeat none.
 */

import { toBytes } from "../../../base/byte_string.ts";
import { keySlot } from "../../../base/key_slot.ts";
import type {
  EventClass,
  EventListener,
  KeyListener,
} from "../../../keyspace/mod.ts";
import type { Links } from "../../bus/links.ts";
import { SLOT_COUNT } from "../../../base/slot_ranges.ts";
import type { ClusterView } from "../../topology/view.ts";
import { FEED_FLOWS } from "../frame_stream.ts";
import { type FeedOwner, OutgoingFeed } from "./outgoing_feed.ts";
import type { Server } from "../../../server/server.ts";
import type { InterestKind } from "../interests.ts";
import { globMatches } from "../../../config/mod.ts";

/** The slot of a byte string. */
export function slotOfName(name: string): number {
  return keySlot(toBytes(name));
}

/** Listens to the key space only while a feed or a local subscriber needs it. */
export class LocalEvents implements FeedOwner, EventListener, KeyListener {
  readonly #server: Server;
  readonly #fenceLocally: (node: string) => void;
  readonly #feeds = new Set<OutgoingFeed>();
  readonly #listeners = new Set<EventListener>();
  #view: ClusterView;

  /** @param fenceLocally has local subscribers' events wait for those of a node */
  constructor(
    server: Server,
    links: Links,
    view: ClusterView,
    fenceLocally: (node: string) => void,
  ) {
    this.#server = server;
    this.#view = view;
    this.#fenceLocally = fenceLocally;
    links.accept(FEED_FLOWS, (flow, _words, { node }) => {
      const feed = new OutgoingFeed(server, this, flow, node);
      this.#feeds.add(feed);
      return feed;
    });
  }

  follow(view: ClusterView): void {
    const before = this.#view;
    this.#view = view;
    if (this.#feeds.size + this.#listeners.size === 0) return;
    const formerOwners = new Set<string>();
    let hasLost = false;
    for (let slot = 0; slot < SLOT_COUNT; slot++) {
      hasLost ||= before.served[slot] > view.served[slot];
      if (view.ownerOf(slot)?.master.id !== view.me) continue;
      const former = before.ownerOf(slot)?.master.id;
      if (former !== undefined && former !== view.me) formerOwners.add(former);
    }
    for (const node of formerOwners) this.#fence(node);
    if (hasLost) { for (const feed of this.#feeds) feed.dropUnserved(); }
  }

  #fence(node: string): void {
    this.#fenceLocally(node);
    for (const feed of this.#feeds) feed.send(["fence", node]);
  }

  serves(key: string): boolean {
    return this.#view.served[slotOfName(key)] === 1;
  }

  onChange(feed: OutgoingFeed): void {
    if (feed.isEnded) this.#feeds.delete(feed);
    const { changeLog, tracking } = this.#server;
    tracking.isObserved = [...this.#feeds].some((one) => one.isTracking);
    if (tracking.isObserved) changeLog.add(this);
    else changeLog.remove(this);
  }

  // ----------------------------------------------------------- shard channels

  /** Sends a message of SPUBLISH to the nodes that have subscribers. */
  publish(name: string, message: Uint8Array): void {
    for (const feed of this.#feeds) {
      if (!feed.interests.shardChannels.has(name)) continue;
      feed.send(["message", name, message]);
    }
  }

  /** The number of a name's subscribers on other nodes. */
  subscriberCount(kind: InterestKind, name: string): number {
    let count = 0;
    for (const { interests } of this.#feeds) {
      count += interests[kind].get(name) ?? 0;
    }
    return count;
  }

  /** The names that have subscribers on other nodes, possibly repeated. */
  *names(kind: InterestKind): Iterable<string> {
    for (const { interests } of this.#feeds) yield* interests[kind].keys();
  }

  /** The subscribers on other nodes that a message of `PUBLISH` reaches. */
  receiverCount(channel: () => string): number {
    if (this.#feeds.size === 0) return 0;
    const name = channel();
    let count = this.subscriberCount("countedChannels", name);
    for (const { interests } of this.#feeds) {
      for (
        const [pattern, subscribers] of interests.countedPatterns.entries()
      ) {
        if (globMatches(pattern, name)) count += subscribers;
      }
    }
    return count;
  }

  // ------------------------------------------------------------ notifications

  addListener(listener: EventListener): void {
    this.#listeners.add(listener);
    this.#server.keyspace.addListener(this);
    this.#server.updateAdmission();
  }

  removeListener(listener: EventListener): void {
    const { keyspace } = this.#server;
    this.#listeners.delete(listener);
    if (this.#listeners.size > 0) keyspace.addListener(this);
    else keyspace.removeListener(this);
    this.#server.updateAdmission();
  }

  wants(eventClass: EventClass): boolean {
    return [...this.#listeners].some((one) =>
      one.wants?.(eventClass) !== false
    );
  }

  get wantsFields(): boolean {
    return [...this.#listeners].some(({ wantsFields }) => wantsFields);
  }

  event(
    eventClass: EventClass,
    event: string,
    db: number,
    key: string,
    fields: readonly string[],
  ): void {
    const { executor: { call }, pubsub } = this.#server;
    const { followsMaster } = this.#server.state;
    if (followsMaster && (eventClass !== "keymiss" || call.isReplay)) return;
    const { myShard } = this.#view;
    const slot = slotOfName(key);
    const owner = this.#view.ownerOf(slot);
    // A transaction's command may run with copies of other shards' keys.
    const isImporting = owner !== myShard && call.client?.trial === undefined;
    if (isImporting && !myShard.importing.has(slot)) return;
    if (isImporting || myShard.migrating.has(slot)) {
      // A key that MIGRATE takes to the slot's next owner has not changed.
      const isRemoval = eventClass === "expired" || eventClass === "evicted";
      const isMover = isImporting
        ? call.entry?.spec.flags.includes("asking")
        : call.entry?.traits.transfersKeys;
      if (!isRemoval && isMover) return;
    }
    const deliver = () => {
      if (isImporting && owner !== undefined) this.#fence(owner.master.id);
      for (const listener of this.#listeners) {
        listener.event(eventClass, event, db, key, fields);
      }
    };
    if (pubsub.hold === undefined) deliver();
    else pubsub.hold(deliver);
  }

  // ----------------------------------------------------------------- tracking

  keyChanged(_db: number, key: string): void {
    const { followsMaster } = this.#server.state;
    const { tracking } = this.#server;
    const author = tracking.author?.origin?.author;
    for (const feed of this.#feeds) {
      const id = author?.node === feed.node ? String(author.id) : "";
      feed.changed(key, id, !followsMaster);
    }
  }

  everythingChanged(): void {
    if (this.#server.state.followsMaster) return;
    for (const feed of this.#feeds) feed.flushed();
  }
}
