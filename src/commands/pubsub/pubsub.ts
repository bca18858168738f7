/** Channels and patterns that are subscribed to. */

import type { Call } from "../../framework/call.ts";
import { helpSpec, replyUnknownSubcommand } from "../../framework/help.ts";
import {
  type CommandFlag,
  type CommandSpec,
  OPTIONAL,
  pattern,
  string,
} from "../../framework/spec.ts";
import type { SubscriptionKind } from "../../pubsub/mod.ts";

const FLAGS: readonly CommandFlag[] = ["pubsub", "loading", "stale"];
const ANY_NUMBER = { optional: true, multiple: true };

const channels: CommandSpec = {
  name: "channels",
  summary: "Lists the channels that have subscribers.",
  since: "2.8.0",
  group: "pubsub",
  complexity: "O(N) for N subscribed channels",
  arity: -2,
  flags: FLAGS,
  arguments: [pattern("pattern", OPTIONAL)],
  handler: (call) => replyNames(call, "channels"),
};

const numpat: CommandSpec = {
  name: "numpat",
  summary: "Counts the distinct patterns that have subscribers.",
  since: "2.8.0",
  group: "pubsub",
  complexity: "O(1)",
  arity: 2,
  flags: FLAGS,
  traits: { duration: "bounded" },
  handler: numpatHandler,
};

const numsub: CommandSpec = {
  name: "numsub",
  summary: "Counts the subscribers of each given channel.",
  since: "2.8.0",
  group: "pubsub",
  complexity: "O(N) for N channels",
  arity: -2,
  flags: FLAGS,
  arguments: [string("channel", ANY_NUMBER)],
  traits: { duration: "bounded" },
  handler: (call) => replyCounts(call, "channels"),
};

const shardchannels: CommandSpec = {
  ...channels,
  name: "shardchannels",
  summary: "Lists the shard channels that have subscribers.",
  since: "7.0.0",
  handler: (call) => replyNames(call, "shardChannels"),
};

const shardnumsub: CommandSpec = {
  ...numsub,
  name: "shardnumsub",
  summary: "Counts the subscribers of each given shard channel.",
  since: "7.0.0",
  arguments: [string("shardchannel", ANY_NUMBER)],
  handler: (call) => replyCounts(call, "shardChannels"),
};

/** `PUBSUB` */
export const pubsub: CommandSpec = {
  name: "pubsub",
  summary: "Inspects subscriptions.",
  since: "2.8.0",
  group: "pubsub",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "cluster" },
  subcommands: [
    channels,
    helpSpec("6.2.0", "pubsub", { traits: { scope: "node" } }),
    numpat,
    numsub,
    shardchannels,
    shardnumsub,
  ],
};

function replyNames(call: Call, kind: "channels" | "shardChannels"): void {
  if (call.argc > 3) {
    replyUnknownSubcommand(call);
    return;
  }
  const { core, reply, x } = call;
  const mark = reply.deferred();
  let count = 0;
  for (const name of namesOf(call, kind)) {
    const isWanted = call.argc === 2 ||
      x.globMatch(
        call.argPtr(2),
        call.argLength(2),
        core.putText(name),
        name.length,
        0,
      ) !== 0;
    if (!isWanted) continue;
    reply.text(name);
    count++;
  }
  reply.deferredArray(mark, count);
}

/** The names that are subscribed to on this node, and those that the client sees elsewhere. */
function namesOf(
  { client, services: { cluster, pubsub } }: Call,
  kind: SubscriptionKind,
): Iterable<string> {
  const names = pubsub.names(kind);
  return cluster === undefined
    ? names
    : new Set([...names, ...cluster.events.remoteNames(client, kind)]);
}

function numpatHandler(call: Call): void {
  const { cluster, pubsub } = call.services;
  call.reply.integer(
    cluster === undefined
      ? pubsub.patternCount
      : [...namesOf(call, "patterns")].length,
  );
}

function replyCounts(call: Call, kind: "channels" | "shardChannels"): void {
  const { reply, services } = call;
  reply.array((call.argc - 2) * 2);
  for (let i = 2; i < call.argc; i++) {
    const name = services.pubsub.nameAt(call.argPtr(i), call.argLength(i));
    reply.bulk(call.argPtr(i), call.argLength(i));
    const remote =
      services.cluster?.events.remoteSubscribers(call.client, kind, name) ?? 0;
    reply.integer(services.pubsub.subscriberCount(kind, name) + remote);
  }
}
