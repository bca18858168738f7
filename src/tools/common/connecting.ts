/** Opens connections to servers, over TCP or TLS. */

import { ConnectError } from "../../base/connect_error.ts";
import { fileErrorText } from "../../base/file_error.ts";
import type { ConnectTarget, Files, Stream } from "../../base/interfaces.ts";
import {
  RespClient,
  RespConnectionError,
  RespError,
} from "../../base/resp/client.ts";
import { UsageError } from "../../base/tool_options.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { pathMistake } from "../../base/typed_path.ts";
import type { Endpoint, TlsPaths } from "./address.ts";
import { type Connect, retryDropped } from "./server.ts";
import { readTextFile } from "../../base/text_file.ts";

const CONNECT_MS_MAX = 5000;
/** A server may be busy for this long, as with a slow command. */
const SILENCE_MS_MAX = 10_000;
const REPLY_BYTES_MAX = 256 * 1024 * 1024;

/** The text of a file; empty without a path. Throws {@linkcode UsageError}. */
function readPem(files: Files, path: string | undefined): string {
  if (path === undefined) return "";
  try {
    return readTextFile(files, path);
  } catch (error) {
    const mistake = pathMistake(path);
    const hint = mistake ? `. The path ${mistake.reason}.` : "";
    throw new UsageError(
      `${path} cannot be read: ${fileErrorText(error)}${hint}`,
    );
  }
}

/**
 * Returns a function that gives the current text of a PEM file, so that a tool outlives
 * a renewal. Throws {@linkcode UsageError} if the file cannot be read at first.
 */
export function pemReader(
  files: Files,
  path: string | undefined,
): () => string {
  let text = readPem(files, path);
  return () => {
    try {
      text = readPem(files, path) || text;
    } catch (error) {
      // A file that is being replaced may be empty or missing for a moment.
      if (!(error instanceof UsageError)) throw error;
    }
    return text;
  };
}

/**
 * Returns a function that connects, or rejects with `ConnectError`. Throws
 * {@linkcode UsageError} if a PEM file cannot be read.
 */
export function makeOpen(
  { files, network }: Pick<ToolPlatform, "files" | "network">,
  tls: TlsPaths,
): (endpoint: Endpoint) => Promise<Stream> {
  const readers = [tls.cacert, tls.cert, tls.key].map((path) =>
    pemReader(files, path)
  );
  return async ({ host, port, isTls }) => {
    const [authority, certificate, key] = readers.map((read) => read());
    const target: ConnectTarget = isTls
      ? {
        kind: "tls",
        host,
        port,
        authorities: authority === "" ? [] : [authority],
        ...certificate !== "" && { own: { certificate, key } },
      }
      : { kind: "tcp", host, port };
    return await network.connect(target, CONNECT_MS_MAX);
  };
}

/** Makes clients of the connections that `open` gives. */
export function makeConnect(
  open: (endpoint: Endpoint) => Promise<Stream>,
): Connect {
  return async (endpoint) =>
    new RespClient(await open(endpoint), SILENCE_MS_MAX, REPLY_BYTES_MAX);
}

/**
 * Decides what `redis://word@host` means when the environment has a password too. The
 * word is the password if the server accepts it, and otherwise the user. Trying the user
 * first would put a valid password into the server's `ACL LOG`.
 */
export async function settleLogin(
  { userPassword, ...endpoint }: Endpoint,
  connect: Connect,
): Promise<Endpoint> {
  if (userPassword === undefined) return endpoint;
  try {
    const reply = await retryDropped(async () => {
      const connection = await connect(endpoint);
      return await connection.call("AUTH", endpoint.password)
        .finally(() => connection.close());
    });
    if (!(reply instanceof RespError)) return endpoint;
    return { ...endpoint, user: endpoint.password, password: userPassword };
  } catch (error) {
    // The next connection reports that the server cannot be reached.
    if (error instanceof ConnectError || error instanceof RespConnectionError) {
      return endpoint;
    }
    throw error;
  }
}
