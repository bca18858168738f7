/** `open()` on Node.js, Deno and Bun. */

import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { failure } from "../../src/sharing/errors.ts";
import type { Address, Config, Database } from "../aikv.d.ts";
import { OpenDatabase } from "../database/database.ts";
import type { Link } from "../database/link.ts";
import { freePort } from "../free_port.ts";
import {
  checkConfig,
  readDestroyArguments,
  readOpenArguments,
} from "../options.ts";
import { addressOf, settingsOf } from "../settings.ts";
import { destroyDirectory } from "./claim.ts";
import { connectorOf } from "./connector.ts";
import { linkTo } from "./place.ts";
import { PrivateSocket } from "./private_socket.ts";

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

  async listen(given: Config = {}): Promise<Address> {
    checkConfig(given);
    const config = { ...given };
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

/** See aikv.d.ts. */
export async function open(...args: unknown[]): Promise<Database> {
  const [path, options] = readOpenArguments(args, fileURLToPath);
  const link = linkTo(path && resolve(path), options);
  await link.open();
  // Its prototype has the methods of the commands.
  return new NodeDatabase(link) as unknown as Database;
}

/** See aikv.d.ts. */
export function destroy(...args: unknown[]): Promise<void> {
  return new Promise((done) => {
    const [path, config] = readDestroyArguments(args, fileURLToPath);
    done(destroyDirectory(resolve(path), config));
  });
}
