/**
 * A connection: a socket, its query buffer, its output and the loop between.
 *
 * Reading: bytes of the `Input` are copied once into the client's query buffer in
 * the core, and parsed there. An idle client gives that back.
 *
 * Writing: replies gather in the core's output block; at the end of a turn the
 * block is detached and handed to the socket, and new replies gather in
 * another. While much is on its way, other clients come first, and of one that
 * never reads no more is executed than `Backlog` allows: it costs bounded memory.
 */

import {
  ENDED_CLIENT_SECONDS_MAX,
  OUTPUT_STALL_BYTES,
  QUERY_IDLE_SECONDS,
  READ_BYTES_MAX,
  SEND_DIRECT_BYTES_MAX,
  SHORT_TURN_BYTES_MAX,
} from "../../base/limits.ts";
import {
  Client,
  type ClientPort,
  type QueuedCommand,
  type ReplyBuffers,
} from "../../commands/client.ts";
import {
  type Core,
  NEXT_LARGE_REPLY as LARGE_REPLY,
  NEXT_NEED_MORE as NEED_MORE,
  NEXT_OUT_OF_MEMORY as OUT_OF_MEMORY,
  NEXT_OUTPUT_FULL as OUTPUT_FULL,
  NEXT_PROTOCOL_ERROR as PROTOCOL_ERROR,
  NEXT_UNKNOWN as UNKNOWN_COMMAND,
  OUTPUT_OVER_LIMIT,
  PARSER_STATE_BYTES,
  SEND_FAILED,
} from "../../core/mod.ts";
import { OutputLimitCheck } from "../../base/output_limit.ts";
import type { Stream } from "../../base/interfaces.ts";
import {
  blockBytes,
  CONNECTION_BYTES,
  keptBytes,
  retainedBytes,
} from "./client_memory.ts";
import type { ConnectionParts, Owner } from "./connection_parts.ts";
import { DirectOutput } from "./direct_output.ts";
import { Input, type InputTaker } from "./input.ts";
import { Pushes, type PushTarget } from "./pushes.ts";
import { QueryBuffer } from "./query_buffer.ts";
import { SentBytes } from "./send_buffers.ts";
import {
  REPLY_BUFFER_BYTES,
  replyBuffersOf,
  ReplyPeak,
} from "./reply_buffers.ts";

const OUTPUT_BYTES_MAX = 2 ** 32 - 1;

/** A client's socket and buffers. */
export class Connection implements ClientPort, InputTaker, PushTarget {
  readonly client: Client;
  readonly stream: Stream;
  /** The core's parser state and output of this client. */
  readonly parser: number;
  readonly output: number;

  readonly #parts: ConnectionParts;
  readonly #owner: Owner;
  readonly #core: Core;
  readonly #input: Input;
  readonly #query: QueryBuffer;
  /** The block being sent, and how much of it is left. */
  #sending = 0;
  #sendStart = 0;
  #sendLeft = 0;
  readonly #sent: SentBytes;
  /** It was executed for although it had not read everything. */
  #isAhead = false;
  /** Bytes that waited already when the turn of a client that does not read began. */
  #aheadBytes = 0;
  /** Too much output on its way: execution goes on when it has been sent. */
  #isStalled = false;
  readonly #limit = new OutputLimitCheck();
  readonly direct: DirectOutput;
  #isInTurn = false;
  readonly #pushes: Pushes;
  /** Replies wait at the reply gate, and the client's next commands for them. */
  #isHeld = false;
  readonly awaited = { offset: 0, ms: -Infinity };
  /** Since they wait, something was added to them. */
  #hasNewer = false;
  /** Bytes this turn began with. */
  #turnBytes = 0;
  readonly #replyPeak: ReplyPeak;
  /** It has not logged in, and must. */
  #isStranger = false;
  /** A command that waits for a pause to end, its arguments saved. */
  #postponed: QueuedCommand | undefined = undefined;

  constructor(
    parts: ConnectionParts,
    owner: Owner,
    stream: Stream,
    id: number,
  ) {
    const { nowMs } = parts.turns;
    this.#parts = parts;
    this.#owner = owner;
    this.#core = parts.core;
    this.stream = stream;
    this.#replyPeak = new ReplyPeak(nowMs);
    this.#input = new Input(parts, stream, this);
    this.#query = new QueryBuffer(parts.core, id);
    this.#sent = new SentBytes(parts.sendBuffers);
    this.#pushes = new Pushes(parts.core, this);
    this.client = new Client(
      id,
      stream.remoteAddress,
      stream.localAddress,
      stream.isUnix,
      nowMs,
      this,
    );
    this.direct = new DirectOutput(
      stream,
      parts.stats,
      this.client,
      () => this.#sending !== 0,
    );
    const x = this.#core.x;
    this.parser = x.alloc(PARSER_STATE_BYTES);
    this.output = x.outputNew();
    if (this.parser !== 0) {
      this.#core.view(this.parser, PARSER_STATE_BYTES).fill(0);
    }
  }

  /** Starts reading; false if there was no memory for the connection. */
  start(): boolean {
    if (this.parser === 0 || this.output === 0) return false;
    this.#input.read();
    return true;
  }

  // --------------------------------------------------------------- reading

  wantsBytes(): boolean {
    return !this.#isHeldUp() || this.#listens();
  }

  missingBytes(): number {
    const { needed, length } = this.#query;
    return this.#isStranger ? -1 : Math.max(0, needed - length);
  }

  /**
   * Closes a client that has sent its last byte, as soon as it is owed nothing. Redis
   * has executed and answered all by the time it sees the end; here commands may still
   * wait for the disk, for replicas or for another node.
   */
  takeEnd(): void {
    if (!this.#isOwed()) this.#owner.close(this, "Client closed connection");
  }

  #isOwed(): boolean {
    const { client } = this;
    // As in Redis, nothing is popped for who is gone, nor run for it after a pause.
    if (client.blocked !== undefined) return client.blocked.isAtWork === true;
    if (client.isPaused) return this.#parts.pause.mode === undefined;
    return this.#isInTurn || this.#query.isReady ||
      this.#postponed !== undefined || client.forwarded?.isBusy === true ||
      this.outputBytes() > 0;
  }

  takeError(): void {
    this.#owner.close(this, "Reading from client");
  }

  /** Whether nothing more is to be read or executed for now. */
  #isHeldUp(): boolean {
    const client = this.client;
    return client.isClosed || client.isClosing || this.#isStalled ||
      this.#isHeld || client.isPaused || client.isBlocked ||
      this.#parts.isEnding;
  }

  /**
   * A client that waits is still listened to, to notice when it goes. One that
   * does not read its replies may be one that sends a whole pipeline first, and one
   * that waits for others may do so for ever: of them as much is taken as a query
   * may be long.
   */
  #listens(): boolean {
    const client = this.client;
    if (client.isClosed || client.isClosing) return false;
    const { length } = this.#query;
    if (this.#isStalled || (client.isBlocked && !client.blocked!.isAtWork)) {
      const { clientQueryBufferLimit } = this.#parts.config.values;
      return length + READ_BYTES_MAX < clientQueryBufferLimit;
    }
    return (client.isPaused || client.isBlocked || this.#isHeld) &&
      length < READ_BYTES_MAX;
  }

  /** Takes what was read: adds it to the query, and executes what is complete. */
  takeBytes(source: Uint8Array, start: number, bytes: number): void {
    const parts = this.#parts;
    parts.stats.noteRead(this.client, bytes);
    const query = this.#query;
    if (
      query.length + bytes > parts.config.values.clientQueryBufferLimit
    ) {
      parts.stats.queryLimitDisconnections++;
      this.#owner.close(
        this,
        "Closing client that reached max query buffer length",
        "warning",
      );
      return;
    }
    if (
      this.#isStranger &&
      !parts.loginQueries.admits(this, query.length + bytes)
    ) {
      this.#owner.close(
        this,
        "Closing unauthenticated client: the query buffer limit for all unauthenticated clients was reached",
      );
      return;
    }
    if (!query.append(source, start, bytes)) {
      this.#owner.close(this, "Out of memory for a query", "warning");
      return;
    }
    if (query.isReady && !this.#isHeldUp()) this.#execute();
    else parts.clientEviction.afterTurn(this.client);
  }

  /** A client that must log in before it may do anything else holds little. */
  restrictQuery(isStranger: boolean): void {
    this.#isStranger = isStranger;
    this.#core.x.parserSetFlags(this.parser, isStranger ? 1 : 0);
    this.#query.isSparing = isStranger;
    if (!isStranger) this.#parts.loginQueries.remove(this);
  }

  // ------------------------------------------------------------- executing

  /** Executes what is complete of the query, keeps the rest. */
  #execute(): void {
    const query = this.#query;
    const { length } = query;
    const parts = this.#parts;
    const { client } = this;
    // Everything that it was told of was let go; the next reply may tell of nothing.
    if (client.knowsData && !this.hasUnsentReplies) client.knowsData = false;
    this.#isInTurn = true;
    this.#turnBytes = length;
    parts.turns.begin(client, length + client.argumentBytes);
    const x = this.#core.x;
    let next = this.#core.laneTurn(
      client.replyMode === "on" ? this.output : 0,
      client.protocol,
      this.parser,
      query.ptr,
      this.#postponed === undefined ? length : 0,
      client.db,
      parts.lane.modeFor(client, length),
    );
    const isShort = next === NEED_MORE && this.#postponed === undefined &&
      length <= SHORT_TURN_BYTES_MAX;
    if (!isShort) {
      // Replies of other clients are not to wait for this one's commands.
      parts.replies.send();
      if (this.#postponed !== undefined) next = this.#runPostponed(length);
      if (next !== NEED_MORE) this.#run(next);
    }
    parts.turns.end(client);
    this.#isInTurn = false;
    if (client.isClosed) return;
    const { left } = parts.lane;
    if (left === 0) query.clear();
    else {
      const needed = this.#isHeldUp() ? 0 : x.parseNeeded(this.parser) >>> 0;
      query.keep(parts.lane.position, left, needed);
    }
    if (isShort) parts.replies.add(this);
    else if (!client.forwarded?.gathersReplies) {
      this.flush();
      parts.replyGate.hurryIfMany();
    }
    if (this.#isStalled) this.#goOnSoon();
    parts.clientEviction.afterTurn(client);
  }

  /** Runs the command that waited, before what came after it. */
  #runPostponed(length: number): number {
    const { client } = this;
    const { dispatcher } = this.#parts;
    const x = this.#core.x;
    const { entry, frame } = this.#postponed!;
    this.#postponed = undefined;
    client.argumentBytes = 0;
    x.laneInput(this.parser, this.#query.ptr, length);
    if (x.frameLoad(frame)) dispatcher.process(client, entry.id);
    else dispatcher.outOfMemory(client, entry);
    x.free(frame);
    if (this.#postponed === undefined) client.waitsUntilMs = undefined;
    return this.#isHeldUp() ? NEED_MORE : this.#next();
  }

  /** The next thing to be done for this client: a command's id, or a code. */
  #next(): number {
    const { client } = this;
    const x = this.#core.x;
    x.laneMode(client.db, this.#parts.lane.modeFor(client, this.#turnBytes));
    return this.#core.laneNext();
  }

  /** Runs commands until the input is used up or something holds up. */
  #run(first: number): void {
    const parts = this.#parts;
    const { client } = this;
    const { dispatcher } = parts;
    const x = this.#core.x;
    for (let next = first; next !== NEED_MORE; next = this.#next()) {
      if (next >= 0) dispatcher.process(client, next);
      else if (next === LARGE_REPLY) parts.executor.noteLargeReply(client);
      else if (next === UNKNOWN_COMMAND) dispatcher.processUnknown(client);
      else if (next === PROTOCOL_ERROR) {
        dispatcher.protocolError(client);
        return;
      } else if (next === OUT_OF_MEMORY) {
        this.#owner.close(this, "Out of memory for a query", "warning");
        return;
      }
      if (this.#isHeldUp()) return;
      const written = (x.outputLength(this.output) >>> 0) - this.#aheadBytes;
      if (next !== OUTPUT_FULL && written <= OUTPUT_STALL_BYTES) continue;
      this.#isStalled = this.#checkOutputLimit();
      return;
    }
  }

  /** Goes on with what was held up (pause, stall, block). */
  resume(): void {
    if (this.client.isClosed || this.#isHeldUp() || this.#isInTurn) return;
    if (this.#query.isReady || this.#postponed !== undefined) this.#execute();
    this.#input.read();
  }

  // --------------------------------------------------------------- sending

  holdReplies(until: Promise<void>): void {
    this.#isHeld = true;
    until.then(() => this.release());
  }

  flush(): void {
    if (this.#isHeld) {
      this.#hasNewer = true;
      return;
    }
    const { replyGate } = this.#parts;
    if (!replyGate.isOpen && this.client.knowsData) {
      this.#isHeld = true;
      replyGate.add(this);
      return;
    }
    this.#flushNow();
  }

  #flushNow(): void {
    if (this.#sending !== 0) {
      if (!this.client.isClosed) this.#checkOutputLimit();
      return;
    }
    const core = this.#core;
    const x = core.x;
    if (this.client.isReplica && this.hasUnsentReplies) {
      this.#owner.closeForReply(this);
      return;
    }
    const block = x.outputSend(this.output);
    if (block === SEND_FAILED) {
      if (x.outputFlags(this.output) === OUTPUT_OVER_LIMIT) {
        this.#owner.closeBeyondLimit(this);
        return;
      }
      this.#owner.close(
        this,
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
      else if (this.#input.isAtEnd) this.takeEnd();
      return;
    }
    this.#sending = block;
    this.#sendStart = x.outputTakenStart() >>> 0;
    this.#sendLeft = x.outputTakenLength() >>> 0;
    this.#replyPeak.note(this.#sendLeft);
    // As in Redis, what exceeds a limit is not sent, not even in part.
    if (this.#sendLeft > REPLY_BUFFER_BYTES && !this.#checkOutputLimit()) {
      this.#freeSending();
      return;
    }
    this.#send();
  }

  /** Until its last replies are out, a client is there to be seen, timed out or killed. */
  #closeWhenDrained(): void {
    if (!this.stream.mustDrain?.(() => this.sendReplies())) this.close();
  }

  get hasUnsentReplies(): boolean {
    return this.#core.x.outputLength(this.output) !== 0;
  }

  sendReplies(): void {
    if (!this.client.isClosed) this.flush();
  }

  /** The reply gate lets the replies go. */
  release(): void {
    const hasNewer = this.#hasNewer || this.#pushes.isUnsent;
    this.#isHeld = false;
    this.#hasNewer = false;
    if (this.client.isClosed) return;
    if (hasNewer) this.flush();
    else this.#flushNow();
    // Held again: what came meanwhile told of something newer.
    if (!this.#isHeld) this.resume();
  }

  #send(): void {
    const { stream } = this;
    const { u8 } = this.#core;
    const start = this.#sendStart;
    const left = this.#sendLeft;
    if (stream.send !== undefined) stream.send(u8, start, left, this.#onSent);
    else {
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
    if (this.client.isClosed) {
      this.#freeSending();
      return;
    }
    this.#sendStart += bytes;
    this.#sendLeft -= bytes;
    if (this.#sendLeft > 0) {
      this.#send();
      return;
    }
    const waiting = this.#core.x.outputGive(this.output, this.#sending);
    this.#sending = 0;
    this.#sent.release();
    this.#limit.reset();
    this.direct.repliesSent();
    if (
      waiting !== 0 || this.client.isClosing || this.#isStalled ||
      this.#isAhead || this.#input.isAtEnd
    ) this.flush();
    this.#parts.clientEviction.note(this.client);
  };

  readonly #onSendError = (): void => {
    this.#freeSending();
    if (!this.client.isClosed) {
      this.#owner.close(this, "Writing to client");
    }
  };

  #freeSending(): void {
    this.#core.x.free(this.#sending);
    this.#sending = 0;
    this.#sendLeft = 0;
    this.direct.repliesSent();
    this.#sent.release();
  }

  push(ptr: number, length: number): void {
    this.#pushes.add(ptr, length);
  }

  beginReply(): void {
    this.#pushes.beginReply();
  }

  endReply(): void {
    if (!this.client.isClosed) this.#pushes.endReply();
  }

  isBeyondHardLimit(): boolean {
    const { hardBytes } = this.#owner.outputLimit(this.client);
    return hardBytes !== 0 && this.outputBytes() >= hardBytes;
  }

  sendPushesSoon(): void {
    this.#parts.outbox.add(this);
  }

  /** Sends the messages of a turn that has ended. */
  flushPushes(): void {
    this.#pushes.noteSent();
    if (this.client.isClosed || !this.#checkOutputLimit()) return;
    this.flush();
    this.#parts.clientEviction.afterTurn(this.client);
  }

  /** Goes on, after others, although the client has not read everything. */
  #goOnSoon(): void {
    const parts = this.#parts;
    parts.afterWaitingEvents(() => {
      if (
        !this.#isStalled || this.client.isClosed || !this.#mayGoOn()
      ) return;
      this.#isStalled = false;
      this.#isAhead = true;
      this.#aheadBytes = this.#core.x.outputLength(this.output) >>> 0;
      parts.limitLane(this.#aheadBytes);
      this.resume();
      this.#aheadBytes = 0;
      parts.limitLane(0);
    });
  }

  /** Whether more may be executed; a hard limit closes the client in time. */
  #mayGoOn(): boolean {
    const { backlog } = this.#parts;
    return this.#owner.outputLimit(this.client).hardBytes !== 0 ||
      backlog.admits(this, this.outputBytes());
  }

  #unstall(): void {
    this.#isStalled = false;
    // Not at once: other clients come first.
    this.#parts.afterWaitingEvents(() => this.resume());
  }

  /** Closes a client beyond its output limits; false if it did. */
  #checkOutputLimit(): boolean {
    const limit = this.#owner.outputLimit(this.client);
    if (limit.hardBytes === 0 && limit.softBytes === 0) return true;
    const { nowMs } = this.#parts.turns;
    if (!this.#limit.isBeyond(this.outputBytes(), limit, nowMs)) return true;
    this.#owner.closeBeyondLimit(this);
    return false;
  }

  /** Looks at time-dependent limits; called by the cron. */
  checkLimits(): void {
    const { nowMs } = this.#parts.turns;
    this.#replyPeak.age(nowMs);
    const idleMs = nowMs - this.client.lastInteractionMs;
    this.#query.trim(idleMs / 1000);
    if (idleMs > QUERY_IDLE_SECONDS * 1000) {
      this.#core.x.outputTrim(this.output);
    }
    if (!this.#checkOutputLimit() || !this.#input.isAtEnd) return;
    if (idleMs <= ENDED_CLIENT_SECONDS_MAX * 1000) this.takeEnd();
    else this.#owner.close(this, "Client closed connection");
  }

  // ------------------------------------------------------------ ClientPort

  postpone(command: QueuedCommand): void {
    this.#postponed = command;
    const bytes = this.#core.x.frameSavedBytes(command.frame) >>> 0;
    this.client.argumentBytes = bytes;
  }

  selectOutput(): void {
    const x = this.#core.x;
    // Nothing follows the last reply.
    x.outputSelect(this.client.isClosing ? 0 : this.output);
    x.replySetProtocol(this.client.protocol);
  }

  cutLongReply(isCut: boolean): void {
    const limit = isCut ? this.#owner.outputLimit(this.client).hardBytes : 0;
    this.#core.x.outputSetLimit(this.output, Math.min(limit, OUTPUT_BYTES_MAX));
  }

  closeAfterReply(): void {
    this.client.isClosing = true;
    if (this.#isInTurn) this.#core.x.outputSelect(0);
    else this.flush();
  }

  close(): void {
    this.#owner.close(this, undefined);
  }

  outputBytes(): number {
    return (this.#core.x.outputLength(this.output) >>> 0) + this.#sendLeft +
      this.#pushes.lateBytes;
  }

  replyBuffers(): ReplyBuffers {
    const x = this.#core.x;
    return replyBuffersOf({
      capacity: x.outputCapacity(this.output) >>> 0,
      sending: blockBytes(x, this.#sending),
      waiting: this.outputBytes(),
      peak: this.#replyPeak.bytes,
    });
  }

  queryBytes(): number {
    if (this.#isInTurn) return this.#turnBytes;
    const { length } = this.#query;
    return length - (this.#core.x.parsePassed(this.parser, length) >>> 0);
  }

  queryRoomBytes(): number {
    const { room, length } = this.#query;
    return room - (this.#isInTurn ? this.#turnBytes : length);
  }

  inputBytes(): number {
    return this.#query.room;
  }

  argumentBytes(): number {
    return this.client.argumentBytes +
      (this.#isInTurn ? 0 : this.#core.x.parseArgumentBytes(this.parser) >>> 0);
  }

  memoryBytes(): number {
    const x = this.#core.x;
    return CONNECTION_BYTES + this.#input.heldBytes + this.#query.room +
      (x.parserHeldBytes(this.parser) >>> 0) + this.#sent.copyBytes +
      (x.outputCapacity(this.output) >>> 0) + blockBytes(x, this.#sending) +
      this.#pushes.lateBytes + keptBytes(this.client);
  }

  coreBytes(): number {
    const x = this.#core.x;
    return blockBytes(x, this.parser) + blockBytes(x, this.#query.block) +
      blockBytes(x, this.#sending) + blockBytes(x, this.output) +
      (x.parserHeldBytes(this.parser) >>> 0) +
      (x.outputCapacity(this.output) >>> 0) + this.client.multiBytes +
      retainedBytes(this.client);
  }

  get isLoopback(): boolean {
    return this.stream.isLoopback;
  }

  get descriptor(): number {
    return this.stream.descriptor;
  }

  /** Frees everything but what the socket may still be reading from. */
  dispose(): void {
    const x = this.#core.x;
    this.stream.close();
    this.#parts.backlog.remove(this);
    this.#parts.loginQueries.remove(this);
    if (this.#sent.areCopied) {
      x.free(this.#sending);
      this.#sending = 0;
    }
    this.#query.free();
    if (this.#postponed !== undefined) x.free(this.#postponed.frame);
    x.parserReset(this.parser);
    x.free(this.parser);
    x.outputFree(this.output);
    this.#pushes.free();
    this.direct.repliesSent();
    this.#input.free();
  }
}
