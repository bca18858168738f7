/**
 * Runs a command's handler: within the memory that the command may take, with its
 * effects recorded, and again if memory ran out and some could be freed.
 */

import type { Call } from "../../framework/call.ts";
import { propagate } from "../../framework/propagation.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import type { Services } from "../../framework/services.ts";
import { CAP_CHANGES, CAP_DATA, CAP_NONE } from "../../core/mod.ts";
import {
  FetchWouldBlock,
  isFetchFailure,
  OutOfMemory,
} from "../../keyspace/mod.ts";
import { Abandonment, type AbandonmentParts } from "./abandonment.ts";
import type { HeapPressure } from "./heap_pressure.ts";
import { Savepoint, type SavepointParts } from "./savepoint.ts";

const WRITE = FLAG_BITS.write;
const DENYOOM = FLAG_BITS.denyoom;

type Handler = (call: Call) => void;

/** A run of a handler, as needed to repeat it. */
interface Attempt {
  readonly handler: Handler;
  readonly mayWait: boolean;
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

/** Whether a command acts only on the key space. */
function isRepeatable(entry: CommandEntry): boolean {
  return hasKeys(entry) &&
    (entry.flagBits & (WRITE | FLAG_BITS.readonly)) !== 0 &&
    entry.traits.script === undefined && !entry.traits.transfersKeys;
}

/** Parts of the server that running a handler uses. */
export interface InvokerParts extends SavepointParts, AbandonmentParts {
  readonly heapPressure: HeapPressure;
}

/** Runs handlers for the executor. */
export class Invoker {
  /** Counts the commands that failed for lack of memory or an unreadable store. */
  resourceFailures = 0;
  /** Counts those that failed for lack of memory. */
  #memoryFailures = 0;
  readonly #parts: InvokerParts;
  readonly #services: Services;
  readonly #savepoint: Savepoint;
  readonly #abandonment: Abandonment;
  /** By command id: 1 for commands that a fetch may abandon. */
  readonly #isRepeatable: Uint8Array;

  constructor(parts: InvokerParts, services: Services) {
    this.#parts = parts;
    this.#services = services;
    this.#savepoint = new Savepoint(parts, services);
    this.#abandonment = new Abandonment(parts, services);
    this.#isRepeatable = Uint8Array.from(
      services.table.entries,
      (entry) => isRepeatable(entry) ? 1 : 0,
    );
  }

  /**
   * Runs the handler and records what it propagates.
   *
   * @param mayWait the command comes straight from its client, and can be postponed
   * @param hasFreed the command runs again because retired values were freed
   */
  invoke(
    call: Call,
    entry: CommandEntry,
    handler: Handler,
    mayWait: boolean,
    hasFreed: boolean = false,
  ): void {
    const x = this.#services.core.x;
    const dirty = x.dirtyCount();
    const { resourceFailures } = this;
    const memoryFailures = this.#memoryFailures;
    const { isNoTouch } = call.client;
    call.client.knowsData ||= entry.tellsOfData;
    const isWrite = (entry.flagBits & WRITE) !== 0;
    const runsScript = entry.traits.script !== undefined;
    // A reply begun before memory ran out, or a key could not be read, is taken back.
    const hasEngine = this.#parts.engine !== undefined;
    const isTiered = x.tierIsOn() !== 0;
    const mayFail = isWrite || runsScript || hasEngine || isTiered;
    const output = mayFail ? x.outputSelected() : 0;
    const mark = output !== 0 ? x.outputWritten() : 0;
    const mayReplyAgain = isTiered && !isWrite &&
      this.#isRepeatable[entry.id] !== 0 && x.outputFlags(output) === 0;
    const isLogged = mayFail && call.client.isScript && x.undoIsOpen() !== 0;
    const mayPage = hasEngine || isTiered;
    const hasSavepoint = isWrite &&
      (isLogged || mayPage && hasKeys(entry) && this.#hasPagedValues());
    if (hasSavepoint) this.#savepoint.set();
    if (mayPage) x.pagedWorkBegin();
    const mayAbandon = hasEngine && mayWait &&
      this.#isRepeatable[entry.id] !== 0;
    if (mayAbandon) this.#abandonment.allow(call.client, dirty, hasSavepoint);
    let failure: Error | undefined = undefined;
    call.effect.reset();
    if (isNoTouch) x.setNoTouch(entry.traits.ignoresNoTouch ? 0 : 1);
    try {
      if (isWrite) this.#admit(call, entry);
      handler(call);
    } catch (error) {
      if (!isFetchFailure(error)) this.#crash(call, error);
      failure = error;
    } finally {
      if (mayAbandon) this.#services.core.isAbandonable = undefined;
      if (isWrite) x.memoryCap(CAP_NONE);
      if (isNoTouch) x.setNoTouch(0);
    }
    if (mayReplyAgain && x.outputRecover(mark) !== 0) {
      failure ??= new OutOfMemory();
    }
    if (failure !== undefined && hasSavepoint) {
      this.#savepoint.rollBack(dirty);
      call.suppressEffect();
    } else if (hasSavepoint) this.#savepoint.release();
    // A read may have thrown while it had the script's undo log suspended.
    else if (failure !== undefined && isLogged) x.undoBegin();
    if (failure !== undefined && mayPage) x.pagedAbort();
    if (failure !== undefined && failure instanceof FetchWouldBlock) {
      if (output !== 0) x.outputTruncate(output, mark);
      return this.#abandonment.postpone(call.client, entry);
    }
    const hasChanged = x.dirtyCount() !== dirty;
    // A script that failed for a command's lack of memory has been rolled back.
    const isShort = runsScript
      ? this.#memoryFailures !== memoryFailures &&
        call.client.wait === undefined
      : failure !== undefined && (isWrite || isTiered && hasKeys(entry)) &&
        failure instanceof OutOfMemory;
    if (isShort && !hasChanged) {
      const attempt = {
        handler,
        mayWait,
        hasFreed,
        output,
        mark,
        resourceFailures,
      };
      if (this.#retry(call, entry, attempt)) return;
    }
    if (failure !== undefined) this.#replyFailure(call, failure, output, mark);
    propagate(call, hasChanged);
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
    return this.#parts.engine !== undefined
      ? x.pagedNextId() > 1
      : x.pagedValues() !== 0;
  }

  /**
   * Keeps a write out of the heap's headroom. Deletions and a master's writes may
   * take half of it, so a full server can free memory, and its replica has room for
   * the same data. Loading may take all of it. Throws `OutOfMemory`.
   */
  #admit({ x, client }: Call, entry: CommandEntry): void {
    const { effects, persistence } = this.#services;
    if (persistence.isLoading) return;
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
    const { heapPressure } = this.#parts;
    const { handler, mayWait, hasFreed, output, mark } = attempt;
    const undoReply = () => output !== 0 && call.x.outputTruncate(output, mark);
    const again = (hasFreed: boolean) => {
      undoReply();
      this.resourceFailures = attempt.resourceFailures;
      this.invoke(call, entry, handler, mayWait, hasFreed);
    };
    // Within a script, deleted keys are kept for its rollback.
    if (call.x.undoIsOpen() !== 0) return false;
    // A rollback retires what the command has built, and freeing that gains nothing.
    if (heapPressure.freeRetired() && !hasFreed) {
      again(true);
      return true;
    }
    if (heapPressure.demote(() => again(hasFreed))) return true;
    if (heapPressure.moveDocuments(call.isReplay)) {
      again(hasFreed);
      return true;
    }
    // No key is evicted for a read.
    if ((entry.flagBits & WRITE) === 0 && entry.traits.script === undefined) {
      return false;
    }
    const stepBytes = heapPressure.stepBytes();
    if (stepBytes === 0) return false;
    if (!mayWait) {
      heapPressure.evictNow(stepBytes, () => again(false));
    } else {
      undoReply();
      this.#parts.dispatcher.postpone(call.client, entry, {
        add: () => heapPressure.evictFor(call.client, stepBytes),
      });
    }
    return true;
  }

  /** A handler threw, or the core trapped: a bug. What data is whole is not known. */
  #crash(call: Call, error: unknown): never {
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
