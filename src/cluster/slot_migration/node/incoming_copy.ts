/**
 * Slots on their way here: what another node sends of them is executed between the turns
 * of clients, as this node's own writes, and goes to its log and its replicas.
 *
 * The other node is told that bytes are taken as long as few of them wait, so a slow
 * node holds up the one that sends, and nobody else.
 */

import {
  MOVE_WAITING_BYTES,
  STREAM_SLICE_MS,
  STREAM_STEP_BYTES,
} from "../../../base/limits.ts";
import type { Flow, FlowEvents } from "../../bus/flow.ts";
import type { Attempt } from "../messages.ts";
import { QueryBuffer } from "../../../server/clients/query_buffer.ts";
import { Apply } from "../../../persistence/node/apply.ts";
import { MARK_NOTE } from "./copy_stream.ts";
import type { Server } from "../../../server/server.ts";
import { Storage } from "../../../persistence/node/storage.ts";
import { IMPORT } from "../../../framework/context.ts";

/** Events of {@linkcode IncomingCopy}. */
export interface IncomingCopyEvents {
  /** Everything is executed here that the source had written when its log was so long. */
  onReceived(position: number): void;
  /** There is no room for the rest, and the copy ends. */
  onFull(): void;
}

interface Mark {
  /** Bytes of the flow before it. */
  readonly offset: number;
  readonly position: number;
}

/** Reason to take nothing more. */
export const NO_ROOM = "not enough memory for the slots";
/** Pause before another look at whatever holds it up. */
const HELD_MS = 2;

/** Executes the stream of one migration attempt in time slices. */
export class IncomingCopy implements FlowEvents {
  readonly attempt: Attempt;
  readonly #server: Server;
  readonly #flow: Flow;
  readonly #events: IncomingCopyEvents;
  readonly #apply: Apply;
  readonly #query: QueryBuffer;
  /** Bytes that have come, that are executed, and that the source knows to be taken. */
  #offset = 0;
  #doneOffset = 0;
  #takenOffset = 0;
  #marks: Mark[] = [];
  /** The slots have no old keys any more. */
  #isReady = false;
  /** The disk has the keys that precede the first mark. */
  #isSaved = false;
  #isAwaitingDisk = false;
  #isScheduled = false;
  #isClosed = false;

  /** @param ready resolves when the slots are empty */
  constructor(
    server: Server,
    flow: Flow,
    attempt: Attempt,
    ready: Promise<unknown>,
    events: IncomingCopyEvents,
  ) {
    this.#server = server;
    this.#flow = flow;
    this.attempt = attempt;
    this.#events = events;
    this.#apply = new Apply(server, IMPORT);
    this.#query = new QueryBuffer(server.core, 0);
    this.#apply.begin();
    ready.then(() => {
      this.#isReady = true;
      this.#goOn();
    });
  }

  /** Takes nothing more; the other node hears why. */
  close(reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#flow.end(reason);
    this.#apply.end();
    this.#query.free();
  }

  #closeFull(): void {
    this.close(NO_ROOM);
    this.#events.onFull();
  }

  onData(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    const copy = bytes as Uint8Array<ArrayBuffer>;
    if (!this.#query.append(copy, 0, copy.length)) return this.#closeFull();
    this.#offset += bytes.length;
    this.#noteTaken();
    this.#schedule();
  }

  onNote([kind, position]: readonly string[]): void {
    if (this.#isClosed || kind !== MARK_NOTE) return;
    this.#marks.push({ offset: this.#offset, position: Number(position) });
    this.#schedule();
  }

  onRoom(): void {}

  onEnd(): void {
    // The source says by a message what follows from that.
    this.close("the transfer has ended");
  }

  /** Says that bytes are in nobody's way, as long as few of them wait, or one command needs them. */
  #noteTaken(): void {
    const query = this.#query;
    const isFull = query.length > MOVE_WAITING_BYTES && query.isReady;
    const takenOffset = isFull ? this.#doneOffset : this.#offset;
    if (takenOffset <= this.#takenOffset) return;
    this.#flow.taken(takenOffset - this.#takenOffset);
    this.#takenOffset = takenOffset;
  }

  // ------------------------------------------------------------------- executing

  #schedule(): void {
    if (this.#isScheduled || !this.#isReady) return;
    this.#isScheduled = true;
    this.#server.afterWaitingEvents(() => this.#goOn());
  }

  /** Whether nothing may be written now. */
  get #isHeldUp(): boolean {
    const { isSettled, memoryCheck, pause, state: { isEnding } } = this.#server;
    if (pause.mode !== undefined || !isSettled || isEnding) return true;
    this.#server.core.x.tierYieldReserve();
    memoryCheck.isExceeded();
    return memoryCheck.isStalled;
  }

  #goOn(): void {
    this.#isScheduled = false;
    if (this.#isClosed) return;
    if (this.#isHeldUp) {
      this.#isScheduled = true;
      setTimeout(() => this.#goOn(), HELD_MS);
      return;
    }
    const { engine, memoryCheck } = this.#server;
    if (memoryCheck.isOutOfMemory || engine.isDiskFull) {
      return this.#closeFull();
    }
    // The events are those of the source, where its clients are.
    this.#server.keyspace.isQuiet = true;
    const problem = this.#execute();
    this.#server.keyspace.isQuiet = false;
    if (this.#isClosed) return;
    if (problem === NO_ROOM) return this.#closeFull();
    if (problem !== undefined) return this.close(problem);
    this.#noteTaken();
    this.#passMarks();
    if (this.#query.isReady) this.#schedule();
  }

  /** Executes what is there for a moment; returns why it cannot go on, if so. */
  #execute(): string | undefined {
    const { clock } = this.#server;
    const apply = this.#apply;
    const query = this.#query;
    const startMs = clock.monotonicMs();
    let stepBytes = STREAM_STEP_BYTES;
    while (query.isReady) {
      const { ptr } = query;
      const length = Math.min(query.length, Math.max(query.needed, stepBytes));
      const stop = apply.run(ptr, length);
      const { taken } = apply;
      this.#doneOffset += taken;
      const left = query.length - taken;
      if (left === 0) query.clear();
      else query.keep(ptr + taken, left, apply.needed);
      if (stop === "failed") {
        return apply.failure!.isResource ? NO_ROOM : "a command failed";
      }
      if (stop === "grown") return undefined;
      if (stop !== "more") {
        return stop === "outOfMemory"
          ? NO_ROOM
          : "protocol error: expected a command";
      }
      if (taken > 0) stepBytes = STREAM_STEP_BYTES;
      else if (length === query.length) return undefined;
      else stepBytes *= 2;
      if (clock.monotonicMs() - startMs > STREAM_SLICE_MS) return undefined;
    }
    return undefined;
  }

  /**
   * Tells of marks before which everything is executed. The first one stands behind all
   * keys, which may have been on the source's disk for long: they are to be on this
   * node's, whatever `appendfsync` says of what is written from now on.
   */
  #passMarks(): void {
    if (this.#isAwaitingDisk) return;
    let position: number | undefined = undefined;
    while (
      this.#marks.length > 0 && this.#marks[0].offset <= this.#doneOffset
    ) {
      position = this.#marks.shift()!.position;
    }
    if (position === undefined) return;
    // The source will delete its keys, so no tail of them may be lost here (S12, T11).
    const demand = this.#isSaved ? "synced" : "saved";
    this.#isAwaitingDisk = true;
    this.#server.get(Storage).watermark.whenDurable(demand, () => {
      this.#isSaved = true;
      this.#isAwaitingDisk = false;
      if (this.#isClosed) return;
      this.#events.onReceived(position);
      this.#passMarks();
    });
  }
}
