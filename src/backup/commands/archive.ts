/**
 * `ARCHIVE`: the commands of `aikv-backup`, a container of AiKv's own. The replies are
 * described in docs/internals/formats/backup.md.
 */

import { fileErrorText } from "../../base/file_error.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { helpHandler } from "../../framework/help.ts";
import { type CommandSpec, integer, string } from "../../framework/spec.ts";
import { Replication } from "../../replication/node/replication.ts";
import { Search } from "../../search/node/search.ts";
import { type ArchivePosition, Archiving } from "../node/archiving.ts";

const NAME_BYTES_MAX = 64;
const RECEIPT = /^[!-~]{1,128}$/;
const NOT_MASTER = "ERR this server is not a master";
const TOO_MANY_HOLDS = "ERR too many archives are reading from this server";

function subcommand(
  name: string,
  summary: string,
  handler: (call: Call) => void,
  parameters: CommandSpec["arguments"] = [],
  since = "0.3.0",
): CommandSpec {
  return {
    name,
    summary,
    since,
    group: "archive",
    complexity: "O(N) for N bytes of reply",
    arity: 2 + parameters.length,
    flags: ["admin", "noscript", "no_async_loading", "no_multi"],
    docFlags: ["syscmd"],
    ...parameters.length > 0 && { arguments: parameters },
    handler,
  };
}

/** A time or an offset; replies and returns undefined if the argument is neither. */
function needCount(call: Call, index: number): number | undefined {
  return call.needIntegerIn(index, 0, Number.MAX_SAFE_INTEGER);
}

function needName(call: Call): string | undefined {
  if (call.argLength(2) <= NAME_BYTES_MAX) return call.argText(2);
  call.reply.error("ERR the name of the archive is too long");
  return undefined;
}

/** Refuses a replica. A master's reply waits at the reply gate until its writes are committed. */
function needMaster(call: Call): boolean {
  call.client.knowsData = true;
  if (call.services.get(Replication).master === undefined) return true;
  call.reply.error(NOT_MASTER);
  return false;
}

function replyPosition({ reply }: Call, position: ArchivePosition): void {
  reply.array(3);
  reply.text(position.id);
  reply.integer(position.offset);
  reply.integer(position.timeMs);
}

/** Replies with bytes from outside the core, or with an error in their place. */
function replyBytes({ core, reply }: Call, ...pieces: Uint8Array[]): void {
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  const ptr = core.scratch(length);
  if (ptr === 0) return reply.error(errors.OUT_OF_MEMORY);
  let at = ptr >>> 0;
  for (const piece of pieces) {
    core.u8.set(piece, at);
    at += piece.length;
  }
  reply.bulk(ptr, length);
}

function statusHandler({ reply, services }: Call): void {
  const { values } = services.config;
  const { master, replicas } = services.get(Replication);
  const archiving = services.get(Archiving);
  reply.array(6);
  reply.integer(archiving.nowMs);
  reply.text(values.storageEngine);
  reply.integer(values.databases);
  reply.texts(master === undefined ? [] : [master.host, `${master.port}`]);
  const servers = replicas.filter(({ traits }) => traits.listeningPort !== 0);
  reply.array(servers.length);
  for (const { host, traits } of servers) {
    reply.texts([host, `${traits.listeningPort}`]);
  }
  const shards = archiving.view?.shards ?? [];
  reply.array(shards.length);
  for (const { id, master, replicas } of shards) {
    reply.texts([id, master.id, ...replicas.map((node) => node.id)]);
  }
}

function beginHandler(call: Call): void {
  const name = needName(call);
  if (name === undefined || !needMaster(call)) return;
  const position = call.services.get(Archiving).begin(name);
  if (position === undefined) call.reply.error(TOO_MANY_HOLDS);
  else replyPosition(call, position);
}

function holdHandler(call: Call): void {
  const name = needName(call);
  if (name === undefined) return;
  const offset = needCount(call, 3);
  if (offset === undefined) return;
  if (call.services.get(Archiving).hold(name, offset)) call.reply.ok();
  else call.reply.error(TOO_MANY_HOLDS);
}

function releaseHandler(call: Call): void {
  call.services.get(Archiving).release(call.argText(2));
  call.reply.ok();
}

function lineageHandler(call: Call): void {
  const { reply, services } = call;
  const offset = needCount(call, 3);
  if (offset === undefined) return;
  const { history } = services.get(Replication).output;
  const archiving = services.get(Archiving);
  const { entries } = archiving.receipts;
  const isDescendant = history.includes(call.argText(2), offset) ||
    archiving.continuesCluster(call.argText(4));
  reply.array(4);
  reply.text(history.id);
  reply.integer(Number(isDescendant));
  reply.text(archiving.clusterId);
  reply.array(entries.length);
  for (const entry of entries) reply.texts(entry);
}

function receiptHandler(call: Call): void {
  const { reply, services } = call;
  const name = needName(call);
  if (name === undefined) return;
  const receipt = call.argText(3);
  if (!RECEIPT.test(name) || !RECEIPT.test(receipt)) {
    return reply.error(errors.SYNTAX);
  }
  const { history } = services.get(Replication).output;
  const isMeant = call.argIs(4, "*") || history.includes(call.argText(4), 0);
  if (isMeant) services.get(Archiving).receipts.add(name, receipt);
  reply.integer(Number(isMeant));
}

function readHandler(call: Call): void {
  const { reply, services } = call;
  const offset = needCount(call, 3);
  if (offset === undefined) return;
  const timeMs = needCount(call, 4);
  if (timeMs === undefined || !needMaster(call)) return;
  const read = services.get(Archiving).read({
    id: call.argText(2),
    offset,
    timeMs,
  });
  if (typeof read === "string") return reply.text(read);
  const catalogs =
    services.find(Search)?.catalogsBetween(call, timeMs, read.end.timeMs) ?? [];
  reply.array(catalogs.length === 0 ? 5 : 6);
  replyPosition(call, read.end);
  reply.integer(read.remainingBytes);
  replyBytes(call, ...read.pieces);
  replyBytes(call, new Uint8Array(Float64Array.from(read.marks).buffer));
  reply.array(read.slots.length);
  for (const { timeMs, offset, owned, importing, unassigned } of read.slots) {
    reply.texts([`${timeMs}`, `${offset}`, owned, importing, unassigned]);
  }
  if (catalogs.length === 0) return;
  reply.array(catalogs.length);
  for (const { timeMs, commands } of catalogs) {
    reply.array(1 + commands.length);
    reply.integer(timeMs);
    for (const words of commands) reply.texts(words);
  }
}

function reportHandler(call: Call): void {
  const timeMs = needCount(call, 2);
  if (timeMs === undefined) return;
  const isContinuous = call.argIs(3, "continuous");
  if (!isContinuous && !call.argIs(3, "once")) {
    return call.reply.error(errors.SYNTAX);
  }
  call.services.get(Archiving).report(timeMs, isContinuous);
  call.reply.ok();
}

/** Replies with a result of the store: null while it is pending, or the error that it throws. */
function replyFromStore<Result>(
  call: Call,
  get: () => Result | undefined,
  replyWith: (result: Result) => void,
): void {
  if (!call.services.engine.evictsToDisk) {
    return call.reply.error("ERR this command requires storage-engine lsm");
  }
  let result: Result | undefined;
  try {
    result = get();
  } catch (error) {
    return call.reply.error(`ERR ${fileErrorText(error)}`);
  }
  if (result === undefined) call.reply.null();
  else replyWith(result);
}

function checkpointHandler(call: Call): void {
  const { client, reply } = call;
  const archiving = call.services.get(Archiving);
  if (!needMaster(call)) return;
  replyFromStore(call, () => archiving.checkpoint(client), (checkpoint) => {
    reply.array(2);
    replyPosition(call, checkpoint.position);
    reply.array(checkpoint.files.length);
    for (const { name, sizeBytes, identity } of checkpoint.files) {
      reply.texts([name, `${sizeBytes}`, identity]);
    }
  });
}

function fileHandler(call: Call): void {
  const { client } = call;
  const archiving = call.services.get(Archiving);
  const offset = needCount(call, 3);
  if (offset === undefined) return;
  replyFromStore(
    call,
    () => archiving.readFile(client, call.argText(2), offset),
    (bytes) => replyBytes(call, bytes),
  );
}

/** `ARCHIVE` */
export const archive: CommandSpec = {
  name: "archive",
  summary: "Serves aikv-backup. For internal use.",
  since: "0.3.0",
  group: "archive",
  complexity: "Varies by subcommand",
  arity: -2,
  flags: [],
  traits: { scope: "node" },
  subcommands: [
    subcommand(
      "begin",
      "Keeps the replication stream from now on, and returns its position.",
      beginHandler,
      [string("name")],
    ),
    subcommand(
      "checkpoint",
      "Returns the files of a new checkpoint of the LSM store.",
      checkpointHandler,
    ),
    subcommand(
      "file",
      "Returns a piece of a file of the connection's checkpoint.",
      fileHandler,
      [string("file"), integer("offset")],
    ),
    {
      ...subcommand(
        "help",
        "Lists the subcommands.",
        helpHandler,
      ),
      flags: ["loading", "stale"],
    },
    subcommand(
      "hold",
      "Keeps the replication stream from an offset on.",
      holdHandler,
      [string("name"), integer("offset")],
    ),
    subcommand(
      "lineage",
      "Returns what identifies the server as the source of an archive.",
      lineageHandler,
      [string("replicationid"), integer("offset"), string("cluster")],
      "0.7.0",
    ),
    subcommand(
      "read",
      "Returns the replication stream after a position, with its times.",
      readHandler,
      [string("replicationid"), integer("offset"), integer("time")],
    ),
    subcommand(
      "receipt",
      "Records that an archive has the data of this server.",
      receiptHandler,
      [string("name"), string("receipt"), string("replicationid")],
      "0.7.0",
    ),
    subcommand(
      "release",
      "Stops keeping the replication stream.",
      releaseHandler,
      [string("name")],
    ),
    subcommand(
      "report",
      "Records the latest time that can be restored.",
      reportHandler,
      [integer("time"), string("mode")],
    ),
    subcommand(
      "status",
      "Returns the time, the storage engine and the topology.",
      statusHandler,
    ),
  ],
};
