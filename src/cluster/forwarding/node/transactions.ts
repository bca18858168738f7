/**
 * Transactions whose keys are in another shard. Their commands are queued here, where
 * they are checked, and sent whole by EXEC; keys are watched where they are.
 */

import { concatenated, fromBytes } from "../../../base/byte_string.ts";
import { frameOf } from "../../../base/resp/encoder.ts";
import type { ClusterMap } from "../cluster_map.ts";
import { type Details, ForwardedRequest } from "../pipeline.ts";
import type { TransactionPlan } from "../plan.ts";
import type { Client } from "../../../framework/client.ts";
import {
  CHANGE_FLAGS,
  type CommandEntry,
  FLAG_BITS,
} from "../../../framework/entries.ts";
import type { Core } from "../../../core/mod.ts";
import type { ClientCommands } from "./client_commands.ts";
import { inlineFieldset } from "./fieldsets.ts";
import { frameArguments, frameBytes, FrameRequest } from "./frame_request.ts";
import { nullArrayReply } from "../../transactions/statements/resp.ts";
import { Scripting } from "../../../scripting/node/scripting.ts";
import type { Spanning } from "./spanning.ts";
import { trackerOf } from "./remote_reads.ts";
import { followsPatterns } from "./script_scope.ts";
import type { Server } from "../../../server/server.ts";

const MOVABLE_WRITE = FLAG_BITS.movablekeys | FLAG_BITS.write;

const DIGEST_LENGTH = 40;
const HASH_TAG = /^[^{]*\{[^}]+\}/;

/** In the place of a command for which there is no memory: it makes EXEC fail. */
const UNKNOWN = frameOf(["OUT-OF-MEMORY"]);

/** Adds the command in the current frame to the transaction's plan; an error text if it cannot. */
export function queueRefusal(
  core: Core,
  transaction: TransactionPlan,
  entry: CommandEntry,
  map: ClusterMap,
): string | undefined {
  const request = new FrameRequest(core, entry);
  const problem = transaction.add(request, map);
  if (problem !== undefined) return problem;
  transaction.isSpanning ||= followsPatterns(core, entry) ||
    !map.isAlone && (mayLeaveShard(request) || lacksKeys(core, entry));
  return undefined;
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
  const { client, pipeline: { watches } } = state;
  if (client.multiFailed) {
    // Nothing will run, so a replica must not refuse EXEC for the queued writes.
    client.queueFlags &= ~CHANGE_FLAGS;
    return false;
  }
  if (state.transaction!.isSpanning) return true;
  const isElsewhere = isRefused || state.transaction!.isElsewhere(map);
  // Keys that are watched somewhere else than the transaction runs by now may have
  // changed without anybody noticing.
  const isApart = isElsewhere
    ? client.watched.length > 0 || watches.nodes.length > 1
    : watches.nodes.length > 0;
  if (isApart || watches.isLost) client.isDirtyCas = true;
  return isElsewhere;
}

/**
 * Sends what is queued to the node that runs it, unless a watched key has changed, and ends the
 * transaction here.
 * @param spanning runs its commands if their keys turn out to be in several shards
 */
export function runTransaction(
  state: ClientCommands,
  entry: CommandEntry,
  spanning: Spanning,
): void {
  const { client, client: { queue, queueDb: db }, pipeline, server } = state;
  const { slot, others, watched } = state.transaction!;
  const wantsReply = server.executor.noteForwarded(client, entry);
  const unwatchedReply = nullArrayReply(client.protocol);
  if (client.isDirtyCas) {
    server.executor.discardTransaction(client);
    if (wantsReply) state.write(unwatchedReply);
    return;
  }
  // Keys that are watched elsewhere still count there.
  state.transaction = undefined;
  const watcher = watched.size > 0 ? pipeline.watches.nodes.at(0) : undefined;
  const isRepeatable = (client.queueFlags & CHANGE_FLAGS) === 0;
  const commands = queuedCommands(server, client);
  const invalidate = trackerOf(server, client, entry);
  server.executor.discardTransaction(client);
  const entries = queue.map(({ entry }) => entry);
  let start = "";
  const sink = state.sink(wantsReply, () => {
    if (db !== undefined && /^\*\d/.test(start)) client.db = db;
    invalidate?.();
  });
  const details: Details = {
    others,
    replyCount: commands.length,
    watch: watcher === undefined ? undefined : { unwatchedReply },
    // Watched keys that have moved count as changed.
    whenApart: watcher === undefined
      ? (request) => spanning.instead(state, entries, request)
      : undefined,
    changesClient: db !== undefined,
    sink: (bytes, isComplete) => {
      if (start.length < 2) start += fromBytes(bytes.subarray(0, 2));
      sink(bytes, isComplete);
    },
  };
  const [bytes, target] = [concatenated(commands), watcher ?? slot!];
  pipeline.add(new ForwardedRequest(bytes, target, isRepeatable, details));
  // Its next commands depend on the database that it has selected.
  if (db !== undefined) state.replyBehind();
}

/** From MULTI to EXEC, as RESP. */
function queuedCommands(server: Server, client: Client): Uint8Array[] {
  const { x } = server.core;
  const sentScripts = new Set<unknown>();
  const commands: Uint8Array[] = [frameOf(["MULTI"])];
  const hasFrame = x.framePush() !== 0;
  for (const { entry, frame } of client.queue) {
    const isThere = hasFrame && x.frameLoad(frame) !== 0 &&
      inlineFieldset(server.core, client, entry.traits);
    const whole = isThere && withSource(server, client, entry, sentScripts);
    commands.push(whole || isThere && frameBytes(server.core) || UNKNOWN);
  }
  if (hasFrame) x.framePop();
  commands.push(frameOf(["EXEC"]));
  return commands;
}

/**
 * On one server, EVAL makes a script known to every later EVALSHA, and client libraries rely on
 * that inside MULTI, where they cannot recover from NOSCRIPT. So this node learns each script, and
 * returns the EVALSHA in the current frame as an EVAL if no earlier command has `sent` the source.
 */
function withSource(
  server: Server,
  { db, user }: Client,
  { fullName, traits }: CommandEntry,
  sent: Set<unknown>,
): Uint8Array | undefined {
  const { access, core, table } = server;
  if (traits.script === undefined) return undefined;
  const scripting = server.get(Scripting);
  const [ptr, length] = [core.argPtr(1), core.argLength(1)];
  if (traits.script === "text") sent.add(scripting.load(ptr, length, false));
  if (traits.script !== "digest" || length !== DIGEST_LENGTH) return undefined;
  const script = scripting.find(ptr);
  const name = fullName.replace("sha", "");
  const entry = table.names.get(name);
  // A client that cannot use EVAL loads its scripts with SCRIPT LOAD, into all shards.
  const isNeeded = script !== undefined && !sent.has(script) &&
    entry?.fullName === name && !access.findDenial(user, entry, 0, db);
  const rest = isNeeded && frameArguments(core)?.slice(2);
  if (!rest) return undefined;
  sent.add(script);
  return frameOf([name, script.source, ...rest]);
}
