/**
 * The receiving side of a connection: reads queries and executes their commands.
 *
 * Bytes of the `Input` are copied once into the client's query buffer in the core, and
 * parsed there. An idle client gives that buffer back.
 */

import { defer } from "../../base/defer.ts";
import * as errors from "../../framework/errors.ts";
import type { Stream } from "../../base/interfaces.ts";
import {
  ENDED_CLIENT_SECONDS_MAX,
  OUTPUT_STALL_BYTES,
  QUERY_BYTES_MIN,
  READ_BYTES_MAX,
  SHORT_TURN_BYTES_MAX,
} from "../../base/limits.ts";
import type { Client, QueuedCommand } from "../../framework/client.ts";
import {
  type Core,
  LONG_BUFFER_BYTES,
  NEXT_NEED_MORE as NEED_MORE,
  NEXT_NOTED as NOTED,
  NEXT_OUT_OF_MEMORY as OUT_OF_MEMORY,
  NEXT_OUTPUT_FULL as OUTPUT_FULL,
  NEXT_PROTOCOL_ERROR as PROTOCOL_ERROR,
  NEXT_TRANSACTION as TRANSACTION,
  NEXT_UNKNOWN as UNKNOWN_COMMAND,
  PARSER_STATE_BYTES,
} from "../../core/mod.ts";
import type { RoomUser } from "./buffer_room.ts";
import { blockBytes } from "./client_memory.ts";
import type {
  ConnectionParts,
  OwnedConnection,
  Owner,
} from "./connection_parts.ts";
import { Input, type InputTaker } from "./input.ts";
import { QueryBuffer } from "./query_buffer.ts";
import type { ReplySender } from "./reply_sender.ts";

/** Redis executes this much of a pipeline at a time. */
const UNSPLIT_SUBSCRIPTIONS_BYTES_MAX = 16 * 1024;

/** Under `maxmemory`, a larger query buffer does not wait for the cron: other clients would wait for its room. */
const KEPT_BYTES_MAX = 2 * 1024 * 1024;

/** Owns a client's input, query buffer and parser, and runs its turns. */
export class CommandLoop implements InputTaker {
  readonly #parts: ConnectionParts;
  readonly #owner: Owner;
  readonly #connection: OwnedConnection & RoomUser;
  readonly #client: Client;
  readonly #sender: ReplySender;
  readonly #core: Core;
  readonly #input: Input;
  readonly #query: QueryBuffer;
  /** The core's parser state of this client; 0 if there was no memory for it. */
  readonly #parser: number;
  /** Its stream hands over bytes in rounds, together with those of other clients. */
  readonly #isInRounds: boolean;
  readonly #onPause: Stream["onPause"];
  #isInTurn = false;
  /** Its last turn was too long, and the rest of its query follows the events that were waiting. */
  #isYielding = false;
  /** Bytes this turn began with. */
  #turnBytes = 0;
  /** It has not logged in, and must. */
  #isStranger = false;
  /** A postponed command, its arguments saved. */
  #postponed: QueuedCommand | undefined = undefined;

  constructor(
    parts: ConnectionParts,
    owner: Owner,
    connection: OwnedConnection & RoomUser & { readonly stream: Stream },
    sender: ReplySender,
  ) {
    const { core } = parts;
    this.#parts = parts;
    this.#owner = owner;
    this.#connection = connection;
    this.#client = connection.client;
    this.#sender = sender;
    this.#core = core;
    this.#isInRounds = connection.stream.receive !== undefined;
    this.#onPause = connection.stream.onPause;
    this.#input = new Input(connection.stream, this, parts.afterWaitingEvents);
    this.#query = new QueryBuffer(core, connection.client.id);
    this.#query.admittedBytes = LONG_BUFFER_BYTES;
    this.#parser = core.x.alloc(PARSER_STATE_BYTES);
    const start = this.#parser >>> 0;
    if (start === 0) return;
    // `fill` is a call into V8's runtime.
    for (let i = 0; i < PARSER_STATE_BYTES; i++) core.u8[start + i] = 0;
  }

  /** Starts reading; false if there was no memory for the parser. */
  start(): boolean {
    if (this.#parser === 0) return false;
    this.#input.read();
    return true;
  }

  get isInTurn(): boolean {
    return this.#isInTurn;
  }

  /** Whether the peer has sent its last byte. */
  get isAtEnd(): boolean {
    return this.#input.isAtEnd;
  }

  /** Whether it holds no query, and waits for one. */
  get isBare(): boolean {
    return this.#query.room === 0 && this.#input.isReading;
  }

  // --------------------------------------------------------------- reading

  wantsBytes(): boolean {
    if (!this.#isHeldUp()) return this.#mayGrow();
    if (!this.#listens()) return false;
    const mustAsk = this.#isPilingUp && this.#parts.bufferRoom.isShort;
    return mustAsk ? this.#askForRoom() : this.#mayGrow();
  }

  /** Whether it is receiving a long query, or many commands that cannot run yet. */
  get hasLongQuery(): boolean {
    return this.#query.admittedBytes > LONG_BUFFER_BYTES || this.#isPilingUp;
  }

  get hasPostponed(): boolean {
    return this.#postponed !== undefined;
  }

  /** Whether its commands wait until it reads, here or on their way back from other nodes. */
  get #isStalled(): boolean {
    return this.#sender.isStalled || this.#client.forwarded?.isBusy === true &&
        this.#sender.outputBytes() > OUTPUT_STALL_BYTES;
  }

  get #isPilingUp(): boolean {
    return this.#isStalled && this.#query.length >= QUERY_BYTES_MIN;
  }

  /** Whether the query may become longer. A long one asks for room at every step. */
  #mayGrow(): boolean {
    const query = this.#query;
    const { admittedBytes, length, needed } = query;
    if (length <= admittedBytes && needed <= admittedBytes) return true;
    if (!this.#askForRoom()) return false;
    query.admittedBytes = Math.max(length, needed) + LONG_BUFFER_BYTES;
    query.reserve();
    return true;
  }

  /** The debtor may finish a command of any length, but pile up commands only within the budget. */
  #askForRoom(): boolean {
    const { bufferRoom, transient } = this.#parts;
    const user = this.#connection;
    const isFinishing = bufferRoom.isDebtor(user) && user.holdsRoom &&
      (!this.#isHeldUp() || this.#query.length < transient.bytesMax);
    if (isFinishing) return true;
    if (bufferRoom.isWaiting(user)) return false;
    if (bufferRoom.admits(user)) return true;
    bufferRoom.wait(user, () => this.#mayGrow() && this.#input.read());
    return false;
  }

  freeSpace(): Uint8Array | undefined {
    return this.#query.freeSpace();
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
    this.#parts.census.touch(this.#client);
    this.#sender.isInputAtEnd = true;
    if (!this.#isOwed()) {
      this.#owner.close(this.#connection, "Client closed connection");
    }
  }

  #isOwed(): boolean {
    const client = this.#client;
    // As in Redis, nothing is popped for who is gone, nor run for it after a pause.
    const state = client.wait?.state;
    if (state === "postponed") return this.#parts.pause.mode === undefined;
    if (state !== undefined) return state === "working";
    return this.#isInTurn || this.#query.isReady ||
      this.#postponed !== undefined || client.forwarded?.isBusy === true ||
      this.#sender.outputBytes() > 0;
  }

  takeError(): void {
    this.#owner.close(this.#connection, "Reading from client");
  }

  /** Whether nothing more is to be read or executed for now. */
  #isHeldUp(): boolean {
    const client = this.#client;
    return client.isClosed || client.isClosing || this.#sender.isStalled ||
      this.#sender.isHeld || client.wait !== undefined ||
      this.#isYielding || this.#parts.state.isEnding;
  }

  /**
   * A client that waits is still listened to, to notice when it goes. One that
   * does not read its replies may be one that sends a whole pipeline first, and one
   * that waits for others may do so for ever: of them as much is taken as a query
   * may be long.
   */
  #listens(): boolean {
    const client = this.#client;
    if (client.isClosed || client.isClosing) return false;
    const { length } = this.#query;
    if (this.#isStalled || client.wait?.state === "blocked") {
      const { clientQueryBufferLimit } = this.#parts.config.values;
      return length + READ_BYTES_MAX < clientQueryBufferLimit;
    }
    return (client.wait !== undefined || this.#sender.isHeld ||
      this.#isYielding) &&
      length < READ_BYTES_MAX;
  }

  /** Takes what was read: adds it to the query, and executes what is complete. */
  takeBytes(
    source: Uint8Array,
    start: number,
    bytes: number,
    isAlone: boolean,
  ): void {
    const parts = this.#parts;
    parts.census.touch(this.#client);
    parts.stats.noteRead(this.#client, bytes);
    const query = this.#query;
    if (
      query.length + bytes > parts.config.values.clientQueryBufferLimit
    ) {
      parts.stats.queryLimitDisconnections++;
      this.#owner.close(
        this.#connection,
        "Closing a client whose query buffer exceeds its limit",
        "warning",
      );
      return;
    }
    if (
      this.#isStranger &&
      !parts.loginQueries.admits(this, query.length + bytes)
    ) {
      this.#owner.close(
        this.#connection,
        "Closing unauthenticated client: the query buffer limit for all unauthenticated clients was reached",
      );
      return;
    }
    if (!query.append(source, start, bytes)) {
      this.#owner.close(
        this.#connection,
        "Out of memory for a query",
        "warning",
      );
      return;
    }
    const { arrivals } = parts;
    const client = this.#client;
    if (!query.isReady || this.#isHeldUp()) {
      client.lastInteractionMs = parts.turns.nowMs;
      parts.clientEviction.afterTurn(client);
    } else if (this.#isInRounds && !isAlone && query.length === bytes) {
      arrivals.add(this, client.db, query.ptr, bytes);
    } else {
      arrivals.run();
      // One of those turns may have been this client's, or have closed or paused it.
      if (query.isReady && !this.#isHeldUp()) this.#execute(isAlone);
    }
  }

  /** A client that must log in before it may do anything else holds little. */
  restrictQuery(isStranger: boolean): void {
    this.#isStranger = isStranger;
    this.#core.x.parserSetFlags(this.#parser, isStranger ? 1 : 0);
    this.#query.isSparing = isStranger;
    if (!isStranger) this.#parts.loginQueries.remove(this);
  }

  // ------------------------------------------------------------- executing

  /** Executes what is complete of the query, and keeps the rest. */
  #execute(isAlone: boolean): void {
    const parts = this.#parts;
    if (parts.turns.catchUp !== undefined) {
      parts.turns.catchUp();
      if (this.#isHeldUp()) return;
    }
    const query = this.#query;
    const { length } = query;
    const client = this.#client;
    // Everything that it was told of was let go; the next reply may tell of nothing.
    if (client.knowsData && !this.#sender.hasUnsentReplies) {
      client.knowsData = false;
    }
    parts.census.touch(client);
    this.#isInTurn = true;
    this.#turnBytes = length;
    parts.turns.begin(client, length + client.argumentBytes);
    let next = this.#core.laneTurn(
      client.replyMode === "on" ? this.#sender.output : 0,
      client.protocol,
      this.#parser,
      query.ptr,
      this.#postponed === undefined ? length : 0,
      client.db,
      parts.lane.modeFor(client, length),
    );
    const isShort = next === NEED_MORE && this.#postponed === undefined &&
      (length <= SHORT_TURN_BYTES_MAX || parts.lane.calls === 1);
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
    if (left === 0 && query.room <= LONG_BUFFER_BYTES) query.clear();
    else this.#keepRest(left);
    if (isShort && isAlone) this.#sender.flush();
    else if (isShort) parts.replies.add(this.#sender);
    else if (!client.forwarded?.gathersReplies) {
      this.#sender.flush();
      parts.replyGate.hurryIfMany();
    }
    if (this.#sender.isStalled) this.#sender.resumeSoon();
    parts.clientEviction.afterTurn(client);
    parts.scheduler.assist();
    this.#onPause?.();
  }

  /** After a turn: keeps the unread bytes, and gives back the room of a long query that has run. */
  #keepRest(left: number): void {
    const { bufferRoom, config, lane } = this.#parts;
    const query = this.#query;
    const hasEnded = left <= LONG_BUFFER_BYTES &&
      query.room > LONG_BUFFER_BYTES;
    if (hasEnded) query.admittedBytes = LONG_BUFFER_BYTES;
    if (left === 0) query.clear();
    else {
      const needed = this.#core.x.parseNeeded(this.#parser) >>> 0;
      query.keep(lane.position, left, this.#isHeldUp() ? 0 : needed);
    }
    if (hasEnded) {
      const isHuge = left === 0 && query.room > KEPT_BYTES_MAX &&
        config.values.maxmemory !== 0;
      if (isHuge || bufferRoom.isShort) query.shrink();
      bufferRoom.wake();
    }
    if (!this.#isHeldUp()) this.#mayGrow();
  }

  /** Runs the command that waited, before what came after it. */
  #runPostponed(length: number): number {
    const client = this.#client;
    const { executor } = this.#parts;
    const x = this.#core.x;
    const { entry, frame } = this.#postponed!;
    this.#postponed = undefined;
    client.argumentBytes = 0;
    x.laneInput(this.#parser, this.#query.ptr, length);
    if (x.frameLoad(frame)) executor.process(client, entry.id);
    else executor.rejections.reject(client, entry, errors.OUT_OF_MEMORY);
    x.free(frame);
    if (this.#postponed === undefined) client.waitsUntilMs = undefined;
    return this.#isHeldUp() ? NEED_MORE : this.#next();
  }

  /** The next thing to be done for this client: a command's id, or a code. */
  #next(): number {
    const client = this.#client;
    const mode = this.#parts.lane.modeFor(client, this.#turnBytes);
    return this.#core.laneResume(client.db, mode);
  }

  /** Runs commands until the input is used up or something holds up. */
  #run(first: number): void {
    const parts = this.#parts;
    const client = this.#client;
    const { executor } = parts;
    for (let next = first; next !== NEED_MORE; next = this.#next()) {
      if (next >= 0) {
        const { engine } = executor.call.services;
        if (!engine.parksForKernel(client, next)) {
          executor.process(client, next);
        }
      } else if (next === NOTED) executor.afterKernel(client);
      else if (next === TRANSACTION) {
        const mode = parts.lane.modeFor(client, this.#turnBytes);
        executor.runTransaction(client, mode);
      } else if (next === UNKNOWN_COMMAND) {
        const id = parts.renamed.forClient(client);
        if (id >= 0) executor.process(client, id);
        else executor.rejections.rejectUnknown(client);
      } else if (next === PROTOCOL_ERROR) {
        executor.rejections.rejectMalformed(client);
        return;
      } else if (next === OUT_OF_MEMORY) {
        this.#owner.close(
          this.#connection,
          "Out of memory for a query",
          "warning",
        );
        return;
      }
      if (this.#isHeldUp()) return;
      if (this.#sender.stallIfFull(next === OUTPUT_FULL)) {
        parts.bufferRoom.noteLongReply(next);
        return;
      }
      if (
        (parts.turns.isOverdue || parts.scheduler.isUrgent()) &&
        parts.lane.left > 0 &&
        this.#mayYieldAfter(next)
      ) return this.#yield();
    }
  }

  /** Clients publish without awaiting a subscription's reply, so a short run of those is not split. */
  #mayYieldAfter(next: number): boolean {
    return next < 0 || this.#turnBytes > UNSPLIT_SUBSCRIPTIONS_BYTES_MAX ||
      !this.#parts.executor.call.services.table.entries[next].traits
        .isForSubscribers;
  }

  #yield(): void {
    this.#isYielding = true;
    this.#parts.afterWaitingEvents(() => {
      this.#isYielding = false;
      this.resume();
    });
  }

  /** Goes on with what was held up (pause, stall, block). */
  resume(): void {
    this.#onPause?.();
    if (this.#client.isClosed || this.#isInTurn) return;
    if (this.#isHeldUp()) return void (this.#isStalled && this.#input.read());
    if (this.#query.isReady || this.#postponed !== undefined) {
      this.#execute(false);
    }
    this.#input.read();
  }

  /** `resume` after the current turn, unless there is nothing to go on with. */
  resumeSoon(): void {
    this.#onPause?.();
    const isIdle = this.#query.length === 0 && this.#postponed === undefined &&
      this.#input.isReading;
    if (!isIdle) defer(() => this.resume());
  }

  postpone(command: QueuedCommand): void {
    this.#postponed = command;
    const bytes = this.#core.x.frameSavedBytes(command.frame) >>> 0;
    this.#client.argumentBytes = bytes;
  }

  /** Between turns: forgets the commands that have not begun, and returns their bytes. */
  dropQuery(): number {
    const { length } = this.#query;
    if (length === 0) return 0;
    this.#query.clear();
    this.#query.admittedBytes = LONG_BUFFER_BYTES;
    this.#core.x.parserReset(this.#parser);
    return length;
  }

  /** Called by the cron: closes a client that has sent its last byte, at the latest after a timeout. */
  checkEnded(idleMs: number): void {
    if (!this.#input.isAtEnd) return;
    if (idleMs <= ENDED_CLIENT_SECONDS_MAX * 1000) this.takeEnd();
    else this.#owner.close(this.#connection, "Client closed connection");
  }

  // ---------------------------------------------------------------- memory

  /** Shrinks the query buffer of an idle client. */
  trim(idleMs: number): void {
    this.#query.trim(idleMs / 1000);
  }

  queryBytes(): number {
    if (this.#isInTurn) return this.#turnBytes;
    const { length } = this.#query;
    return length - (this.#core.x.parsePassed(this.#parser, length) >>> 0);
  }

  queryRoomBytes(): number {
    const { room, length } = this.#query;
    return room - (this.#isInTurn ? this.#turnBytes : length);
  }

  inputBytes(): number {
    return this.#query.room;
  }

  argumentBytes(): number {
    return this.#client.argumentBytes +
      (this.#isInTurn
        ? 0
        : this.#core.x.parseArgumentBytes(this.#parser) >>> 0);
  }

  /** Memory that the input holds, in the core and outside it. */
  memoryBytes(): number {
    return this.#input.heldBytes + this.#query.room +
      (this.#core.x.parserHeldBytes(this.#parser) >>> 0);
  }

  /** Memory that the input holds in the core. */
  coreBytes(): number {
    const x = this.#core.x;
    return blockBytes(x, this.#parser) + blockBytes(x, this.#query.block) +
      (x.parserHeldBytes(this.#parser) >>> 0);
  }

  free(): void {
    const x = this.#core.x;
    this.#parts.loginQueries.remove(this);
    this.#query.free();
    if (this.#postponed !== undefined) x.free(this.#postponed.frame);
    x.parserReset(this.#parser);
    x.free(this.#parser);
    this.#input.free();
  }
}
