/** Becomes the owner of a directory, or of data in memory. */

import { lstatSync, rmSync } from "node:fs";
import process from "node:process";
import { FileError, fileErrorText } from "../../src/base/file_error.ts";
import type { Files } from "../../src/base/interfaces.ts";
import type { Platform } from "../../src/base/platform.ts";
import { makeDurableDirectory } from "../../src/base/replace_file.ts";
import { LIBRARY_LOCK } from "../../src/persistence/library_directory.ts";
import { SystemClock } from "../../src/platform/clock.ts";
import { NodeFiles } from "../../src/platform/node/files.ts";
import type { Config, OpenOptions } from "../aikv.d.ts";
import type { ConnectionState, Session } from "../database/session.ts";
import { failure } from "../errors.ts";
import { Guest } from "../owner/guest.ts";
import { startOwner } from "../owner/open.ts";
import { DURABLE } from "../settings.ts";
import { Door } from "../sharing/door.ts";
import { optionsText } from "../sharing/join.ts";
import { listenLocally, newLocalPath, randomHex } from "./local_socket.ts";
import { readOwner, removeOwner, writeOwner } from "./owner_file.ts";
import { ScratchFiles } from "./scratch_files.ts";

const SECRET_BYTES = 32;
/** A process that was about to exit, and is still there after so long, admits others again. */
const EXIT_MS = 50;

export interface OwnRequest {
  /** An absolute path; undefined for data in memory. */
  readonly directory: string | undefined;
  readonly options: OpenOptions;
  readonly state: ConnectionState;
  /** The application's `Date.now`, which a test may replace. */
  readonly unixMs: () => number;
}

/** Makes and locks a directory. Returns the options that its data need; undefined if it is locked. */
function lock(files: Files, path: string, config: Config): Config | undefined {
  try {
    makeDurableDirectory(files, path);
    files.changeDirectory(path);
    if (!files.open(LIBRARY_LOCK, { mode: "append" }).tryLock()) return;
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    const text = `AiKv: cannot open ${path}: ${error.message}`;
    throw failure("AIKV_NOT_STARTED", text);
  }
  const isLsm = files.stat(`${config["lsm-dir"] ?? "lsm"}/CURRENT`) !== null;
  return isLsm ? { ...DURABLE, "storage-engine": "lsm" } : DURABLE;
}

/** Removes the socket and the file that an owner has left. */
function removeTraces(directory: string): void {
  const path = readOwner(directory)?.path ?? "";
  const isOurs = /\/aikv-[\da-f]{16}\.sock$/.test(path);
  try {
    if (isOurs && lstatSync(path).isSocket()) rmSync(path);
  } catch {
    // It is gone, or another user's.
  }
  removeOwner(directory);
}

/** Lets others reach a door for as long as it is not closed. */
async function share(door: Door, directory: string): Promise<void> {
  const address = {
    path: `${newLocalPath()}.sock`,
    secret: randomHex(SECRET_BYTES),
    proof: randomHex(SECRET_BYTES),
  };
  // In the turn that has taken the lock, since the next may be seconds away.
  writeOwner(directory, address);
  const listener = await listenLocally(
    address.path,
    true,
    (stream) => door.admit(stream, address),
  ).catch((error) => {
    removeOwner(directory);
    throw error;
  });
  door.onClose = () => {
    listener.close();
    try {
      // The directory may be a new one by now.
      if (readOwner(directory)?.path === address.path) removeOwner(directory);
    } catch {
      // The next owner replaces it.
    }
  };
  // A process that ends by itself leaves no call of the others in doubt.
  const handOver = async (): Promise<void> => {
    const house = await door.dismiss();
    const timer = setTimeout(() => house && door.open(house), EXIT_MS);
    (timer as unknown as { unref(): void }).unref();
  };
  door.onVisited = (isVisited) =>
    void process[isVisited ? "on" : "off"]("beforeExit", handOver);
}

/** Undefined if another has the directory. */
export function ownDatabase(
  host: Platform,
  { directory, options, state, unixMs }: OwnRequest,
): Promise<Session | undefined> {
  const { config = {}, exclusive } = options;
  const scratch = directory === undefined ? new ScratchFiles() : undefined;
  const guest = new Guest(
    { ...host, clock: new SystemClock(undefined, unixMs) },
    scratch ?? new NodeFiles(),
    options,
  );
  guest.released.then(() => scratch?.discard());
  const door = new Door(optionsText(config));
  const claim = async (): Promise<Config | undefined> => {
    if (directory === undefined) return {};
    const needed = lock(guest.platform.files, directory, config);
    if (needed === undefined) return undefined;
    try {
      removeTraces(directory);
      if (!exclusive) await share(door, directory);
    } catch (error) {
      guest.note(
        `No other open() can share this database: ${fileErrorText(error)}`,
      );
    }
    return needed;
  };
  return startOwner(guest, door, claim, config, state);
}
