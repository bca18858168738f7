/** Sending messages. */

import type { Call } from "../../framework/call.ts";
import { type CommandSpec, keyAt, string } from "../../framework/spec.ts";

/** `PUBLISH` */
export const publish: CommandSpec = {
  name: "publish",
  summary: "Sends a message to a channel's subscribers.",
  since: "2.0.0",
  group: "pubsub",
  complexity: "O(N+P) for N receivers and P subscribed patterns",
  arity: 3,
  flags: ["pubsub", "loading", "stale", "fast", "may_replicate", "sentinel"],
  arguments: [string("channel"), string("message")],
  traits: {
    scope: "cluster",
    duration: "per subscriber",
    channels: "first",
    mayFailInStream: true,
    runsAnywhere: true,
  },
  handler: (call) => send(call, "channel"),
};

/** `SPUBLISH` */
export const spublish: CommandSpec = {
  name: "spublish",
  summary: "Sends a message to a shard channel's subscribers.",
  since: "7.0.0",
  group: "pubsub",
  complexity: "O(N) for N receivers",
  arity: 3,
  flags: ["pubsub", "loading", "stale", "fast", "may_replicate"],
  keys: [keyAt(1, "not_key")],
  arguments: [string("shardchannel"), string("message")],
  traits: {
    scope: "cluster",
    shardChannels: "publishes",
    duration: "per subscriber",
    channels: "first",
    mayFailInStream: true,
    forwarding: { kind: "channel" },
  },
  handler: (call) => send(call, "shard"),
};

/** Delivers the message here, and has subscribers elsewhere hear it, too. */
function send(call: Call, audience: "channel" | "shard"): void {
  const { cluster, pubsub } = call.services;
  const channel = call.argPtr(1);
  const channelLength = call.argLength(1);
  const message = call.argPtr(2);
  const length = call.argLength(2);
  const receivers = audience === "channel"
    ? pubsub.publish(channel, channelLength, message, length)
    : pubsub.publishShard(channel, channelLength, message, length);
  if (!pubsub.spread(audience, channel, channelLength, message, length)) {
    call.forceReplication();
  }
  const name = (): string => pubsub.nameAt(channel, channelLength);
  const remote = cluster === undefined
    ? 0
    : audience === "channel"
    ? cluster.events.remoteReceivers(call.client, name)
    : cluster.events.remoteSubscribers(call.client, "shardChannels", name());
  call.reply.integer(receivers + remote);
}
