/** An `aikv-server` in a directory of its own, which is reached through a Unix socket there. */

import { fromBytes, toBytes, toText } from "../../../base/byte_string.ts";
import type { RunningProgram, Stream } from "../../../base/interfaces.ts";
import { RespClient } from "../../../base/resp/client.ts";
import { sleep } from "../../../base/sleep.ts";
import type { Endpoint } from "../../common/address.ts";
import { type Info, Server, ServerError } from "../../common/server.ts";
import { RDB_FILE, type SnapshotHeader } from "../archive/objects.ts";
import { Refusal } from "../errors.ts";
import { type BackupParts, checkInterrupt } from "../parts.ts";
import { barText } from "../words.ts";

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

/** It only names the server in messages. */
const ENDPOINT: Endpoint = {
  host: "private",
  port: 1,
  isTls: false,
  user: "",
  password: "",
};

/** The configuration of a private server. */
export interface PrivateSettings
  extends Pick<SnapshotHeader, "engine" | "databases"> {
  /** Further lines of its configuration file. */
  readonly lines: readonly string[];
}

/** It starts with the data that is in the directory. Methods reject with `Refusal`. */
export class PrivateServer {
  readonly server: Server;
  readonly #parts: BackupParts;
  readonly #directory: string;
  readonly #subject: string;
  readonly #program: RunningProgram;
  #endText: string | undefined = undefined;

  /** @param subject the data in messages, such as `shard 3fa9c1d2` */
  constructor(
    parts: BackupParts,
    directory: string,
    subject: string,
    settings: PrivateSettings,
  ) {
    const { platform } = parts;
    const { engine, databases } = settings;
    this.#parts = parts;
    this.#directory = directory;
    this.#subject = subject;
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
      ...settings.lines,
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
    this.server = new Server(ENDPOINT, this.connect);
  }

  /** Opens a connection. Rejects with `ConnectError`. */
  readonly open = (): Promise<Stream> =>
    this.#parts.platform.network.connect(
      { kind: "unix", path: `${this.#directory}/${SOCKET_FILE}` },
      CONNECT_MS_MAX,
    );

  /** The same, as a client. */
  readonly connect = async (): Promise<RespClient> =>
    new RespClient(await this.open(), SILENCE_MS_MAX, REPLY_BYTES_MAX);

  /** The warnings in the server's log. */
  warnings(): string[] {
    const { files } = this.#parts.platform;
    const path = `${this.#directory}/${LOG_FILE}`;
    if (files.stat(path) === null) return [];
    return toText(fromBytes(files.readFile(path))).split("\n")
      .filter((line) => WARNING.test(line)).map((line) =>
        line.replace(WARNING, "")
      );
  }

  /** A refusal with the last of them. */
  failure(): Refusal {
    const lines = [...this.warnings().slice(-LOG_LINES_SHOWN), this.#endText]
      .filter(Boolean);
    return new Refusal(
      [`The data of ${this.#subject} cannot be loaded:`, ...lines].join("\n  "),
    );
  }

  /** Throws if the server has exited, or the user has interrupted the program. */
  check(): void {
    checkInterrupt(this.#parts);
    if (this.#endText !== undefined) throw this.failure();
  }

  /** Polls INFO until `progress` returns 1. */
  async poll(
    label: string,
    progress: (info: Info) => number,
  ): Promise<void> {
    for (;; await sleep(POLL_MS)) {
      this.check();
      try {
        const info = await this.server.info("default", "search");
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

  /** Resolves when the process has ended. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.server.call("SHUTDOWN", "NOSAVE", "NOW", "FORCE").catch(
      () => {},
    );
    this.server.close();
    this.#program.signal("SIGTERM");
    await this.#program.end;
  }
}
