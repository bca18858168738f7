/**
 * A private `aikv-server` in a directory of its own, which turns a snapshot and a log into
 * one RDB file. It is reached through a Unix socket in that directory.
 */

import { fromBytes, toBytes, toText } from "../../../base/byte_string.ts";
import type { RunningProgram } from "../../../base/interfaces.ts";
import { RespClient } from "../../../base/resp_client.ts";
import { sleep } from "../../../base/sleep.ts";
import {
  type Definition,
  definitionsOf,
  type Info,
  Server,
  ServerError,
} from "../../follow/mod.ts";
import { RDB_FILE, type SnapshotHeader } from "../archive/objects.ts";
import { Refusal } from "../errors.ts";
import { type BackupParts, checkInterrupt } from "../parts.ts";
import { barText } from "../words.ts";
import { LogFeed, LOOPBACK } from "./log_feed.ts";

export const SOCKET_FILE = "socket";
export const LSM_FOLDER = "lsm";
const CONFIG_FILE = "staging.conf";
const LOG_FILE = "staging.log";
const POLL_MS = 25;
const CONNECT_MS_MAX = 5000;
/** One command of the log can take this long, as it did on the original. */
const SILENCE_MS_MAX = 600_000;
const REPLY_BYTES_MAX = 1024 * 1024 * 1024;
const LSM_MEMORY = "1gb";
const LOG_LINES_SHOWN = 3;
const WARNING = /^\S+ \d+ \w+ \d+ \S+ # /;

/** The outcome of staging. */
export interface Staged {
  /** The payload of `FUNCTION DUMP`. */
  readonly functions: Uint8Array;
  /** The commands that create its search indexes and dictionaries. */
  readonly definitions: readonly Definition[];
  /** The highest database with keys. */
  readonly lastDatabase: number;
}

/** The data must be in the directory before this starts. Methods reject with `Refusal`. */
export class StagingServer {
  readonly #parts: BackupParts;
  readonly #directory: string;
  readonly #subject: string;
  readonly #feed: LogFeed;
  readonly #program: RunningProgram;
  readonly #server: Server;
  #endText: string | undefined = undefined;

  /** @param subject the data in messages, such as `shard 3fa9c1d2` */
  constructor(
    parts: BackupParts,
    directory: string,
    subject: string,
    { engine, databases }: Pick<SnapshotHeader, "engine" | "databases">,
  ) {
    const { platform } = parts;
    this.#parts = parts;
    this.#directory = directory;
    this.#subject = subject;
    const feed = this.#feed = new LogFeed(platform);
    const lines = [
      ...["port 0", "console-port 0", `unixsocket ${SOCKET_FILE}`],
      ...[`logfile ${LOG_FILE}`, 'save ""', "appendfsync no"],
      ...[`dbfilename ${RDB_FILE}`, `databases ${databases}`],
      ...engine === "lsm"
        ? [
          "storage-engine lsm",
          `lsm-dir ${LSM_FOLDER}`,
          `maxmemory ${LSM_MEMORY}`,
        ]
        : [],
      ...[`replicaof ${LOOPBACK} ${feed.port}`, `masterauth ${feed.password}`],
      "repl-timeout 1000000",
    ];
    const file = platform.files.open(`${directory}/${CONFIG_FILE}`, {
      mode: "create-new",
    });
    file.write(toBytes(`${lines.join("\n")}\n`));
    file.close();
    this.#program = platform.programs.start(
      platform.programPath("aikv-server"),
      { args: [CONFIG_FILE], directory, hasOutput: false },
    );
    this.#program.end.then(({ errorText, signal }) =>
      this.#endText = errorText.trim() || (signal ?? "")
    );
    const path = `${directory}/${SOCKET_FILE}`;
    const endpoint = {
      host: "",
      port: 0,
      isTls: false,
      user: "",
      password: "",
    };
    this.#server = new Server(endpoint, async () =>
      new RespClient(
        await platform.network.connect({ kind: "unix", path }, CONNECT_MS_MAX),
        SILENCE_MS_MAX,
        REPLY_BYTES_MAX,
      ));
  }

  /** A refusal with the last warnings of the server's log. */
  #failure(): Refusal {
    const { files } = this.#parts.platform;
    const path = `${this.#directory}/${LOG_FILE}`;
    const log = files.stat(path) === null
      ? ""
      : fromBytes(files.readFile(path));
    const warnings = toText(log).split("\n").filter((line) =>
      WARNING.test(line)
    )
      .map((line) => line.replace(WARNING, "")).slice(-LOG_LINES_SHOWN);
    const lines = [...warnings, this.#endText ?? ""].filter(Boolean);
    return new Refusal(
      [`The data of ${this.#subject} cannot be loaded:`, ...lines].join("\n  "),
    );
  }

  #check(): void {
    checkInterrupt(this.#parts);
    if (this.#endText !== undefined || this.#feed.isLost) throw this.#failure();
  }

  /** Polls INFO until `progress` returns 1. */
  async #await(
    label: string,
    progress: (info: Info) => number,
  ): Promise<void> {
    for (;; await sleep(POLL_MS)) {
      this.#check();
      try {
        const info = await this.#server.info();
        const fraction = progress(info);
        if (fraction === 1) return;
        const text = `${label} ${this.#subject}`;
        this.#parts.screen.status(text, `${text}: ${barText(fraction)}`);
      } catch (error) {
        // It is starting, or has ended, which the next check finds.
        if (!(error instanceof ServerError && error.isAbsence)) throw error;
      }
    }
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
    const server = this.#server;
    await this.#await(
      "Replaying the log of",
      (info) =>
        info.number("slave_repl_offset") === this.#feed.offset ? 1 : 0.99,
    );
    const saves = (await server.info()).number("rdb_saves");
    await server.call("BGSAVE", "SCHEDULE");
    await this.#await("Exporting", (info) => {
      if (info.get("rdb_last_bgsave_status") === "err") throw this.#failure();
      const isDone = info.number("rdb_saves") > saves &&
        info.number("rdb_bgsave_in_progress") === 0;
      const share = info.number("current_save_keys_processed") /
        Math.max(1, info.number("current_save_keys_total"));
      return isDone ? 1 : Math.min(0.99, share);
    });
    const info = await server.info();
    const databases = info.lines(/^db(\d+):/gm).map(([, db]) => Number(db));
    return {
      functions: await server.call("FUNCTION", "DUMP") as Uint8Array,
      definitions: await definitionsOf(server) ?? [],
      lastDatabase: Math.max(0, ...databases),
    };
  }

  /** Resolves when the process has ended. */
  async stop(): Promise<void> {
    await this.#server.call("SHUTDOWN", "NOSAVE", "NOW", "FORCE").catch(
      () => {},
    );
    this.#server.close();
    this.#program.signal("SIGTERM");
    await this.#program.end;
    await this.#feed.close();
  }
}
