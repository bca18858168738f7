/**
 * The memory for commands over several shards. Their arguments and replies cannot be streamed,
 * and are copied on their way, so the long ones are counted in the node's transient memory.
 */

import { OUTPUT_STALL_BYTES } from "../../base/limits.ts";
import type { Services } from "../../framework/services.ts";
import type { TransientMemory } from "../../framework/transient_memory.ts";
import { WaitQueue } from "../../framework/wait.ts";

export const NO_ROOM =
  "OOM The replies of the shards need more memory than maxmemory leaves for them; ask for less at a time";
export const NO_ARGUMENT_ROOM =
  "OOM The arguments of the cross-shard transaction need more memory than maxmemory leaves for them; send less at a time";

/** So many bytes of replies always fit. */
export const SHORT_REPLY_BYTES: number = OUTPUT_STALL_BYTES;
/** The same for the arguments of a transaction. */
export const SHORT_ARGUMENTS_BYTES: number = 64 * 1024;

/** A reply exists as it arrives, joined, and in the client's output. */
const REPLY_COPIES = 3;
/** An argument exists in a statement, in its message, and in a trial, its effects and its record. */
const ARGUMENT_COPIES = 6;

/** Counts the long arguments and replies that a node is working on. */
export class CopyBudget {
  /** The bytes of replies that claims hold. */
  replyBytes = 0;
  #argumentBytes = 0;
  /** Present from a client that has found no room until all arguments are released. */
  #queue: WaitQueue | undefined = undefined;
  /** The copies that have been released since the last collection. */
  #garbageBytes = 0;

  constructor(
    readonly transient: TransientMemory,
    readonly process: Services["process"],
  ) {}

  /** V8 would let the copies pile up to several times the budget. */
  release(copiedBytes: number): void {
    this.transient.release(copiedBytes);
    this.#garbageBytes += copiedBytes;
    if (this.#garbageBytes < this.transient.bytesMax) return;
    this.#garbageBytes = 0;
    this.process.collectGarbage();
  }

  /** Whether the rest of the node, such as replies that clients have yet to read, takes all memory. */
  get isShort(): boolean {
    const { usedBytes, sharedBytesMax } = this.transient;
    const ownBytes = this.replyBytes * REPLY_COPIES +
      this.#argumentBytes * ARGUMENT_COPIES;
    return usedBytes - ownBytes >= sharedBytesMax;
  }

  /** The most bytes of one transaction's arguments, and of all replies. */
  get bytesMax(): number {
    return Math.floor(this.transient.bytesMax / REPLY_COPIES);
  }

  get hasArguments(): boolean {
    return this.#argumentBytes > 0;
  }

  /** Where a transaction with so many bytes of arguments has to wait for earlier ones, if it has to. */
  queueFor(bytes: number): WaitQueue | undefined {
    if (bytes <= SHORT_ARGUMENTS_BYTES || !this.hasArguments) return undefined;
    const copiedBytes = (this.#argumentBytes + bytes) * ARGUMENT_COPIES;
    if (copiedBytes > this.transient.bytesMax) {
      this.#queue ??= new WaitQueue("memory");
    }
    return this.#queue;
  }

  /** Counts the arguments of a transaction until it has ended. */
  holdArguments(bytes: number, ended: Promise<unknown>): void {
    if (bytes <= SHORT_ARGUMENTS_BYTES) return;
    this.#argumentBytes += bytes;
    this.transient.hold(bytes * ARGUMENT_COPIES);
    const release = (): void => {
      this.#argumentBytes -= bytes;
      this.release(bytes * ARGUMENT_COPIES);
      if (this.hasArguments) return;
      const queue = this.#queue;
      this.#queue = undefined;
      queue?.resumeAll();
    };
    ended.then(release, release);
  }
}

/** The share of one command or transaction in the memory for replies. */
export class ReplyClaim {
  #totalBytes = 0;
  #heldBytes = 0;

  constructor(readonly budget: CopyBudget) {}

  /** Asks for room for further bytes. `later`: others have it at the moment. */
  take(bytes: number): "granted" | "later" | "never" {
    const budget = this.budget;
    this.#totalBytes += bytes;
    if (this.#totalBytes <= SHORT_REPLY_BYTES) return "granted";
    const { bytesMax } = budget;
    if (this.#totalBytes > bytesMax) return "never";
    if (budget.isShort || budget.replyBytes + bytes > bytesMax) return "later";
    budget.replyBytes += bytes;
    budget.transient.hold(bytes * REPLY_COPIES);
    this.#heldBytes += bytes;
    return "granted";
  }

  release(): void {
    if (this.#heldBytes === 0) return;
    this.budget.replyBytes -= this.#heldBytes;
    this.budget.release(this.#heldBytes * REPLY_COPIES);
    this.#heldBytes = 0;
  }

  /** Releases the room, and refuses what is still to come. */
  close(): void {
    this.release();
    this.#totalBytes = Infinity;
  }
}
