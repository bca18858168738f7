/** Sends the keys of a master's snapshot to the target. */

import { fromBytes } from "../../../../base/byte_string.ts";
import { keySlot } from "../../../../base/key_slot.ts";
import type { ShardContext } from "../shard/context.ts";
import { dueAfter, SOON_MS } from "../shard/dispatcher.ts";
import { keyIdOf } from "../shard/key_id.ts";
import {
  blessingOf,
  RdbProblem,
  type SnapshotKey,
  type SnapshotReader,
  writingCommands,
} from "./snapshot_reader.ts";

/** Decodes one snapshot, and counts the keys and bytes that it has passed on. */
export class SnapshotLoader {
  readonly #context: ShardContext;
  /** Place in the master's stream that the snapshot is of. */
  readonly #offset: number;
  readonly #reader: SnapshotReader;
  keys = 0;
  bytes = 0;

  constructor(context: ShardContext, reader: SnapshotReader, offset: number) {
    this.#reader = reader;
    this.#context = context;
    this.#offset = offset;
    reader.onBlessed = (db, name) => {
      const slot = keySlot(name);
      if (!context.isAikv || !context.doubts.owns(slot)) return;
      context.writes.load({ slot, id: keyIdOf(db, name) }, [blessingOf(name)]);
    };
  }

  /** Takes the next piece of the snapshot. Throws `RdbProblem`. */
  take(chunk: Uint8Array): void {
    this.bytes += chunk.length;
    const reader = this.#reader;
    reader.add(chunk);
    for (let key = reader.next(); key !== undefined; key = reader.next()) {
      this.#send(key);
      if (key.isLast) this.keys++;
    }
  }

  /** The snapshot has come to its end. Throws `RdbProblem` if it is not whole. */
  finish(): void {
    if (!this.#reader.isOver) {
      throw new RdbProblem("the snapshot is incomplete");
    }
  }

  #send(key: SnapshotKey): void {
    const { doubts, writes, clock } = this.#context;
    const { db, name } = key;
    const slot = keySlot(name);
    if (!doubts.owns(slot)) return;
    const id = keyIdOf(db, name);
    if (doubts.isCopied({ slot, id }, this.#offset)) return;
    const leftMs = firstExpiryMs(key) - clock.nowMs();
    if (leftMs <= SOON_MS) {
      return doubts.addKey(slot, id, dueAfter(clock, leftMs));
    }
    if (!writes.load({ slot, id }, writingCommands(key, true))) {
      doubts.addKey(slot, id);
    }
  }
}

/** When the key expires, or an element of this piece. A past time would delete it without an event. */
function firstExpiryMs({ expiryMs = Infinity, commands }: SnapshotKey): number {
  for (const [name, , time] of commands) {
    if (name !== "HPEXPIREAT" && name !== "SPEXPIREAT") continue;
    expiryMs = Math.min(expiryMs, Number(fromBytes(time as Uint8Array)));
  }
  return expiryMs;
}
