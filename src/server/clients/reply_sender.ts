/**
 * The sending side of a connection.
 *
 * Replies gather in the core's output block. At the end of a turn the block is
 * detached and handed to the socket, and new replies gather in another. Backpressure
 * stalls the client's commands while much is unsent, and for a client that never reads
 * no more is executed than `Backlog` allows, so it costs bounded memory.
 */

import type { Stream } from "../../base/interfaces.ts";
import {
  QUERY_IDLE_SECONDS,
  SEND_DIRECT_BYTES_MAX,
} from "../../base/limits.ts";
import { OutputLimitCheck } from "../../base/output_limit.ts";
import type { Client, ReplyBuffers } from "../../framework/client.ts";
import {
  type Core,
  LONG_BUFFER_BYTES,
  OUTPUT_OVER_LIMIT,
  SEND_FAILED,
} from "../../core/mod.ts";
import { blockBytes } from "./client_memory.ts";
import type {
  ConnectionParts,
  HeldConnection,
  OwnedConnection,
  Owner,
} from "./connection_parts.ts";
import { DirectOutput } from "./direct_output.ts";
import { OutputFences } from "./output_fences.ts";
import { Pushes, type PushTarget } from "./pushes.ts";
import { SentBytes } from "./send_buffers.ts";
import type { SharedReply } from "./shared_replies.ts";
import {
  REPLY_BUFFER_BYTES,
  replyBuffersOf,
  ReplyPeak,
} from "./reply_buffers.ts";

const OUTPUT_BYTES_MAX = 2 ** 32 - 1;
const NO_BYTES = new Uint8Array();

/** The connection, as its sending side sees it. */
export interface SendingConnection extends OwnedConnection {
  readonly stream: Stream;
  /** Closes the connection if the peer has sent its last byte and is owed nothing. */
  closeIfEnded(): void;
  /** Continues with the client's commands. */
  resume(): void;
}

/** Owns a client's output: the reply gate, socket writes, backpressure and output limits. */
export class ReplySender implements HeldConnection, PushTarget {
  readonly client: Client;
  /** The core's output of this client; 0 if there was no memory for it. */
  readonly output: number;
  readonly pushes: Pushes;
  /** The peer has sent its last byte. */
  isInputAtEnd = false;
  readonly awaited = { offset: 0, ms: -Infinity };

  readonly #parts: ConnectionParts;
  readonly #owner: Owner;
  readonly #connection: SendingConnection;
  readonly #core: Core;
  readonly #stream: Stream;
  /** The block being sent, and how much of it is left. */
  #sending = 0;
  #sendStart = 0;
  #sendLeft = 0;
  /** The same block if it is long. Other clients may be sent from it, too. */
  #shared: SharedReply | undefined = undefined;
  /** Long messages that follow that block and precede the output, and their bytes. */
  #messages: SharedReply[] | undefined = undefined;
  #messageBytes = 0;
  /** The core's memory from the start of the last send on. The next mostly starts there, too. */
  #view: Uint8Array = NO_BYTES;
  #viewStart = 0;
  /** It was executed for although it had not read everything. */
  #isAhead = false;
  /** Bytes that waited already when the turn of a client that does not read began. */
  #aheadBytes = 0;
  /** Too much output on its way: execution goes on when it has been sent. */
  #isStalled = false;
  // A message to a thousand subscribers costs a cache miss for each object of each of them.
  // So what few clients need is made on first use.
  #limit: OutputLimitCheck | undefined = undefined;
  #direct: DirectOutput | undefined = undefined;
  #sent: SentBytes | undefined = undefined;
  #fences: OutputFences | undefined = undefined;
  /** The block has been sent up to a fence, and no write is under way. */
  #isAtFence = false;
  /** Replies wait at the reply gate, and the client's next commands for them. */
  #isHeld = false;
  /** The promises of `holdUntil` that have not resolved. */
  #holdCount = 0;
  /** Since they wait, something was added to them. */
  #hasNewer = false;
  /** The gate has discarded the replies, and the connection is about to close. */
  #isDiscarded = false;
  readonly #replyPeak: ReplyPeak;

  constructor(
    parts: ConnectionParts,
    owner: Owner,
    connection: SendingConnection,
  ) {
    const { client, stream } = connection;
    this.client = client;
    this.#parts = parts;
    this.#owner = owner;
    this.#connection = connection;
    this.#core = parts.core;
    this.#stream = stream;
    this.#replyPeak = new ReplyPeak(parts.turns.nowMs);
    this.pushes = new Pushes(parts.core, this);
    this.output = parts.core.x.outputNew();
  }

  get direct(): DirectOutput {
    return this.#direct ??= new DirectOutput(
      this.#stream,
      this.#parts.stats,
      this.client,
      () => this.#sending !== 0,
    );
  }

  /** Whether the client's commands wait until it has read its replies. */
  get isStalled(): boolean {
    return this.#isStalled;
  }

  /** Whether the client's commands wait until its replies may leave. */
  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** Whether the server itself keeps replies from leaving. */
  get isDelayed(): boolean {
    return this.#isHeld || this.#isAtFence;
  }

  /** Whether it holds no replies and no block for them, and has forgotten its peak. */
  get isBare(): boolean {
    return this.#replyPeak.bytes === 0 && !this.#isHeld &&
      this.memoryBytes() === 0;
  }

  holdUntil(until: Promise<void>): void {
    // Only the gate may release replies that already wait there.
    if (this.#isHeld && this.#holdCount === 0) return;
    this.#isHeld = this.#hasNewer = true;
    this.#holdCount++;
    until.then(() => {
      if (--this.#holdCount === 0) this.release();
    });
  }

  /** See `ClientPort.delayOutput`. */
  delayFrom(mark: number, until: Promise<void>): void {
    this.#fences ??= new OutputFences(() => this.#onFenceLifted());
    this.#fences.add(this.#sendLeft + this.#messageBytes + mark, until);
  }

  #onFenceLifted(): void {
    if (this.#fences!.isEmpty) this.#fences = undefined;
    if (!this.#isAtFence || this.client.isClosed) return;
    this.#isAtFence = false;
    this.#send();
  }

  flush(): void {
    this.#parts.census.touch(this.client);
    if (this.#isHeld) {
      this.#hasNewer = true;
      return;
    }
    const { replyGate } = this.#parts;
    if (!replyGate.isOpen && this.client.knowsData && this.client.isGated) {
      this.#isHeld = true;
      replyGate.add(this);
      return;
    }
    this.#flushNow();
  }

  /** Registers the replies that have not reached the gate, so that it can discard them. */
  registerUnflushed(): void {
    if (!this.client.knowsData || !this.hasUnsentReplies) return;
    if (this.#isHeld && !this.#hasNewer && !this.pushes.isUnsent) return;
    this.#parts.replyGate.whenCommitted(() => {}, () => this.discard());
  }

  /** Closes the connection without its replies, but not under a handler that uses its buffers. */
  discard(): void {
    this.#isDiscarded = this.client.closesAfterCommand = true;
    queueMicrotask(() => this.close());
  }

  #flushNow(): void {
    if (this.#isDiscarded) return;
    if (this.#sending !== 0) {
      if (!this.client.isClosed) this.checkOutputLimit();
      return;
    }
    const core = this.#core;
    const x = core.x;
    if (this.client.isReplica && this.hasUnsentReplies) {
      this.#owner.closeForReply(this.#connection);
      return;
    }
    if (this.#messageBytes !== 0) return this.#sendMessage();
    this.#parts.bufferRoom.unreadMessages.remove(this.client);
    const block = x.outputSend(this.output);
    if (block === SEND_FAILED) {
      if (x.outputFlags(this.output) === OUTPUT_OVER_LIMIT) {
        this.#owner.closeBeyondLimit(this.#connection);
        return;
      }
      this.#owner.close(
        this.#connection,
        "Out of memory for replies",
        "warning",
      );
      return;
    }
    if (block === 0) {
      if (this.#isAhead) {
        this.#isAhead = false;
        this.#parts.backlog.remove(this);
      }
      if (this.client.isClosing) this.#closeWhenDrained();
      else if (this.#isStalled) this.#unstall();
      else if (this.isInputAtEnd) this.#connection.closeIfEnded();
      return;
    }
    const start = x.outputTakenStart() >>> 0;
    const length = x.outputTakenLength() >>> 0;
    if (length < LONG_BUFFER_BYTES) this.#begin(block, start, length);
    else this.#beginLong(block, start, length);
  }

  #beginLong(block: number, start: number, length: number): void {
    const { bufferRoom, sharedReplies } = this.#parts;
    // The reply of a command that has waited has ended no turn.
    bufferRoom.noteLongReply(this.client.lastCommand?.id ?? -1);
    this.#beginShared(sharedReplies.share(block, start, length));
  }

  #sendMessage(): void {
    const message = this.#messages!.shift()!;
    this.#messageBytes -= message.length;
    this.#beginShared(message);
  }

  #beginShared(shared: SharedReply): void {
    this.#shared = shared;
    if (shared.users > 1) this.#parts.bufferRoom.wake();
    this.#begin(shared.block, shared.start, shared.length);
  }

  #begin(block: number, start: number, length: number): void {
    this.#sending = block;
    this.#sendStart = start;
    this.#sendLeft = length;
    this.#replyPeak.note(this.#sendLeft);
    // As in Redis, what exceeds a limit is not sent, not even in part.
    if (this.#sendLeft > REPLY_BUFFER_BYTES && !this.checkOutputLimit()) {
      this.#freeSending();
      return;
    }
    this.#send();
  }

  /** A message cannot be shared from the middle of the output. */
  addShared(ptr: number, length: number): boolean {
    if (this.#core.x.outputLength(this.output) !== 0) return false;
    const message = this.#parts.sharedReplies.shareCopy(ptr, length);
    if (message === undefined) return false;
    (this.#messages ??= []).push(message);
    this.#messageBytes += length;
    return true;
  }

  /** Whether it has a long reply that closing it would free. */
  get hasLongReply(): boolean {
    return this.#shared?.users === 1 ||
      this.#core.x.outputLength(this.output) >>> 0 >= LONG_BUFFER_BYTES;
  }

  /** Until its last replies are out, a client is there to be seen, timed out or killed. */
  #closeWhenDrained(): void {
    if (!this.#stream.mustDrain?.(() => this.sendReplies())) this.close();
  }

  get hasUnsentReplies(): boolean {
    return this.#core.x.outputLength(this.output) !== 0 ||
      this.#messageBytes !== 0;
  }

  sendReplies(): void {
    if (!this.client.isClosed) this.flush();
  }

  /** The reply gate lets the replies go. */
  release(): void {
    const hasNewer = this.#hasNewer || this.pushes.isUnsent;
    this.#isHeld = false;
    this.#hasNewer = false;
    if (this.client.isClosed) return;
    if (hasNewer) this.flush();
    else this.#flushNow();
    // Held again: what came meanwhile told of something newer.
    if (!this.#isHeld) this.#connection.resume();
  }

  #send(): void {
    const stream = this.#stream;
    const { u8 } = this.#core;
    const start = this.#sendStart;
    let left = this.#sendLeft;
    if (this.#fences !== undefined) {
      left = Math.min(left, this.#fences.openBytes);
      this.#isAtFence = left === 0;
      if (this.#isAtFence) return;
    }
    if (stream.send !== undefined) {
      if (start !== this.#viewStart || left > this.#view.length) {
        this.#view = u8.subarray(
          start,
          start + Math.max(left, REPLY_BUFFER_BYTES),
        );
        this.#viewStart = start;
      }
      stream.send(this.#view, 0, left, this.#onSent);
    } else {
      this.#sent ??= new SentBytes(this.#parts.sendBuffers);
      stream.write(this.#sent.take(u8, start, left, this.#mustCopy()))
        .then(this.#onSent, this.#onSendError);
    }
  }

  /** Whether it matters that closing the client frees what it did not read. */
  #mustCopy(): boolean {
    if (this.#sendLeft <= SEND_DIRECT_BYTES_MAX) return false;
    const parts = this.#parts;
    return this.#isAhead || parts.config.values.maxmemory !== 0 ||
      parts.clientEviction.isOn;
  }

  readonly #onSent = (bytes: number): void => {
    this.#parts.stats.noteWrite(this.client, bytes);
    this.#parts.census.touch(this.client);
    if (this.client.isClosed) {
      this.#freeSending();
      return;
    }
    this.client.lastInteractionMs = this.#parts.turns.nowMs;
    this.#sendStart += bytes;
    this.#sendLeft -= bytes;
    this.#fences?.noteSent(bytes);
    if (this.#sendLeft > 0) {
      this.#send();
      return;
    }
    const waiting = this.#shared === undefined
      ? this.#core.x.outputGive(this.output, this.#sending)
      : this.#core.x.outputLength(this.output);
    if (this.#shared !== undefined) this.#freeBlock();
    this.#sending = 0;
    this.#sent?.release();
    this.#limit = undefined;
    this.#direct?.repliesSent();
    if (
      waiting !== 0 || this.#messageBytes !== 0 || this.client.isClosing ||
      this.#isStalled ||
      this.#isAhead || this.isInputAtEnd
    ) this.flush();
    this.#parts.clientEviction.note(this.client);
  };

  readonly #onSendError = (): void => {
    this.#freeSending();
    if (!this.client.isClosed) {
      this.#owner.close(this.#connection, "Writing to client");
    }
  };

  #freeBlock(): void {
    const shared = this.#shared;
    if (shared === undefined) this.#core.x.free(this.#sending);
    else {
      this.#parts.sharedReplies.release(shared);
      this.#parts.bufferRoom.wake();
    }
    this.#shared = undefined;
    this.#sending = 0;
  }

  #freeSending(): void {
    this.#freeBlock();
    this.#sendLeft = 0;
    this.#direct?.repliesSent();
    this.#sent?.release();
  }

  isBeyondHardLimit(): boolean {
    const { hardBytes } = this.#owner.outputLimit(this.client);
    return hardBytes !== 0 && this.outputBytes() >= hardBytes;
  }

  sendPushesSoon(): void {
    this.#parts.census.touch(this.client);
    this.#parts.outbox.add(this);
  }

  /** Sends the messages of a turn that has ended. */
  flushPushes(): boolean {
    // As in Redis, what the first buffer holds does not count.
    const isShort = this.pushes.noteSent() <= REPLY_BUFFER_BYTES &&
      this.#sending === 0 && !this.#isHeld;
    if (!this.client.isClosed && (isShort || this.checkOutputLimit())) {
      if (this.#sending !== 0) this.#noteUnread();
      if (!this.client.isClosed) this.flush();
      this.#parts.clientEviction.afterTurn(this.client);
    }
    return isShort;
  }

  /** Reports the messages that wait behind a send. A shared one counts in equal parts for its readers. */
  #noteUnread(): void {
    let bytes = this.#core.x.outputLength(this.output) >>> 0;
    for (const { length, users } of this.#messages ?? []) {
      bytes += length / users;
    }
    if (bytes < LONG_BUFFER_BYTES) return;
    this.#parts.bufferRoom.noteUnread(this.client, Math.ceil(bytes));
  }

  /** Stalls the client's commands if this turn has written much; true if the turn is to end. */
  stallIfFull(isOutputFull: boolean): boolean {
    const written = (this.#core.x.outputLength(this.output) >>> 0) -
      this.#aheadBytes;
    if (!isOutputFull && written <= this.#parts.bufferRoom.turnBytes) {
      return false;
    }
    this.#isStalled = this.checkOutputLimit();
    return true;
  }

  /** Resumes a stalled client after other clients, although it has not read everything. */
  resumeSoon(): void {
    const parts = this.#parts;
    parts.afterWaitingEvents(() => {
      if (
        !this.#isStalled || this.client.isClosed || !this.#mayRunAhead()
      ) return;
      this.#isStalled = false;
      this.#isAhead = true;
      this.#aheadBytes = this.#core.x.outputLength(this.output) >>> 0;
      parts.limitLane(this.#aheadBytes);
      this.#connection.resume();
      this.#aheadBytes = 0;
      parts.limitLane(0);
    });
  }

  /** Whether more may be executed; a hard limit closes the client in time. */
  #mayRunAhead(): boolean {
    const { backlog, bufferRoom } = this.#parts;
    const hasLimit = this.#owner.outputLimit(this.client).hardBytes !== 0;
    return hasLimit && !bufferRoom.isShort ||
      backlog.admits(this, this.outputBytes());
  }

  #unstall(): void {
    this.#isStalled = false;
    // Not at once: other clients come first.
    this.#parts.afterWaitingEvents(() => this.#connection.resume());
  }

  /** Closes a client beyond its output limits; false if it did. */
  checkOutputLimit(): boolean {
    const limit = this.#owner.outputLimit(this.client);
    if (limit.hardBytes === 0 && limit.softBytes === 0) return true;
    const { nowMs } = this.#parts.turns;
    this.#limit ??= new OutputLimitCheck();
    if (!this.#limit.isBeyond(this.outputBytes(), limit, nowMs)) return true;
    this.#owner.closeBeyondLimit(this.#connection);
    return false;
  }

  selectOutput(): void {
    const x = this.#core.x;
    // Nothing follows the last reply.
    x.outputSelect(this.client.isClosing ? 0 : this.output);
    x.replySetProtocol(this.client.protocol);
  }

  cutLongReply(isCut: boolean): void {
    const limit = isCut ? this.#owner.outputLimit(this.client).hardBytes : 0;
    const { x } = this.#core;
    const output = x.outputSelected() || this.output;
    x.outputSetLimit(output, Math.min(limit, OUTPUT_BYTES_MAX));
  }

  close(): void {
    this.#owner.close(this.#connection, undefined);
  }

  outputBytes(): number {
    return (this.#core.x.outputLength(this.output) >>> 0) + this.#sendLeft +
      this.#messageBytes +
      this.pushes.lateBytes;
  }

  replyBuffers(): ReplyBuffers {
    const x = this.#core.x;
    return replyBuffersOf({
      capacity: x.outputCapacity(this.output) >>> 0,
      sending: blockBytes(x, this.#sending) + this.#messageBytes,
      waiting: this.outputBytes(),
      peak: this.#replyPeak.bytes,
    });
  }

  /** Ages the reply peak, and frees the output block of an idle client. */
  trim(nowMs: number, idleMs: number): void {
    this.#replyPeak.age(nowMs);
    if (idleMs > QUERY_IDLE_SECONDS * 1000) {
      this.#core.x.outputTrim(this.output);
    }
  }

  /** Memory that the output holds, in the core and outside it. */
  memoryBytes(): number {
    const x = this.#core.x;
    return (this.#sent?.copyBytes ?? 0) +
      (x.outputCapacity(this.output) >>> 0) +
      blockBytes(x, this.#sending) + this.#messageBytes + this.pushes.lateBytes;
  }

  /** Memory that the output holds in the core. Long blocks are those of `SharedReplies`. */
  coreBytes(): number {
    const x = this.#core.x;
    const own = this.#shared === undefined ? this.#sending : 0;
    return blockBytes(x, own) + blockBytes(x, this.output) +
      (x.outputCapacity(this.output) >>> 0);
  }

  /** Frees everything but what the socket may still be reading from. */
  free(): void {
    const x = this.#core.x;
    this.#parts.backlog.remove(this);
    if (this.#isAtFence) this.#freeSending();
    else if (this.#stream.send !== undefined || this.#sent?.areCopied) {
      this.#freeBlock();
    }
    for (const message of this.#messages?.splice(0) ?? []) {
      this.#parts.sharedReplies.release(message);
    }
    this.#messageBytes = 0;
    x.outputFree(this.output);
    this.pushes.free();
    this.#direct?.repliesSent();
  }
}
