/**
 * A full sync: one snapshot for all replicas that have waited for it. It goes
 * straight to their sockets, framed by a mark that no data contain:
 *
 *   +FULLRESYNC id offset\r\n   $EOF:<mark>\r\n   RDB   <mark>
 *
 * Replicas that do not know marks must be told the length first, so it passes
 * through a file:
 *
 *   +FULLRESYNC id offset\r\n   $<length>\r\n   RDB
 *
 * The slowest replica sets the pace, until it is closed for being too slow.
 */

import { fileErrorText } from "../../base/file_error.ts";
import type { Files } from "../../base/interfaces.ts";
import type { RdbForm, RdbSink } from "../../persistence/mod.ts";
import type { Log } from "./parts.ts";
import type { ReplicaLink } from "./replica_link.ts";

type Bytes = Uint8Array<ArrayBuffer>;

const encoder = new TextEncoder();
/** Bytes read from the file at a time. */
const PIECE_BYTES = 256 * 1024;

/** Data that a replica can hold, and what of them it wants. */
export interface SnapshotRequest {
  readonly form: RdbForm;
  readonly content: "all" | "functions" | "nothing";
  /** It must not pass through a file, whatever `repl-diskless-sync` says. */
  readonly isDirect: boolean;
}

/** A snapshot on its way. */
export interface SnapshotTask {
  /** Rejects if it could not be made, or was aborted. */
  readonly done: Promise<void>;
  abort(): void;
}

/** Dependencies of a full sync. */
export interface FullSyncParts {
  readonly log: Log;
  readonly processId: number;
  readonly files: Files;
  /**
   * Begins a snapshot; throws if that cannot be. `onFixed` is called at the moment
   * that the data are of, which may be later than now.
   */
  startSnapshot(
    sink: RdbSink,
    request: SnapshotRequest,
    onFixed: () => void,
  ): SnapshotTask;
  /**
   * Begins a save of the server's own that replicas can be sent as well, if one is
   * due by `save` in any case and they take the same form; undefined if not.
   */
  startSave(
    request: SnapshotRequest,
    onFixed: () => void,
  ): SnapshotTask & { readonly path: string } | undefined;
  /** 40 random characters. */
  newMark(): string;
  /** A name for a file that goes when it has been sent. */
  newFileName(): string;
  /** History that the offsets of snapshots belong to. */
  readonly history: { readonly id: string };
  /** Database that the stream has selected, unless it is about to select one. */
  selectedDb(): number;
}

/** Events of a full sync. */
export interface FullSyncEvents {
  /** The data are fixed: the stream goes on from here. Returns its offset. */
  onFixed(): number;
  /** A replica has been sent the whole snapshot. */
  onDelivered(link: ReplicaLink): void;
}

/** One snapshot and the replicas that receive it. */
export abstract class FullSync {
  /** Offset of the stream at which the snapshot was taken; undefined until it is. */
  offset: number | undefined = undefined;
  #db = 0;
  readonly request: SnapshotRequest;
  /** Replicas that it is for and that are still there. */
  readonly links: Set<ReplicaLink>;
  protected readonly parts: FullSyncParts;
  protected readonly events: FullSyncEvents;
  protected task: SnapshotTask | undefined = undefined;

  constructor(
    parts: FullSyncParts,
    links: readonly ReplicaLink[],
    request: SnapshotRequest,
    events: FullSyncEvents,
  ) {
    this.parts = parts;
    this.links = new Set(links);
    this.request = request;
    this.events = events;
  }

  /** Sends it; resolves when all replicas have it, or have gone. */
  abstract run(): Promise<void>;

  /** The point in time of the snapshot is known: all replicas are told by `greet`. */
  protected fix(greet: (link: ReplicaLink) => Promise<void>): Promise<void> {
    this.offset = this.events.onFixed();
    this.#db = this.parts.selectedDb();
    return this.toAll(greet);
  }

  /** Begins the snapshot, of which nothing is sent before all have been greeted. */
  protected start(
    sink: RdbSink,
    greet: (link: ReplicaLink) => Promise<void>,
  ): SnapshotTask {
    let greeted: Promise<void> | undefined = undefined;
    const paced: RdbSink = {
      write: async (bytes) => {
        await greeted;
        await sink.write(bytes);
      },
    };
    return this.parts.startSnapshot(paced, this.request, () => {
      greeted = this.fix(greet);
    });
  }

  protected async toAll(
    send: (link: ReplicaLink) => Promise<void>,
  ): Promise<void> {
    await Promise.all(
      [...this.links].map((link) => this.deliver(link, () => send(link))),
    );
  }

  /** Tells a replica where the stream goes on behind the snapshot. */
  protected async greet(link: ReplicaLink): Promise<void> {
    const { id } = this.parts.history;
    if (link.traits.isSnapshotChannel) {
      // The stream follows in its first connection, from this offset on.
      await link.sendAll(
        encoder.encode(
          `$ENDOFF:${this.offset} ${id} ${this.#db} ${link.clientId}\r\n`,
        ),
      );
    } else if (!link.isOldKind) {
      await link.sendAll(
        encoder.encode(`+FULLRESYNC ${id} ${this.offset}\r\n`),
      );
    }
  }

  /** A replica has gone. Without any, nobody needs the snapshot. */
  remove(link: ReplicaLink): void {
    if (!this.links.delete(link) || this.links.size > 0) return;
    this.giveUp();
  }

  giveUp(): void {
    this.task?.abort();
  }

  /** Sends to one replica, which is closed if that fails. */
  protected async deliver(
    link: ReplicaLink,
    send: () => Promise<void>,
  ): Promise<void> {
    try {
      await send();
    } catch {
      link.close();
      this.remove(link);
    }
  }

  protected closeAll(): void {
    for (const link of [...this.links]) link.close();
  }
}

/** Straight from the snapshot to the sockets. */
export class SocketSync extends FullSync {
  async run(): Promise<void> {
    const { log } = this.parts;
    const mark = this.parts.newMark();
    const write = (bytes: Bytes) => this.toAll((link) => link.sendAll(bytes));
    this.task = this.start({ write }, async (link) => {
      await this.greet(link);
      await link.sendAll(encoder.encode(`$EOF:${mark}\r\n`));
    });
    log.notice(
      `Background RDB transfer started by pid ${this.parts.processId}`,
    );
    try {
      await this.task.done;
    } catch (error) {
      log.warning(
        this.links.size === 0
          ? "Diskless rdb transfer, last replica dropped, killing fork child."
          : `Background transfer error: ${fileErrorText(error)}`,
      );
      this.closeAll();
      return;
    }
    log.notice(
      `Diskless rdb transfer, done reading from pipe, ${this.links.size} replicas still up.`,
    );
    await this.toAll((link) => link.sendAll(encoder.encode(mark)));
    log.notice("Background RDB transfer terminated with success");
    for (const link of [...this.links]) {
      log.notice(
        `Streamed RDB transfer to replica ${link.name} succeeded (socket); waiting for its acknowledgement before sending the replication stream`,
      );
      this.events.onDelivered(link);
    }
  }
}

/** Through a file, so that the length is known before. */
export class FileSync extends FullSync {
  #isWriting = true;
  /** The file is the server's own, and stays; else it is only for replicas. */
  #isSave = false;
  #path = "";

  /** Whether another replica that wants the same can still be served by it. */
  get isJoinable(): boolean {
    return this.#isWriting && this.offset !== undefined;
  }

  /** Another replica is given the same snapshot. */
  join(link: ReplicaLink): void {
    this.links.add(link);
    this.deliver(link, () => this.greet(link));
  }

  async run(): Promise<void> {
    const { log } = this.parts;
    try {
      const greet = (link: ReplicaLink) => this.greet(link);
      const save = this.parts.startSave(this.request, () => this.fix(greet));
      this.#isSave = save !== undefined;
      if (save === undefined) await this.#write(greet);
      else {
        this.task = save;
        this.#path = save.path;
        await save.done;
      }
    } catch (error) {
      if (!this.#isSave) {
        log.warning(`Background saving error: ${fileErrorText(error)}`);
      }
      if (this.links.size > 0) {
        log.warning("SYNC failed. BGSAVE child returned an error");
      }
      this.closeAll();
      this.#removeFile();
      return;
    } finally {
      this.#isWriting = false;
    }
    await this.toAll(async (link) => {
      await this.#send(link);
      this.events.onDelivered(link);
    });
    this.#removeFile();
  }

  /** Writes a file that nobody but replicas needs. */
  async #write(greet: (link: ReplicaLink) => Promise<void>): Promise<void> {
    const { log, files } = this.parts;
    this.#path = this.parts.newFileName();
    const file = files.open(this.#path, { mode: "truncate" });
    try {
      const sink = { write: (bytes: Bytes) => file.writeInBackground(bytes) };
      this.task = this.start(sink, greet);
      log.notice(`Background saving started by pid ${this.parts.processId}`);
      await this.task.done;
      log.notice("Background saving terminated with success");
    } finally {
      file.close();
    }
  }

  override giveUp(): void {
    if (!this.#isSave) super.giveUp();
  }

  async #send(link: ReplicaLink): Promise<void> {
    link.state = "send_bulk";
    const file = this.parts.files.openPositioned(this.#path);
    try {
      const { sizeBytes } = file.stat();
      await link.sendAll(encoder.encode(`$${sizeBytes}\r\n`));
      const buffer = new Uint8Array(PIECE_BYTES);
      for (let offset = 0; offset < sizeBytes;) {
        const read = await file.readAtInBackground(buffer, offset);
        if (read === 0) {
          throw new Error("the RDB file was truncated during the transfer");
        }
        await link.sendAll(buffer.subarray(0, read));
        offset += read;
      }
    } finally {
      file.close();
    }
  }

  #removeFile(): void {
    if (this.#isSave || this.#path === "") return;
    // Abandoned files are removed when the server starts.
    this.parts.files.removeInBackground(this.#path).catch(() => {});
  }
}
