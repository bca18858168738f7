/** Channels and their subscribers. */

import type { Subscriber, SubscriptionKind } from "../../pubsub/mod.ts";

/** Publish/subscribe. Names are byte strings. */
export interface PubSubControl {
  /** Subscribes a client; returns the number its reply tells. */
  subscribe(client: Subscriber, kind: SubscriptionKind, name: string): number;
  /** Ends a subscription, if there is one; returns the number its reply tells. */
  unsubscribe(client: Subscriber, kind: SubscriptionKind, name: string): number;
  unsubscribeAll(client: Subscriber): void;
  /** Whether a short message is sure to take only microseconds. */
  readonly isQuick: boolean;
  /** Delivers a message and returns how many received it. */
  publish(
    channelPtr: number,
    channelLength: number,
    messagePtr: number,
    messageLength: number,
  ): number;
  publishShard(
    channelPtr: number,
    channelLength: number,
    messagePtr: number,
    messageLength: number,
  ): number;
  /**
   * Sends a message to the subscribers at other nodes of the cluster. False if there
   * is none, and replicas are to hear of it by the stream of effects.
   */
  spread(
    audience: "channel" | "shard",
    channelPtr: number,
    channelLength: number,
    messagePtr: number,
    messageLength: number,
  ): boolean;
  /** Names of the channels that somebody is subscribed to. */
  names(kind: SubscriptionKind): Iterable<string>;
  /** The name of a channel or pattern in the core's memory. */
  nameAt(ptr: number, length: number): string;
  subscriberCount(kind: "channels" | "shardChannels", name: string): number;
  /** Clients that are subscribed to anything. */
  readonly clientCount: number;
  readonly channelCount: number;
  readonly patternCount: number;
  readonly shardChannelCount: number;
}
