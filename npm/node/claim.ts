/**
 * The lock of a directory, and the socket of its owner. Both come before the server is loaded:
 * of many programs that open a directory at once, only one pays for that.
 */

import { existsSync, readdirSync, rmdirSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { FileError, fileErrorText } from "../../src/base/file_error.ts";
import type { OpenFile, Stream } from "../../src/base/interfaces.ts";
import { makeDurableDirectory } from "../../src/base/replace_file.ts";
import { LIBRARY_LOCK } from "../../src/persistence/library_lock.ts";
import { NodeFiles } from "../../src/platform/node/files.ts";
import { failure } from "../../src/sharing/errors.ts";
import type { Secrets } from "../../src/sharing/transport/wire.ts";
import type { Config } from "../aikv.d.ts";
import { setQuietTimer } from "../timer.ts";
import {
  HAS_PIPES,
  listenLocally,
  type LocalListener,
  newLocalPath,
  randomHex,
  removeSocket,
  SWEEP_CHECK_MS,
} from "./local_socket.ts";
import {
  identityOf,
  type OwnerAddress,
  readOwner,
  removeOwner,
  writeOwner,
} from "./owner_file.ts";
import { isPresent } from "./presence.ts";

const SECRET_BYTES = 32;

export class Claim {
  readonly directory: string;
  readonly #lock: OpenFile;
  readonly #identity: string;
  #address: OwnerAddress | undefined = undefined;
  #attached: readonly string[] = [];
  /** The members of earlier owners that are alive, and have not come yet. */
  readonly #awaited = new Set<string>();
  #listening: Promise<LocalListener | undefined> | undefined = undefined;
  #cancelCheck: () => void = () => {};
  #take: (stream: Stream, secrets: Secrets) => void = (stream) =>
    stream.close();
  #note: (line: string) => void = () => {};
  #isReleased = false;

  private constructor(directory: string, lock: OpenFile) {
    this.directory = directory;
    this.#lock = lock;
    this.#identity = identityOf(directory);
  }

  /** Makes and locks a directory; undefined if another has it. */
  static take(directory: string): Claim | undefined {
    const files = new NodeFiles();
    const path = join(directory, LIBRARY_LOCK);
    let lock: OpenFile | undefined;
    let claim: Claim | undefined;
    try {
      makeDurableDirectory(files, directory);
      lock = files.open(path, { mode: "append" });
      // `destroy` may have removed the file since it was opened.
      if (!lock.tryLock() || files.stat(path)?.inode !== lock.stat().inode) {
        return;
      }
      removeSocket(readOwner(directory)?.path ?? "");
      return claim = new Claim(directory, lock);
    } catch (error) {
      if (!(error instanceof FileError)) throw error;
      const text = `AiKv: cannot open ${directory}: ${error.message}`;
      throw failure("AIKV_NOT_STARTED", text);
    } finally {
      if (claim === undefined) lock?.close();
    }
  }

  /** Whether the directory is still the one that was locked. */
  get #isInPlace(): boolean {
    return identityOf(this.directory) === this.#identity &&
      existsSync(join(this.directory, LIBRARY_LOCK));
  }

  get #members(): string[] {
    return [...this.#attached, ...this.#awaited];
  }

  /** Whether another `open()` would take over. */
  get hasHeirs(): boolean {
    return this.#members.length > 0;
  }

  /** Keeps the other members of the last owner on the list, for as long as they live. */
  inherit(own: string): void {
    for (const path of readOwner(this.directory)?.members ?? []) {
      if (path !== own && path !== "") this.#awaited.add(path);
    }
  }

  async #forgetEnded(): Promise<void> {
    for (const path of [...this.#awaited]) {
      if (!await isPresent(path) && this.#awaited.delete(path)) this.announce();
    }
  }

  /** Takes the streams of members, and the lines for the log. To be called before the next event. */
  serve(
    take: (stream: Stream, secrets: Secrets) => void,
    note: (line: string) => void,
  ): void {
    [this.#take, this.#note] = [take, note];
  }

  /** Publishes an address in the turn that has taken the lock, since the next may be seconds away. */
  listen(): void {
    const address = this.#address = {
      path: `${newLocalPath()}.sock`,
      secret: randomHex(SECRET_BYTES),
      proof: randomHex(SECRET_BYTES),
    };
    const giveUp = (error: unknown): undefined => {
      const text = `No other open() can share this database: ${
        fileErrorText(error)
      }`;
      setImmediate(() => this.#note(text));
      this.stopListening();
      this.#address = undefined;
      this.withdraw();
    };
    const check = (): void => {
      const isSwept = !HAS_PIPES && !existsSync(address.path);
      if (isSwept && this.#isInPlace) {
        this.stopListening();
        return this.listen();
      }
      if (readOwner(this.directory)?.path !== address.path) this.announce();
      this.#forgetEnded();
      this.#cancelCheck = setQuietTimer(check, SWEEP_CHECK_MS);
    };
    this.#cancelCheck = setQuietTimer(check, SWEEP_CHECK_MS);
    this.#listening = listenLocally(
      address.path,
      true,
      (stream) => this.#take(stream, address),
    )
      .catch(giveUp);
    try {
      writeOwner(this.directory, address, this.#members);
    } catch (error) {
      giveUp(error);
    }
  }

  /** Tells a newcomer which members would take over. */
  announce(members: readonly string[] = this.#attached): void {
    for (const path of members) this.#awaited.delete(path);
    for (const path of this.#attached) {
      if (path !== "" && !members.includes(path)) isPresent(path);
    }
    this.#attached = members;
    try {
      if (!this.#address || this.#isReleased || !this.#isInPlace) return;
      writeOwner(this.directory, this.#address, this.#members);
    } catch {
      // The disk is full, and the file has the address already.
    }
  }

  /** Removes the file with an address, whoever has left it. */
  withdraw(): void {
    try {
      if (this.#isInPlace) removeOwner(this.directory);
    } catch {
      // The next owner replaces it.
    }
  }

  stopListening(): void {
    this.#cancelCheck();
    this.#listening?.then((listener) => listener?.close());
    this.#listening = undefined;
  }

  release(): void {
    if (this.#isReleased) return;
    this.#isReleased = true;
    this.stopListening();
    // It keeps newcomers from taking over before the members.
    if (!this.hasHeirs) this.withdraw();
    this.#lock.close();
  }
}

/** Deletes the files of a database, and then its directory if that has no others. */
export function destroyDirectory(directory: string, config: Config): void {
  if (!existsSync(join(directory, LIBRARY_LOCK))) return;
  const claim = Claim.take(directory);
  if (claim === undefined) {
    throw failure(
      "AIKV_LOCKED",
      `AiKv: ${directory} is open, and was not deleted`,
    );
  }
  const names = [
    config["lsm-dir"] ?? "lsm",
    config.appenddirname ?? "appendonlydir",
    config.dbfilename ?? "dump.rdb",
  ].map(String);
  const isOwn = (name: string): boolean =>
    name !== LIBRARY_LOCK &&
    /^aikv\.(owner|handover)\b|^temp-.*\.rdb$/.test(name);
  try {
    for (const name of [...names, ...readdirSync(directory).filter(isOwn)]) {
      const path = resolve(directory, name);
      const isAbove = `${directory}/`.startsWith(path.replace(/[\\/]?$/, "/"));
      if (!isAbove) rmSync(path, { recursive: true, force: true });
    }
    rmSync(join(directory, LIBRARY_LOCK));
  } catch (error) {
    const text = `AiKv: cannot delete ${directory}: ${
      (error as Error).message
    }`;
    throw failure("AIKV_FAILED", text);
  } finally {
    claim.release();
  }
  try {
    rmdirSync(directory);
  } catch {
    // It has other files.
  }
}
