/** Reading the entries of several streams, by themselves or in a group. */

import { IDLE_OUT_OF_MEMORY, TYPE_STREAM } from "../../../core/mod.ts";
import { readTimeoutMs } from "../../../framework/timeout.ts";
import type { Call } from "../../../framework/call.ts";
import * as errors from "../../../framework/errors.ts";
import { optionPositions } from "../../../framework/key_positions.ts";
import {
  type ArgumentView,
  block,
  type CommandSpec,
  integer,
  key,
  type KeyFlag,
  type KeyReference,
  MULTIPLE,
  OPTIONAL,
  string,
  token,
} from "../../../framework/spec.ts";
import { groupOf, readCount, readId } from "./_ids.ts";
import { blockOptionMs } from "../../../framework/blocking_timeout.ts";
import { indexesFrom } from "../../_arguments.ts";

/** Room for the text of an ID. */
const ID_BYTES = 48;

/** Error about an ID that names the end of a stream. */
const endInGroup = (id: string) =>
  `ERR The ${id} ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The ${id} ID would just return an empty result set.`;
const ABOVE_OUTSIDE_GROUP =
  "ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.";
const UNBALANCED =
  "ERR Unbalanced 'xread' list of streams: for each stream key an ID, '+', or '$' must be specified.";
const UNBALANCED_GROUP =
  "ERR Unbalanced 'xreadgroup' list of streams: for each stream key an ID or '>' must be specified.";

const BUDGET_ARGUMENTS = [
  integer("maxcount", { token: "MAXCOUNT", optional: true, since: "8.10.0" }),
  integer("maxsize", { token: "MAXSIZE", optional: true, since: "8.10.0" }),
];
const BUDGET_HISTORY = ["8.10.0", "Accepts `MAXCOUNT` and `MAXSIZE`."] as const;

/** `XREAD` */
export const xread: CommandSpec = {
  name: "xread",
  summary:
    "Reads the entries after given IDs from streams, and can wait for new ones.",
  since: "5.0.0",
  group: "stream",
  arity: -4,
  flags: ["readonly", "blocking"],
  history: [BUDGET_HISTORY],
  keys: [{
    flags: ["RO", "access"],
    beginSearch: { type: "keyword", keyword: "STREAMS", startFrom: 1 },
    findKeys: { type: "range", lastKey: -1, keyStep: 1, limit: 2 },
  }],
  arguments: [
    integer("count", { token: "COUNT", optional: true }),
    ...BUDGET_ARGUMENTS,
    integer("milliseconds", { token: "BLOCK", optional: true }),
    block("streams", [key("key", MULTIPLE), string("id", MULTIPLE)], {
      token: "STREAMS",
    }),
  ],
  traits: { timeoutMs: blockOptionMs, spanning: "stream read" },
  handler: xreadHandler,
  parseKeys: streamKeys,
};

/** `XREADGROUP` */
export const xreadgroup: CommandSpec = {
  name: "xreadgroup",
  summary:
    "Delivers new or pending entries to a group's consumer, and can wait for new ones.",
  since: "5.0.0",
  group: "stream",
  complexity: "O(M log N) for M of N entries delivered",
  arity: -7,
  flags: ["write", "blocking"],
  history: [BUDGET_HISTORY],
  keys: [{
    flags: ["RO", "access"],
    beginSearch: { type: "keyword", keyword: "STREAMS", startFrom: 4 },
    findKeys: { type: "range", lastKey: -1, keyStep: 1, limit: 2 },
  }],
  arguments: [
    block("group-block", [string("group"), string("consumer")], {
      token: "GROUP",
    }),
    integer("count", { token: "COUNT", optional: true }),
    ...BUDGET_ARGUMENTS,
    integer("milliseconds", { token: "BLOCK", optional: true }),
    integer("min-idle-time", { token: "CLAIM", optional: true }),
    token("noack", "NOACK", OPTIONAL),
    block("streams", [key("key", MULTIPLE), string("id", MULTIPLE)], {
      token: "STREAMS",
    }),
  ],
  traits: { timeoutMs: blockOptionMs, spanning: "stream read" },
  handler: xreadgroupHandler,
  parseKeys: streamKeys,
};

const OPTION_ARGUMENTS = {
  block: 1,
  claim: 1,
  count: 1,
  group: 2,
  maxcount: 1,
  maxsize: 1,
};
const READ_KEY: readonly KeyFlag[] = ["RO", "access"];

/** The keys are the first half of what follows STREAMS, which may be a group's name, too. */
function streamKeys(args: ArgumentView): KeyReference[] {
  const [streams] = optionPositions(args, 1, OPTION_ARGUMENTS, ["streams"]);
  if (streams === undefined) return [];
  const count = Math.trunc((args.length - streams - 1) / 2);
  return Array.from(
    { length: count },
    (_, index) => ({ index: streams + 1 + index, flags: READ_KEY }),
  );
}

interface ReadOptions {
  /** Milliseconds; undefined: do not wait. */
  readonly timeoutMs: number | undefined;
  /** 0: as many as there are. */
  readonly count: number;
  /** MAXCOUNT and MAXSIZE, of all streams together; infinite if not given. */
  readonly entriesMax: number;
  readonly bytesMax: number;
  /** The first key; the IDs come behind the keys. */
  readonly firstKey: number;
  readonly streams: number;
  /** The argument that names the group, before the one that names the consumer. */
  readonly groupIndex: number;
  readonly noAck: boolean;
  /** CLAIM: the idle time from which on pending entries are read, too; -1: none are. */
  readonly minIdleMs: bigint;
}

/** The options, or undefined after an error. */
function readOptions(call: Call, isGroup: boolean): ReadOptions | undefined {
  let timeoutMs: number | undefined;
  let count: number | undefined = 0;
  let entriesMax: number | undefined = Infinity;
  let bytesMax: number | undefined = Infinity;
  let firstKey = 0;
  let groupIndex = 0;
  let noAck = false;
  let minIdleMs: bigint | undefined = -1n;
  for (let index = 1; index < call.argc && firstKey === 0; index++) {
    const more = call.argc - index - 1;
    if (more > 0 && call.argIs(index, "block")) {
      timeoutMs = readTimeoutMs(call, ++index);
      if (timeoutMs === undefined) return undefined;
    } else if (more > 0 && call.argIs(index, "count")) {
      count = readCount(call, ++index);
      if (count === undefined) return undefined;
    } else if (more > 0 && call.argIs(index, "streams")) {
      firstKey = index + 1;
    } else if (more > 0 && call.argIs(index, "maxcount")) {
      entriesMax = readLimit(call, ++index, "MAXCOUNT");
      if (entriesMax === undefined) return undefined;
    } else if (more > 0 && call.argIs(index, "maxsize")) {
      bytesMax = readLimit(call, ++index, "MAXSIZE");
      if (bytesMax === undefined) return undefined;
    } else if (more > 1 && call.argIs(index, "group")) {
      if (!isGroup) return refuseGroupOption(call, "GROUP");
      groupIndex = index + 1;
      index += 2;
    } else if (more > 0 && call.argIs(index, "claim")) {
      if (!isGroup) return refuseGroupOption(call, "CLAIM");
      minIdleMs = readMinIdle(call, ++index);
      if (minIdleMs === undefined) return undefined;
    } else if (call.argIs(index, "noack")) {
      if (!isGroup) return refuseGroupOption(call, "NOACK");
      noAck = true;
    } else return call.refuse(errors.SYNTAX);
  }
  if (firstKey === 0) return call.refuse(errors.SYNTAX);
  const streams = (call.argc - firstKey) / 2;
  if (!Number.isInteger(streams)) {
    return call.refuse(isGroup ? UNBALANCED_GROUP : UNBALANCED);
  }
  if (isGroup && groupIndex === 0) {
    return call.refuse("ERR Missing GROUP option for XREADGROUP");
  }
  if (entriesMax < count) {
    return call.refuse("ERR MAXCOUNT must be greater than or equal to COUNT");
  }
  return {
    timeoutMs,
    count,
    entriesMax,
    bytesMax,
    firstKey,
    streams,
    groupIndex,
    noAck,
    minIdleMs,
  };
}

/** The argument of MAXCOUNT or MAXSIZE, or undefined after an error. */
function readLimit(
  call: Call,
  index: number,
  name: string,
): number | undefined {
  const limit = readCount(call, index);
  return limit === 0
    ? call.refuse(`ERR ${name} must be a positive integer`)
    : limit;
}

/** The time in the argument of CLAIM, or undefined after an error. */
function readMinIdle(call: Call, index: number): bigint | undefined {
  const minIdleMs = call.needInteger(
    index,
    "ERR min-idle-time is not an integer or out of range",
  );
  if (minIdleMs === undefined || minIdleMs >= 0n) return minIdleMs;
  return call.refuse("ERR min-idle-time must be a positive integer");
}

function refuseGroupOption(call: Call, option: string): undefined {
  return call.refuse(
    `ERR The ${option} option is only supported by XREADGROUP. You called XREAD instead.`,
  );
}

/** The reply of several streams, begun with the first that has something. */
class StreamsReply {
  #mark = 0;
  streams = 0;

  constructor(readonly call: Call) {}

  /** Begins the part of the stream whose key is at this argument. */
  begin(keyIndex: number): void {
    const { reply, x } = this.call;
    if (this.streams++ === 0) this.#mark = reply.deferred();
    if (x.replyProtocol() === 2) reply.array(2);
    reply.bulk(x.argPtr(keyIndex), x.argLength(keyIndex));
  }

  end(): void {
    const { reply, x } = this.call;
    if (x.replyProtocol() === 2) reply.deferredArray(this.#mark, this.streams);
    else reply.deferredMap(this.#mark, this.streams);
  }
}

/** Waits, if the command says so, for one of its keys; else there is nothing. */
function waitOrReplyNull(
  call: Call,
  options: ReadOptions,
  isGroup: boolean,
  againMs?: number,
): void {
  const { timeoutMs, firstKey, streams } = options;
  if (timeoutMs === undefined || !call.canBlock) {
    call.reply.nullArray();
    return;
  }
  call.services.blocking.block(call, {
    keys: indexesFrom(firstKey, streams),
    type: TYPE_STREAM,
    timeoutMs,
    onTimeout: (reply) => reply.nullArray(),
    wakeOnDelete: isGroup,
    isReady: isGroup && againMs === undefined && streams === 1
      ? groupReadiness(call, options.groupIndex)
      : undefined,
    againMs,
  });
}

/** Spares a consumer of one stream the run of its command, if that would only note that it is there. */
function groupReadiness(
  call: Call,
  groupIndex: number,
): (entry: number) => boolean {
  const { core, x } = call;
  const groupLength = call.argLength(groupIndex);
  const names = call.argText(groupIndex) + call.argText(groupIndex + 1);
  return (entry) => {
    const ptr = core.putText(names);
    const consumerLength = names.length - groupLength;
    return ptr === 0 ||
      !x.streamGroupGoOnWaiting(
        x.streamOf(entry),
        ptr,
        groupLength,
        consumerLength,
      );
  };
}

/** The stream at this argument; 0 if there is none, or something else. */
function streamAt(call: Call, keyIndex: number): number {
  const { x } = call;
  const entry = call.lookupRead(keyIndex);
  if (entry === 0 || x.entryType(entry) !== TYPE_STREAM) return 0;
  return x.streamOf(entry);
}

// ---------------------------------------------------------------------- XREAD

function xreadHandler(call: Call): void {
  const options = readOptions(call, false);
  if (options === undefined) return;
  const { firstKey, streams } = options;
  if (!checkStreams(call, options)) return;
  const reply = new StreamsReply(call);
  call.x.streamBudgetBegin(options.entriesMax, options.bytesMax);
  for (let index = firstKey; index < firstKey + streams; index++) {
    if (call.x.streamBudgetHasRoom() === 0) break;
    const stream = streamAt(call, index);
    if (stream === 0) continue;
    setStart(call, stream, index + streams);
    if (call.x.streamHasAfter(stream) === 0) continue;
    reply.begin(index);
    call.x.streamRangeAfter();
    call.x.streamReadReply(stream, options.count);
  }
  if (reply.streams > 0) {
    reply.end();
    return;
  }
  if (options.timeoutMs !== undefined && call.canBlock) fixIds(call, options);
  waitOrReplyNull(call, options, false);
}

/** Whether keys and IDs are good; if not, replies an error. */
function checkStreams(call: Call, options: ReadOptions): boolean {
  const { firstKey, streams } = options;
  for (let index = firstKey; index < firstKey + streams; index++) {
    const entry = call.lookupRead(index);
    if (entry !== 0 && !call.checkType(entry, TYPE_STREAM)) return false;
    const idIndex = index + streams;
    if (call.argIs(idIndex, "$") || call.argIs(idIndex, "+")) continue;
    if (call.argIs(idIndex, ">")) {
      call.reply.error(ABOVE_OUTSIDE_GROUP);
      return false;
    }
    if (!readId(call, idIndex)) return false;
  }
  return true;
}

/** The ID register holds what the client has seen last of a stream (0: none). */
function setStart(call: Call, stream: number, idIndex: number): void {
  const { x } = call;
  if (call.argIs(idIndex, "$")) x.streamIdLast(stream);
  else if (call.argIs(idIndex, "+")) x.streamIdBeforeLast(stream);
  else x.streamIdParse(0, x.argPtr(idIndex), x.argLength(idIndex));
}

/** `$` and `+` are what they are now, also once the client is woken. */
function fixIds(call: Call, options: ReadOptions): void {
  const { x } = call;
  const { firstKey, streams } = options;
  let at = call.keyspace.need(call.core.scratch(streams * ID_BYTES));
  for (let index = firstKey; index < firstKey + streams; index++) {
    const idIndex = index + streams;
    if (!call.argIs(idIndex, "$") && !call.argIs(idIndex, "+")) continue;
    setStart(call, streamAt(call, index), idIndex);
    x.frameReplace(idIndex, at, x.streamIdText(at));
    at += ID_BYTES;
  }
}

// ----------------------------------------------------------------- XREADGROUP

function xreadgroupHandler(call: Call): void {
  // The core propagates the effects.
  call.suppressEffect();
  const options = readOptions(call, true);
  if (options === undefined) return;
  const { firstKey, streams, groupIndex } = options;
  if (!checkGroups(call, options)) return;
  const reply = new StreamsReply(call);
  call.x.streamBudgetBegin(options.entriesMax, options.bytesMax);
  for (let index = firstKey; index < firstKey + streams; index++) {
    const stream = streamAt(call, index);
    const group = call.x.streamGroupFind(stream, groupIndex);
    readGroup(call, options, reply, index, stream, group);
  }
  if (reply.streams > 0) reply.end();
  else waitOrReplyNull(call, options, true, claimableInMs(call, options));
}

/** Milliseconds until something pending will have been idle for so long; negative: nothing is. */
function idleInMs(
  call: Call,
  stream: number,
  group: number,
  minIdleMs: bigint,
): number {
  const leftMs = call.x.streamGroupIdleIn(stream, group, minIdleMs);
  if (leftMs === IDLE_OUT_OF_MEMORY) call.keyspace.need(0);
  return leftMs;
}

/** Pending entries are not looked for more often than this while a client waits. */
const LOOK_MS = 100;

/**
 * Milliseconds after which there may be something to claim, if there is not now.
 * What becomes pending meanwhile, which changes no key, is idle later still.
 */
function claimableInMs(call: Call, options: ReadOptions): number | undefined {
  const { firstKey, streams, groupIndex, minIdleMs } = options;
  if (minIdleMs < 0n || options.timeoutMs === undefined) return undefined;
  let leastMs = Math.max(Number(minIdleMs), LOOK_MS);
  for (let index = firstKey; index < firstKey + streams; index++) {
    const stream = streamAt(call, index);
    const group = call.x.streamGroupFind(stream, groupIndex);
    const leftMs = idleInMs(call, stream, group, minIdleMs);
    if (leftMs >= 0) leastMs = Math.min(leastMs, leftMs);
  }
  return leastMs;
}

/** Whether keys, groups and IDs are good; if not, replies an error. */
function checkGroups(call: Call, options: ReadOptions): boolean {
  const { firstKey, streams, groupIndex } = options;
  for (let index = firstKey; index < firstKey + streams; index++) {
    const entry = call.lookupRead(index);
    if (entry !== 0 && !call.checkType(entry, TYPE_STREAM)) return false;
    if (groupOf(call, entry, groupIndex) === undefined) {
      const name = call.argPrinted(index);
      const group = call.argPrinted(groupIndex);
      call.reply.error(
        `NOGROUP No such key '${name}' or consumer group '${group}' in XREADGROUP with GROUP option`,
      );
      return false;
    }
    const idIndex = index + streams;
    if (call.argIs(idIndex, ">")) continue;
    if (call.argIs(idIndex, "$") || call.argIs(idIndex, "+")) {
      call.reply.error(endInGroup(call.argText(idIndex)));
      return false;
    }
    if (!readId(call, idIndex)) return false;
  }
  return true;
}

/** Replies what there is for the consumer, if there is anything. */
function readGroup(
  call: Call,
  options: ReadOptions,
  reply: StreamsReply,
  keyIndex: number,
  stream: number,
  group: number,
): void {
  const { x } = call;
  const { groupIndex, noAck } = options;
  const idIndex = keyIndex + options.streams;
  let isHistory = false;
  if (!call.argIs(idIndex, ">")) {
    x.streamIdParse(0, x.argPtr(idIndex), x.argLength(idIndex));
    // To Redis the greatest ID is another way to write `>`.
    isHistory = x.streamIdIsMax() === 0;
  }
  const minIdleMs = isHistory ? -1n : options.minIdleMs;
  const hasSome = x.streamBudgetHasRoom() !== 0 &&
    (isHistory || x.streamGroupHasNew(stream, group) !== 0 ||
      minIdleMs >= 0n && idleInMs(call, stream, group, minIdleMs) === 0);
  if (!hasSome) {
    call.keyspace.need(
      x.streamGroupVisit(call.db, group, keyIndex, groupIndex),
    );
    notifyNewConsumer(call, keyIndex);
    return;
  }
  reply.begin(keyIndex);
  if (isHistory) x.streamRangeAfter();
  const isRead = x.streamGroupRead(
    call.db,
    stream,
    group,
    keyIndex,
    groupIndex,
    groupIndex + 1,
    options.count,
    noAck ? 1 : 0,
    isHistory ? 1 : 0,
    minIdleMs,
  );
  if (isRead === 0) call.keyspace.need(0);
  notifyNewConsumer(call, keyIndex);
}

function notifyNewConsumer(call: Call, keyIndex: number): void {
  if (call.x.streamConsumerIsNew() === 0) return;
  call.notify("stream", "xgroup-createconsumer", keyIndex);
}
