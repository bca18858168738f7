/** Subscriptions of a client. */

import { LinkedMap } from "../base/linked_map.ts";
import { RETAINED_NAME_BYTES } from "../base/limits.ts";

/** The three name spaces one may subscribe in. */
export type SubscriptionKind = "channels" | "patterns" | "shardChannels";

/** Memory of a subscription, about. A pattern has a second copy, in the core. */
function bytesOf(kind: SubscriptionKind, name: string): number {
  return (kind === "patterns" ? 2 : 1) * name.length + RETAINED_NAME_BYTES;
}

/** Everything a client is subscribed to. Names are byte strings. */
export class Subscriptions {
  readonly channels: LinkedMap<true>;
  readonly patterns: LinkedMap<true>;
  readonly shardChannels: LinkedMap<true>;
  /** Memory of it, about. */
  bytes = 0;

  constructor(hashSeed: number) {
    this.channels = new LinkedMap(hashSeed);
    this.patterns = new LinkedMap(hashSeed);
    this.shardChannels = new LinkedMap(hashSeed);
  }

  get size(): number {
    return this.channels.size + this.patterns.size + this.shardChannels.size;
  }

  /** The number its replies tell: shard channels are counted by themselves. */
  count(kind: SubscriptionKind): number {
    return kind === "shardChannels"
      ? this.shardChannels.size
      : this.channels.size + this.patterns.size;
  }

  has(kind: SubscriptionKind, name: string): boolean {
    return this.#names(kind).has(name);
  }

  /** Adds a name that is not there. */
  add(kind: SubscriptionKind, name: string): void {
    this.#names(kind).set(name, true);
    this.bytes += bytesOf(kind, name);
  }

  /** Removes a name that is there. */
  delete(kind: SubscriptionKind, name: string): void {
    this.#names(kind).delete(name);
    this.bytes -= bytesOf(kind, name);
  }

  /** `this[kind]`, without the cost of a computed property. */
  #names(kind: SubscriptionKind): LinkedMap<true> {
    if (kind === "channels") return this.channels;
    return kind === "patterns" ? this.patterns : this.shardChannels;
  }
}

/** Receiver of messages. */
export interface Subscriber {
  /** 2 or 3. */
  readonly protocol: number;
  /** It gets notifications only of the keys that it may know of. */
  readonly user: {
    readonly runsEverything: boolean;
    visibleKeys(db: number): ((key: string) => boolean) | undefined;
  };
  /** Undefined while there are none; PubSub keeps it. */
  subscriptions: Subscriptions | undefined;
  /** Adds a message's bytes to its output, and leaves that selected. */
  push(ptr: number, length: number): void;
}
