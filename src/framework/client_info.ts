/** A client as one line of text: CLIENT LIST, CLIENT INFO, the log. */

import type { Client } from "./client.ts";

/** Redis counts what waits for replicas in blocks of this size, or larger ones. */
const STREAM_BLOCK_BYTES = 16 * 1024;

/** The letters of `flags=`, in Redis's order. */
export function flagsOf(client: Client): string {
  let flags = "";
  const { tracking } = client;
  if (client.isMonitor) flags += "O";
  else if (client.isReplica) flags += "S";
  if (client.isMaster) flags += "M";
  if (client.isSubscriber) flags += "P";
  if (client.inMulti) flags += "x";
  if (client.wait !== undefined) flags += "b";
  if (tracking !== undefined) flags += "t";
  if (tracking?.isBroken) flags += "R";
  if (tracking?.isBroadcast) flags += "B";
  if (client.isDirtyCas) flags += "d";
  if (client.isClosing) flags += "c";
  if (client.isUnixSocket) flags += "U";
  if (client.isReadOnly) flags += "r";
  if (client.isNoEvict) flags += "e";
  if (client.isNoTouch) flags += "T";
  return flags === "" ? "N" : flags;
}

/**
 * The fields of Redis 8, in its order, then Valkey's `capa`, and `wait` if it is parked.
 *
 * @param argumentBytes of the command being executed or held up
 * @param streamBytes of the replication stream that wait for it
 */
export function clientInfoLine(
  client: Client,
  nowMs: number,
  argumentBytes: number,
  streamBytes = 0,
): string {
  const { port } = client;
  const streamBlocks = Math.ceil(streamBytes / STREAM_BLOCK_BYTES);
  const replies = port.replyBuffers();
  // A command that is being executed, or held up, came with the latest pipeline.
  const pending = argumentBytes > 0 ? 1 : 0;
  const commands = client.commandsSent + pending;
  const isCounted = commands === client.commandsBefore;
  const memoryBytes = port.memoryBytes() - port.argumentBytes() + streamBytes;
  return [
    `id=${client.id}`,
    `addr=${client.address}`,
    `laddr=${client.localAddress}`,
    `fd=${port.descriptor}`,
    `name=${client.name}`,
    `age=${client.ageSeconds(nowMs)}`,
    `idle=${client.idleSeconds(nowMs)}`,
    `flags=${flagsOf(client)}`,
    `db=${client.db}`,
    `sub=${client.subscriptions?.channels.size ?? 0}`,
    `psub=${client.subscriptions?.patterns.size ?? 0}`,
    `ssub=${client.subscriptions?.shardChannels.size ?? 0}`,
    `multi=${client.inMulti ? client.queue.length : -1}`,
    `watch=${client.watched.length}`,
    `qbuf=${port.queryBytes()}`,
    `qbuf-free=${port.queryRoomBytes()}`,
    `argv-mem=${argumentBytes}`,
    `multi-mem=${client.multiBytes}`,
    `rbs=${replies.capacityBytes}`,
    `rbp=${replies.peakBytes}`,
    `obl=${replies.bufferedBytes}`,
    `oll=${replies.blocks + streamBlocks}`,
    `omem=${replies.blockBytes + streamBytes}`,
    // Replies are copies: they share nothing with the data.
    "omem-shared=0",
    "omem-unshared=0",
    `tot-mem=${memoryBytes + argumentBytes}`,
    `events=${client.isClosing ? "" : "r"}${
      replies.blocks + streamBlocks > 0 ? "w" : ""
    }`,
    `cmd=${client.lastCommand?.fullName ?? "NULL"}`,
    `user=${client.user.name}`,
    `redir=${client.tracking?.redirect ?? -1}`,
    `resp=${client.protocol}`,
    `lib-name=${client.libraryName}`,
    `lib-ver=${client.libraryVersion}`,
    `io-thread=${client.ioThread}`,
    `tot-net-in=${client.netInputBytes}`,
    `tot-net-out=${client.netOutputBytes}`,
    `tot-cmds=${client.commandsProcessed}`,
    `read-events=${client.readEvents}`,
    `avg-pipeline-len-sum=${commands}`,
    `avg-pipeline-len-cnt=${client.pipelines + (isCounted ? 0 : 1)}`,
    `capa=${client.capabilities}`,
    ...client.wait === undefined ? [] : [`wait=${client.wait.reason}`],
  ].join(" ");
}

const TYPES = new Map<string, Client["type"]>([
  ["normal", "normal"],
  ["slave", "replica"],
  ["replica", "replica"],
  ["pubsub", "pubsub"],
  ["master", "master"],
  ["primary", "master"],
]);

/** The type of clients that CLIENT LIST and CLIENT KILL call by this name. */
export function clientTypeOf(name: string): Client["type"] | undefined {
  return TYPES.get(name.toLowerCase());
}
