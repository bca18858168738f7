/**
 * The fast lane. `laneNext` takes commands off a client's input until one needs
 * its TypeScript handler. The plainest shapes of the commonest commands are run
 * right here by kernels: returning to JavaScript once a command costs more than
 * such a command itself.
 *
 * A kernel either does exactly what the handler would do, effects included, or
 * does nothing and says so (BAIL); then the handler runs. It bails on options,
 * other types, keys past their time, memory near a limit: everything that needs
 * policy. The host opens the lane (LANE_READS, LANE_WRITES) for a client only
 * while nothing else watches: no MULTI, MONITOR, slow log below a millisecond,
 * keyspace events, and so on (src/server/execution/lane.ts). Differential tests run with
 * the lane open and closed.
 */
import { CAP_DATA, CAP_NONE, memoryCap } from "../base/memory";
import { coldOn } from "../keyspace/cold";
import { hits, lookupsSet, misses } from "../keyspace/keyspace";
import { argLength, argPtr, frameArgc } from "../resp/frame";
import { parse, parseConsumed } from "../resp/parser";
import { outputFlags, outputRecover, outputSelect, outputSelected, outputTruncate, outputWritten } from "../resp/output";
import { replyBulk, replyPong, replySetProtocol } from "../resp/reply";
import {
  aheadEnd,
  aheadHas,
  aheadReset,
  aheadTake,
  lookAhead,
} from "./lane_ahead";
import {
  hasSeveralKeys,
  isReading,
  KERNEL_DECR,
  KERNEL_DEL,
  KERNEL_ECHO,
  KERNEL_EXISTS,
  KERNEL_EXPIRE,
  KERNEL_GET,
  KERNEL_HDEL,
  KERNEL_HEXISTS,
  KERNEL_HGET,
  KERNEL_HGETALL,
  KERNEL_HINCRBY,
  KERNEL_HLEN,
  KERNEL_HMGET,
  KERNEL_HMSET,
  KERNEL_HSET,
  KERNEL_INCR,
  KERNEL_INCRBY,
  KERNEL_LLEN,
  KERNEL_LMOVE,
  KERNEL_LPOP,
  KERNEL_LPUSH,
  KERNEL_LRANGE,
  KERNEL_LREM,
  KERNEL_MGET,
  KERNEL_MSET,
  KERNEL_PEXPIRE,
  KERNEL_PING,
  KERNEL_PTTL,
  KERNEL_RPOP,
  KERNEL_RPOPLPUSH,
  KERNEL_RPUSH,
  KERNEL_SADD,
  KERNEL_SCARD,
  KERNEL_SET,
  KERNEL_SISMEMBER,
  KERNEL_SPOP,
  KERNEL_SREM,
  KERNEL_STRLEN,
  KERNEL_TTL,
  KERNEL_XADD,
  KERNEL_XTRIM,
  KERNEL_ZADD,
  KERNEL_ZCARD,
  KERNEL_ZPOPMAX,
  KERNEL_ZPOPMIN,
  KERNEL_ZRANGE,
  KERNEL_ZRANGEBYSCORE,
  KERNEL_ZREM,
  KERNEL_ZSCORE,
} from "./kernels";
import {
  hasFetchedTooMuch,
  laneCommandSet,
  laneDbSet,
  laneHashForget,
  laneMemoryMax,
} from "./lane_common";
import { areOfOneSlot, isKeyServed } from "./lane_slots";
import {
  laneAddInteger,
  laneGet,
  laneIncrby,
  laneMget,
  laneMset,
  laneSet,
  laneStrlen,
} from "../types/string/lane";
import {
  laneHdel,
  laneHexists,
  laneHget,
  laneHgetall,
  laneHincrby,
  laneHlen,
  laneHmget,
  laneHset,
} from "../types/hash/lane";
import { laneDel, laneExists, laneExpire, laneTtl } from "./lane_keys";
import {
  laneLlen,
  laneLmove,
  laneLrange,
  laneLrem,
  lanePop,
  lanePush,
  laneRpoplpush,
} from "../types/list/lane";
import {
  laneSadd,
  laneScard,
  laneSismember,
  laneSpop,
  laneSrem,
} from "../types/set/lane";
import { laneXadd, laneXtrim } from "../types/stream/lane";
import {
  laneZadd,
  laneZcard,
  laneZpop,
  laneZrem,
  laneZscore,
} from "../types/zset/lane";
import { laneZrange, laneZrangebyscore } from "../types/zset/lane_range";
import { foundKernel, nameFind } from "./names";
import {
  isReadingTypeKernel,
  KERNELS_MAX,
  kernelsEnd,
  runTypeKernel,
} from "./type_kernels";
import { tierBalance } from "../tier/balance";
import { tierOn } from "../tier/state";

export const LANE_READS: u32 = 1;
export const LANE_WRITES: u32 = 2;
/** The input is an append-only file: no inline commands, but annotations. */
export const LANE_LOG: u32 = 4;
/** LANE_READS and LANE_WRITES so far to the left: only for keys in slots that are served. */
export const LANE_SLOTS_SHIFT: u32 = 3;

/** `laneNext`: the input is used up or incomplete. */
export const NEXT_NEED_MORE: i32 = -1;
export const NEXT_PROTOCOL_ERROR: i32 = -2;
export const NEXT_OUT_OF_MEMORY: i32 = -3;
/** The frame holds a command whose name is unknown. */
export const NEXT_UNKNOWN: i32 = -4;
/** The replies written exceed the turn's limit. */
export const NEXT_OUTPUT_FULL: i32 = -5;

/** Only under LANE_LOG: the input goes on with a line that begins with `#`. */
export const NEXT_ANNOTATION: i32 = -6;
/** A kernel has written a reply that is to be noted; its command is in the frame. */
export const NEXT_LARGE_REPLY: i32 = -7;

let state: u32 = 0;
let input: u32 = 0;
let left: u32 = 0;
let mode: u32 = 0;
let outputMax: u32 = 0x7fffffff;
/** Bytes from which a reply is to be noted. */
let replyMax: u32 = 0xffffffff;
/** Bytes of the reply of NEXT_LARGE_REPLY. */
let replyBytes: u32 = 0;

/** Calls of each kernel since `laneReset`, u32 each. */
const calls: u32 = <u32>memory.data(KERNELS_MAX * 4, 4);
/** All of them. */
let laneCalls: u32 = 0;
/** Kernel that ran last. */
let lastKernel: u32 = 0;

/**
 * The report for the host after `laneNext`, in memory, where reading it
 * costs nothing:
 *
 *   +0 u32 calls since `laneReset`   +4 u32 kernel that ran last
 *   +8 u32 1 if only that kernel ran +12 u32 unread bytes   +16 u32 their address
 */
const report: u32 = <u32>memory.data(20, 4);

/** Address of the report. */
export function laneReport(): u32 {
  return report;
}

function writeReport(): void {
  store<u32>(report, laneCalls);
  store<u32>(report, lastKernel, 4);
  store<u32>(
    report,
    <u32>(load<u32>(calls + (lastKernel << 2)) == laneCalls),
    8,
  );
  store<u32>(report, left, 12);
  store<u32>(report, input, 16);
}

/**
 * Starts a client's turn and runs it up to the first command that needs its
 * handler: output, protocol version, `laneInput`, `laneMode` and `laneNext` in
 * one call.
 */
export function laneTurn(
  output: u32,
  protocol: u32,
  parserState: u32,
  ptr: u32,
  length: u32,
  database: u32,
  flags: u32,
): i32 {
  outputSelect(output);
  replySetProtocol(protocol);
  laneInput(parserState, ptr, length);
  laneMode(database, flags);
  return laneNext();
}

/** Sets what `laneNext` reads: a client's parser state and unread bytes. */
export function laneInput(parserState: u32, ptr: u32, length: u32): void {
  state = parserState;
  input = ptr;
  left = length;
  aheadReset();
  store<u32>(report, length, 12);
  store<u32>(report, ptr, 16);
}

/** The parser state that `laneInput` was given last. */
export function laneState(): u32 {
  return state;
}

/** Sets database and LANE_* of the client being served. */
export function laneMode(database: u32, flags: u32): void {
  laneDbSet(database);
  mode = flags;
}

/** `bytes` of output end a turn; `maxmemory` in bytes, 0 for none. */
export function laneLimits(bytes: u32, maxmemory: f64): void {
  outputMax = bytes;
  laneMemoryMax(<u64>maxmemory);
}

/** A reply of so many bytes, at least 1, ends `laneNext`. */
export function laneReplyMax(bytes: u32): void {
  replyMax = bytes;
}

/** Bytes of the reply that has ended `laneNext`. */
export function laneReplyBytes(): u32 {
  return replyBytes;
}

export function laneCallsOf(kernel: u32): u32 {
  return load<u32>(calls + (kernel << 2));
}

export function laneReset(): void {
  laneCalls = 0;
  memory.fill(calls, 0, kernelsEnd << 2);
  store<u32>(report, 0);
}

/** Whether the slots of a kernel's keys let it run. */
// @ts-ignore: decorator
@inline
function areSlotsServed(kernel: u32): bool {
  if (kernel <= KERNEL_ECHO) return true;
  if (!isKeyServed()) return false;
  if (!hasSeveralKeys(kernel)) return true;
  if (kernel == KERNEL_LMOVE || kernel == KERNEL_RPOPLPUSH) {
    return areOfOneSlot(1, 3);
  }
  return areOfOneSlot(kernel == KERNEL_MSET ? 2 : 1, frameArgc);
}

/** Runs a kernel that leaves all data as they are. */
function runReading(kernel: u32): bool {
  switch (kernel) {
    case KERNEL_PING:
      if (frameArgc == 1) {
        replyPong();
        return true;
      }
      return laneEcho();
    case KERNEL_ECHO:
      return laneEcho();
    case KERNEL_GET:
      return laneGet();
    case KERNEL_STRLEN:
      return laneStrlen();
    case KERNEL_TTL:
      return laneTtl(1000);
    case KERNEL_PTTL:
      return laneTtl(1);
    case KERNEL_LLEN:
      return laneLlen();
    case KERNEL_LRANGE:
      return laneLrange();
    case KERNEL_SISMEMBER:
      return laneSismember();
    case KERNEL_SCARD:
      return laneScard();
    case KERNEL_HGET:
      return laneHget();
    case KERNEL_HMGET:
      return laneHmget();
    case KERNEL_HGETALL:
      return laneHgetall();
    case KERNEL_HEXISTS:
      return laneHexists();
    case KERNEL_HLEN:
      return laneHlen();
    case KERNEL_ZSCORE:
      return laneZscore();
    case KERNEL_ZCARD:
      return laneZcard();
    case KERNEL_ZRANGE:
      return laneZrange();
    case KERNEL_ZRANGEBYSCORE:
      return laneZrangebyscore();
    case KERNEL_EXISTS:
      return laneExists();
    case KERNEL_MGET:
      return laneMget();
  }
  return runTypeKernel(kernel);
}

/** ECHO, and PING with a message. */
function laneEcho(): bool {
  if (frameArgc != 2) return false;
  replyBulk(argPtr(1), argLength(1));
  return true;
}

/** Runs a kernel that changes data. */
function runWriting(kernel: u32): bool {
  switch (kernel) {
    case KERNEL_DEL:
      return laneDel();
    case KERNEL_MSET:
      return laneMset();
    case KERNEL_LMOVE:
      return laneLmove();
    case KERNEL_RPOPLPUSH:
      return laneRpoplpush();
    case KERNEL_SET:
      return laneSet();
    case KERNEL_INCR:
      return frameArgc == 2 && laneAddInteger(1);
    case KERNEL_DECR:
      return frameArgc == 2 && laneAddInteger(-1);
    case KERNEL_INCRBY:
      return laneIncrby();
    case KERNEL_EXPIRE:
      return laneExpire(1000);
    case KERNEL_PEXPIRE:
      return laneExpire(1);
    case KERNEL_LPUSH:
      return lanePush(true);
    case KERNEL_RPUSH:
      return lanePush(false);
    case KERNEL_LPOP:
      return lanePop(true);
    case KERNEL_RPOP:
      return lanePop(false);
    case KERNEL_LREM:
      return laneLrem();
    case KERNEL_SADD:
      return laneSadd();
    case KERNEL_SREM:
      return laneSrem();
    case KERNEL_SPOP:
      return laneSpop();
    case KERNEL_HSET:
      return laneHset(false);
    case KERNEL_HMSET:
      return laneHset(true);
    case KERNEL_HINCRBY:
      return laneHincrby();
    case KERNEL_HDEL:
      return laneHdel();
    case KERNEL_ZADD:
      return laneZadd();
    case KERNEL_ZREM:
      return laneZrem();
    case KERNEL_ZPOPMIN:
      return laneZpop(false);
    case KERNEL_ZPOPMAX:
      return laneZpop(true);
    case KERNEL_XADD:
      return laneXadd();
    case KERNEL_XTRIM:
      return laneXtrim();
  }
  return runTypeKernel(kernel);
}

/** The output's length and the counts of lookups before the running kernel, for `laneAbort`. */
let kernelReplyStart: u32 = 0;
let kernelHits: f64 = 0;
let kernelMisses: f64 = 0;
/** Whether the output had dropped no bytes then. */
let wasOutputWhole: bool = false;

/** A reply that finds no memory is left to the handler, for which keys can be demoted. */
function runReadingAboveTier(kernel: u32): bool {
  if (!runReading(kernel)) return false;
  if (!wasOutputWhole || !outputRecover(kernelReplyStart)) return true;
  lookupsSet(kernelHits, kernelMisses);
  return false;
}

/** Runs a kernel; false when the handler must run instead. `laneHashForget` must follow. */
export function laneRun(kernel: u32): bool {
  const reads = isReading(kernel) || isReadingTypeKernel(kernel);
  const needed = reads ? LANE_READS : LANE_WRITES;
  // Servers outside a cluster pass here without a look at slots.
  if ((mode & needed) == 0) {
    if ((mode & needed << LANE_SLOTS_SHIFT) == 0 || !areSlotsServed(kernel)) {
      return false;
    }
  }
  if (coldOn || tierOn) {
    kernelReplyStart = outputWritten();
    kernelHits = hits;
    kernelMisses = misses;
    wasOutputWhole = outputFlags(outputSelected()) == 0;
  }
  if (reads) return tierOn ? runReadingAboveTier(kernel) : !hasFetchedTooMuch() && runReading(kernel);
  // Kernels keep clear of the limit, but a table that doubles may not.
  memoryCap(CAP_DATA);
  const hasRun = runWriting(kernel);
  memoryCap(CAP_NONE);
  return hasRun;
}

/**
 * Takes the next command that needs its handler off the input: its id, with
 * the arguments in the current frame, or NEXT_*.
 */
export function laneNext(): i32 {
  const result = advance();
  writeReport();
  return result;
}

/** `laneMode` and `laneNext` in one call, for the rest of a turn after a handler has run. */
export function laneResume(database: u32, flags: u32): i32 {
  laneMode(database, flags);
  return laneNext();
}

/** Runs a kernel on a command that EXEC has put into the frame; false when its handler must run. */
export function laneRunQueued(kernel: u32, database: u32, flags: u32): bool {
  laneMode(database, flags);
  // Its RESP is gone.
  laneCommandSet(0, 0);
  const hasRun = laneRun(kernel);
  laneHashForget();
  return hasRun;
}

/**
 * A look-up in a lower tier has thrown through a kernel, of `laneNext` or of a
 * script. The kernel has changed nothing, so it bails after all: returns the id of
 * its command, whose handler is to run.
 */
export function laneAbort(): i32 {
  memoryCap(CAP_NONE);
  if (wasOutputWhole) outputRecover(kernelReplyStart);
  outputTruncate(outputSelected(), kernelReplyStart);
  lookupsSet(kernelHits, kernelMisses);
  laneHashForget();
  writeReport();
  return nameFind();
}

function advance(): i32 {
  let written = outputWritten();
  while (left != 0) {
    if (written > outputMax) return NEXT_OUTPUT_FULL;
    tierBalance();
    if ((mode & LANE_LOG) != 0) {
      const first = load<u8>(input);
      if (first == 0x23) return NEXT_ANNOTATION;
      if (first != 0x2a) return NEXT_PROTOCOL_ERROR;
    }
    let argc: i32;
    let bytes: u32;
    if (aheadHas(input)) {
      argc = aheadTake();
      bytes = aheadEnd - input;
    } else {
      argc = parse(state, input, left);
      if (argc < 0) return argc;
      bytes = parseConsumed();
    }
    laneCommandSet(input, bytes);
    input += bytes;
    left -= bytes;
    if (argc == 0) continue;
    if (left != 0 && argc > 1) lookAhead(input, left);
    const id = nameFind();
    const hasRun = id >= 0 && foundKernel != 0 && laneRun(foundKernel);
    laneHashForget();
    if (id < 0) return NEXT_UNKNOWN;
    if (hasRun) {
      laneCalls++;
      lastKernel = foundKernel;
      const counter = calls + (foundKernel << 2);
      store<u32>(counter, load<u32>(counter) + 1);
      const before = written;
      written = outputWritten();
      if (written - before >= replyMax) {
        replyBytes = written - before;
        return NEXT_LARGE_REPLY;
      }
      continue;
    }
    return id;
  }
  return NEXT_NEED_MORE;
}
