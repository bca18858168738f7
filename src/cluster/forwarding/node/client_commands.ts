/** Commands of one client that other nodes run, and the way of their replies to it. */

import { copyBytes } from "../../../base/byte_pool.ts";
import { OUTPUT_STALL_BYTES } from "../../../base/limits.ts";
import { LONG_BUFFER_BYTES } from "../../../core/mod.ts";
import type { Subrequests, Upstream } from "../subrequests.ts";
import { Pipeline, type ReplySink } from "../pipeline.ts";
import type { TransactionPlan } from "../plan.ts";
import { Scatter, type ScatterOwner } from "../scatter.ts";
import type { RemoteWatches } from "../watches.ts";
import { ClientTiming } from "../../transactions/gathering.ts";
import type { Running } from "../../transactions/node/client_transactions.ts";
import type { Client, ForwardedCommands } from "../../../framework/client.ts";
import type { Blocked, Wait } from "../../../framework/wait.ts";
import type { Server } from "../../../server/server.ts";
import { Queue } from "../../../base/queue.ts";

/** The parts of the server that writing a client's replies needs. */
type OutputHost = Pick<Server, "bufferRoom" | "core" | "stats">;

/** More bytes of replies do not wait for others. */
const GATHERED_BYTES_MAX = 16 * 1024;
/** Bytes of a reply that go through the core's scratch area at once. */
const PIECE_BYTES = 64 * 1024;

const HELD: Wait = { state: "postponed", reason: "forwarding" };
const WORKING: Wait = { state: "working", reason: "forwarding" };

/** Tracks a client's forwarded commands, and writes their replies to it in order. */
export class ClientCommands implements ForwardedCommands {
  readonly client: Client;
  readonly pipeline: Pipeline;
  readonly timing: ClientTiming = new ClientTiming();
  /** Where the keys are that are watched or queued, while any are. */
  transaction: TransactionPlan | undefined = undefined;
  /** Parts of a command that is under way. */
  subrequests: Subrequests | undefined = undefined;
  /** Commands with one key each that are under way. */
  scatter: Scatter | undefined = undefined;
  /** A cross-shard transaction that is under way; of pipelined ones, the last. */
  running: Running | undefined = undefined;
  /** The replies of those that are pipelined, in order. */
  readonly #pipelined = new Queue<{ text: string | undefined }>();
  /** Keys that are watched besides those of the pipeline and of this node. */
  watches: RemoteWatches | undefined = undefined;
  readonly #server: OutputHost;
  readonly #upstream: Upstream;
  /** The client's next commands wait until these have their replies. */
  #isHeld = false;
  /** The wait of a command that is under way elsewhere. */
  #wait: Wait = WORKING;
  /** Written behind these replies. */
  #reply: (() => void) | undefined = undefined;
  /** A reply has begun. */
  #isReplying = false;
  readonly #afterReply: (() => void)[] = [];

  constructor(server: OutputHost, upstream: Upstream, client: Client) {
    this.#server = server;
    this.#upstream = upstream;
    this.client = client;
    this.pipeline = new Pipeline({
      ...upstream,
      whenRoom: () => this.#whenRoom(),
      onIdle: () => this.resume(),
      onLost: () => client.port.close(),
    });
  }

  get isBusy(): boolean {
    return this.subrequests !== undefined || this.running !== undefined ||
      this.scatter !== undefined ||
      this.pipeline.isBusy;
  }

  get copiedBytes(): number {
    return this.pipeline.bytes + (this.scatter?.bytes.length ?? 0);
  }

  /** To be called when commands have been added to the pipeline or the scatter. */
  noteCopied(): void {
    if (this.copiedBytes >= LONG_BUFFER_BYTES) {
      this.#server.bufferRoom.addForwarder(this);
    }
  }

  get gathersReplies(): boolean {
    const isSoon = this.scatter === undefined
      ? this.pipeline.isBusy && !this.pipeline.isDelayed
      : !this.scatter.isDelayed;
    return isSoon && !this.client.isBlocked &&
      this.client.port.outputBytes() <= GATHERED_BYTES_MAX;
  }

  /** Whether the client's next command would overtake a transaction. */
  get hasPipelined(): boolean {
    return !this.#pipelined.isEmpty;
  }

  /** Takes a transaction that the client does not wait for; returns the sink of its reply. */
  addPipelined(running: Running): (text: string) => void {
    const replies = this.#pipelined;
    const reply: { text: string | undefined } = { text: undefined };
    this.running = running;
    replies.push(reply);
    return (text) => {
      reply.text = text;
      while (replies.first?.text !== undefined) {
        const next = replies.shift()!.text!;
        if (!this.client.isClosed && next !== "") this.writeText(next);
      }
      if (replies.isEmpty) {
        this.running = undefined;
        this.timing.answer();
      }
      if (!this.client.isClosed) this.client.port.flush();
      this.resume();
    };
  }

  /** Begins a scatter with its first command. The caller adds the others, and starts it. */
  newScatter(
    bytes: Uint8Array,
    length: number,
    slot: number,
    isRepeatable: boolean,
  ): Scatter {
    return this.scatter = new Scatter(
      this.#upstream,
      this.#scatterOwner,
      bytes,
      length,
      slot,
      isRepeatable,
    );
  }

  readonly #scatterOwner: ScatterOwner = {
    write: (bytes, isComplete, start, end) =>
      this.write(bytes, isComplete, start, end),
    countError: (text) => this.#server.stats.countError(text),
    whenRoom: () => this.#whenRoom(),
    onDone: () => {
      this.scatter = undefined;
      this.timing.answer();
      this.#whenRoom();
      this.resume();
    },
    onLost: () => this.client.port.close(),
  };

  /** Holds the client up until all replies are there, and writes one behind them, if given. */
  hold(reply?: () => void): void {
    this.client.park(HELD);
    this.#isHeld = true;
    this.#reply = reply;
  }

  replyBehind(write: () => void): void {
    this.hold(write);
  }

  /** The client goes on with its next commands, if it was held up for these. */
  resume(): void {
    const { client } = this;
    if (!this.isBusy) this.#server.bufferRoom.removeForwarder(this);
    if (!this.#isHeld || this.isBusy || client.isClosed) return;
    this.#isHeld = false;
    const reply = this.#reply;
    queueMicrotask(() => {
      client.unpark(HELD);
      if (client.isClosed) return;
      if (reply !== undefined) {
        client.port.selectOutput();
        reply();
      }
      client.port.resume();
      this.#sendUnless(this.gathersReplies);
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
      this.running?.unblock(cause);
    },
  };

  endWait(): void {
    this.client.resumeSoon(this.#wait);
  }

  endTransaction(): void {
    if (this.transaction === undefined) return;
    this.transaction = undefined;
    this.pipeline.unwatch();
    this.watches?.close();
    this.watches = undefined;
  }

  /** The client is gone. */
  close(): void {
    this.timing.gathering = undefined;
    this.#server.bufferRoom.removeForwarder(this);
    this.pipeline.close();
    this.subrequests?.close();
    this.scatter?.close();
    this.running?.cancel();
    this.watches?.close();
  }

  // ------------------------------------------------------------------ replies

  afterReply(callback: () => void): void {
    this.#afterReply.push(callback);
  }

  /** A whole reply has been written. */
  noteReplied(): void {
    if (this.#afterReply.length === 0) return;
    for (const callback of this.#afterReply.splice(0)) callback();
  }

  /**
   * Takes the reply of a command.
   * @param wantsReply the client wants to hear it (CLIENT REPLY)
   * @param onReply is told how it begins, when it is complete
   */
  sink(wantsReply: boolean, onReply?: (first: Uint8Array) => void): ReplySink {
    let first: Uint8Array | undefined = undefined;
    return {
      take: (bytes, isComplete) => {
        if (onReply !== undefined) first ??= bytes.slice(0, 3);
        if (wantsReply) this.write(bytes, isComplete);
        if (!isComplete) return;
        onReply?.(first!);
        this.noteReplied();
      },
      refuse: (text) => {
        this.#server.stats.countError(text);
        if (wantsReply) this.writeError(text);
        this.client.port.flush();
        onReply?.(new Uint8Array(3));
      },
    };
  }

  /** Adds a part of a reply to the client's output. */
  write(
    bytes: Uint8Array,
    isComplete: boolean,
    start: number = 0,
    end: number = bytes.length,
  ): void {
    const { client, client: { port } } = this;
    const { core, core: { x } } = this.#server;
    if (client.isClosed) return;
    // Messages wait for the end of the reply.
    if (!this.#isReplying) port.beginReply();
    port.selectOutput();
    for (let at = start; at < end; at += PIECE_BYTES) {
      const count = Math.min(end - at, PIECE_BYTES);
      const piece = core.scratch(count);
      copyBytes(bytes, at, at + count, core.u8, piece >>> 0);
      x.outputAppend(piece, count);
    }
    this.#isReplying = !isComplete;
    if (isComplete) port.endReply();
  }

  /** Adds a whole reply, given as a byte string. */
  writeText(reply: string): void {
    const { client: { port } } = this;
    const { core, core: { x } } = this.#server;
    const isLong = reply.length > PIECE_BYTES;
    if (isLong) port.beginReply();
    port.selectOutput();
    for (let at = 0; at < reply.length; at += PIECE_BYTES) {
      const piece = reply.slice(at, at + PIECE_BYTES);
      x.outputAppend(core.putText(piece), piece.length);
    }
    if (isLong) port.endReply();
  }

  writeError(text: string): void {
    const { core, core: { x } } = this.#server;
    if (this.client.isClosed) return;
    this.client.port.selectOutput();
    x.replyError(core.putText(text), text.length);
  }

  /** The reply of a transaction that was not run because of a watched key. */
  writeUnwatched(): void {
    if (this.client.isClosed) return;
    this.client.port.selectOutput();
    this.#server.core.x.replyNullArray();
    this.client.port.flush();
  }

  /** Sends the replies that are there, unless others are about to follow. */
  #sendUnless(isMoreToCome: boolean): void {
    const { client, client: { port } } = this;
    if (!isMoreToCome && !client.isClosed) port.flush();
  }

  /** Sends what has come, and tells when the client has taken enough of it. */
  #whenRoom(): Promise<void> | undefined {
    const { client, client: { port } } = this;
    if (client.isClosed) return undefined;
    // A client that was held up goes on now, and sends them then.
    const goesOn = this.#isHeld && !this.isBusy;
    this.#sendUnless(goesOn || this.gathersReplies);
    return port.outputBytes() > OUTPUT_STALL_BYTES
      ? this.#drained()
      : undefined;
  }

  async #drained(): Promise<void> {
    const { client, client: { port } } = this;
    while (!client.isClosed && port.outputBytes() > OUTPUT_STALL_BYTES) {
      await port.direct.whenSent();
    }
  }
}
