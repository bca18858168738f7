/**
 * A copy of slots for another node: a flow to it, a snapshot of the keys, and what is
 * written to them from then on.
 */

import type { Attempt } from "../messages.ts";
import type { Flow } from "../../bus/flow.ts";
import { CopyStream, type SlotGroup } from "./copy_stream.ts";
import type { LocalNode } from "../../node/local_node.ts";
import { Storage } from "../../../persistence/node/storage.ts";

/** Kind of the flows that slots come by. */
export const SLOTS_FLOW = "slots";

/** A snapshot under way. */
export interface SlotSnapshot {
  readonly done: Promise<void>;
  abort(): void;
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

/** Sends the slots of one migration attempt, a group at a time. */
export class OutgoingCopy {
  readonly order: CopyOrder;
  readonly #node: LocalNode;
  readonly #events: OutgoingCopyEvents;
  #flow: Flow | undefined = undefined;
  #stream: CopyStream | undefined = undefined;
  #snapshot: SlotSnapshot | undefined = undefined;
  /** All keys have been sent, so marks say something. */
  #isWhole = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;
  #isClosed = false;

  constructor(
    node: LocalNode,
    order: CopyOrder,
    events: OutgoingCopyEvents,
  ) {
    this.#node = node;
    this.order = order;
    this.#events = events;
    node.links.reach(order.to).then(
      () => this.#open(),
      (error) => this.#fail(`the target is unreachable: ${error.message}`),
    );
  }

  /** To be called when the log is longer, between turns. */
  mark(): void {
    if (this.#isWhole) this.#stream?.mark(this.#node.shard.offset);
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    if (this.#stream !== undefined) {
      this.#node.server.effects.unsubscribe(this.#stream);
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
    this.#flow = this.#node.links.open(to, SLOTS_FLOW, words, {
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
    const { core, effects } = this.#node.server;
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
    const { keyspace } = this.#node.server;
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
    const { server } = this.#node;
    const { core, effects } = server;
    const { snapshots } = server.get(Storage);
    return new Promise((resolve, reject) => {
      const later = () => server.whenSettled(begin);
      const begin = () => {
        if (this.#isClosed) return resolve(undefined);
        if (snapshots.isSnapshotBusy) {
          this.#timer = setTimeout(later, BUSY_MS);
        } else if (core.x.epochsRenew(RENEWED_AT_ONCE) !== 0) {
          // Many snapshots in a row would else have one wait for all keys.
          server.afterWaitingEvents(later);
        } else {
          // The keys have all effects so far.
          effects.close();
          stream.expect(group);
          try {
            resolve(snapshots.startSlots(stream, group.slots));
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
