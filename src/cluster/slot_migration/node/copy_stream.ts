/**
 * Keys of slots on their way to another node, as commands, and whatever happens to them
 * meanwhile, in one order. A snapshot serialises a key before anything changes it
 * (docs/internals/decisions/0017), so what it has pending is put before the next effects: then
 * each key comes before the first change of it, and nothing has to wait until all keys
 * are there. Effects wait only if keys come from a store on disk, or while a long paged
 * value is yet to be sent.
 *
 * Bytes gather in a feed of the core's, and wait outside of its memory for the other
 * node to take them. Between them are marks, which say how long the log was.
 */

import {
  MOVE_WAITING_BYTES,
  MOVE_WAITING_BYTES_MAX,
} from "../../../base/limits.ts";
import { OutOfMemory } from "../../../keyspace/mod.ts";
import type { Flow } from "../../bus/flow.ts";
import type { Core } from "../../../core/mod.ts";
import {
  type EffectBatch,
  Feed,
  type Sink,
  type SlotEffects,
} from "../../../effects/mod.ts";
import {
  type BacklogReader,
  ReplicationBacklog,
} from "../../../replication/protocol/mod.ts";
import {
  blessedKeys,
  type CommandOutput,
  type Snapshot,
  type SnapshotOutput,
} from "../../../persistence/mod.ts";
import { HeldEffects, SlotTable } from "./held_effects.ts";

/** Note of a flow that is a mark, before how long the log was. */
export const MARK_NOTE = "at";

interface Mark {
  /** Bytes before it. */
  readonly offset: number;
  /** Length of this node's log. */
  readonly position: number;
}

/** Slots that are copied at once, and the memory that their keys take, in bytes. */
export interface SlotGroup {
  readonly slots: readonly number[];
  readonly bytes: number;
}

/** Merges a snapshot of slots and their later writes into one ordered stream. */
export class CopyStream
  implements SnapshotOutput, CommandOutput, Sink, BacklogReader {
  readonly format = "commands";
  readonly audience = "log";
  readonly isBySlot = true;
  /** Told when it cannot go on, with the reason. */
  onProblem: (reason: string) => void = () => {};
  readonly #core: Core;
  readonly #flow: Flow;
  readonly #feed: Feed;
  /** Those whose effects are sent at once. */
  readonly #slots: SlotTable;
  /** Those being copied. */
  #group: SlotGroup = { slots: [], bytes: 0 };
  /** Present while their effects have to wait. */
  #held: HeldEffects | undefined = undefined;
  readonly #closeEffects: () => void;
  /** Bytes that the other node has not taken. */
  readonly #waiting = new ReplicationBacklog(0, 0);
  #sentOffset = 0;
  /** The most that a snapshot has added at once. One value can exceed the estimate for its group. */
  #burstBytes = 0;
  #marks: Mark[] = [];
  #snapshot: Snapshot | undefined = undefined;
  #isFlushScheduled = false;
  #isClosed = false;
  /** Called when the other node has taken enough. */
  #onRoom: (() => void) | undefined = undefined;

  /**
   * Throws `OutOfMemory`.
   *
   * @param closeEffects has everybody take the effects that there are so far
   */
  constructor(core: Core, flow: Flow, closeEffects: () => void) {
    this.#core = core;
    this.#flow = flow;
    this.#closeEffects = closeEffects;
    this.#slots = new SlotTable(core);
    this.#feed = new Feed(core);
    this.#waiting.join(this);
  }

  /** The other node has not been sent what follows. */
  get neededOffset(): number {
    return this.#sentOffset;
  }

  /** Bytes that wait for the other node. */
  get waitingBytes(): number {
    return this.#waiting.end - this.#sentOffset;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#snapshot = undefined;
    this.#held?.free();
    this.#feed.free();
    this.#slots.free();
    this.#onRoom?.();
  }

  #fail(reason: string): void {
    if (!this.#isClosed) this.onProblem(reason);
  }

  // ------------------------------------------------------------------- the keys

  /** To be called before the keys of these slots are copied, which are the next. */
  expect(group: SlotGroup): void {
    this.#group = group;
  }

  writeHeader(snapshot: Snapshot): void {
    this.#snapshot = snapshot;
    this.#slots.add(this.#group.slots);
  }

  takePendingLater(): Promise<void> {
    this.#takePending();
    return this.#flushLater();
  }

  fix(): void {
    if (this.#isClosed) return;
    this.#closeEffects();
    this.#hold();
  }

  /** Keeps the further effects on the group until its keys have been sent. Throws `OutOfMemory`. */
  #hold(): void {
    this.#held = new HeldEffects(this.#core);
    this.#held.slots.add(this.#group.slots);
    this.#slots.remove(this.#group.slots);
  }

  addLater(ptr: number, length: number): Promise<void> {
    this.#burstBytes = Math.max(this.#burstBytes, length);
    if (!this.#isClosed && !this.#feed.writeFrom(ptr, length)) {
      this.#fail("out of memory");
    }
    if (!this.#isClosed) this.#feed.unselect();
    return this.#flushLater();
  }

  /** Resolves when the other node can take more. */
  async #flushLater(): Promise<void> {
    this.#flush();
    if (this.waitingBytes <= MOVE_WAITING_BYTES || this.#isClosed) return;
    await new Promise<void>((resolve) => this.#onRoom = resolve);
  }

  /** Which keys are blessed comes last: whatever was changed meanwhile has been sent. */
  writeEnd(): void {
    this.#snapshot = undefined;
    if (this.#isClosed) return;
    const core = this.#core;
    const blessed = blessedKeys(core, "commands", this.#group.slots);
    if (blessed.length === 0) return;
    const ptr = core.putBytes(blessed);
    if (ptr === 0 || !this.#feed.writeFrom(ptr, blessed.length)) {
      return this.#fail("out of memory");
    }
    this.#feed.unselect();
  }

  /** Sends the effects that had to wait; those that come meanwhile go behind them. */
  async finishLater(): Promise<void> {
    const held = this.#held;
    if (held === undefined || this.#isClosed) return;
    held.slots.takeFrom(this.#slots);
    this.#drain();
    while (held.length > 0) {
      this.#waiting.append(held.take());
      await this.#flushLater();
      if (this.#isClosed) return;
    }
    this.#slots.takeFrom(held.slots);
    held.free();
    this.#held = undefined;
  }

  discard(): void {
    this.#snapshot = undefined;
  }

  /** Adds what the snapshot has pending: it was so before anything that is added later. */
  #takePending(): void {
    const snapshot = this.#snapshot;
    if (snapshot === undefined || this.#isClosed) return;
    if (snapshot.pendingBytes === 0) return;
    this.#burstBytes = Math.max(this.#burstBytes, snapshot.pendingBytes);
    try {
      for (let piece; (piece = snapshot.takePiece()) !== undefined;) {
        if (!this.#feed.writeFrom(piece.ptr, piece.length)) {
          throw new OutOfMemory();
        }
      }
    } catch (error) {
      return this.#fail(
        error instanceof OutOfMemory ? "out of memory" : String(error),
      );
    }
    snapshot.drop();
    this.#feed.unselect();
  }

  // --------------------------------------------------------------------- effects

  append(batch: EffectBatch): void {
    if (this.#isClosed) return;
    this.#takePending();
    try {
      if (this.#held === undefined && this.#snapshot?.hasViews) this.#hold();
    } catch (error) {
      if (!(error instanceof OutOfMemory)) throw error;
      return this.#fail("out of memory");
    }
    const before = this.#feed.length;
    this.#check(batch.addSlotsTo(this.#feed, this.#slots.ptr));
    const held = this.#held;
    if (held !== undefined) {
      this.#check(held.add(batch));
      if (held.length > MOVE_WAITING_BYTES_MAX) {
        this.#fail("too many writes to the slots during the migration");
      }
    }
    if (this.#feed.length === before) return;
    this.#snapshot?.unselect();
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    queueMicrotask(() => {
      this.#isFlushScheduled = false;
      this.#flush();
    });
  }

  #check(result: SlotEffects): void {
    if (result === "added") return;
    this.#fail(result === "any" ? "the data was flushed" : result);
  }

  missed(): void {
    this.#fail("out of memory");
  }

  // --------------------------------------------------------------------- sending

  /** Everything that has been written to the slots is there when the log is so long. */
  mark(position: number): void {
    if (this.#isClosed) return;
    this.#drain();
    const { end } = this.#waiting;
    const last = this.#marks.at(-1);
    if (last?.offset === end) this.#marks.pop();
    this.#marks.push({ offset: end, position });
    this.#send();
  }

  #flush(): void {
    if (this.#isClosed) return;
    this.#drain();
    this.#send();
    const keyBytes = Math.max(this.#group.bytes, this.#burstBytes);
    if (this.waitingBytes > MOVE_WAITING_BYTES_MAX + keyBytes) {
      this.#fail("the target is importing too slowly");
    }
  }

  #drain(): void {
    const feed = this.#feed;
    if (feed.length === 0) return;
    this.#waiting.append(feed.bytes);
    feed.drop(feed.length);
  }

  /** Sends as much as the other node takes; to be called when it can take more. */
  readonly #send = (): void => {
    const flow = this.#flow;
    while (!flow.isEnded) {
      const [mark] = this.#marks;
      if (mark?.offset === this.#sentOffset) {
        flow.note(MARK_NOTE, String(mark.position));
        this.#marks.shift();
        continue;
      }
      const end = mark?.offset ?? this.#waiting.end;
      if (end === this.#sentOffset) break;
      const bytes = this.#waiting.read(this.#sentOffset)
        .subarray(0, end - this.#sentOffset);
      const count = flow.offer(bytes);
      this.#sentOffset += count;
      if (count < bytes.length) break;
    }
    this.#waiting.trim();
    if (this.waitingBytes > MOVE_WAITING_BYTES) return;
    const onRoom = this.#onRoom;
    this.#onRoom = undefined;
    onRoom?.();
  };

  /** The other node can take more. */
  goOn(): void {
    if (!this.#isClosed) this.#send();
  }
}
