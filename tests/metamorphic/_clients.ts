/** The connections of a workload to one deployment. */

import { toBytes } from "../../src/base/byte_string.ts";
import { Buffer } from "node:buffer";
import { encodeCommand } from "../_support/resp_client.ts";
import type { SimulatedClient } from "../_support/simulation/mod.ts";
import type { Command } from "../unit/types/suite/_fixture.ts";
import { FIXTURES } from "../unit/types/suite/_fixtures.ts";
import type { Configuration } from "./_configuration.ts";
import type { Deployment } from "./_deployment.ts";
import { type Reply, replyOf } from "./_replies.ts";
import { SCRIPT } from "./_ways.ts";

export const INVALIDATIONS = "__redis__:invalidate";

/** Sends commands in one write, and returns their replies. */
export async function send(
  client: SimulatedClient,
  commands: readonly Command[],
): Promise<Reply[]> {
  const encoded = commands.map((words) => encodeCommand(words.map(toBytes)));
  client.postBytes(Buffer.concat(encoded));
  const replies = await Promise.all(commands.map(() => client.typedReply()));
  return replies.map(replyOf);
}

export interface Clients {
  /** The default user, in RESP2. */
  readonly admin: SimulatedClient;
  readonly worker: SimulatedClient;
  /** It sends the commands that block. */
  readonly waiter: SimulatedClient;
  /** It receives messages, notifications and the worker's invalidations. */
  readonly listener: SimulatedClient;
}

/** In a cluster, the administrator and the waiter use another node than the other two. */
export async function connect(
  side: Deployment,
  number: number,
  { user, protocol, tracking, notifies }: Configuration,
): Promise<Clients> {
  const [admin, worker, waiter, listener] = await Promise.all(
    [1, 0, 1, 0].map((offset) => side.entry(number + offset).connect()),
  );
  await admin.call("SCRIPT", "LOAD", SCRIPT);
  for (const client of [worker, waiter]) {
    await client.call("HELLO", protocol, "AUTH", user, "password");
  }
  await send(worker, FIXTURES.flatMap(({ setUp = [] }) => setUp));
  if (tracking !== "off") {
    const id = await listener.call("CLIENT", "ID");
    const mode = tracking === "broadcast" ? ["BCAST"] : [];
    await worker.call("CLIENT", "TRACKING", "ON", "REDIRECT", id, ...mode);
  }
  await listener.call("SUBSCRIBE", INVALIDATIONS);
  await listener.call("SUBSCRIBE", "{a}news");
  await listener.call("SSUBSCRIBE", "{b}news");
  if (notifies) {
    await admin.call("CONFIG", "SET", "notify-keyspace-events", "KAnoc");
    await listener.call("PSUBSCRIBE", "__keyspace@*");
  }
  return { admin, worker, waiter, listener };
}

/** The messages that the listener has received since the last call, by channel. */
export async function takeMessages({ listener }: Clients) {
  const channels: Record<string, unknown[]> = {};
  listener.post("PING");
  for (;;) {
    const message = await listener.reply();
    if (message[0] === "pong") return channels;
    // Each server removes expired fields and members in batches of its own.
    if (/^[hs]expired$/.test(message.at(-1))) continue;
    (channels[message.at(-2)] ??= []).push(message.at(-1));
  }
}
