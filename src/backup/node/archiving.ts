/**
 * The server's side of `aikv-backup` (docs/internals/decisions/0072). The program polls
 * the backlog, and is not a replica: it counts for no acknowledgement. A _hold_ keeps the
 * backlog from the offset that the program has stored, within `archive-buffer-size`.
 */

import { Cluster } from "../../cluster/node/cluster.ts";
import { parseDocument } from "../../cluster/topology/document.ts";
import { clusterKey } from "../../cluster/topology/store_keys.ts";
import type { ClusterView } from "../../cluster/topology/view.ts";
import type { Client } from "../../framework/client.ts";
import { type StoreFile, TableTransfer } from "../../persistence/mod.ts";
import { Storage } from "../../persistence/node/storage.ts";
import type { ReplicationStream } from "../../replication/protocol/mod.ts";
import type { Server } from "../../server/server.ts";
import { BACKUP_OPTIONS } from "../options.ts";
import { Receipts } from "./receipts.ts";
import { type SlotChange, SlotHistory } from "./slot_history.ts";

const HOLDS_MAX = 16;
/** A hold ends when its program has been silent for this long, and so does a transfer. */
const HOLD_MS = 3_600_000;
const TRANSFER_MS = 600_000;
/** The most bytes of the stream in one reply. */
const READ_BYTES_MAX = 1024 * 1024;
/** Without a hold, the indexes cover only the time until a program reconnects. */
const UNHELD = { marks: 64 * 1024, slotBytes: 256 * 1024 };
const HELD = { marks: 2 * 1024 * 1024, slotBytes: 16 * 1024 * 1024 };

/** A place in the replication stream. */
export interface ArchivePosition {
  /** The replication ID. */
  readonly id: string;
  readonly offset: number;
  /** Unix time in milliseconds. */
  readonly timeMs: number;
}

/** A part of the stream. */
export interface ArchiveRead {
  /** Its end, and the latest time whose writes are all before that. */
  readonly end: ArchivePosition;
  readonly remainingBytes: number;
  readonly pieces: readonly Uint8Array[];
  /** Pairs of a time and the offset that the stream had reached by then. */
  readonly marks: readonly number[];
  /** The slots at its start, and their changes; empty outside a cluster. */
  readonly slots: readonly SlotChange[];
}

/** A checkpoint of the LSM store. */
export interface ArchiveCheckpoint {
  readonly position: ArchivePosition;
  readonly files: readonly StoreFile[];
}

/** Metrics of backups. */
export interface ArchiveFigures {
  readonly holds: number;
  /** Bytes of the stream that are kept because they are not archived yet. */
  readonly heldBytes: number;
  /** The latest time that can be restored; undefined until a program reports one. */
  readonly lastBackup:
    | { readonly ageMs: number; readonly isContinuous: boolean }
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

/** The operations of the `ARCHIVE` command. `name` identifies an archive. */
export class Archiving {
  readonly receipts: Receipts;
  readonly #server: Server;
  readonly #stream: ReplicationStream;
  readonly #cluster: Cluster | undefined;
  readonly #slots = new SlotHistory();
  /** By the names of their archives. */
  readonly #holds = new Map<string, Hold>();
  readonly #transfers = new Map<Client, Transfer>();
  #lastBackup: { timeMs: number; isContinuous: boolean } | undefined;

  constructor(server: Server, stream: ReplicationStream) {
    this.receipts = new Receipts(server);
    this.#server = server;
    this.#stream = stream;
    this.#cluster = server.find(Cluster);
    stream.times.beforeMark = () => this.#observeSlots();
    stream.times.onSetback = (fromMs, toMs) => {
      this.#slots.setBack(toMs);
      const last = this.#lastBackup;
      if (last !== undefined && last.timeMs > toMs) {
        last.timeMs -= fromMs - toMs;
      }
    };
    server.clients.onClose((client) => this.#forget(client));
  }

  /** The clock of the time index. */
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

  /** Undefined outside a cluster. */
  get view(): ClusterView | undefined {
    return this.#cluster?.node?.view;
  }

  /** Empty outside a cluster. */
  get clusterId(): string {
    return this.#cluster?.node?.tracker.membership.cluster ?? "";
  }

  /** Whether this is the cluster of an ID, or has absorbed it. Adding a node can change the ID. */
  continuesCluster(id: string): boolean {
    const mirror = this.#cluster?.node?.tracker.mirror;
    if (mirror === undefined) return false;
    const ids = new Set([id]);
    for (const one of ids) {
      const entry = mirror.get(clusterKey(one));
      const stored = entry && parseDocument(entry.value);
      if (stored?.kind === "merged") ids.add(stored.into);
    }
    return ids.has(this.clusterId);
  }

  #observeSlots(): void {
    const { view } = this;
    if (view === undefined || this.#slots.knows(view)) return;
    this.#slots.observe(view, this.nowMs, this.#stream.times.lastOffset);
  }

  // ------------------------------------------------------------------ the log

  /** Holds the stream from its end on; undefined if there are too many holds. */
  begin(name: string): ArchivePosition | undefined {
    const stream = this.#stream;
    if (!this.hold(name, Infinity)) return undefined;
    if (stream.backlog === undefined) {
      stream.begin();
      stream.open();
    }
    this.#server.effects.close();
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

  /** Holds the stream from an offset on; false if there are too many holds. */
  hold(name: string, offset: number): boolean {
    const holds = this.#holds;
    if (holds.size === HOLDS_MAX && !holds.has(name)) return false;
    holds.set(name, { offset, heardMs: this.#server.clock.monotonicMs() });
    this.#updateHolds();
    return true;
  }

  release(name: string): void {
    this.#holds.delete(name);
    this.#updateHolds();
  }

  #updateHolds(): void {
    const stream = this.#stream;
    const { values } = this.#server.config.of(BACKUP_OPTIONS);
    const least = Math.min(
      ...[...this.#holds.values()].map(({ offset }) => offset),
    );
    stream.isHeld = this.#holds.size > 0;
    stream.heldOffset = () =>
      Math.max(least, stream.offset - values.archiveBufferSize);
    stream.backlog?.trim();
  }

  /** The stream after a position, or the reason why it cannot be continued there. */
  read({ id, offset, timeMs }: ArchivePosition): ArchiveRead | string {
    const stream = this.#stream;
    const { backlog, history, times } = stream;
    this.#server.effects.close();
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
    this.#observeSlots();
    const end = Math.min(backlog.end, offset + READ_BYTES_MAX);
    // This reads the clock, which may make the index forget its marks.
    const completeMs = times.completeMs(end);
    if (offset < times.startOffset || timeMs < this.#slots.startMs) {
      return "the server no longer has the times of the writes that were not archived";
    }
    const pieces: Uint8Array[] = [];
    for (let at = offset; at < end; at += pieces.at(-1)!.length) {
      pieces.push(backlog.read(at).subarray(0, end - at));
    }
    return {
      end: { id: history.id, offset: end, timeMs: completeMs },
      remainingBytes: backlog.end - end,
      pieces,
      marks: times.between(offset, end),
      slots: this.#slots.between(timeMs, completeMs),
    };
  }

  /** Records the latest time that can be restored. */
  report(reportedMs: number, isContinuous: boolean): void {
    // A future time would hide that later backups are missing.
    const timeMs = Math.min(reportedMs, this.nowMs);
    if (timeMs < (this.#lastBackup?.timeMs ?? 0)) return;
    this.#lastBackup = { timeMs, isContinuous };
  }

  // --------------------------------------------------------------- LSM tables

  /** The client's checkpoint, which the first call starts; undefined until it is complete. Throws. */
  checkpoint(client: Client): ArchiveCheckpoint | undefined {
    const transfer = this.#transfers.get(client) ?? this.#beginTransfer(client);
    transfer.heardMs = this.#server.clock.monotonicMs();
    const files = transfer.tables.files();
    return files && { position: transfer.position!, files };
  }

  #beginTransfer(client: Client): Transfer {
    const { engine, ledger } = this.#server.get(Storage);
    const { keys, maintenance } = engine!;
    const transfer: Transfer = {
      tables: new TableTransfer(keys, () => {
        transfer.position = this.#fixPosition();
        return ledger.save();
      }),
      position: undefined,
      heardMs: 0,
    };
    this.#transfers.set(client, transfer);
    maintenance.startAwaited();
    return transfer;
  }

  /** A piece of a file of that checkpoint; undefined while it is being read. Throws. */
  readFile(
    client: Client,
    name: string,
    offset: number,
  ): Uint8Array | undefined {
    const transfer = this.#transfers.get(client);
    if (transfer === undefined) {
      throw new Error("this connection has no checkpoint");
    }
    transfer.heardMs = this.#server.clock.monotonicMs();
    return transfer.tables.read(name, offset);
  }

  /** Releases the tables of a client that has disconnected. */
  #forget(client: Client): void {
    this.#transfers.get(client)?.tables.close();
    this.#transfers.delete(client);
  }

  /** To be called at each run of the cron. */
  cron(): void {
    const nowMs = this.#server.clock.monotonicMs();
    for (const [name, { heardMs }] of this.#holds) {
      if (nowMs - heardMs > HOLD_MS) this.release(name);
    }
    for (const [client, { heardMs }] of this.#transfers) {
      if (nowMs - heardMs > TRANSFER_MS) this.#forget(client);
    }
    const { backlog, times, isHeld } = this.#stream;
    const limits = isHeld ? HELD : UNHELD;
    this.#observeSlots();
    this.#slots.trim(limits.slotBytes);
    times.trim(backlog?.start ?? Infinity, limits.marks);
  }
}
