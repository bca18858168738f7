/**
 * A client's connection. `CommandLoop` reads and executes its commands and `ReplySender`
 * sends its replies; this joins the two as the client's port.
 */

import type { Stream } from "../../base/interfaces.ts";
import { QUERY_IDLE_SECONDS } from "../../base/limits.ts";
import {
  Client,
  type ClientPort,
  type DirectPort,
  type QueuedCommand,
  type ReplyBuffers,
} from "../../framework/client.ts";
import type { RoomUser } from "./buffer_room.ts";
import { LONG_BUFFER_BYTES } from "../../core/mod.ts";
import { CONNECTION_BYTES, keptBytes, retainedBytes } from "./client_memory.ts";
import { CommandLoop } from "./command_loop.ts";
import type { ConnectionParts, Owner } from "./connection_parts.ts";
import { ReplySender, type SendingConnection } from "./reply_sender.ts";

/** Smaller buffers are not transient memory, but part of the cost of a connection. */
const STUCK_BYTES_MIN = 64 * 1024;

/** A client's socket and buffers. */
export class Connection implements ClientPort, SendingConnection, RoomUser {
  readonly client: Client;
  readonly stream: Stream;
  readonly #parts: ConnectionParts;
  readonly #sender: ReplySender;
  readonly #loop: CommandLoop;
  /** Whether the client was waiting for the server at the last `checkIdle`. */
  #wasWaiting = false;

  constructor(
    parts: ConnectionParts,
    owner: Owner,
    stream: Stream,
    id: number,
  ) {
    this.#parts = parts;
    this.stream = stream;
    this.client = new Client(
      id,
      stream.remoteAddress,
      stream.localAddress,
      stream.isUnix,
      parts.turns.nowMs,
      this,
      parts.setTimer,
    );
    this.#sender = new ReplySender(parts, owner, this);
    this.#loop = new CommandLoop(parts, owner, this, this.#sender);
  }

  /** Starts reading; false if there was no memory for the connection. */
  start(): boolean {
    return this.output !== 0 && this.#loop.start();
  }

  /** Looks at time-dependent limits; called by the cron. */
  checkLimits(): void {
    const { nowMs } = this.#parts.turns;
    const idleMs = nowMs - this.client.lastInteractionMs;
    this.#parts.census.touch(this.client);
    this.#loop.trim(idleMs);
    this.#sender.trim(nowMs, idleMs);
    if (this.#sender.checkOutputLimit()) this.#loop.checkEnded(idleMs);
  }

  /** Whether the client has exceeded `timeout`. Time spent waiting for the server does not count. */
  checkIdle(timeoutMs: number): boolean {
    const { client } = this;
    const isExempt = client.isMonitor || client.isReplica || client.isMaster ||
      client.isSubscriber || client.origin !== undefined;
    if (isExempt) return false;
    const { nowMs } = this.#parts.turns;
    const isWaiting = client.wait !== undefined || this.#sender.isDelayed ||
      this.#parts.bufferRoom.isWaiting(this) ||
      client.forwarded?.isBusy === true && this.outputBytes() === 0;
    // The reply that ends a wait may not have been sent yet, or be turned off.
    if (this.#wasWaiting && !isWaiting) client.lastInteractionMs = nowMs;
    this.#wasWaiting = isWaiting;
    return !isWaiting && nowMs - client.lastInteractionMs > timeoutMs;
  }

  /** Whether nothing about it can change until it is read from or written to. */
  get mayRest(): boolean {
    const { client } = this;
    return this.#loop.isBare && this.#sender.isBare &&
      client.wait === undefined &&
      !client.isClosing && !client.isMonitor &&
      !client.isReplica && client.forwarded?.isBusy !== true &&
      this.#parts.turns.nowMs - client.lastInteractionMs >
        QUERY_IDLE_SECONDS * 1000;
  }

  closeAfterReply(): void {
    this.client.isClosing = true;
    if (this.#loop.isInTurn) this.#parts.core.x.outputSelect(0);
    else this.#sender.flush();
  }

  closeIfEnded(): void {
    if (this.#loop.isAtEnd) this.#loop.takeEnd();
  }

  close(): void {
    this.#sender.close();
  }

  /** Frees everything but what the socket may still be reading from. */
  dispose(): void {
    this.stream.close();
    this.#loop.free();
    this.#sender.free();
    this.#parts.bufferRoom.remove(this);
  }

  get holdsRoom(): boolean {
    return this.#loop.hasLongQuery || this.#loop.hasPostponed ||
      this.#sender.hasLongReply ||
      (this.client.forwarded?.copiedBytes ?? 0) >= LONG_BUFFER_BYTES;
  }

  get movedBytes(): number {
    const { netInputBytes, netOutputBytes, streamedBytes } = this.client;
    return netInputBytes + netOutputBytes + streamedBytes;
  }

  get stuckBytes(): number {
    const { client } = this;
    const isDelayed = this.#sender.isDelayed || this.stream.isDelayed?.();
    if (client.isReplica || isDelayed) return 0;
    const unread = this.outputBytes();
    const waitsForServer = client.forwarded?.isBusy === true ||
      client.wait !== undefined && client.wait.state !== "blocked";
    if (unread === 0 && waitsForServer) return 0;
    const bytes = unread + this.#loop.inputBytes();
    const isKept = unread > 0
      ? bytes >= STUCK_BYTES_MIN || this.holdsRoom
      : this.#loop.hasLongQuery;
    return isKept ? bytes : 0;
  }

  memoryBytes(): number {
    return CONNECTION_BYTES + this.#loop.memoryBytes() +
      this.#sender.memoryBytes() + keptBytes(this.client);
  }

  coreBytes(): number {
    return this.#loop.coreBytes() + this.#sender.coreBytes() +
      this.client.multiBytes + retainedBytes(this.client);
  }

  get isInTurn(): boolean {
    return this.#loop.isInTurn;
  }

  get isLoopback(): boolean {
    return this.stream.isLoopback;
  }

  get descriptor(): number {
    return this.stream.descriptor;
  }

  // ----------------------------------------------------------------- input

  restrictQuery(isStranger: boolean): void {
    this.#loop.restrictQuery(isStranger);
  }

  postpone(command: QueuedCommand): void {
    this.#loop.postpone(command);
  }

  resume(): void {
    this.#loop.resume();
  }

  resumeSoon(): void {
    this.#loop.resumeSoon();
  }

  dropQuery(): number {
    return this.#loop.dropQuery();
  }

  queryBytes(): number {
    return this.#loop.queryBytes();
  }

  queryRoomBytes(): number {
    return this.#loop.queryRoomBytes();
  }

  inputBytes(): number {
    return this.#loop.inputBytes();
  }

  argumentBytes(): number {
    return this.#loop.argumentBytes();
  }

  // ---------------------------------------------------------------- output

  /** The core's output of this client. */
  get output(): number {
    return this.#sender.output;
  }

  get direct(): DirectPort {
    return this.#sender.direct;
  }

  get hasUnsentReplies(): boolean {
    return this.#sender.hasUnsentReplies;
  }

  holdReplies(until: Promise<void>): void {
    this.#sender.holdUntil(until);
  }

  delayOutput(mark: number, until: Promise<void>): void {
    this.#sender.delayFrom(mark, until);
  }

  registerUnflushed(): void {
    this.#sender.registerUnflushed();
  }

  discardReplies(): void {
    this.#sender.discard();
  }

  flush(): void {
    this.#sender.flush();
  }

  selectOutput(): void {
    this.#sender.selectOutput();
  }

  cutLongReply(isCut: boolean): void {
    this.#sender.cutLongReply(isCut);
  }

  outputBytes(): number {
    return this.#sender.outputBytes();
  }

  replyBuffers(): ReplyBuffers {
    return this.#sender.replyBuffers();
  }

  push(ptr: number, length: number): void {
    this.#sender.pushes.add(ptr, length);
  }

  beginReply(): void {
    this.#sender.pushes.beginReply();
  }

  endReply(): void {
    if (!this.client.isClosed) this.#sender.pushes.endReply();
  }
}
