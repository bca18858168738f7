/**
 * Loads the server. A bundler copies this code and leaves the package's files behind, so
 * `packed.cjs` has copies of them, which a bundler takes along and Node.js never reads.
 */

import { Buffer } from "node:buffer";
import { existsSync } from "node:fs";
import { basename, isAbsolute, join } from "node:path";
import process from "node:process";
import type { OwnRequest } from "./node/own.ts";
import { EVALUATE, type Packed } from "./threads.ts";

type ServerModule = typeof import("./server.ts");
type Own = (request: OwnRequest) => ReturnType<ServerModule["own"]>;

/** The file that this is in. A bundler may leave these undefined, or make them up. */
declare const __filename: string, __dirname: string;
/** The build turns this into a `require` of `packed.cjs`. */
declare function requirePacked(): {
  readonly sizes: Readonly<Record<string, number>>;
  /** The files, one after the other, in Brotli and Base64. */
  readonly data: string;
};

let packed: Packed | null | undefined;
let loaded: Own | undefined;

function hasOwnFiles(): boolean {
  return typeof __filename === "string" && isAbsolute(__filename) &&
    basename(__filename) === "aikv.cjs" &&
    existsSync(join(__dirname, "server.cjs"));
}

function unpack(): Packed {
  const { sizes, data } = requirePacked();
  const bytes = process.getBuiltinModule("node:zlib")
    .brotliDecompressSync(Buffer.from(data, "base64"));
  let at = 0;
  return Object.fromEntries(
    Object.entries(sizes)
      .map(([path, size]) => [path, bytes.subarray(at, at += size)]),
  );
}

/** Undefined where the package's own files are used. */
export function packedFiles(): Packed | undefined {
  if (packed === undefined) packed = hasOwnFiles() ? null : unpack();
  return packed ?? undefined;
}

/** Jest's jsdom hides globals that the server needs, so there it runs in the main context. */
function loadServer(): Own {
  const isSandbox = !("TextEncoder" in globalThis) ||
    !("setImmediate" in globalThis) && !("Deno" in globalThis);
  const files = packedFiles() ?? (isSandbox ? unpack() : undefined);
  const server: ServerModule = files === undefined
    ? process.getBuiltinModule("node:module")
      .createRequire(__filename)("./server.cjs")
    : process.getBuiltinModule("node:vm")
      .runInThisContext(EVALUATE)(files, "server.cjs");
  return (request) => server.own(request, files);
}

/** Starts the server of a database in this thread. */
export const own: Own = (request) => (loaded ??= loadServer())(request);
