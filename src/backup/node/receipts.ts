/**
 * The receipts by which `aikv-backup` recognizes the source of an archive after a restart
 * (docs/internals/formats/backup.md). The server only keeps them, in a file beside its data.
 */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import { FileError, fileErrorText } from "../../base/file_error.ts";
import { replaceFile } from "../../base/replace_file.ts";
import { PERSISTENCE_OPTIONS } from "../../persistence/options.ts";
import type { Server } from "../../server/server.ts";

const ARCHIVES_MAX = 16;
/** Of one archive. Only the latest counts, but a backup that fails leaves one in vain. */
const RECEIPTS_MAX = 64;

/** The name of an archive, and its receipts from the oldest to the latest. */
type Entry = readonly [archive: string, ...receipts: string[]];

/** Names and receipts are words of printable ASCII. */
export class Receipts {
  readonly #server: Pick<Server, "config" | "files" | "log">;
  #entries: readonly Entry[] | undefined = undefined;

  constructor(server: Pick<Server, "config" | "files" | "log">) {
    this.#server = server;
  }

  get #path(): string {
    return `${
      this.#server.config.of(PERSISTENCE_OPTIONS).values.dbfilename
    }.archives`;
  }

  /** The archive that got a receipt last is the last. */
  get entries(): readonly Entry[] {
    return this.#entries ??= this.#read();
  }

  #read(): Entry[] {
    const { files } = this.#server;
    try {
      if (files.stat(this.#path) === null) return [];
      return fromBytes(files.readFile(this.#path)).split("\n")
        .filter((line) => line !== "").map((line) => {
          const [archive, ...receipts] = line.split(" ");
          return [archive, ...receipts];
        });
    } catch (error) {
      this.#warn(error);
      return [];
    }
  }

  /** Returns when the receipt is on disk. If that fails, it lasts as long as the process. */
  add(archive: string, receipt: string): void {
    const own = this.entries.find(([name]) => name === archive);
    const receipts = own?.slice(1) ?? [];
    if (receipts.includes(receipt)) return;
    const entry: Entry = [
      archive,
      ...[...receipts, receipt].slice(-RECEIPTS_MAX),
    ];
    this.#entries = [...this.entries.filter((one) => one !== own), entry]
      .slice(-ARCHIVES_MAX);
    const lines = this.#entries.map((words) => `${words.join(" ")}\n`);
    try {
      replaceFile(this.#server.files, this.#path, toBytes(lines.join("")));
    } catch (error) {
      this.#warn(error);
    }
  }

  #warn(error: unknown): void {
    if (!(error instanceof FileError)) throw error;
    this.#server.log.replication.warning(
      `Cannot use ${this.#path}: ${
        fileErrorText(error)
      }. After a restart, aikv-backup may need --adopt to back up this server.`,
    );
  }
}
