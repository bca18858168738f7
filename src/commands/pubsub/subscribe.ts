/**
 * Beginning and ending subscriptions. The replies are messages, one a name:
 * RESP3 sends them as pushes, and CLIENT REPLY does not silence them.
 */

import type { SubscriptionKind } from "../../pubsub/mod.ts";
import type { Call } from "../../framework/call.ts";
import {
  type CommandFlag,
  type CommandSpec,
  keyRange,
  MULTIPLE,
  pattern,
  string,
} from "../../framework/spec.ts";

const FLAGS: readonly CommandFlag[] = [
  "pubsub",
  "noscript",
  "loading",
  "stale",
];
const ANY_NUMBER = { optional: true, multiple: true };

/** `SUBSCRIBE` */
export const subscribe: CommandSpec = {
  name: "subscribe",
  summary: "Starts receiving the messages of channels.",
  since: "2.0.0",
  group: "pubsub",
  complexity: "O(N) for N channels",
  arity: -2,
  flags: [...FLAGS, "sentinel"],
  arguments: [string("channel", MULTIPLE)],
  traits: {
    replies: "endless",
    scope: "cluster",
    isForSubscribers: true,
    keeps: { what: "names", from: 1 },
    duration: "bounded",
    channels: "all",
  },
  handler: (call) => begin(call, "channels"),
};

/** `UNSUBSCRIBE` */
export const unsubscribe: CommandSpec = {
  name: "unsubscribe",
  summary: "Ends the given channel subscriptions, or all of them.",
  since: "2.0.0",
  group: "pubsub",
  complexity: "O(N) for N subscriptions",
  arity: -1,
  flags: [...FLAGS, "sentinel"],
  arguments: [string("channel", ANY_NUMBER)],
  traits: {
    replies: "irregular",
    scope: "cluster",
    isForSubscribers: true,
    duration: "bounded",
  },
  handler: (call) => end(call, "channels"),
};

/** `PSUBSCRIBE` */
export const psubscribe: CommandSpec = {
  ...subscribe,
  name: "psubscribe",
  summary:
    "Starts receiving the messages of channels that match glob patterns.",
  complexity: "O(N) for N patterns",
  arguments: [pattern("pattern", MULTIPLE)],
  traits: { ...subscribe.traits, channels: "patterns" },
  handler: (call) => begin(call, "patterns"),
};

/** `PUNSUBSCRIBE` */
export const punsubscribe: CommandSpec = {
  ...unsubscribe,
  name: "punsubscribe",
  summary: "Ends the given pattern subscriptions, or all of them.",
  arguments: [pattern("pattern", ANY_NUMBER)],
  handler: (call) => end(call, "patterns"),
};

/** `SSUBSCRIBE` */
export const ssubscribe: CommandSpec = {
  ...subscribe,
  name: "ssubscribe",
  summary: "Starts receiving the messages of shard channels.",
  since: "7.0.0",
  flags: FLAGS,
  keys: [keyRange(1, -1, 1, "not_key")],
  arguments: [string("shardchannel", MULTIPLE)],
  traits: {
    ...subscribe.traits,
    shardChannels: "subscribes",
    forwarding: { kind: "here" },
  },
  handler: ssubscribeHandler,
};

/** `SUNSUBSCRIBE` */
export const sunsubscribe: CommandSpec = {
  ...unsubscribe,
  name: "sunsubscribe",
  summary: "Ends the given shard channel subscriptions, or all of them.",
  since: "7.0.0",
  flags: FLAGS,
  keys: [keyRange(1, -1, 1, "not_key")],
  arguments: [string("shardchannel", ANY_NUMBER)],
  traits: {
    ...unsubscribe.traits,
    shardChannels: "unsubscribes",
    forwarding: { kind: "here" },
  },
  handler: (call) => end(call, "shardChannels"),
};

/** The first words of the replies. */
const BEGIN_WORDS: Readonly<Record<SubscriptionKind, string>> = {
  channels: "subscribe",
  patterns: "psubscribe",
  shardChannels: "ssubscribe",
};
const END_WORDS: Readonly<Record<SubscriptionKind, string>> = {
  channels: "unsubscribe",
  patterns: "punsubscribe",
  shardChannels: "sunsubscribe",
};

function ssubscribeHandler(call: Call): void {
  // Redis lets the older two through within a transaction, but not this one.
  if (call.canBlock) begin(call, "shardChannels");
  else {
    call.reply.error(
      "ERR SSUBSCRIBE isn't allowed for a DENY BLOCKING client",
    );
  }
}

function begin(call: Call, kind: SubscriptionKind): void {
  const { pubsub } = call.services;
  const selected = selectOwnOutput(call);
  const mark = call.x.outputLength(call.x.outputSelected()) >>> 0;
  for (let i = 1; i < call.argc; i++) {
    const count = pubsub.subscribe(call.client, kind, nameAt(call, i));
    call.reply.push(3);
    call.reply.text(BEGIN_WORDS[kind]);
    call.reply.bulk(call.argPtr(i), call.argLength(i));
    call.reply.integer(count);
  }
  call.x.outputSelect(selected);
  call.services.cluster?.events.delayUntilConfirmed(call.client, mark);
}

function end(call: Call, kind: SubscriptionKind): void {
  const { client, services } = call;
  const selected = selectOwnOutput(call);
  const mark = call.x.outputLength(call.x.outputSelected()) >>> 0;
  const names = call.argc > 1 ? [] : client.subscriptions?.[kind].keys() ?? [];
  for (let i = 1; i < call.argc; i++) names.push(nameAt(call, i));
  for (const name of names) {
    const count = services.pubsub.unsubscribe(client, kind, name);
    call.reply.push(3);
    call.reply.text(END_WORDS[kind]);
    call.reply.text(name);
    call.reply.integer(count);
  }
  if (names.length === 0) {
    call.reply.push(3);
    call.reply.text(END_WORDS[kind]);
    call.reply.null();
    call.reply.integer(client.subscriptions?.count(kind) ?? 0);
  }
  call.x.outputSelect(selected);
  call.services.cluster?.events.delayUntilConfirmed(call.client, mark);
}

function nameAt(call: Call, index: number): string {
  return call.services.pubsub.nameAt(call.argPtr(index), call.argLength(index));
}

/** Replies go to the client even if CLIENT REPLY is off; returns what was selected. */
function selectOwnOutput(call: Call): number {
  const selected = call.x.outputSelected();
  call.client.port.selectOutput();
  return selected;
}
