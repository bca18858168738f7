/**
 * Transactions whose keys are in another shard. Their commands are queued here, where
 * they are checked, and sent whole by EXEC; keys are watched where they are.
 */

import { concatenated, toBytes } from "../../../base/byte_string.ts";
import { frameOf } from "../../../base/resp/encoder.ts";
import type { ClusterMap } from "../cluster_map.ts";
import { TransactionPlan } from "../plan.ts";
import type { Client } from "../../../framework/client.ts";
import {
  CHANGE_FLAGS,
  type CommandEntry,
  FLAG_BITS,
} from "../../../framework/entries.ts";
import type { Core } from "../../../core/mod.ts";
import type { ClientCommands } from "./client_commands.ts";
import { inlineFieldset } from "./forwarded_fieldsets.ts";
import { FrameRequest } from "./frame_request.ts";
import { QueuedScripts } from "./queued_scripts.ts";
import { trackerOf } from "./remote_reads.ts";
import { followsPatterns } from "./script_scope.ts";
import type { Server } from "../../../server/server.ts";

const MOVABLE_WRITE = FLAG_BITS.movablekeys | FLAG_BITS.write;

const HASH_TAG = /^[^{]*\{[^}]+\}/;
const ARRAY = 0x2a;
const MINUS = 0x2d;

/** In the place of a command for which there is no memory: it makes EXEC fail. */
const UNKNOWN = frameOf(["OUT-OF-MEMORY"]);

/** Whether another node runs the client's transaction, or remembers its watched keys. */
function runsElsewhere(
  { transaction }: ClientCommands,
  map: ClusterMap,
): boolean {
  const slot = transaction?.slot;
  return slot !== undefined && map.ownerOf(slot) !== map.own;
}

/** Adds the command in the current frame to the transaction's plan; an error text if it cannot. */
export function queueRefusal(
  core: Core,
  state: ClientCommands,
  entry: CommandEntry,
  map: ClusterMap,
): string | undefined {
  state.transaction ??= new TransactionPlan();
  const { transaction } = state;
  const request = new FrameRequest(core, entry);
  const problem = transaction.add(request, map);
  if (problem !== undefined) return problem;
  transaction.isSpanning ||= followsPatterns(core, entry) ||
    !map.isAlone && (mayLeaveShard(request) || lacksKeys(core, entry));
  return undefined;
}

/** Whether this node queues the client's commands only to send them on. */
export function isQueuedElsewhere(
  state: ClientCommands,
  map: ClusterMap,
): boolean {
  return state.transaction!.isSpanning || runsElsewhere(state, map);
}

/**
 * Whether the command in the current frame is a write whose keys cannot be found. A replica
 * would refuse it before its handler can say what is wrong.
 */
export function lacksKeys(core: Core, entry: CommandEntry): boolean {
  return (entry.flagBits & MOVABLE_WRITE) === MOVABLE_WRITE &&
    new FrameRequest(core, entry).keys().length === 0;
}

/**
 * A script inside EXEC cannot begin again when it reaches a key of another shard, so that
 * must be expected, unless hash tags keep all its keys in one slot.
 */
function mayLeaveShard(request: FrameRequest): boolean {
  if (request.traits.script === undefined) return false;
  const keys = request.keys();
  return keys.length === 0 ||
    keys.some((key) =>
      !HASH_TAG.test(request.text(key)) ||
      request.slot(key) !== request.slot(keys[0])
    );
}

/**
 * Whether EXEC is for another node.
 * @param isRefused this node has not all of its keys, although it has their slots
 */
export function isExecElsewhere(
  state: ClientCommands,
  map: ClusterMap,
  isRefused: boolean,
): boolean {
  const { client, pipeline } = state;
  if (client.multiFailed) {
    // Nothing will run, so a replica must not refuse EXEC for the queued writes.
    client.queueFlags &= ~CHANGE_FLAGS;
    return false;
  }
  if (state.transaction!.isSpanning) return true;
  const isElsewhere = isRefused || runsElsewhere(state, map);
  // Keys that are watched somewhere else than the transaction runs by now may have
  // changed without anybody noticing.
  const isUnwatched = isElsewhere
    ? client.watched.length > 0
    : pipeline.isWatching;
  if (isUnwatched) client.isDirtyCas = true;
  return isElsewhere;
}

/** Ends a transaction for another node that is not run, because of a watched key. */
export function dropTransaction(
  { executor }: Server,
  state: ClientCommands,
  entry: CommandEntry,
): void {
  const wantsReply = executor.noteForwarded(state.client, entry);
  executor.discardTransaction(state.client);
  if (wantsReply) state.writeUnwatched();
}

/**
 * Sends what is queued to the node that runs it, and ends the transaction here.
 * @param instead runs its commands if their keys turn out to be in several shards
 */
export function runTransaction(
  server: Server,
  state: ClientCommands,
  entry: CommandEntry,
  instead: (
    entries: readonly CommandEntry[],
    bytes: Uint8Array,
  ) => Promise<Uint8Array>,
): void {
  const { client, pipeline } = state;
  const { queue } = client;
  const { slot, others, watched } = state.transaction!;
  // Keys that are watched elsewhere still count there.
  state.transaction = undefined;
  const isRepeatable = (client.queueFlags & CHANGE_FLAGS) === 0;
  const wantsReply = server.executor.noteForwarded(client, entry);
  const commands = queuedCommands(server, client);
  const invalidate = trackerOf(server, client, entry);
  const db = client.queueDb;
  server.executor.discardTransaction(client);
  pipeline.add({
    bytes: concatenated(commands),
    target: slot!,
    others,
    replyCount: commands.length,
    isRepeatable,
    watch: "ends",
    // Watched keys that have moved count as changed.
    whenApart: ({ bytes }) =>
      watched.size > 0
        ? Promise.resolve(
          toBytes(client.protocol === 3 ? "_\r\n" : "*-1\r\n"),
        )
        : instead(queue.map(({ entry }) => entry), bytes),
    onUnwatched: () => {
      if (wantsReply) state.writeUnwatched();
    },
    changesClient: db !== undefined,
    sink: state.sink(wantsReply, ([kind, sign]) => {
      const isRun = kind === ARRAY && sign !== MINUS;
      if (isRun && db !== undefined) client.db = db;
      invalidate?.();
    }),
  });
  // Its next commands depend on the database that it has selected.
  if (db !== undefined && pipeline.isBusy) state.hold();
}

/** From MULTI to EXEC, as RESP. */
function queuedCommands(server: Server, client: Client): Uint8Array[] {
  const { x } = server.core;
  const scripts = new QueuedScripts(server, client);
  const commands: Uint8Array[] = [frameOf(["MULTI"])];
  const hasFrame = x.framePush() !== 0;
  for (const { entry, frame } of client.queue) {
    const isThere = hasFrame && x.frameLoad(frame) !== 0 &&
      inlineFieldset(server.core, client, entry);
    commands.push(isThere ? scripts.encode(entry) ?? UNKNOWN : UNKNOWN);
  }
  if (hasFrame) x.framePop();
  commands.push(frameOf(["EXEC"]));
  return commands;
}
