/**
 * How much of this node's log is safe. Slots go by that: when they have changed hands,
 * their keys are gone from the source, so the target must not lose them more easily; and
 * no reply about them may leave the source any more.
 *
 * Every copy in sync has what is safe. Besides, replies that tell of it may leave, which
 * wait for the disk under `appendfsync always`: so it waits at their gate, as they do.
 * A source syncs its log in any case, or a transaction within its shard could survive in the
 * slots that have left and be lost in the others (T11d).
 */

import type {
  Awaited,
  HeldConnection,
} from "../../../server/clients/connection_parts.ts";
import type { LocalNode } from "../../node/local_node.ts";
import { Storage } from "../../../persistence/node/storage.ts";

/** Waits at the reply gate as a connection would, to learn which offset is safe. */
export class SafeLog implements HeldConnection {
  readonly awaited: Awaited = { offset: 0, ms: 0 };
  readonly #node: LocalNode;
  readonly #onGrown: () => void;
  /** Replies may tell of everything up to here. */
  #toldOffset = 0;
  /** Length of the log when it began to wait at the gate, if it does. */
  #waitsFor: number | undefined = undefined;
  #syncedOffset = 0;
  #isSyncing = false;

  /** @param onGrown is called when more may be safe */
  constructor(node: LocalNode, onGrown: () => void) {
    this.#node = node;
    this.#onGrown = onGrown;
  }

  /** How much is safe; to be called between turns. */
  measure(isSource: boolean): number {
    const { server: { replyGate }, shard: { committedOffset, offset } } =
      this.#node;
    if (replyGate.isOpen) this.#toldOffset = offset;
    else if (this.#waitsFor === undefined && offset !== this.#toldOffset) {
      this.#waitsFor = offset;
      replyGate.add(this);
    }
    if (isSource) this.#sync(offset);
    const keptOffset = isSource ? this.#syncedOffset : offset;
    return Math.min(committedOffset, this.#toldOffset, keptOffset);
  }

  #sync(offset: number): void {
    if (this.#isSyncing || offset === this.#syncedOffset) return;
    let isLater = false;
    this.#isSyncing = true;
    this.#node.server.get(Storage).appendOnly.whenKept("synced", () => {
      this.#isSyncing = false;
      this.#syncedOffset = offset;
      if (isLater) this.#onGrown();
    });
    isLater = true;
  }

  release(): void {
    this.#toldOffset = this.#waitsFor!;
    this.#waitsFor = undefined;
    this.#onGrown();
  }

  /** This node leads no more. */
  close(): void {
    this.#waitsFor = undefined;
  }
}
