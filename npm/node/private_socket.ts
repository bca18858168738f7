/** The socket of `db.socket()`. It and its clients stay when the database gets another owner. */

import { existsSync, lstatSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Stream } from "../../src/base/interfaces.ts";
import { failure } from "../../src/sharing/errors.ts";
import { Relay } from "../../src/sharing/relay.ts";
import type { Link } from "../database/link.ts";
import {
  HAS_PIPES,
  keepListening,
  type LocalListener,
  newLocalPath,
} from "./local_socket.ts";

const PRIVATE = 0o700;

export class PrivateSocket {
  readonly #link: Link;
  /** Its path, and the user that it belongs to. */
  #folder: { readonly path: string; readonly uid: number } | undefined =
    undefined;
  #listening: Promise<LocalListener> | undefined = undefined;
  #path = "";

  constructor(link: Link) {
    this.#link = link;
  }

  async open(): Promise<string> {
    try {
      await (this.#listening ??= this.#begin());
    } catch (error) {
      const { message } = error as Error;
      const text = `AiKv: cannot listen on ${this.#path}: ${message}`;
      throw failure("AIKV_FAILED", text);
    }
    return this.#path;
  }

  #begin(): Promise<LocalListener> {
    const path = this.#path = newLocalPath();
    if (!HAS_PIPES) {
      mkdirSync(path, { mode: PRIVATE });
      this.#folder = { path, uid: lstatSync(path).uid };
      this.#path = join(path, "socket");
    }
    return keepListening(
      this.#path,
      false,
      (stream) => this.#take(stream).catch(() => stream.close()),
      () => this.#restoreFolder(),
    );
  }

  /** It may have been swept away with the socket. */
  #restoreFolder(): void {
    const { path, uid } = this.#folder!;
    if (!existsSync(path)) mkdirSync(path, { mode: PRIVATE });
    const found = lstatSync(path);
    const isPrivate = found.isDirectory() && found.uid === uid &&
      (found.mode & 0o777) === PRIVATE;
    if (!isPrivate) throw new Error("its directory is another user's");
  }

  async #take(stream: Stream): Promise<void> {
    const port = await this.#link.port();
    if (port.accept !== undefined) port.accept(stream);
    else new Relay(this.#link.member, stream);
  }

  async close(): Promise<void> {
    (await this.#listening?.catch(() => undefined))?.close();
    if (this.#folder === undefined) return;
    rmSync(this.#folder.path, { recursive: true, force: true });
  }
}
