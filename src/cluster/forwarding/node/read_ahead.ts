/**
 * Takes the commands that follow a forwarded one straight from the client's query, as long as
 * each has one key and could not be refused here. They need no dispatch on this node. Anything
 * else, also anything malformed or incomplete, is left to the client's turn.
 */

import { borrowBytes, copyBytes } from "../../../base/byte_pool.ts";
import {
  FORWARDED_BYTES_MAX,
  FORWARDED_COMMANDS_MAX,
} from "../../../base/limits.ts";
import { ARRAY } from "../../../base/resp/encoder.ts";
import type { Client } from "../../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../framework/entries.ts";
import { isArityWrong } from "../../../server/execution/malformed.ts";
import { fingerprintOf } from "../../transactions/lock_table.ts";
import { ForwardedRequest, type Pipeline } from "../pipeline.ts";
import type { Server } from "../../../server/server.ts";

const NOTHING = new Uint8Array(0);
const SPECIAL = FLAG_BITS.blocking | FLAG_BITS.movablekeys;

/** Whether a command with so many arguments has one key, its first argument, and never waits. */
export function hasOneKey(entry: CommandEntry, count: number): boolean {
  const { firstKey, lastKey, keyStep, flagBits, traits } = entry;
  const last = lastKey < 0 ? count + lastKey : lastKey;
  return firstKey === 1 && last >= 1 && last < 1 + keyStep &&
    (flagBits & SPECIAL) === 0 && traits.watch === undefined &&
    traits.forwarding?.kind !== "here";
}

export function isRepeatable({ flagBits }: CommandEntry): boolean {
  return (flagBits & FLAG_BITS.readonly) !== 0;
}

/** Moves the client's next commands from its query into its pipeline. The frame is overwritten. */
export function readAhead(
  server: Server,
  client: Client,
  pipeline: Pipeline,
): void {
  const { core, core: { x }, lane, lane: { left }, table: { entries } } =
    server;
  const parser = x.laneState();
  const query = lane.position >>> 0;
  const limit = Math.min(left, FORWARDED_BYTES_MAX - pipeline.bytes);
  const map = pipeline.upstream.map();
  const requests: ForwardedRequest[] = [];
  let end = 0;
  // The parser would change an inline command in place.
  while (
    end < limit && pipeline.weight < FORWARDED_COMMANDS_MAX &&
    core.u8[query + end] === ARRAY
  ) {
    const count = x.parse(parser, query + end, limit - end);
    const id = count < 2 ? -1 : x.nameFind();
    if (id < 0 || !isPlain(server, client, entries[id], count)) break;
    const [key, keyLength] = [core.argPtr(1), core.argLength(1)];
    const slot = x.keySlot(key, keyLength);
    if (map.leaderOf(slot) === undefined) break;
    const entry = client.lastCommand = entries[id];
    const request = new ForwardedRequest(NOTHING, slot, isRepeatable(entry));
    request.fingerprint = fingerprintOf(core, entry, key, keyLength);
    request.start = end;
    request.end = end += x.parseConsumed();
    requests.push(request);
    pipeline.add(request);
    client.commandsProcessed++;
  }
  if (end < left) x.parserReset(parser);
  x.laneInput(parser, query + end, left - end);
  if (end === 0) return;
  const bytes = borrowBytes(end);
  copyBytes(core.u8, query, query + end, bytes, 0);
  for (const request of requests) request.bytes = bytes;
  requests.at(-1)!.ownsBytes = true;
}

function isPlain(
  { access }: Server,
  { db, user }: Client,
  entry: CommandEntry,
  count: number,
): boolean {
  return hasOneKey(entry, count) && !isArityWrong(entry, count) &&
    (user.runsEverything || access.rights.allow(user, entry, db) ||
      access.findDenial(user, entry, 0, db) === undefined);
}
