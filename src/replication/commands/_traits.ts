/** REPLCONF: what replicas tell of themselves, and acknowledge. */

import { untilNul } from "../../base/byte_string.ts";
import { splitArguments } from "../../config/mod.ts";
import type { Call } from "../../framework/call.ts";
import * as errors from "../../framework/errors.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { takeDocument } from "../../types/json/commands/foreign_data.ts";
import { Replication } from "../node/replication.ts";
import { OWN_NAMES_CAPABILITY, type ReplicaTraits } from "../protocol/mod.ts";

/** Longest address, with its terminator (NET_HOST_STR_LEN). */
const HOST_BYTES_MAX = 256;

/** Takes the value behind an argument; false if it has replied that it is wrong. */
type Setter = (call: Call, value: number, traits: ReplicaTraits) => boolean;

const SETTERS: ReadonlyMap<string, Setter> = new Map<string, Setter>([
  ["listening-port", (call, value, traits) => {
    const port = call.needInteger(value);
    if (port !== undefined) traits.listeningPort = Number(port);
    return port !== undefined;
  }],
  ["ip-address", (call, value, traits) => {
    const address = call.argText(value);
    if (address.length < HOST_BYTES_MAX) {
      traits.announcedAddress = address;
      return true;
    }
    call.reply.error(
      `ERR REPLCONF ip-address provided by replica instance is too long: ${address.length} bytes`,
    );
    return false;
  }],
  ["capa", (call, value, traits) => {
    if (call.isReplay) call.services.cluster?.replicaCheck.takeRemark(call);
    if (call.isReplay) takeDocument(call, value);
    else traits.capabilities.add(call.argWord(value));
    if (traits.isRelay || traits.capabilities.has(OWN_NAMES_CAPABILITY)) {
      call.services.renamed.admitTool(call.client);
    }
    return true;
  }],
  ["version", (call, value, traits) => {
    traits.version = call.argText(value);
    return true;
  }],
  ["rdb-only", (call, value, traits) => {
    const isOnly = readSwitch(call, value);
    traits.isSnapshotOnly = isOnly === true;
    return isOnly !== undefined;
  }],
  ["rdb-channel", (call, value, traits) => {
    const isChannel = readSwitch(call, value);
    traits.isSnapshotChannel = isChannel === true;
    return isChannel !== undefined;
  }],
  ["set-rdb-client-id", (call, value, traits) => {
    const id = call.needInteger(value);
    if (id === undefined) return false;
    if (!call.services.get(Replication).isReplica(Number(id))) {
      call.reply.error(`ERR Unrecognized RDB client id ${id}`);
      return false;
    }
    traits.snapshotClientId = Number(id);
    return true;
  }],
  ["rdb-filter-only", setContent],
]);

/** 0 or 1; replies if it is neither. */
function readSwitch(call: Call, value: number): boolean | undefined {
  const number = call.needInteger(value);
  if (number === undefined) return undefined;
  if (number === 0n || number === 1n) return number === 1n;
  return call.refuse("ERR value is out of range, must be between 0 and 1");
}

/** Parts of a snapshot that are wanted; all others are left out. */
function setContent(call: Call, value: number, traits: ReplicaTraits): boolean {
  const parts = splitArguments(call.argText(value));
  if (parts === null) {
    call.reply.error("ERR Missing rdb-filter-only values");
    return false;
  }
  traits.content = "nothing";
  for (const part of parts) {
    if (part.toLowerCase() !== "functions") {
      call.reply.error(`ERR Unsupported rdb-filter-only option: ${part}`);
      return false;
    }
    traits.content = "functions";
  }
  return true;
}

/** `REPLCONF` */
export function replconfHandler(call: Call): void {
  const { argc, client, reply } = call;
  const replication = call.services.get(Replication);
  if (argc % 2 === 0) {
    reply.error(errors.SYNTAX);
    return;
  }
  if (call.isReplay && call.services.get(Storage).ledger.replayFrame()) {
    return reply.ok();
  }
  for (let i = 1; i < argc; i += 2) {
    const option = call.argWord(i);
    // Neither of these is answered.
    if (option === "ack") {
      if (client.isReplica) acknowledge(call, i);
      return;
    }
    if (option === "getack") {
      if (client.isMaster) replication.follower.acknowledge();
      return;
    }
    const set = SETTERS.get(option);
    if (set === undefined) {
      const given = untilNul(call.argText(i));
      reply.error(`ERR Unrecognized REPLCONF option: ${given}`);
      return;
    }
    if (!set(call, i + 1, replication.traitsOf(client))) return;
  }
  // A replica judges by these words whether a full sync may replace its data.
  const isToAikv = replication.traitsOf(client).capabilities.has("aikv");
  const words = isToAikv ? replication.follower.guard.originWords : [];
  reply.simple(["OK", ...words].join(" "));
}

/** `ACK offset [FACK offset]` at an argument. */
function acknowledge(call: Call, at: number): void {
  const offset = call.argInteger(at + 1);
  if (offset === undefined) return;
  const synced = call.argc > at + 3 && call.argIs(at + 2, "fack")
    ? call.argInteger(at + 3)
    : undefined;
  call.services.get(Replication).acknowledge(
    call.client,
    Number(offset),
    synced === undefined ? undefined : Number(synced),
  );
}
