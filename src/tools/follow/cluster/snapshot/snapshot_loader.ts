/** Sends the keys of a master's snapshot to the target. */

import { keySlot } from "../../../../base/key_slot.ts";
import { dueAfter, SOON_MS, type Times } from "../shard/dispatcher.ts";
import type { Doubts } from "../shard/doubts.ts";
import { keyIdOf } from "../shard/key_id.ts";
import type { Writes } from "../shard/writes.ts";
import {
  RdbProblem,
  type SnapshotKey,
  type SnapshotReader,
} from "./snapshot_reader.ts";

/** Dependencies of {@linkcode SnapshotLoader}. */
export interface LoaderParts {
  readonly doubts: Doubts;
  readonly writes: Writes;
  readonly times: Times;
}

/** See the top of the file. */
export class SnapshotLoader {
  readonly #parts: LoaderParts;
  /** Place in the master's stream that the snapshot is of. */
  readonly #offset: number;
  readonly #reader: SnapshotReader;
  keys = 0;
  bytes = 0;

  constructor(parts: LoaderParts, reader: SnapshotReader, offset: number) {
    this.#reader = reader;
    this.#parts = parts;
    this.#offset = offset;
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
    const { doubts, writes, times } = this.#parts;
    const { db, name, expiryMs, usage, payload, command } = key;
    const slot = keySlot(name);
    if (!doubts.owns(slot)) return;
    const id = keyIdOf(db, name);
    if (doubts.isCopied({ slot, id }, this.#offset)) return;
    const leftMs = (expiryMs ?? Infinity) - times.targetMs();
    if (leftMs <= SOON_MS) {
      return doubts.addKey(slot, id, dueAfter(times, leftMs));
    }
    const expiry = String(expiryMs ?? 0);
    const commands = command === undefined
      ? [["RESTORE", name, expiry, payload!, "REPLACE", "ABSTTL", ...usage]]
      : [
        ...key.isFirst ? [["DEL", name]] : [],
        command,
        ...key.isLast && expiryMs !== undefined
          ? [["PEXPIREAT", name, expiry]]
          : [],
      ];
    const blessing = key.isBlessed && key.isLast
      ? [["BLESS", "SET", name, "NO-EVICT"]]
      : [];
    if (!writes.load({ slot, id }, ...commands, ...blessing)) {
      doubts.addKey(slot, id);
    }
  }
}
