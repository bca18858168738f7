/** A private server that turns a snapshot and a log into one RDB file. */

import type { Info } from "../../common/server.ts";
import {
  type Definition,
  definitionsOf,
} from "../../common/cluster/definitions.ts";
import type { BackupParts } from "../parts.ts";
import { type Inventory, takeInventory } from "./inventory.ts";
import { LogFeed, LOOPBACK } from "./log_feed.ts";
import { PrivateServer, type PrivateSettings } from "./private_server.ts";

/** The warnings of a server about the parts of an RDB file that it does not load. */
const OMISSION = /is loaded without|search (index )?definition/;

/** The outcome of staging. */
export interface Staged {
  /** The payload of `FUNCTION DUMP`. */
  readonly functions: Uint8Array;
  /** The commands that create its search indexes and dictionaries. */
  readonly definitions: readonly Definition[];
  readonly inventory: Inventory;
  /** The live data in SSTables; 0 with the memory engine. */
  readonly diskBytes: number;
  /** The parts of the snapshot that AiKv has no place for. */
  readonly omissions: readonly string[];
}

/** The data must be in the directory before this starts. Methods reject with `Refusal`. */
export class StagingServer {
  readonly #parts: BackupParts;
  readonly #feed: LogFeed;
  readonly #process: PrivateServer;

  /** @param subject the data in messages, such as `shard 3fa9c1d2` */
  constructor(
    parts: BackupParts,
    directory: string,
    subject: string,
    settings: PrivateSettings,
  ) {
    this.#parts = parts;
    const { port, password } = this.#feed = new LogFeed(parts.platform);
    const lines = [
      ...settings.lines,
      ...[`replicaof ${LOOPBACK} ${port}`, `masterauth ${password}`],
      "repl-timeout 1000000",
      // An archive cannot be asked for a full resync.
      "json-keep-emptied yes",
      // The restore names what is skipped, and exits as incomplete.
      "rdb-skip-unsupported-module-data yes",
    ];
    this.#process = new PrivateServer(parts, directory, subject, {
      ...settings,
      lines,
    });
  }

  #check(): void {
    this.#process.check();
    if (this.#feed.isLost) throw this.#process.failure();
  }

  #await(label: string, progress: (info: Info) => number): Promise<void> {
    return this.#process.poll(label, (info) => {
      this.#check();
      return progress(info);
    });
  }

  /** Resolves when the snapshot is loaded. */
  load(): Promise<void> {
    return this.#await(
      "Loading",
      (info) =>
        this.#feed.offset === undefined
          ? Math.min(0.99, info.number("loading_loaded_perc") / 100)
          : 1,
    );
  }

  /** Sends a part of the log. */
  async apply(bytes: Uint8Array): Promise<void> {
    await this.#feed.send(bytes);
    this.#check();
  }

  /** Waits until the log is applied, and then writes the RDB file. */
  async save(): Promise<Staged> {
    const { server } = this.#process;
    await this.#await(
      "Replaying the log of",
      (info) =>
        info.number("slave_repl_offset") === this.#feed.offset ? 1 : 0.99,
    );
    const inventory = await takeInventory(this.#parts, this.#process);
    const saves = (await server.info()).number("rdb_saves");
    await server.call("BGSAVE", "SCHEDULE");
    await this.#await("Exporting", (info) => {
      if (info.get("rdb_last_bgsave_status") === "err") {
        throw this.#process.failure();
      }
      const isDone = info.number("rdb_saves") > saves &&
        info.number("rdb_bgsave_in_progress") === 0;
      const share = info.number("current_save_keys_processed") /
        Math.max(1, info.number("current_save_keys_total"));
      return isDone ? 1 : Math.min(0.99, share);
    });
    const info = await server.info();
    return {
      diskBytes: info.number("lsm_live_bytes") || info.number("lsm_file_bytes"),
      functions: await server.call("FUNCTION", "DUMP") as Uint8Array,
      definitions: await definitionsOf(server) ?? [],
      inventory,
      omissions: this.#process.warnings().filter((line) => OMISSION.test(line)),
    };
  }

  /** Resolves when the process has ended. */
  async stop(): Promise<void> {
    await this.#process[Symbol.asyncDispose]();
    await this.#feed.close();
  }
}
