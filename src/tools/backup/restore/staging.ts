/**
 * Prepares the data to restore as RDB files in a working directory, one shard at a time.
 * All damage shows here, before the target is touched.
 */

import { FileError } from "../../../base/file_error.ts";
import { SLOTS } from "../../../base/key_slot.ts";
import { randomId } from "../../../base/random_id.ts";
import { LEDGER_FILE } from "../../../persistence/mod.ts";
import { removeTree } from "../../common/remove_tree.ts";
import { quoted } from "../../common/words.ts";
import type { Archive } from "../archive/archive.ts";
import { RDB_FILE, type SnapshotHeader } from "../archive/objects.ts";
import { OWNED, SECONDARY, type Source } from "../archive/plan.ts";
import { decodeName, isMangled, MANGLED } from "../archive/stored_names.ts";
import { Damage } from "../errors.ts";
import { type BackupParts, checkInterrupt } from "../parts.ts";
import { progressText, shardText, timeText } from "../words.ts";
import { definitionsAt, replay, segmentsOf } from "./replay.ts";
import {
  LSM_FOLDER,
  PrivateServer,
  type PrivateSettings,
  SOCKET_FILE,
} from "./private_server.ts";
import { type Staged, StagingServer } from "./staging_server.ts";
import { UsageError } from "../../../base/tool_options.ts";

/** The shortest limit of a Unix socket's path among the systems. */
const SOCKET_PATH_BYTES_MAX = 103;
const COPY_BYTES = 1024 * 1024;
/** An RDB file does not tell how many databases its server had. */
const RDB_DATABASES = 1024;

/** An RDB file to load into the target. */
export interface Part extends Staged {
  readonly path: string;
  /** By slot, whether its keys are taken: `SKIP`, `OWNED` or `SECONDARY`. */
  readonly roles: Uint8Array;
}

/** The working directory of a restore. Methods reject with `FileError` too. */
export class Staging {
  readonly #parts: BackupParts;
  readonly #root: string;
  /** The directory of the staging server. */
  readonly #directory: string;
  readonly #usesLsm: boolean;
  readonly #lines: readonly string[];
  #count = 0;

  /**
   * @param usesLsm stages RDB data with the LSM engine, which needs less memory
   * @param lines further configuration of the staging servers
   */
  constructor(
    parts: BackupParts,
    parent: string,
    usesLsm: boolean,
    lines: readonly string[],
  ) {
    this.#lines = lines;
    const { files, random, lacksUnixSockets } = parts.platform;
    if (lacksUnixSockets) {
      throw new UsageError(
        "a restore needs Unix sockets, which this system lacks. Run it on another",
      );
    }
    this.#parts = parts;
    this.#usesLsm = usesLsm;
    this.#root = `${parent}/aikv-restore-${randomId(random).slice(0, 8)}`;
    this.#directory = `${this.#root}/server`;
    const socket = new TextEncoder().encode(
      `${this.#directory}/${SOCKET_FILE}`,
    );
    if (socket.length > SOCKET_PATH_BYTES_MAX) {
      throw new UsageError(`${parent} is too long a path for --work-dir`);
    }
    files.makeOwnDirectory(this.#root);
  }

  /** Deletes the working directory. */
  close(): void {
    removeTree(this.#parts.platform.files, this.#root);
  }

  #emptyDirectory(): void {
    const { files } = this.#parts.platform;
    removeTree(files, this.#directory);
    files.makeDirectory(this.#directory);
  }

  /** Starts an empty server in the working directory, after all data is staged. */
  startEmpty(subject: string, settings: PrivateSettings): PrivateServer {
    this.#emptyDirectory();
    return new PrivateServer(this.#parts, this.#directory, subject, settings);
  }

  /** Stages a shard. If its snapshot is damaged, an earlier one and a longer log serve. */
  async addSource(
    archive: Archive,
    planned: Source,
    pointMs: number,
  ): Promise<Part> {
    const subject = shardText(planned.track.shard);
    const snapshots = planned.track.snapshots
      .filter(({ timeMs }) => timeMs <= planned.snapshot.timeMs);
    let source = planned;
    let header: SnapshotHeader | undefined;
    while (header === undefined) {
      source = { ...planned, snapshot: snapshots.pop()! };
      header = await this.#download(archive, source, subject).catch((error) => {
        if (!(error instanceof Damage) || snapshots.length === 0) throw error;
        this.#parts.screen.line(`${error.message} Using an earlier snapshot.`);
        return undefined;
      });
    }
    const takenAt = timeText(source.snapshot.timeMs);
    this.#parts.screen.line(
      `Using the snapshot of ${header.source} from ${takenAt}.`,
    );
    const totalBytes = segmentsOf(source)
      .reduce((sum, { start, end }) => sum + end.offset - start.offset, 0);
    const changed = await definitionsAt(archive, source, pointMs);
    const part = await this.#stage(
      subject,
      header,
      source.roles,
      async (server) => {
        const label = `Replaying the log of ${subject}`;
        let doneBytes = 0;
        for await (const bytes of replay(archive, source)) {
          await server.apply(bytes);
          doneBytes += bytes.length;
          const text = progressText(label, doneBytes, totalBytes);
          this.#parts.screen.status(label, text);
        }
        for (const redo of source.redo ?? []) await server.apply(redo);
      },
    );
    if (changed === undefined) return part;
    const mangled = changed.filter((words) => words.some(isMangled));
    return {
      ...part,
      definitions: changed.filter((words) => !mangled.includes(words)).map((
        words,
      ) => words.map(decodeName)),
      omissions: [
        ...part.omissions,
        ...mangled.map(([command, name]) =>
          `${command} ${quoted(decodeName(name))}: ${MANGLED}.`
        ),
      ],
    };
  }

  async #download(
    archive: Archive,
    { snapshot }: Source,
    subject: string,
  ): Promise<SnapshotHeader> {
    const { screen, platform: { files } } = this.#parts;
    this.#emptyDirectory();
    const header = await archive.readSnapshot(snapshot);
    const folder = header.engine === "lsm"
      ? `${this.#directory}/${LSM_FOLDER}`
      : this.#directory;
    files.makeDirectory(folder);
    const label = `Downloading the snapshot of ${subject}`;
    const totalBytes = header.files.reduce(
      (sum, one) => sum + one.sizeBytes,
      0,
    );
    let doneBytes = 0;
    // The store has the same records as the ledger.
    const wanted = header.files.filter(({ name }) => name !== LEDGER_FILE);
    const contents = archive.readChunks(wanted.flatMap(({ chunks }) => chunks));
    for (const { name, chunks } of wanted) {
      const file = files.open(`${folder}/${name}`, { mode: "create-new" });
      try {
        for (let left = chunks.length; left > 0; left--) {
          checkInterrupt(this.#parts);
          const bytes = (await contents.next()).value!;
          file.write(bytes);
          doneBytes += bytes.length;
          screen.status(label, progressText(label, doneBytes, totalBytes));
        }
      } finally {
        file.close();
      }
    }
    return header;
  }

  /** Stages a plain RDB file, which validates all of it. */
  async addFile(path: string): Promise<Part> {
    const { files } = this.#parts.platform;
    this.#emptyDirectory();
    const from = files.openPositioned(path);
    const to = files.open(`${this.#directory}/${RDB_FILE}`, {
      mode: "create-new",
    });
    try {
      if (!from.stat().isFile) throw new FileError("EISDIR", path);
      const buffer = new Uint8Array(COPY_BYTES);
      for (let offset = 0, count = 1; count > 0; offset += count) {
        checkInterrupt(this.#parts);
        count = await from.readAtInBackground(buffer, offset);
        to.write(buffer.subarray(0, count));
      }
    } finally {
      from.close();
      to.close();
    }
    const kind = { engine: "memory", databases: RDB_DATABASES } as const;
    // A key in several files comes from the first, and the summary counts the others.
    const roles = new Uint8Array(SLOTS).fill(
      this.#count === 0 ? OWNED : SECONDARY,
    );
    return await this.#stage(path, kind, roles, () => Promise.resolve());
  }

  async #stage(
    subject: string,
    { engine, databases }: Pick<SnapshotHeader, "engine" | "databases">,
    roles: Uint8Array,
    applyLog: (server: StagingServer) => Promise<void>,
  ): Promise<Part> {
    const { files } = this.#parts.platform;
    const server = new StagingServer(this.#parts, this.#directory, subject, {
      engine: this.#usesLsm ? "lsm" : engine,
      databases,
      lines: this.#lines,
    });
    try {
      await server.load();
      await applyLog(server);
      const staged = await server.save();
      const path = `${this.#root}/${++this.#count}.rdb`;
      files.rename(`${this.#directory}/${RDB_FILE}`, path);
      return { ...staged, path, roles };
    } finally {
      await server.stop();
      removeTree(files, this.#directory);
    }
  }
}
