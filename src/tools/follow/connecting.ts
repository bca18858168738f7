/** Opens connections to servers, over TCP or TLS. */

import { fileErrorText } from "../../base/file_error.ts";
import type { ConnectTarget, Files, Stream } from "../../base/interfaces.ts";
import type { ToolPlatform } from "../../base/tool_platform.ts";
import { type Endpoint, type TlsPaths, UsageError } from "./options.ts";

const CONNECT_MS_MAX = 5000;
const decoder = new TextDecoder();

function readPem(files: Files, path: string | undefined): string {
  if (path === undefined) return "";
  try {
    return decoder.decode(files.readFile(path));
  } catch (error) {
    throw new UsageError(`${path} cannot be read: ${fileErrorText(error)}`);
  }
}

/**
 * Returns a function that connects, or rejects with `ConnectError`. Throws
 * {@linkcode UsageError} if a PEM file cannot be read.
 */
export function makeOpen(
  { files, network }: Pick<ToolPlatform, "files" | "network">,
  tls: TlsPaths,
): (endpoint: Endpoint) => Promise<Stream> {
  const authority = readPem(files, tls.cacert);
  const certificate = readPem(files, tls.cert);
  const key = readPem(files, tls.key);
  return async ({ host, port, isTls }) => {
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
