/** `open()` on Node.js, Deno and Bun. */

import { mkdirSync, rmSync } from "node:fs";
import type { Server } from "node:net";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { Stream } from "../../src/base/interfaces.ts";
import { writeAll } from "../../src/base/write_all.ts";
import type { Address, Config, Database } from "../aikv.d.ts";
import { OpenDatabase } from "../database/database.ts";
import { Link } from "../database/link.ts";
import { failure, failureOf, wordsOf } from "../errors.ts";
import { freePort } from "../free_port.ts";
import { checkConfig, readOpenArguments } from "../options.ts";
import { own } from "../program.ts";
import { addressOf, settingsOf } from "../settings.ts";
import { joinAt, type Place } from "../sharing/join.ts";
import { connectorOf } from "./connector.ts";
import {
  connectLocally,
  HAS_PIPES,
  listenLocally,
  newLocalPath,
} from "./local_socket.ts";
import { readOwner } from "./owner_file.ts";

const COPY_BYTES = 64 * 1024;

/** Copies until either stream ends, and then closes both. */
async function copy(from: Stream, to: Stream): Promise<void> {
  const bytes = new Uint8Array(COPY_BYTES);
  try {
    for (let count; (count = await from.read(bytes)) > 0;) {
      await writeAll(to, bytes.subarray(0, count));
    }
  } catch {
    // The client sees the end of its connection.
  }
  from.close();
  to.close();
}

/** The socket of `db.socket()`. It stays the same when the database gets another owner. */
class PrivateSocket {
  readonly #link: Link;
  #folder: string | undefined = undefined;
  #listening: Promise<Server> | undefined = undefined;
  #path = "";

  constructor(link: Link) {
    this.#link = link;
  }

  async open(): Promise<string> {
    try {
      await (this.#listening ??= this.#listen());
    } catch (error) {
      const text = `cannot listen on ${this.#path}: ${
        (error as Error).message
      }`;
      throw failure("AIKV_FAILED", `AiKv: ${text}`);
    }
    return this.#path;
  }

  #listen(): Promise<Server> {
    this.#path = newLocalPath();
    if (!HAS_PIPES) {
      mkdirSync(this.#path, { mode: 0o700 });
      this.#folder = this.#path;
      this.#path = join(this.#folder, "socket");
    }
    return listenLocally(
      this.#path,
      false,
      (stream) => this.#take(stream).catch(() => stream.close()),
    );
  }

  async #take(stream: Stream): Promise<void> {
    const session = await this.#link.session();
    if (session.accept !== undefined) return session.accept(stream);
    const { stream: owners } = await session.openClient();
    await Promise.all([copy(stream, owners), copy(owners, stream)]);
  }

  async close(): Promise<void> {
    (await this.#listening?.catch(() => undefined))?.close();
    if (this.#folder === undefined) return;
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

class NodeDatabase extends OpenDatabase {
  readonly ioredis: Database["ioredis"];
  readonly #socket: PrivateSocket;

  constructor(link: Link) {
    const socket = new PrivateSocket(link);
    super(link, () => socket.close());
    this.#socket = socket;
    this.ioredis = { Connector: connectorOf(link) };
  }

  async socket(): Promise<{ path: string; tls: false }> {
    this.checkOpen();
    return { path: await this.#socket.open(), tls: false };
  }

  async #option(name: string): Promise<string> {
    return (await this.call<string[]>("CONFIG", "GET", name))[1];
  }

  async listen(config: Config = {}): Promise<Address> {
    checkConfig(config);
    const port = Number(config.port ?? await this.#option("port")) ||
      await freePort();
    const settings = settingsOf({ ...config, port })
      .flatMap(([name, words]) => [name, words.join(" ")]);
    try {
      await this.call("CONFIG", "SET", ...settings);
    } catch (error) {
      const [log] = await this.send("log", []) as string[];
      const { message } = error as Error;
      throw failure("AIKV_FAILED", `AiKv cannot listen: ${message}${log}`);
    }
    const [bind] = (await this.#option("bind")).split(" ");
    return addressOf(
      port,
      await this.#option("requirepass"),
      bind || undefined,
    );
  }
}

function placeOf(directory: string | undefined): Place {
  return {
    name: String(directory),
    seek() {
      const address = directory ? readOwner(directory) : undefined;
      return Promise.resolve(
        address && { ...address, connect: () => connectLocally(address.path) },
      );
    },
    own: (options, state) =>
      own({ directory, options, state, unixMs: () => Date.now() }),
  };
}

/** See aikv.d.ts. */
export async function open(...args: unknown[]): Promise<Database> {
  const [path, options] = readOpenArguments(args, fileURLToPath);
  const link = new Link(
    joinAt(placeOf(path && resolve(path)), options),
  );
  await link.join().catch((error) => {
    throw failureOf(wordsOf(error));
  });
  // Its prototype has the methods of the commands.
  return new NodeDatabase(link) as unknown as Database;
}
