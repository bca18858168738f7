/**
 * A copy of slots for another node: a flow to it, a snapshot of the keys, and what is
 * written to them from then on.
 */

import type { Attempt } from "../messages.ts";
import type { Flow, FlowEvents } from "../../bus/flow.ts";
import type { Core } from "../../../core/mod.ts";
import type { Sink } from "../../../effects/mod.ts";
import type { SlotKeys } from "../../../keyspace/mod.ts";
import type {
  CommandOutput,
  SnapshotOutput,
} from "../../../persistence/mod.ts";
import { CopyStream, type SlotGroup } from "./copy_stream.ts";

/** Kind of the flows that slots come by. */
export const SLOTS_FLOW = "slots";

/** Parts of the server that copying slots uses. */
export interface CopyingParts {
  readonly core: Core;
  readonly effects: {
    close(): void;
    subscribe(sink: Sink): void;
    unsubscribe(sink: Sink): void;
  };
  readonly keyspace: {
    readonly slots: Pick<SlotKeys, "bytes" | "count"> | undefined;
  };
  readonly persistence: {
    /** Whether another snapshot is under way: there is one at a time. */
    readonly isSnapshotBusy: boolean;
    startSlots(
      output: SnapshotOutput & CommandOutput,
      slots: readonly number[],
    ): SlotSnapshot;
  };
  afterWaitingEvents(callback: () => void): void;
  /** Calls back when no script or transaction is under way whose work may still be taken back. */
  readonly whenSettled: (callback: () => void) => void;
}

/** A snapshot under way. */
export interface SlotSnapshot {
  readonly done: Promise<void>;
  abort(): void;
}

/** Dependencies of {@linkcode OutgoingCopy}. */
export interface OutgoingCopyParts {
  readonly server: CopyingParts;
  readonly links: {
    reach(node: string): Promise<void>;
    open(
      node: string,
      kind: string,
      words: readonly string[],
      events: FlowEvents,
    ): Flow | undefined;
  };
  /** Length of this node's log. */
  position(): number;
}

/** Slots to be copied, and the node that gets them. */
export interface CopyOrder {
  readonly attempt: Attempt;
  /** Name of the move that it is for. */
  readonly move: string;
  readonly slots: readonly number[];
  readonly to: string;
}

/** Events of {@linkcode OutgoingCopy}. */
export interface OutgoingCopyEvents {
  /** All keys have been sent, and only what is written to them follows. */
  onWhole(): void;
  /** It has ended by itself, for this reason. */
  onEnd(reason: string): void;
}

/** A snapshot that has to wait for another one looks again after so long. */
const BUSY_MS = 20;
/**
 * Memory of the keys that are copied at once: as much may have to wait for the other node,
 * if clients use them all.
 */
const GROUP_BYTES = 64 * 1024 * 1024;
/** Time between groups, in which others may begin a snapshot: they look ten times a second. */
const OTHERS_MS = 150;
/** Buckets of keys between two looks at what else there is to do. */
const RENEWED_AT_ONCE = 256;

/** See the top of the file. */
export class OutgoingCopy {
  readonly order: CopyOrder;
  readonly #parts: OutgoingCopyParts;
  readonly #events: OutgoingCopyEvents;
  #flow: Flow | undefined = undefined;
  #stream: CopyStream | undefined = undefined;
  #snapshot: SlotSnapshot | undefined = undefined;
  /** All keys have been sent, so marks say something. */
  #isWhole = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #isClosed = false;

  constructor(
    parts: OutgoingCopyParts,
    order: CopyOrder,
    events: OutgoingCopyEvents,
  ) {
    this.#parts = parts;
    this.order = order;
    this.#events = events;
    parts.links.reach(order.to).then(
      () => this.#open(),
      (error) => this.#fail(`the target is unreachable: ${error.message}`),
    );
  }

  /** To be called when the log is longer, between turns. */
  mark(): void {
    if (this.#isWhole) this.#stream?.mark(this.#parts.position());
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    if (this.#stream !== undefined) {
      this.#parts.server.effects.unsubscribe(this.#stream);
      this.#stream.close();
    }
    this.#snapshot?.abort();
    this.#flow?.end();
  }

  #fail(reason: string): void {
    if (this.#isClosed) return;
    this.close();
    this.#events.onEnd(reason);
  }

  #open(): void {
    if (this.#isClosed) return;
    const { attempt, move, to } = this.order;
    const words = [JSON.stringify(attempt), move];
    this.#flow = this.#parts.links.open(to, SLOTS_FLOW, words, {
      // Nothing comes back but the end.
      onData: () => {},
      onNote: () => {},
      onRoom: () => this.#stream?.goOn(),
      onEnd: ([reason = "the transfer has ended"] = ["connection lost"]) =>
        this.#fail(`the target stopped importing: ${reason}`),
    });
    if (this.#flow === undefined) this.#fail("the target is unreachable");
    else this.#copy(this.#flow);
  }

  async #copy(flow: Flow): Promise<void> {
    const { core, effects } = this.#parts.server;
    try {
      const stream = new CopyStream(core, flow, () => effects.close());
      stream.onProblem = (reason) => this.#failLater(reason);
      this.#stream = stream;
      effects.subscribe(stream);
      let rest = this.order.slots;
      while (rest.length > 0) {
        const group = this.#firstOf(rest);
        this.#snapshot = await this.#begin(stream, group);
        await this.#snapshot?.done;
        if (this.#isClosed) return;
        rest = rest.slice(group.slots.length);
        if (rest.length > 0) await this.#pause(OTHERS_MS);
      }
    } catch (error) {
      return this.#fail(error instanceof Error ? error.message : String(error));
    }
    this.#isWhole = true;
    this.mark();
    this.#events.onWhole();
  }

  #pause(durationMs: number): Promise<void> {
    return new Promise((resolve) =>
      this.#timer = setTimeout(resolve, durationMs)
    );
  }

  /** The first slots, as many as are copied at once. */
  #firstOf(slots: readonly number[]): SlotGroup {
    const { keyspace } = this.#parts.server;
    let bytes = 0;
    let count = 0;
    while (count < slots.length && bytes < GROUP_BYTES) {
      bytes += keyspace.slots!.bytes(slots[count++]);
    }
    return { slots: slots.slice(0, count), bytes };
  }

  /**
   * Begins to copy the keys as they are at one moment; everything that happens to them
   * from then on is sent behind them. Undefined if there is no need any more.
   */
  #begin(
    stream: CopyStream,
    group: SlotGroup,
  ): Promise<SlotSnapshot | undefined> {
    const { server } = this.#parts;
    const { core, effects, persistence } = server;
    return new Promise((resolve, reject) => {
      const later = () => server.whenSettled(begin);
      const begin = () => {
        if (this.#isClosed) return resolve(undefined);
        if (persistence.isSnapshotBusy) {
          this.#timer = setTimeout(later, BUSY_MS);
        } else if (core.x.epochsRenew(RENEWED_AT_ONCE) !== 0) {
          // Many snapshots in a row would else have one wait for all keys.
          server.afterWaitingEvents(later);
        } else {
          // The keys have all effects so far.
          effects.close();
          stream.expect(group);
          try {
            resolve(persistence.startSlots(stream, group.slots));
          } catch (error) {
            reject(error);
          }
        }
      };
      later();
    });
  }

  /** Effects are being handed over, maybe in the midst of a command. */
  #failLater(reason: string): void {
    queueMicrotask(() => this.#fail(reason));
  }
}
