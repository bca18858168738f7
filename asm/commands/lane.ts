/**
 * The fast lane. `laneNext` takes commands off a client's input until one needs
 * its TypeScript handler. The plainest shapes of the commonest commands are run
 * right here by kernels: returning to JavaScript once a command costs more than
 * such a command itself.
 *
 * A kernel either does exactly what the handler would do, effects included, or
 * does nothing and says so (BAIL); then the handler runs. It bails on options,
 * other types, keys past their time, memory near a limit: everything that needs
 * policy. Whether it may run at all is decided by lane_gate.ts. Differential tests
 * run with the lane open and closed.
 */
import { CAP_DATA, CAP_NONE, memoryCap } from "../base/memory";
import { hasChangedKeys, observedCount } from "../keyspace/change_log";
import { coldOn } from "../keyspace/cold";
import { surplusBeginKernel, surplusEnd } from "../keyspace/cold_surplus";
import { coldDropSurplus } from "../keyspace/cold_surplus_drop";
import { hits, lookupsSet, misses } from "../keyspace/keyspace";
import { snapshotOn } from "../keyspace/snapshot";
import { snapshotSetReading } from "../keyspace/snapshot_reading";
import { frameArgc } from "../resp/frame";
import { parse, parseConsumed } from "../resp/parser";
import { outputBound, outputSelect, outputSelected, outputTruncate, outputUnbound, outputWritten } from "../resp/output";
import { replySetProtocol } from "../resp/reply";
import {
  aheadEnd,
  aheadHas,
  aheadReset,
  aheadTake,
  lookAhead,
} from "./lane_ahead";
import { Kernel, kernelAt, KERNELS_MAX } from "./kernels";
import {
  hasFetchedTooMuch,
  laneCommandLength,
  laneCommandSet,
  laneHashForget,
  laneMemoryMax,
} from "./lane_common";
import { DETOUR_DECLINED, isOpen, LANE_CLIENT, LANE_LOG, LANE_STEPS, LANE_TRANSACTIONS, laneMode, mode, refuse } from "./lane_gate";
import { awaitsDevice, expectsMisses, missesEnd } from "./lane_misses";
import { beginTransaction, execKernel, multiKernel } from "./lane_transaction";
import { foundKernel, nameFind } from "./names";
import { tierBalance } from "../tier/balance";
import { tierOn } from "../tier/state";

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
/** The host is to hear of the command in the frame, which a kernel has run: of its reply, its changes or its time. */
export const NEXT_NOTED: i32 = -7;
/** A transaction has begun (lane_transaction.ts). Up to NEXT_COMMITTED, the commands are its own. */
export const NEXT_TRANSACTION: i32 = -8;
export const NEXT_COMMITTED: i32 = -9;

let state: u32 = 0;
let input: u32 = 0;
let left: u32 = 0;
let isInTransaction: bool = false;
/** Above a store any kernel may read files, so the host looks at the time after so many. */
const CALLS_BETWEEN_CLOCKS: u32 = 32;
/** Indexing a key can take a millisecond, so it also does after so many. */
const OBSERVED_BETWEEN_CLOCKS: u32 = 4;

let outputMax: u32 = 0x7fffffff;
/** Bytes from which a reply is to be noted. */
let replyMax: u32 = 0xffffffff;
/** Bytes of the reply of NEXT_NOTED. */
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
 *   +8 u32 different kernels that ran +12 u32 unread bytes   +16 u32 their address
 *   +20 the numbers of those kernels, a byte each
 */
const report: u32 = <u32>memory.data(20 + KERNELS_MAX, 4);
let kernelsCalled: u32 = 0;

/** Address of the report. */
export function laneReport(): u32 {
  return report;
}

function writeReport(): void {
  store<u32>(report, laneCalls);
  store<u32>(report, lastKernel, 4);
  store<u32>(report, kernelsCalled, 8);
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
  while (kernelsCalled != 0) store<u32>(calls + (<u32>load<u8>(report + --kernelsCalled, 20) << 2), 0);
  store<u32>(report, 0);
}

/** The output's length and the counts of lookups before the running kernel, for `laneAbort`. */
let kernelReplyStart: u32 = 0;
let kernelHits: f64 = 0;
let kernelMisses: f64 = 0;

/** A kernel with more arguments may repeat a value so often that its reply needs a bound. */
const FEW_ARGUMENTS: u32 = 4;
/** After so many bytes of replies, the commands of a transaction are left to handlers, which bound them together. */
const UNBOUNDED_BYTES_MAX: u32 = 32 << 20;

// @ts-ignore: decorator
@inline
function mayFollow(written: u32): bool {
  return written <= UNBOUNDED_BYTES_MAX || refuse(DETOUR_DECLINED);
}

/** A reply that finds no room is left to the handler, for which keys can be demoted. */
function runReadingBounded(kernel: Kernel): bool {
  if (hasFetchedTooMuch()) return false;
  const output = outputSelected();
  const lookupHits = hits;
  const lookupMisses = misses;
  const start = outputBound(u32.MAX_VALUE);
  const hasRun = kernel.run();
  if (!outputUnbound(output, start)) return hasRun;
  lookupsSet(lookupHits, lookupMisses);
  return false;
}

// @ts-ignore: decorator
@inline
function runReading(kernel: Kernel): bool {
  return tierOn || coldOn || frameArgc > FEW_ARGUMENTS ? runReadingBounded(kernel) : kernel.run();
}

function runReadingInSnapshot(kernel: Kernel): bool {
  snapshotSetReading(true);
  const hasRun = runReading(kernel);
  snapshotSetReading(false);
  return hasRun;
}

/** Runs a kernel; false when the handler must run instead. `laneHashForget` must follow. */
export function laneRun(number: u32): bool {
  const kernel = kernelAt(number);
  return isOpen(kernel) && (runKernel(kernel) || refuse(DETOUR_DECLINED));
}

// @ts-ignore: decorator
@inline
function runKernel(kernel: Kernel): bool {
  return coldOn || tierOn ? runAboveLowerTier(kernel) : runPlain(kernel);
}

/** A longer command is not parsed twice. */
const REWOUND_BYTES_MAX: u32 = 16 * 1024;

/** Gives the command that a kernel has just declined back to the input; false if it cannot be parsed again. */
export function laneRewind(): bool {
  const bytes = laneCommandLength();
  if (bytes == 0 || bytes > REWOUND_BYTES_MAX || load<u8>(input - bytes) != 0x2a) return false;
  laneInput(state, input - bytes, left + bytes);
  return true;
}

function runAboveLowerTier(kernel: Kernel): bool {
  coldDropSurplus();
  kernelReplyStart = outputWritten();
  kernelHits = hits;
  kernelMisses = misses;
  surplusBeginKernel();
  const hasRun = !(expectsMisses && awaitsDevice(kernel)) && runPlain(kernel);
  missesEnd();
  surplusEnd();
  return hasRun;
}

// @ts-ignore: decorator
@inline
function runPlain(kernel: Kernel): bool {
  if (kernel.isReading) return snapshotOn ? runReadingInSnapshot(kernel) : runReading(kernel);
  // Kernels keep clear of the limit, but a table that doubles may not.
  memoryCap(CAP_DATA);
  const hasRun = kernel.run();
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
  const hasRun = mayFollow(outputWritten()) && laneRun(kernel);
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
  snapshotSetReading(false);
  missesEnd();
  surplusEnd();
  outputUnbound(outputSelected(), kernelReplyStart);
  outputTruncate(outputSelected(), kernelReplyStart);
  lookupsSet(kernelHits, kernelMisses);
  laneHashForget();
  refuse(DETOUR_DECLINED);
  writeReport();
  return nameFind();
}

// @ts-ignore: decorator
@inline
function countCall(kernel: u32): void {
  laneCalls++;
  lastKernel = kernel;
  const counter = calls + (kernel << 2);
  if (load<u32>(counter) == 0) store<u8>(report + kernelsCalled++, kernel, 20);
  store<u32>(counter, load<u32>(counter) + 1);
}

/** The next step for a command whose kernel has not run: its ID, unless it begins or ends a transaction of the lane. */
function afterRefusal(id: i32, kernel: u32): i32 {
  const isEdge = isInTransaction
    ? kernel == execKernel
    : kernel == multiKernel && (mode & LANE_TRANSACTIONS) != 0 && beginTransaction(state, input, left);
  if (!isEdge) return id;
  countCall(kernel);
  isInTransaction = !isInTransaction;
  return isInTransaction ? NEXT_TRANSACTION : NEXT_COMMITTED;
}

function advance(): i32 {
  let written = outputWritten();
  while (left != 0) {
    if (written > outputMax && !isInTransaction) return NEXT_OUTPUT_FULL;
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
    const kernel = foundKernel;
    const hasRun = id >= 0 && kernel != 0 && mayFollow(written) && laneRun(kernel);
    laneHashForget();
    if (id < 0) return NEXT_UNKNOWN;
    if (!hasRun) return kernel == 0 ? id : afterRefusal(id, kernel);
    countCall(kernel);
    const before = written;
    written = outputWritten();
    // The changes of a transaction or a stream are told of when it has ended.
    const isHeard = hasChangedKeys() && !isInTransaction && (mode & LANE_LOG) == 0;
    const mayEndTurn = (mode & LANE_CLIENT) != 0 &&
      (coldOn && laneCalls % CALLS_BETWEEN_CLOCKS == 0 || observedCount >= OBSERVED_BETWEEN_CLOCKS && !isInTransaction);
    if (isHeard || mayEndTurn || mode & LANE_STEPS || written - before >= replyMax) {
      replyBytes = written - before;
      return NEXT_NOTED;
    }
  }
  return NEXT_NEED_MORE;
}
