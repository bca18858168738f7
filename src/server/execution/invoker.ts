/**
 * Runs a command's handler: within the memory that the command may take, with its
 * effects recorded, and again if memory ran out and some could be freed.
 *
 * Whatever the source of a command, its two bounds are set here: on the keys that it fetches
 * beyond the memory limit (asm/keyspace/cold_surplus.ts), and on its reply (asm/resp/output.ts).
 * The reply of a write may have the only copy of a value, so a write whose reply is refused is rolled back.
 */

import { isStackOverflow } from "../../base/engine_limits.ts";
import type { Call } from "../../framework/call.ts";
import { propagate } from "../../framework/propagation.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import { getKeys } from "../../framework/key_positions.ts";
import type { Services } from "../../framework/services.ts";
import {
  CAP_CHANGES,
  CAP_DATA,
  CAP_NONE,
  REPLY_ROOM_BYTES_MIN,
} from "../../core/mod.ts";
import {
  FetchWouldBlock,
  isFetchFailure,
  OutOfMemory,
} from "../../keyspace/mod.ts";
import { Abandonment } from "./abandonment.ts";
import type { HeapPressure } from "./heap_pressure.ts";
import { Savepoint } from "./savepoint.ts";
import type { Handler } from "../../framework/spec.ts";
import type { Outcomes } from "../changes/outcomes.ts";

const WRITE = FLAG_BITS.write;
const DENYOOM = FLAG_BITS.denyoom;
const READONLY = FLAG_BITS.readonly;
const MAY_REPLICATE = FLAG_BITS.may_replicate;

/** Bits for the places that a key may have to be fetched from. */
const HEAP = 0;
const TIER = 1;
const DISK = 2;

/** The base of a reply that is no part of a transaction's. */
const NO_BASE = 2 ** 32 - 1;

/** What the writes of a transaction may reply beyond its bound, so that its reads do not cause one to be refused. */
const WRITE_RESERVE_BYTES = 32 * 1024 * 1024;

/** With more arguments, a write that reads streams may name so many that its reply needs a bound. */
const FEW_ARGUMENTS = 16;

/** A run of a handler, as needed to repeat it. */
interface Attempt {
  readonly handler: Handler;
  readonly hasFreed: boolean;
  /** The output of its reply, or 0, and the output's length before it. */
  readonly output: number;
  readonly mark: number;
  /** `Invoker.resourceFailures` before it. */
  readonly resourceFailures: number;
}

function hasKeys(entry: CommandEntry): boolean {
  return entry.firstKey !== 0 || (entry.flagBits & FLAG_BITS.movablekeys) !== 0;
}

function mayWrite({ flagBits, traits }: CommandEntry): boolean {
  return (flagBits & WRITE) !== 0 || traits.script !== undefined;
}

/** Whether a command changes no value. The commands of a script say so themselves. */
function isReadingOnly({ flagBits, traits }: CommandEntry): boolean {
  return (flagBits & (READONLY | MAY_REPLICATE)) === READONLY &&
    traits.script === undefined;
}

/** Whether the command in the frame reads one key, and no part of it more than once. */
function isPlainRead({ core }: Call, { spec, traits }: CommandEntry): boolean {
  const repeats = traits.drawsElements || traits.followsPatterns ||
    spec.arguments?.some(({ multiple, token, type }) =>
      multiple && !token && type !== "key"
    );
  return !repeats && getKeys(spec, new FrameArguments(core, 0)).length === 1;
}

/** Where the next reply begins, unless the output has already run out of memory. */
function intactReplyStart({ x }: Call): number | undefined {
  const output = x.outputSelected();
  if (x.outputFlags(output) !== 0) return undefined;
  return output === 0 ? 0 : x.outputWritten();
}

/** Whether a command acts only on the key space. */
function isRepeatable(entry: CommandEntry): boolean {
  return hasKeys(entry) &&
    (entry.flagBits & (WRITE | READONLY)) !== 0 &&
    entry.traits.script === undefined && !entry.traits.transfersKeys;
}

/** The execute stage of the command lifecycle. */
export class Invoker {
  /** Counts the commands that failed for lack of memory or code, or an unreadable store. */
  resourceFailures = 0;
  readonly abandonment: Abandonment;
  /** Counts those that failed for lack of memory. */
  #memoryFailures = 0;
  /** The length of the output at which the running transaction began. */
  #transactionBase = 0;
  readonly #heapPressure: HeapPressure;
  readonly #services: Services;
  readonly #savepoint: Savepoint;
  /** By command id: 1 for commands that a fetch may abandon. */
  readonly #isRepeatable: Uint8Array;

  constructor(
    services: Services,
    outcomes: Outcomes,
    heapPressure: HeapPressure,
  ) {
    this.#services = services;
    this.#heapPressure = heapPressure;
    this.#savepoint = new Savepoint(services, outcomes);
    this.abandonment = new Abandonment(services);
    this.#isRepeatable = Uint8Array.from(
      services.table.entries,
      (entry) => isRepeatable(entry) ? 1 : 0,
    );
  }

  /** The replies of a transaction's commands begin here, and share one bound. */
  beginTransaction(): void {
    this.#transactionBase = this.#services.core.x.outputWritten() >>> 0;
  }

  /** The length of the output from which the command's reply counts towards its bound. */
  #baseOf({ context }: Call): number {
    return context.kind === "transaction" ? this.#transactionBase : NO_BASE;
  }

  /** Bounds the reply that begins, and returns its start for `outputUnbound`. */
  boundReply(call: Call): number {
    return call.x.outputBound(this.#baseOf(call));
  }

  /** Whether a write's reply needs a bound. Otherwise it has one value at most, or those that fit in its transaction. */
  #mayOverflow(call: Call, entry: CommandEntry, spentBytes: number): boolean {
    const isLarge = spentBytes > REPLY_ROOM_BYTES_MIN + WRITE_RESERVE_BYTES ||
      call.argc > FEW_ARGUMENTS && entry.traits.spanning === "stream read";
    return isLarge && this.#isRepeatable[entry.id] !== 0 && !call.isReplay &&
      intactReplyStart(call) !== undefined;
  }

  /**
   * Runs the handler and records what it propagates.
   *
   * @param hasFreed the command runs again because retired values were freed
   * @param isBounded false if a plain read runs again because its value exceeds the bound
   */
  invoke(
    call: Call,
    entry: CommandEntry,
    handler: Handler,
    hasFreed: boolean = false,
    isBounded: boolean = isReadingOnly(entry) || entry.traits.followsPatterns,
  ): void {
    const { x } = call;
    const dirty = x.dirtyCount();
    const { resourceFailures } = this;
    const memoryFailures = this.#memoryFailures;
    call.client.knowsData ||= entry.tellsOfData;
    const backing = this.#backing();
    // A reply begun before memory ran out, or a key could not be read, is taken back.
    const mayFail = backing !== HEAP || mayWrite(entry);
    // In a library, any command may need code that cannot be loaded.
    const output = mayFail || isBounded || this.#services.isEmbedded
      ? x.outputSelected()
      : 0;
    if (entry.traits.runsQueue) this.beginTransaction();
    const base = this.#baseOf(call);
    const mark = output === 0
      ? 0
      : isBounded
      ? x.outputBound(base)
      : x.outputWritten();
    const isBoundedWrite = !isBounded && output !== 0 &&
      (entry.flagBits & WRITE) !== 0 &&
      this.#mayOverflow(call, entry, (mark >>> 0) - base);
    if (isBoundedWrite) {
      x.outputBound(Math.min(base + WRITE_RESERVE_BYTES, NO_BASE));
    }
    let failure =
      backing !== HEAP || isBoundedWrite || mayFail && call.client.isScript
        ? this.#runRecoverably(call, entry, handler, backing, isBoundedWrite)
        : this.#run(call, entry, handler);
    // Closing a client frees its output.
    if (
      (isBounded || isBoundedWrite) && !call.client.isClosed &&
      x.outputUnbound(output, mark) !== 0 && failure === undefined
    ) {
      const isSpent = x.outputIsSpent(Math.max(0, (mark >>> 0) - base)) !== 0;
      const isWhole = handler === this.#services.table.specs[entry.id].handler;
      if (!isSpent && isWhole && isPlainRead(call, entry)) {
        return this.invoke(call, entry, handler, hasFreed, false);
      }
      failure = new Error(errors.REPLY_TOO_LARGE);
    }
    // A script gets an error, and is then abandoned as a whole.
    if (
      failure !== undefined && failure instanceof FetchWouldBlock &&
      !call.client.isScript
    ) {
      if (output !== 0) x.outputTruncate(output, mark);
      return this.abandonment.abandon(call.client, entry);
    }
    const hasChanged = x.dirtyCount() !== dirty;
    // A script that failed for a command's lack of memory has been rolled back.
    const isShort = entry.traits.script !== undefined
      ? this.#memoryFailures !== memoryFailures &&
        call.client.wait === undefined
      : failure !== undefined && failure instanceof OutOfMemory &&
        (mayWrite(entry) || (backing & TIER) !== 0 && hasKeys(entry));
    if (isShort && !hasChanged) {
      const attempt = { handler, hasFreed, output, mark, resourceFailures };
      if (this.#retry(call, entry, attempt)) return;
    }
    if (failure !== undefined) this.#replyFailure(call, failure, output, mark);
    propagate(call, hasChanged);
    if (backing === HEAP) return;
    x.coldDropSurplus();
    // A rollback has brought back the values that the command had fetched and replaced.
    const hasFailed = this.resourceFailures !== resourceFailures;
    if (hasFailed && call.context.kind === "request") {
      this.#services.engine.evictBetweenCommands();
    }
  }

  #backing(): number {
    const { core, engine } = this.#services;
    return (engine.readsDisk ? DISK : HEAP) |
      (core.x.tierIsOn() === 0 ? HEAP : TIER);
  }

  /** Returns the error if memory ran out, or a key or code could not be fetched. */
  #run(call: Call, entry: CommandEntry, handler: Handler): Error | undefined {
    const { x, client: { isNoTouch } } = call;
    const isWrite = (entry.flagBits & WRITE) !== 0;
    const { hasSnapshot } = call.core;
    call.effect.reset();
    if (hasSnapshot) x.snapshotSetReading(isReadingOnly(entry));
    if (isNoTouch) x.setNoTouch(entry.traits.ignoresNoTouch ? 0 : 1);
    try {
      if (isWrite) this.#capMemory(call, entry);
      handler(call);
      return undefined;
    } catch (error) {
      if (isFetchFailure(error)) return error;
      // A library does not choose the size of its stack.
      if (
        isStackOverflow(error) && this.#services.isEmbedded &&
        !mayWrite(entry) &&
        (entry.flagBits & READONLY) !== 0
      ) return new Error("ERR stack overflow");
      this.#crash(call, error);
      return undefined;
    } finally {
      if (isWrite) x.memoryCap(CAP_NONE);
      if (hasSnapshot) x.snapshotSetReading(false);
      if (isNoTouch) x.setNoTouch(0);
    }
  }

  /** `#run` where a command can fail halfway: with keys outside the heap, within a script, or by its reply. */
  #runRecoverably(
    call: Call,
    entry: CommandEntry,
    handler: Handler,
    backing: number,
    isBoundedWrite: boolean,
  ): Error | undefined {
    const { x, client, core } = call;
    const dirty = x.dirtyCount();
    const isWrite = (entry.flagBits & WRITE) !== 0;
    const isLogged = client.isScript && x.undoIsOpen() !== 0;
    const { holdsOneKey } = entry.traits;
    // Deleting whole keys reads no page of the second tier, and a savepoint would keep their values.
    const onlyDeletes = backing === TIER && holdsOneKey &&
      (entry.flagBits & DENYOOM) === 0;
    const hasSavepoint = isWrite &&
      (isLogged || isBoundedWrite ||
        backing !== HEAP && hasKeys(entry) && !onlyDeletes &&
          this.#hasPagedValues());
    const isRepeatable = this.#isRepeatable[entry.id] !== 0;
    const replyStart = (backing & TIER) !== 0 && isRepeatable && !isWrite
      ? intactReplyStart(call)
      : undefined;
    if (hasSavepoint) this.#savepoint.set();
    if (backing !== HEAP) x.pagedWorkBegin();
    const mayAbandon = (backing & DISK) !== 0 && isRepeatable;
    if (mayAbandon && call.context.kind === "request") {
      this.abandonment.allow(client, dirty, hasSavepoint);
    } else if (mayAbandon && client.isScript) {
      core.isAbandonable = core.isScriptAbandonable;
    }
    const mayRefuse = isRepeatable && !call.isReplay;
    x.surplusBegin(mayRefuse, holdsOneKey);
    let failure = this.#run(call, entry, handler);
    if (x.surplusEnd() !== 0 && failure !== undefined) {
      failure = new Error(errors.TOO_MANY_COLD_KEYS);
    }
    if (mayAbandon) core.isAbandonable = undefined;
    if (isBoundedWrite && intactReplyStart(call) === undefined) {
      failure ??= new Error(errors.REPLY_TOO_LARGE);
    }
    if (replyStart !== undefined && x.outputRecover(replyStart) !== 0) {
      failure ??= new OutOfMemory();
    }
    if (failure === undefined) {
      if (hasSavepoint) this.#savepoint.release();
      return undefined;
    }
    if (hasSavepoint) {
      this.#savepoint.rollBack(dirty);
      call.suppressEffect();
    } else if (isLogged) {
      // A read may have thrown while it had the script's undo log suspended.
      x.undoBegin();
    }
    if (backing !== HEAP) x.pagedAbort();
    return failure;
  }

  /** Replaces the reply that began at `mark` of `output` with an error. */
  #replyFailure(
    call: Call,
    failure: Error,
    output: number,
    mark: number,
  ): void {
    this.resourceFailures++;
    const isOutOfMemory = failure instanceof OutOfMemory;
    if (isOutOfMemory) this.#memoryFailures++;
    if (output !== 0) call.x.outputTruncate(output, mark);
    call.reply.error(isOutOfMemory ? errors.OUT_OF_MEMORY : failure.message);
  }

  /** The LSM store may have paged values that are not in memory. */
  #hasPagedValues(): boolean {
    const { x } = this.#services.core;
    return this.#services.engine.evictsToDisk
      ? x.pagedNextId() > 1
      : x.pagedValues() !== 0;
  }

  /**
   * Keeps a write out of the heap's headroom. Deletions and a master's writes may
   * take half of it, so a full server can free memory, and its replica has room for
   * the same data. Loading may take all of it. Throws `OutOfMemory`.
   */
  #capMemory({ x, client }: Call, entry: CommandEntry): void {
    const { effects, state } = this.#services;
    if (state.isLoading) return;
    if ((entry.flagBits & DENYOOM) === 0) {
      if (entry.firstKey !== 0) x.memoryCap(CAP_CHANGES);
      return;
    }
    const cap = client.isMaster ? CAP_CHANGES : CAP_DATA;
    if (x.admitWrite(cap, effects.copies) === 0) throw new OutOfMemory();
  }

  /**
   * Frees memory for a command that ran out of it and has changed nothing; true if
   * the command has run again or will.
   */
  #retry(call: Call, entry: CommandEntry, attempt: Attempt): boolean {
    const heapPressure = this.#heapPressure;
    const { handler, hasFreed, output, mark } = attempt;
    const undoReply = () => output !== 0 && call.x.outputTruncate(output, mark);
    const again = (hasFreed: boolean) => {
      undoReply();
      this.resourceFailures = attempt.resourceFailures;
      this.invoke(call, entry, handler, hasFreed);
    };
    // Within a script, deleted keys are kept for its rollback.
    if (call.x.undoIsOpen() !== 0) return false;
    // A rollback retires what the command has built, and freeing that gains nothing.
    if (heapPressure.freeRetired() && !hasFreed) {
      again(true);
      return true;
    }
    if (heapPressure.demote(() => again(hasFreed))) return true;
    const { isReplay } = call;
    if (
      isReplay && heapPressure.compact()
    ) {
      again(hasFreed);
      return true;
    }
    // No key is evicted for a read.
    if (!mayWrite(entry)) return false;
    const stepBytes = heapPressure.stepBytes();
    if (stepBytes === 0) return false;
    if (call.context.kind !== "request") {
      heapPressure.evictNow(stepBytes, () => again(false));
    } else {
      undoReply();
      this.#services.executor.postpone(call.client, entry, {
        add: () => heapPressure.evictFor(call.client, stepBytes),
      });
    }
    return true;
  }

  /** A handler threw, or the core trapped: a bug. What data is whole is not known. */
  #crash(call: Call, error: unknown): void {
    const { client, entry } = call;
    this.#services.lifecycle.crash(
      `command '${entry.fullName}' threw an unexpected error`,
      error,
      [
        // Arguments may be secrets or users' data: only their number is told.
        `command: ${entry.fullName}, ${call.argc} arguments, database ${call.db}`,
        `client: id=${client.id} addr=${client.address} resp=${client.protocol} multi=${
          client.inMulti ? client.queue.length : -1
        }`,
      ],
    );
  }
}
