/** Commands of one client that other nodes run, and the way of their replies to it. */

import { copyBytes } from "../../../base/byte_pool.ts";
import { OUTPUT_STALL_BYTES } from "../../../base/limits.ts";
import { Queue } from "../../../base/queue.ts";
import type { Client, ForwardedCommands } from "../../../framework/client.ts";
import type { CommandEntry } from "../../../framework/entries.ts";
import type { Blocked, Wait } from "../../../framework/wait.ts";
import type { Server } from "../../../server/server.ts";
import { OutcomeUnknown } from "../../transactions/errors.ts";
import type { Running } from "../../transactions/node/client_transactions.ts";
import { Pipeline, type PipelineOwner, type Upstream } from "../pipeline.ts";
import type { TransactionPlan } from "../plan.ts";
import { trackerOf } from "./remote_reads.ts";

/** More bytes of replies do not wait for others. */
const GATHERED_BYTES_MAX = 16 * 1024;
/** Bytes of a reply that go through the core's scratch area at once. */
const PIECE_BYTES = 64 * 1024;

const HELD: Wait = { state: "postponed", reason: "forwarding" };
const WORKING: Wait = { state: "working", reason: "forwarding" };

/** A whole reply, as bytes or as a byte string. */
type Reply = Uint8Array | string;

/** Tracks a client's forwarded commands, and writes their replies to it in order. */
export class ClientCommands implements ForwardedCommands, PipelineOwner {
  readonly pipeline: Pipeline;
  /** Where the keys are that are watched or queued, while any are. */
  transaction: TransactionPlan | undefined = undefined;
  /** A command over several shards that is under way; of pipelined ones, the last. */
  running: Running<Reply> | undefined = undefined;
  /** The replies of those that are pipelined, in order. */
  readonly #pipelined = new Queue<{ text: string | undefined }>();
  /** The client's next commands wait until these have their replies. */
  #isHeld = false;
  /** The wait of a command that is under way elsewhere. */
  #wait: Wait = WORKING;
  /** Written behind these replies. */
  #reply: (() => void) | undefined = undefined;
  /** A reply has begun. */
  #isReplying = false;
  readonly #afterReply: (() => void)[] = [];

  constructor(
    readonly server: Server,
    upstream: Upstream,
    readonly client: Client,
  ) {
    this.pipeline = new Pipeline(upstream, this);
  }

  get isBusy(): boolean {
    return this.running !== undefined || this.pipeline.isBusy;
  }

  get copiedBytes(): number {
    return this.pipeline.bytes;
  }

  get gathersReplies(): boolean {
    return this.pipeline.isReplyNear && !this.client.isBlocked &&
      this.client.port.outputBytes() <= GATHERED_BYTES_MAX;
  }

  /** When the wait of its command ends, on the monotonic clock, if that has waited before. */
  get deadlineMs(): number | undefined {
    const { client: { waitsUntilMs }, server: { clock } } = this;
    return waitsUntilMs && clock.monotonicMs() + waitsUntilMs - clock.nowMs();
  }

  /** Whether the client's next command would overtake a transaction. */
  get hasPipelined(): boolean {
    return !this.#pipelined.isEmpty;
  }

  /** Takes a transaction that the client does not wait for. Its command is in the current frame. */
  addPipelined(entry: CommandEntry, running: Running): void {
    const { client, server } = this;
    const wantsReply = server.executor.noteForwarded(client, entry);
    const replies = this.#pipelined;
    const reply: { text: string | undefined } = { text: undefined };
    this.running = running;
    replies.push(reply);
    running.reply.then((text) => {
      reply.text = wantsReply ? text : "";
      while (replies.first?.text !== undefined) {
        this.write(replies.shift().text!);
      }
      if (replies.isEmpty) this.#endRunning();
      if (!client.isClosed) client.port.flush();
      this.onIdle();
    }, this.#lose);
  }

  /** Parks the client until the reply is there. Its command is in the current frame. */
  waitFor(entry: CommandEntry, running: Running<Reply>): void {
    const { client, server } = this;
    const wantsReply = server.executor.noteForwarded(client, entry);
    const sink = this.sink(wantsReply, trackerOf(server, client, entry));
    this.running = running;
    this.beginWait(running.unblock !== undefined);
    running.reply.then((reply) => {
      this.#endRunning();
      if (client.isClosed) return;
      sink(reply, true);
      client.port.flush();
      this.endWait();
    }, this.#lose);
  }

  #endRunning(): void {
    this.running = undefined;
    this.pipeline.timing.answer();
  }

  readonly #lose = (error: unknown): void => {
    if (!(error instanceof OutcomeUnknown)) throw error;
    this.running = undefined;
    this.onLost();
  };

  onLost(): void {
    this.client.port.close();
  }

  /** Holds the client up until all replies are there, and writes one behind them, if given. */
  replyBehind(write?: () => void): void {
    this.client.park(HELD);
    this.#isHeld = true;
    this.#reply = write;
  }

  /** The client goes on with its next commands, if it was held up for these. */
  onIdle(): void {
    const { client } = this;
    if (!this.isBusy) this.server.bufferRoom.removeForwarder(this);
    if (!this.#isHeld || this.isBusy || client.isClosed) return;
    this.#isHeld = false;
    const reply = this.#reply;
    queueMicrotask(() => {
      client.unpark(HELD);
      if (client.isClosed) return;
      if (reply !== undefined) client.port.selectOutput();
      reply?.();
      client.port.resume();
      if (!client.isClosed && !this.gathersReplies) client.port.flush();
    });
  }

  /** Parks the client until `endWait`. CLIENT UNBLOCK can end a command that may block. */
  beginWait(mayBlock: boolean): void {
    this.#wait = this.client.park(mayBlock ? this.#blocked : WORKING);
  }

  readonly #blocked: Blocked = {
    state: "blocked",
    reason: "keys",
    unblock: (cause) => {
      // The role of this node makes no difference to the one that has the keys.
      if (cause === "demotion") return;
      // CLIENT UNBLOCK sees that this wait is over; the reply is on its way.
      this.client.unpark(this.#wait);
      this.beginWait(false);
      this.pipeline.unblock(cause);
      this.running?.unblock?.(cause);
    },
  };

  endWait(): void {
    this.client.resumeSoon(this.#wait);
  }

  endTransaction(): void {
    if (this.transaction !== undefined) this.pipeline.watches.close();
    this.transaction = undefined;
  }

  /** The client is gone. */
  close(): void {
    this.pipeline.timing.gathering = undefined;
    this.server.bufferRoom.removeForwarder(this);
    this.pipeline.close();
    this.running?.cancel?.();
  }

  // ------------------------------------------------------------------ replies

  afterReply(callback: () => void): void {
    this.#afterReply.push(callback);
  }

  countError(text: string): void {
    this.server.stats.countError(text);
  }

  /**
   * Takes the reply of a command.
   * @param wantsReply the client wants to hear it (CLIENT REPLY)
   * @param onReply is called when it is complete
   */
  sink(
    wantsReply: boolean,
    onReply?: () => void,
  ): (reply: Reply, isComplete: boolean) => void {
    return (reply, isComplete) => {
      if (wantsReply) this.write(reply, isComplete);
      if (!isComplete) return;
      onReply?.();
      for (const callback of this.#afterReply.splice(0)) callback();
    };
  }

  /** Adds a reply or a part of one to the client's output. */
  write(reply: Reply, isComplete = true, end: number = reply.length): void {
    const { client: { isClosed, port }, server: { core } } = this;
    if (isClosed) return;
    // Messages wait for the end of the reply.
    if (!this.#isReplying) port.beginReply();
    port.selectOutput();
    for (let at = 0; at < end; at += PIECE_BYTES) {
      const count = Math.min(end - at, PIECE_BYTES);
      const isText = typeof reply === "string";
      const piece = isText
        ? core.putText(reply.slice(at, at + count))
        : core.scratch(count);
      if (!isText) copyBytes(reply, at, at + count, core.u8, piece >>> 0);
      core.x.outputAppend(piece, count);
    }
    this.#isReplying = !isComplete;
    if (isComplete) port.endReply();
  }

  /** Sends what has come unless more is about to, and tells when the client has taken enough of it. */
  whenRoom(): Promise<void> | undefined {
    const { client, client: { port } } = this;
    if (client.isClosed) return undefined;
    // A client that was held up goes on now, and sends them then.
    const goesOn = this.#isHeld && !this.isBusy;
    if (!goesOn && !this.gathersReplies) port.flush();
    return this.#isFull ? this.#drained() : undefined;
  }

  get #isFull(): boolean {
    const { isClosed, port } = this.client;
    return !isClosed && port.outputBytes() > OUTPUT_STALL_BYTES;
  }

  async #drained(): Promise<void> {
    // It may send its whole pipeline before it reads, so its query has to grow.
    this.client.port.resumeSoon();
    while (this.#isFull) await this.client.port.direct.whenSent();
  }
}
