/**
 * Publish/subscribe: who is subscribed to what, and the delivery of messages.
 *
 * A message is encoded at most once a protocol version and appended to the
 * output of each receiver, which the server flushes once a turn. Channels,
 * patterns and shard channels that nobody is subscribed to do not exist.
 */

import { LinkedMap } from "../base/linked_map.ts";
import { fromBytes } from "../base/byte_string.ts";
import type { Core } from "../core/mod.ts";
import { OutOfMemory } from "../keyspace/mod.ts";
import { Envelope, type SubscriberFilter } from "./_envelope.ts";
import { subjectOf } from "./_notifications.ts";
import {
  type Subscriber,
  type SubscriptionKind,
  Subscriptions,
} from "./_subscriber.ts";

export { type EventSource, Notifications } from "./_notifications.ts";
export { Subscriptions } from "./_subscriber.ts";
export type { Subscriber, SubscriptionKind } from "./_subscriber.ts";

/** Subscribers that a message is for: those of a channel, or of a shard's channel. */
export type Audience = "channel" | "shard";

/** Takes a message; the bytes are valid during the call. */
export type TakeMessage = (
  audience: Audience,
  channel: Uint8Array,
  message: Uint8Array,
) => void;

/** Connects the subscribers of a forwarding port to the events of all shards. */
export interface PubSubRelay {
  /** Whether a client gets notifications, and other nodes' shard messages, from the relay alone. */
  covers(client: Subscriber): boolean;
  onSubscription(
    client: Subscriber,
    kind: SubscriptionKind,
    name: string,
    isAdded: boolean,
  ): void;
  /** Sends a message to other nodes' covered subscribers; the bytes are valid during the call. */
  publishShard(name: string, message: Uint8Array): void;
}

/** A pattern in the core's memory, to be matched there. */
interface Pattern {
  readonly ptr: number;
  readonly length: number;
  readonly subscribers: Set<Subscriber>;
}

/** With more subscribers and patterns, a message may take long. */
const QUICK_SUBSCRIPTIONS_MAX = 8;

const NOBODY: ReadonlySet<Subscriber> = new Set();

/** The message that a shard channel has left; `count` are still there. */
function leavingMessage(protocol: number, name: string, count: number): string {
  return `${protocol === 2 ? "*" : ">"}3\r\n$12\r\nsunsubscribe\r\n` +
    `$${name.length}\r\n${name}\r\n:${count}\r\n`;
}

/** The subscriptions of one server, and the delivery to them. */
export class PubSub {
  /** While set, messages are not delivered but handed to this, to be delivered later. */
  hold: ((deliver: () => void) => void) | undefined = undefined;
  /** Sends messages to the subscribers at other nodes, in a cluster. */
  sendElsewhere: TakeMessage | undefined = undefined;
  /** Present in a node of a cluster. */
  relay: PubSubRelay | undefined = undefined;
  /** Selects the receivers of the message that is being delivered. */
  #filter: SubscriberFilter | undefined = undefined;
  readonly #isCovered: SubscriberFilter = (client) =>
    this.relay?.covers(client) === true;
  readonly #isUncovered: SubscriberFilter = (client) =>
    !this.#isCovered(client);
  readonly #hearsRelayed: SubscriberFilter = (client) =>
    this.#isCovered(client) && this.#mayKnowKey(client);
  readonly #hearsLocal: SubscriberFilter = (client) =>
    !this.#isCovered(client) && this.#mayKnowKey(client);
  /** The text that is being announced. */
  #channel = "";
  #message = "";
  readonly #core: Core;
  readonly #hashSeed: number;
  readonly #envelope: Envelope;
  readonly #channels: LinkedMap<Set<Subscriber>>;
  readonly #shardChannels: LinkedMap<Set<Subscriber>>;
  readonly #patterns = new Map<string, Pattern>();
  /** Empty tables for the next subscriber, which cost more to make than a subscription. */
  #spare: Subscriptions | undefined = undefined;
  readonly #onChange: () => void;
  readonly #retain: (bytes: number) => void;
  /** Text on its way into the core. */
  #text = 0;
  #textBytes = 0;
  #clients = 0;

  /**
   * @param onChange is told when there begin or cease to be subscribers
   * @param retain counts the memory of subscriptions; negative when they end
   */
  constructor(
    core: Core,
    onChange: () => void,
    retain: (bytes: number) => void,
  ) {
    this.#retain = retain;
    this.#core = core;
    this.#onChange = onChange;
    this.#envelope = new Envelope(core);
    this.#hashSeed = core.hashSeed;
    this.#channels = new LinkedMap(this.#hashSeed);
    this.#shardChannels = new LinkedMap(this.#hashSeed);
  }

  // ---------------------------------------------------------------- figures

  /** Clients that are subscribed to anything. */
  get clientCount(): number {
    return this.#clients;
  }

  /** Whether a short message is sure to take only microseconds. */
  get isQuick(): boolean {
    return this.#clients + this.#patterns.size <= QUICK_SUBSCRIPTIONS_MAX;
  }

  get channelCount(): number {
    return this.#channels.size;
  }

  get patternCount(): number {
    return this.#patterns.size;
  }

  get shardChannelCount(): number {
    return this.#shardChannels.size;
  }

  /** Names of all channels of a kind, or of all patterns. */
  names(kind: SubscriptionKind): Iterable<string> {
    return kind === "patterns"
      ? this.#patterns.keys()
      : this.#subscribersByName(kind).keys();
  }

  /** How many are subscribed to a channel. */
  subscriberCount(kind: "channels" | "shardChannels", name: string): number {
    return this.#subscribersByName(kind).get(name)?.size ?? 0;
  }

  #subscribersByName(
    kind: "channels" | "shardChannels",
  ): LinkedMap<Set<Subscriber>> {
    return kind === "channels" ? this.#channels : this.#shardChannels;
  }

  // ----------------------------------------------------------- subscriptions

  /** Subscribes a client; returns the number its reply tells. */
  subscribe(
    client: Subscriber,
    kind: SubscriptionKind,
    name: string,
  ): number {
    if (client.subscriptions?.has(kind, name)) {
      return client.subscriptions.count(kind);
    }
    this.#subscribersOf(kind, name).add(client);
    const isFirst = client.subscriptions === undefined;
    const subscriptions = client.subscriptions ??= this.#spare ??
      new Subscriptions(this.#hashSeed);
    if (isFirst) this.#spare = undefined;
    const { bytes } = subscriptions;
    subscriptions.add(kind, name);
    this.#retain(subscriptions.bytes - bytes);
    this.relay?.onSubscription(client, kind, name, true);
    if (isFirst && ++this.#clients === 1) this.#onChange();
    return subscriptions.count(kind);
  }

  /** The subscribers of something that exists from now on. */
  #subscribersOf(kind: SubscriptionKind, name: string): Set<Subscriber> {
    if (kind === "patterns") return this.#patternOf(name).subscribers;
    const byName = this.#subscribersByName(kind);
    let subscribers = byName.get(name);
    if (subscribers === undefined) {
      subscribers = new Set();
      byName.set(name, subscribers);
    }
    return subscribers;
  }

  #patternOf(name: string): Pattern {
    const known = this.#patterns.get(name);
    if (known !== undefined) return known;
    const ptr = this.#core.x.alloc(Math.max(1, name.length));
    if (ptr === 0) throw new OutOfMemory();
    this.#core.writeText(ptr, name);
    const pattern = {
      ptr,
      length: name.length,
      subscribers: new Set<Subscriber>(),
    };
    this.#patterns.set(name, pattern);
    return pattern;
  }

  /** Ends one subscription, if there is one; returns the number its reply tells. */
  unsubscribe(
    client: Subscriber,
    kind: SubscriptionKind,
    name: string,
  ): number {
    const { subscriptions } = client;
    if (subscriptions === undefined) return 0;
    if (!subscriptions.has(kind, name)) return subscriptions.count(kind);
    this.#leave(client, kind, name);
    const { bytes } = subscriptions;
    subscriptions.delete(kind, name);
    this.#retain(subscriptions.bytes - bytes);
    if (subscriptions.size === 0) {
      this.#spare = subscriptions;
      this.#forget(client);
    }
    return subscriptions.count(kind);
  }

  /** Ends all subscriptions of a client that goes or is reset. */
  unsubscribeAll(client: Subscriber): void {
    const { subscriptions } = client;
    if (subscriptions === undefined) return;
    for (const kind of ["channels", "patterns", "shardChannels"] as const) {
      for (const name of subscriptions[kind].keys()) {
        this.#leave(client, kind, name);
      }
    }
    this.#retain(-subscriptions.bytes);
    this.#forget(client);
  }

  /** Ends the subscriptions to shard channels for which `isGone` holds, and tells their clients. */
  endShardChannels(isGone: (name: string) => boolean): void {
    const { x } = this.#core;
    const selected = x.outputSelected();
    for (const [name, subscribers] of this.#shardChannels.entries()) {
      if (!isGone(name)) continue;
      for (const client of [...subscribers]) {
        if (this.#isCovered(client)) continue;
        const count = this.unsubscribe(client, "shardChannels", name);
        const text = leavingMessage(client.protocol, name, count);
        const ptr = this.#put(text);
        // Without memory nobody is told, as of any message.
        if (ptr !== 0) client.push(ptr, text.length);
      }
    }
    x.outputSelect(selected);
  }

  #forget(client: Subscriber): void {
    client.subscriptions = undefined;
    if (--this.#clients === 0) this.#onChange();
  }

  /** The last subscriber's set is dropped as it is: V8 would allocate an emptied one anew. */
  #leave(client: Subscriber, kind: SubscriptionKind, name: string): void {
    this.relay?.onSubscription(client, kind, name, false);
    if (kind === "patterns") {
      const pattern = this.#patterns.get(name)!;
      if (pattern.subscribers.size > 1) pattern.subscribers.delete(client);
      else {
        this.#patterns.delete(name);
        this.#core.x.free(pattern.ptr);
      }
      return;
    }
    const byName = this.#subscribersByName(kind);
    const subscribers = byName.get(name)!;
    if (subscribers.size > 1) subscribers.delete(client);
    else byName.delete(name);
  }

  // --------------------------------------------------------------- messages

  /** Delivers a message and returns how many received it, or will. */
  publish(
    channelPtr: number,
    channelLength: number,
    messagePtr: number,
    messageLength: number,
  ): number {
    if (this.#channels.size + this.#patterns.size === 0) return 0;
    const { x } = this.#core;
    if (this.hold !== undefined) {
      return this.#publishLater(
        channelPtr,
        channelLength,
        messagePtr,
        messageLength,
      );
    }
    const subscribers = this.#channels.get(
      this.nameAt(channelPtr, channelLength),
    );
    if (subscribers === undefined && this.#patterns.size === 0) return 0;
    const selected = x.outputSelected();
    const envelope = this.#envelope;
    let receivers = 0;
    try {
      if (subscribers !== undefined) {
        envelope.address(
          "message",
          undefined,
          channelPtr,
          channelLength,
          messagePtr,
          messageLength,
        );
        receivers += envelope.deliver(subscribers, this.#filter);
      }
      for (const pattern of this.#patterns.values()) {
        const { ptr, length } = pattern;
        if (!x.globMatch(ptr, length, channelPtr, channelLength, 0)) continue;
        envelope.address(
          "pmessage",
          pattern,
          channelPtr,
          channelLength,
          messagePtr,
          messageLength,
        );
        receivers += envelope.deliver(pattern.subscribers, this.#filter);
      }
    } finally {
      envelope.discard();
      x.outputSelect(selected);
    }
    return receivers;
  }

  /** `publish` while messages are held. */
  #publishLater(
    channelPtr: number,
    channelLength: number,
    messagePtr: number,
    messageLength: number,
  ): number {
    const receivers = this.#receivers(channelPtr, channelLength);
    if (receivers === 0) return 0;
    const channel = this.#core.text(channelPtr, channelLength);
    const message = this.#core.text(messagePtr, messageLength);
    const filter = this.#filter;
    this.hold!(() => this.#deliver("channel", channel, message, filter));
    return receivers;
  }

  /** The name of a channel or pattern in the core's memory. */
  nameAt(ptr: number, length: number): string {
    return this.#core.names.text(ptr, length);
  }

  /** How many would receive a message, counted once a subscription. */
  #receivers(channelPtr: number, channelLength: number): number {
    const { x } = this.#core;
    const name = this.#core.text(channelPtr, channelLength);
    let receivers = this.#channels.get(name)?.size ?? 0;
    for (const { ptr, length, subscribers } of this.#patterns.values()) {
      if (x.globMatch(ptr, length, channelPtr, channelLength, 0)) {
        receivers += subscribers.size;
      }
    }
    return receivers;
  }

  /** Delivers a message to a shard channel: patterns do not count there. */
  publishShard(
    channelPtr: number,
    channelLength: number,
    messagePtr: number,
    messageLength: number,
  ): number {
    if (this.#shardChannels.size === 0) return 0;
    const { x } = this.#core;
    const name = this.nameAt(channelPtr, channelLength);
    const subscribers = this.#shardChannels.get(name) ?? NOBODY;
    if (this.hold !== undefined) {
      const message = this.#core.text(messagePtr, messageLength);
      this.hold(() => this.#deliver("shard", name, message, undefined));
      return subscribers.size;
    }
    const selected = x.outputSelected();
    this.#envelope.address(
      "smessage",
      undefined,
      channelPtr,
      channelLength,
      messagePtr,
      messageLength,
    );
    try {
      return this.#envelope.deliver(subscribers, this.#filter);
    } finally {
      this.#envelope.discard();
      x.outputSelect(selected);
    }
  }

  /**
   * Sends a message to the subscribers at other nodes of the cluster. False if there
   * is none, and replicas are to hear of it by the stream of effects.
   */
  spread(
    audience: Audience,
    channelPtr: number,
    channelLength: number,
    messagePtr: number,
    messageLength: number,
  ): boolean {
    if (this.sendElsewhere === undefined) return false;
    const core = this.#core;
    const channel = core.view(channelPtr, channelLength);
    const message = core.view(messagePtr, messageLength);
    if (this.hold === undefined) this.#send(audience, channel, message);
    else {
      const copies = [channel.slice(), message.slice()] as const;
      this.hold(() => this.#send(audience, ...copies));
    }
    return true;
  }

  #send(audience: Audience, channel: Uint8Array, message: Uint8Array): void {
    this.sendElsewhere!(audience, channel, message);
    if (audience === "shard") {
      this.relay?.publishShard(fromBytes(channel), message);
    }
  }

  /** Delivers a message that another node has sent, or as much as there is memory for. */
  readonly receive: TakeMessage = (audience, channel, message) => {
    if (this.#clients === 0) return;
    const filter = audience === "shard" ? this.#isUncovered : undefined;
    this.#deliverNow(audience, fromBytes(channel), fromBytes(message), filter);
  };

  /** Delivers an event of the relay to the subscribers that it covers. */
  deliverRelayed(audience: Audience, channel: string, message: string): void {
    const filter = audience === "shard" ? this.#isCovered : this.#hearsRelayed;
    this.#deliverNow(audience, channel, message, filter);
  }

  /** Delivers a keyspace notification to the subscribers that the relay does not cover. */
  notify(channel: string, message: string): void {
    this.#deliver("channel", channel, message, this.#hearsLocal);
  }

  /** Whether a subscriber's user has a pattern for the key of the notification that is being announced. */
  #mayKnowKey({ user }: Subscriber): boolean {
    if (user.runsEverything) return true;
    const { db, key } = subjectOf(this.#channel, this.#message);
    return user.visibleKeys(db)?.(key) ?? true;
  }

  /** A script that is suspended meanwhile must not hold the message, or roll it back. */
  #deliverNow(
    audience: Audience,
    channel: string,
    message: string,
    filter: SubscriberFilter | undefined,
  ): void {
    const { hold } = this;
    this.hold = undefined;
    this.#deliver(audience, channel, message, filter);
    this.hold = hold;
  }

  /**
   * `publish` for byte strings. What finds no memory is not delivered: whoever
   * tells of something that has happened cannot take it back.
   */
  #deliver(
    audience: Audience,
    channel: string,
    message: string,
    filter: SubscriberFilter | undefined,
  ): void {
    const isShard = audience === "shard";
    const isUnheard = this.#patterns.size === 0 && !this.#channels.has(channel);
    if (isUnheard && !isShard) return;
    const ptr = this.#put(channel + message);
    if (ptr === 0) return;
    const messagePtr = (ptr + channel.length) | 0;
    this.#filter = filter;
    this.#channel = channel;
    this.#message = message;
    try {
      if (isShard) {
        this.publishShard(ptr, channel.length, messagePtr, message.length);
      } else this.publish(ptr, channel.length, messagePtr, message.length);
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
    } finally {
      this.#filter = undefined;
      this.#channel = this.#message = "";
    }
  }

  /** Text into a buffer of our own: handlers use the core's scratch area. */
  #put(text: string): number {
    const { x } = this.#core;
    if (text.length > this.#textBytes) {
      const bytes = Math.max(256, text.length);
      const larger = x.resizeTemporary(this.#text, bytes);
      if (larger === 0) return 0;
      this.#text = larger;
      this.#textBytes = bytes;
    }
    this.#core.writeText(this.#text, text);
    return this.#text;
  }
}
