/**
 * Takes the commands that follow a forwarded one straight from the client's query, as long as
 * each has one key and could not be refused here. They need no dispatch on this node. Anything
 * else, also anything malformed or incomplete, is left to the client's turn.
 */

import {
  FORWARDED_BYTES_MAX,
  FORWARDED_COMMANDS_MAX,
} from "../../../base/limits.ts";
import { ARRAY } from "../../../base/resp/encoder.ts";
import type { Client } from "../../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../../framework/entries.ts";
import { isArityWrong } from "../../../server/execution/malformed.ts";
import type { ClusterMap } from "../cluster_map.ts";
import type { Scatter } from "../scatter.ts";
import type { Server } from "../../../server/server.ts";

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

/** Moves the client's next commands from its query into a scatter. The frame is overwritten. */
export function readAhead(
  server: Server,
  client: Client,
  scatter: Scatter,
  map: ClusterMap,
): void {
  const { core, core: { x }, lane, table: { entries } } = server;
  const { left } = lane;
  const parser = x.laneState();
  const query = lane.position >>> 0;
  const firstBytes = scatter.parts[0].byteCount;
  const limit = Math.min(left, FORWARDED_BYTES_MAX - firstBytes);
  const scratch = limit > 0 ? x.alloc(firstBytes + limit) >>> 0 : 0;
  if (scratch === 0) return;
  let start = 0;
  // The parser would change an inline command in place.
  while (
    start < limit && scatter.weight < FORWARDED_COMMANDS_MAX &&
    core.u8[query + start] === ARRAY
  ) {
    const count = x.parse(parser, query + start, limit - start);
    const id = count < 2 ? -1 : x.nameFind();
    if (id < 0 || !isPlain(server, client, entries[id], count)) break;
    const slot = x.keySlot(core.argPtr(1), core.argLength(1));
    const node = map.leaderOf(slot);
    if (node === undefined) break;
    const length = x.parseConsumed();
    client.lastCommand = entries[id];
    scatter.add(node, length, slot, isRepeatable(entries[id]));
    start += length;
  }
  if (start < left) x.parserReset(parser);
  x.laneInput(parser, query + start, left - start);
  scatter.take(core, query, scratch);
  x.free(scratch);
  client.commandsProcessed += scatter.weight - 1;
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
