/**
 * The server's side of `aikv-backup` (docs/internals/decisions/0072). The program polls
 * the backlog, and is not a replica: it counts for no acknowledgement. A _hold_ keeps the
 * backlog from the offset that the program has stored, within `archive-buffer-size`.
 */

import type { Client } from "../../framework/client.ts";
import type {
  ArchiveCheckpoint,
  ArchiveControl,
  ArchiveFigures,
  ArchivePosition,
  ArchiveRead,
} from "../../framework/services.ts";
import type { ClusterView } from "../../cluster/topology/view.ts";
import type { Config } from "../../config/mod.ts";
import { type KeyStore, TableTransfer } from "../../persistence/mod.ts";
import type { ReplicationStream } from "../protocol/mod.ts";
import { SlotHistory } from "./slot_history.ts";

const HOLDS_MAX = 16;
/** A hold ends when its program has been silent for this long, and so does a transfer. */
const HOLD_MS = 3_600_000;
const TRANSFER_MS = 600_000;
/** The most bytes of the stream in one reply. */
const READ_BYTES_MAX = 1024 * 1024;
/** Without a hold, the indexes cover only the time until a program reconnects. */
const UNHELD = { marks: 64 * 1024, slotBytes: 256 * 1024 };
const HELD = { marks: 2 * 1024 * 1024, slotBytes: 16 * 1024 * 1024 };

/** Parts of the server that archiving uses. */
export interface ArchivingParts {
  readonly config: Config;
  readonly clock: { monotonicMs(): number };
  readonly effects: { close(): void };
  readonly ledger: { save(): Uint8Array };
  readonly cluster: { readonly view: ClusterView } | undefined;
  readonly engine:
    | {
      readonly keys: KeyStore;
      readonly maintenance: { startAwaited(): void };
    }
    | undefined;
}

interface Hold {
  /** The program has stored the stream up to here. */
  readonly offset: number;
  /** Monotonic time. */
  readonly heardMs: number;
}

interface Transfer {
  readonly tables: TableTransfer;
  /** Set when the checkpoint begins. */
  position: ArchivePosition | undefined;
  heardMs: number;
}

/** Serves the `ARCHIVE` command. */
export class Archiving implements ArchiveControl {
  readonly #parts: ArchivingParts;
  readonly #stream: ReplicationStream;
  readonly #slots = new SlotHistory();
  /** By the names of their archives. */
  readonly #holds = new Map<string, Hold>();
  readonly #transfers = new Map<Client, Transfer>();
  #lastBackup: { timeMs: number; isContinuous: boolean } | undefined;

  constructor(parts: ArchivingParts, stream: ReplicationStream) {
    this.#parts = parts;
    this.#stream = stream;
    stream.times.beforeMark = () => this.#observeSlots();
  }

  get nowMs(): number {
    return this.#stream.times.nowMs();
  }

  get figures(): ArchiveFigures {
    const last = this.#lastBackup;
    const { offset, heldOffset } = this.#stream;
    return {
      holds: this.#holds.size,
      heldBytes: Math.max(0, offset - heldOffset()),
      lastBackup: last && {
        ageMs: Math.max(0, this.nowMs - last.timeMs),
        isContinuous: last.isContinuous,
      },
    };
  }

  #observeSlots(): void {
    const view = this.#parts.cluster?.view;
    if (view === undefined || this.#slots.knows(view)) return;
    this.#slots.observe(view, this.nowMs, this.#stream.times.lastOffset);
  }

  // ------------------------------------------------------------------ the log

  begin(name: string): ArchivePosition | undefined {
    const stream = this.#stream;
    if (!this.hold(name, Infinity)) return undefined;
    if (stream.backlog === undefined) {
      stream.begin();
      stream.open();
    }
    this.#parts.effects.close();
    const position = this.#fixPosition();
    this.hold(name, position.offset);
    return position;
  }

  /** The end of the stream, from which it can be read without knowing the selected database. */
  #fixPosition(): ArchivePosition {
    const stream = this.#stream;
    stream.flush();
    stream.unselect();
    return { id: stream.history.id, offset: stream.offset, timeMs: this.nowMs };
  }

  hold(name: string, offset: number): boolean {
    const holds = this.#holds;
    if (holds.size === HOLDS_MAX && !holds.has(name)) return false;
    holds.set(name, { offset, heardMs: this.#parts.clock.monotonicMs() });
    this.#updateHolds();
    return true;
  }

  release(name: string): void {
    this.#holds.delete(name);
    this.#updateHolds();
  }

  #updateHolds(): void {
    const stream = this.#stream;
    const { values } = this.#parts.config;
    const least = Math.min(
      ...[...this.#holds.values()].map(({ offset }) => offset),
    );
    stream.isHeld = this.#holds.size > 0;
    stream.heldOffset = () =>
      Math.max(least, stream.offset - values.archiveBufferSize);
    stream.backlog?.trim();
  }

  read({ id, offset, timeMs }: ArchivePosition): ArchiveRead | string {
    const stream = this.#stream;
    const { backlog, history, times } = stream;
    this.#parts.effects.close();
    stream.flush();
    if (
      backlog === undefined || !history.includes(id, offset) ||
      offset > backlog.end
    ) {
      return "the server's data does not continue the archived log (a restart or a failover)";
    }
    if (offset < backlog.start) {
      return "the server no longer has the writes that were not archived (archive-buffer-size, or a restart)";
    }
    if (offset < times.startOffset || timeMs < this.#slots.startMs) {
      return "the server no longer has the times of the writes that were not archived";
    }
    this.#observeSlots();
    const end = Math.min(backlog.end, offset + READ_BYTES_MAX);
    const pieces: Uint8Array[] = [];
    for (let at = offset; at < end; at += pieces.at(-1)!.length) {
      pieces.push(backlog.read(at).subarray(0, end - at));
    }
    const completeMs = times.completeMs(end);
    return {
      end: { id: history.id, offset: end, timeMs: completeMs },
      remainingBytes: backlog.end - end,
      pieces,
      marks: times.between(offset, end),
      slots: this.#slots.between(timeMs, completeMs),
    };
  }

  report(timeMs: number, isContinuous: boolean): void {
    if (timeMs < (this.#lastBackup?.timeMs ?? 0)) return;
    this.#lastBackup = { timeMs, isContinuous };
  }

  // --------------------------------------------------------------- LSM tables

  checkpoint(client: Client): ArchiveCheckpoint | undefined {
    const transfer = this.#transfers.get(client) ?? this.#beginTransfer(client);
    transfer.heardMs = this.#parts.clock.monotonicMs();
    const files = transfer.tables.files();
    return files && { position: transfer.position!, files };
  }

  #beginTransfer(client: Client): Transfer {
    const { keys, maintenance } = this.#parts.engine!;
    const transfer: Transfer = {
      tables: new TableTransfer(keys, () => {
        transfer.position = this.#fixPosition();
        return this.#parts.ledger.save();
      }),
      position: undefined,
      heardMs: 0,
    };
    this.#transfers.set(client, transfer);
    maintenance.startAwaited();
    return transfer;
  }

  readFile(
    client: Client,
    name: string,
    offset: number,
  ): Uint8Array | undefined {
    const transfer = this.#transfers.get(client);
    if (transfer === undefined) {
      throw new Error("this connection has no checkpoint");
    }
    transfer.heardMs = this.#parts.clock.monotonicMs();
    return transfer.tables.read(name, offset);
  }

  /** Releases the tables of a client that has disconnected. */
  forget(client: Client): void {
    this.#transfers.get(client)?.tables.close();
    this.#transfers.delete(client);
  }

  /** To be called at each run of the cron. */
  cron(): void {
    const nowMs = this.#parts.clock.monotonicMs();
    for (const [name, { heardMs }] of this.#holds) {
      if (nowMs - heardMs > HOLD_MS) this.release(name);
    }
    for (const [client, { heardMs }] of this.#transfers) {
      if (nowMs - heardMs > TRANSFER_MS) this.forget(client);
    }
    const { backlog, times, isHeld } = this.#stream;
    const limits = isHeld ? HELD : UNHELD;
    this.#observeSlots();
    this.#slots.trim(limits.slotBytes);
    times.trim(backlog?.start ?? Infinity, limits.marks);
  }
}
