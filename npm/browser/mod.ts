/** The library's entry point in a page or a worker of a browser. */

import type { Database, OpenOptions } from "../aikv.d.ts";
import { OpenDatabase } from "../database/database.ts";
import { type Failure, failure } from "../../src/sharing/errors.ts";
import { readDestroyArguments, readOpenArguments } from "../options.ts";
import { destroyDirectory, linkTo } from "./place.ts";

/** Options that need sockets or threads, with the values that do not. */
const NEEDS_MORE: Readonly<Record<string, readonly unknown[]>> = {
  "port": [0, "0"],
  "tls-port": [0, "0"],
  "console-port": [0, "0"],
  "metrics-port": [0, "0"],
  "rest-port": [0, "0"],
  "unixsocket": [""],
  "replicaof": [],
  "io-threads": [1, "1"],
  "storage-engine": ["memory"],
};

function unsupported(what: string): Failure {
  return failure(
    "AIKV_UNSUPPORTED",
    `AiKv: ${what} is not available in a browser`,
  );
}

function refuseUrl(): never {
  throw unsupported("a URL as the directory");
}

function checkSupport(
  directory: string | undefined,
  { config }: OpenOptions,
): void {
  for (const [name, value] of Object.entries(config ?? {})) {
    if (value === undefined || NEEDS_MORE[name]?.includes(value) !== false) {
      continue;
    }
    throw unsupported(`'${name} ${value}'`);
  }
  if (directory === undefined || "locks" in navigator) return;
  throw failure(
    "AIKV_UNSUPPORTED",
    "AiKv: a browser keeps a directory only for a page on HTTPS or localhost",
  );
}

class BrowserDatabase extends OpenDatabase {
  get ioredis(): never {
    throw unsupported("db.ioredis");
  }

  socket(): Promise<never> {
    return Promise.reject(unsupported("db.socket()"));
  }

  listen(): Promise<never> {
    return Promise.reject(unsupported("db.listen()"));
  }
}

/** See aikv.d.ts. */
export async function open(...args: unknown[]): Promise<Database> {
  const [directory, options] = readOpenArguments(args, refuseUrl);
  checkSupport(directory, options);
  // Its prototype has the methods of the commands.
  return new BrowserDatabase(
    await linkTo(directory, options),
  ) as unknown as Database;
}

/** See aikv.d.ts. */
export async function destroy(...args: unknown[]): Promise<void> {
  const [directory] = readDestroyArguments(args, refuseUrl);
  checkSupport(directory, {});
  await destroyDirectory(directory);
}

export function start(): Promise<never> {
  return Promise.reject(unsupported("start()"));
}
