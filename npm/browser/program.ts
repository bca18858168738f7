/**
 * Starts the worker of a database. Its files are beside this module, or where a bundler has
 * put them. esbuild does not follow `new URL(…, import.meta.url)`, so it gets them as bytes
 * from `#inlined-files`. For bundlers that set the condition `production` or `development`,
 * as Vite and webpack do, package.json maps that name to a module without files.
 */

import { type Failure, failure } from "../../src/sharing/errors.ts";
import type { FileUrls } from "./messages.ts";

type InlinedFiles = Readonly<Record<string, Uint8Array<ArrayBuffer>>>;

/** The build lists the files with `new URL(…, import.meta.url)`. It throws in a bundle that is no module. */
declare function listFiles(): Readonly<Record<string, URL>>;
/** The build makes this import through `#inlined-files`. It rejects where there is no bundler. */
declare function importInlined(): Promise<{ readonly default?: InlinedFiles }>;

const WORKER = "worker.js";
const CORE = "wasm/aikv.wasm";

/** Object URLs last as long as the page, so they are made once. */
let inlinedUrls: FileUrls | undefined;
let copies: Promise<FileUrls> | undefined;

function listedUrls(): FileUrls | undefined {
  try {
    return Object.fromEntries(
      Object.entries(listFiles()).map(([path, url]) => [path, url.href]),
    );
  } catch {
    return undefined;
  }
}

function scriptUrl(source: BlobPart): string {
  return URL.createObjectURL(new Blob([source], { type: "text/javascript" }));
}

/** The error for a worker whose script has not run. */
export function workerFailure(files?: FileUrls): Failure {
  return failure(
    "AIKV_NOT_STARTED",
    `AiKv: cannot start the worker ${
      files?.[WORKER] ?? WORKER
    }. Check that it is served, and that the content security policy allows it. ` +
      "If your bundler does not follow new URL(…, import.meta.url), serve the package's folders browser and wasm, and import browser/aikv.mjs from there.",
  );
}

/** A request could not tell where they are: a site may answer any path, or have its own worker.js. */
export async function findFiles(): Promise<FileUrls> {
  const listed = listedUrls();
  const areMoved = listed !== undefined &&
    new URL(`../${CORE}`, listed[WORKER]).href !== listed[CORE];
  if (areMoved) return listed;
  const inlined = (await importInlined().catch(() => undefined))?.default;
  if (inlined !== undefined) {
    return inlinedUrls ??= Object.fromEntries(
      Object.entries(inlined).map(([path, bytes]) => [path, scriptUrl(bytes)]),
    );
  }
  if (listed === undefined) throw workerFailure();
  return listed;
}

/** A worker's own script must be of the page's origin, but one that it imports need not. */
function newWorker(url: string): Worker {
  if (new URL(url).origin === location.origin) return new Worker(url);
  return new Worker(scriptUrl(`importScripts(${JSON.stringify(url)})`));
}

/** Empty after a failure, which the worker reports when it tries again. */
async function download(url: string): Promise<ArrayBuffer> {
  try {
    const response = await fetch(url);
    // A single-page application answers every unknown path with its page.
    const isPage = response.headers.get("content-type")?.includes("html");
    return response.ok && !isPage
      ? await response.arrayBuffer()
      : new ArrayBuffer(0);
  } catch {
    return new ArrayBuffer(0);
  }
}

/** Copies of the files in the page's memory. Rejects if one cannot be had. */
export function copyFiles(): Promise<FileUrls> {
  const copy = async ([path, url]: [string, string]): Promise<string[]> => {
    if (url.startsWith("blob:")) return [path, url];
    const bytes = await download(url);
    if (bytes.byteLength > 0) return [path, scriptUrl(bytes)];
    throw failure("AIKV_NOT_STARTED", `AiKv did not open: cannot load ${url}`);
  };
  const copyAll = async (): Promise<FileUrls> =>
    Object.fromEntries(
      await Promise.all(Object.entries(await findFiles()).map(copy)),
    );
  return copies ??= copyAll().catch((error) => {
    copies = undefined;
    throw error;
  });
}

/** A new worker, which waits for its first message. */
export function startWorker(files: FileUrls): Worker {
  const worker = newWorker(files[WORKER]);
  // The worker is busy with its scripts meanwhile, and would not serve a request of its own.
  download(files[CORE]).then((bytes) => worker.postMessage(bytes, [bytes]));
  return worker;
}
