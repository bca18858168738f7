/**
 * A master's link to one replica: first a snapshot or nothing, then the stream from
 * an offset on, as fast as the replica takes it.
 */

import { assert } from "../../base/assert.ts";
import { OutputLimitCheck } from "../../base/output_limit.ts";
import type { RdbForm } from "../../persistence/mod.ts";
import type { BacklogReader, ReplicationBacklog } from "./backlog.ts";
import type { ReplicaFigures, ReplicaState, ReplicaTraits } from "./replica.ts";

/** The connection that a replica came by. */
export interface ReplicaPort {
  readonly clientId: number;
  /** Address that it comes from, without the port. */
  readonly host: string;
  /** Unix time in milliseconds when something was last heard. */
  readonly heardMs: number;
  /** Sends at least one byte, behind all replies; resolves to how many. */
  send(bytes: Uint8Array<ArrayBuffer>): Promise<number>;
  /** The same without waiting; returns how many, which may be none. */
  trySend?(bytes: Uint8Array<ArrayBuffer>): number;
  close(): void;
}

/** The master's side of its connection to one replica. */
export class ReplicaLink implements ReplicaFigures, BacklogReader {
  readonly traits: ReplicaTraits;
  readonly port: ReplicaPort;
  /** Unix time in milliseconds when it asked for data. */
  readonly askedMs: number;
  state: ReplicaState = "wait_bgsave";
  /** Form of the snapshot that it is sent; undefined while it has asked for none. */
  form: RdbForm | undefined = undefined;
  offset = 0;
  syncedOffset = 0;
  /** Its silence counts from this time on. */
  #excusedMs: number;
  /** SYNC: it does not know offsets, and acknowledges nothing. */
  readonly isOldKind: boolean;
  /** It has the snapshot; the stream follows when it has said so. */
  awaitsAcknowledgement = false;
  isClosed = false;
  neededOffset = 0;
  /** Since a piece of a snapshot is on its way, which the replica does not take; 0: none is. */
  sendingSinceMs = 0;
  readonly limit = new OutputLimitCheck();
  readonly #nowMs: () => number;
  #backlog: ReplicationBacklog | undefined = undefined;
  #isStreaming = false;
  #isSending = false;

  constructor(
    port: ReplicaPort,
    traits: ReplicaTraits,
    isOldKind: boolean,
    nowMs: () => number,
  ) {
    this.port = port;
    this.traits = traits;
    this.isOldKind = isOldKind;
    this.#nowMs = nowMs;
    this.askedMs = nowMs();
    this.#excusedMs = this.askedMs;
  }

  get clientId(): number {
    return this.port.clientId;
  }

  get host(): string {
    return this.traits.announcedAddress || this.port.host;
  }

  /** It is no server, but reads the stream as it comes. */
  get isTool(): boolean {
    return this.isOldKind && this.traits.listeningPort === 0;
  }

  /** As the log names it. */
  get name(): string {
    const { listeningPort } = this.traits;
    return listeningPort === 0
      ? `client id #${this.clientId}`
      : `${this.host}:${listeningPort}`;
  }

  /** A replica that loads data acknowledges none, but says that it is alive. */
  get heardMs(): number {
    return Math.max(this.#excusedMs, this.port.heardMs);
  }

  /** There was nothing to be said until now. */
  excuse(): void {
    this.#excusedMs = this.#nowMs();
  }

  get pendingBytes(): number {
    return this.#backlog === undefined
      ? 0
      : this.#backlog.end - this.neededOffset;
  }

  /** The stream stays for it from this offset on. */
  reserve(backlog: ReplicationBacklog, offset: number): void {
    assert(this.#backlog === undefined, "a replica reads the stream already");
    this.neededOffset = offset;
    backlog.join(this);
    this.#backlog = backlog;
  }

  /** The stream need not stay for it any more. */
  release(): void {
    this.#backlog?.leave(this);
    this.#backlog = undefined;
  }

  /** Nothing stands before the stream any more. */
  startStream(): void {
    this.awaitsAcknowledgement = false;
    this.#isStreaming = true;
    this.pump();
  }

  /** Sends what there is of the stream; to be called when there is more. */
  readonly pump = (): void => {
    const backlog = this.#backlog;
    if (
      !this.#isStreaming || this.#isSending || this.isClosed ||
      backlog === undefined || this.neededOffset === backlog.end
    ) return;
    const sent = this.port.trySend?.(backlog.read(this.neededOffset)) ?? 0;
    this.neededOffset += sent;
    if (sent > 0) backlog.trim();
    if (this.neededOffset === backlog.end) return;
    this.#isSending = true;
    this.port.send(backlog.read(this.neededOffset)).then(
      this.#onSent,
      () => this.close(),
    );
  };

  readonly #onSent = (bytes: number): void => {
    this.#isSending = false;
    if (this.isClosed) return;
    this.neededOffset += bytes;
    this.#backlog?.trim();
    this.pump();
  };

  /** Sends all of the bytes, before the stream. Rejects when the link is closed. */
  async sendAll(bytes: Uint8Array<ArrayBuffer>): Promise<void> {
    assert(!this.#isStreaming, "the stream has begun");
    for (let rest = bytes; rest.length > 0;) {
      this.sendingSinceMs = this.#nowMs();
      const sent = await this.port.send(rest);
      if (this.isClosed) throw new Error("the replica has disconnected");
      rest = rest.subarray(sent);
    }
    this.sendingSinceMs = 0;
  }

  close(): void {
    if (!this.isClosed) this.port.close();
  }

  /** The connection is closed; to be called once it is. */
  forget(): void {
    this.isClosed = true;
    this.release();
  }
}
