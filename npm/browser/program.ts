/**
 * Starts the worker of a database. Its files are beside this module, or where a bundler has
 * put them. A bundler that does not follow `new URL(…, import.meta.url)`, such as esbuild,
 * leaves them behind, and takes the compressed copies in `packed.mjs` along instead.
 */

/** The URLs of the program's files, by their paths. */
export type FileUrls = Readonly<Record<string, string>>;

interface Packed {
  readonly sizes: Readonly<Record<string, number>>;
  /** The files, one after the other, in gzip and Base64. */
  readonly data: string;
}

/** The build lists the files with `new URL(…, import.meta.url)`. It throws in a bundle that is no module. */
declare function listFiles(): Readonly<Record<string, URL>>;
/** The build makes this an `import()` of `packed.mjs`, which Vite and webpack are told to skip. */
declare function importPacked(): Promise<{ readonly default: Packed }>;

const WORKER = "worker.js";
const CORE = "wasm/aikv.wasm";

let unpacked: Promise<FileUrls> | undefined;

/** Undefined if a bundler has left the files behind. */
function servedFiles(): FileUrls | undefined {
  let urls: Readonly<Record<string, URL>>;
  try {
    urls = listFiles();
  } catch {
    return undefined;
  }
  // A request cannot tell: a site may answer any path, or have a worker.js of its own.
  const hasTakenCopies = !String(importPacked).includes("packed.mjs");
  const hasKeptUrls =
    new URL(`../${CORE}`, urls[WORKER]).href === urls[CORE].href;
  if (hasTakenCopies && hasKeptUrls) return undefined;
  return Object.fromEntries(
    Object.entries(urls).map(([path, url]) => [path, url.href]),
  );
}

function scriptUrl(source: BlobPart): string {
  return URL.createObjectURL(new Blob([source], { type: "text/javascript" }));
}

async function unpack(): Promise<FileUrls> {
  const { sizes, data } = (await importPacked()).default;
  const text = atob(data);
  const compressed = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) compressed[i] = text.charCodeAt(i);
  const bytes = await new Response(
    new Blob([compressed]).stream().pipeThrough(
      new DecompressionStream("gzip"),
    ),
  ).arrayBuffer();
  let at = 0;
  return Object.fromEntries(
    Object.entries(sizes)
      .map(([path, size]) => [path, scriptUrl(bytes.slice(at, at += size))]),
  );
}

/** A worker's own script must be of the page's origin, but one that it imports need not. */
function newWorker(url: string): Worker {
  if (new URL(url).origin === location.origin) return new Worker(url);
  return new Worker(scriptUrl(`importScripts(${JSON.stringify(url)})`));
}

/** A new worker, which waits for its first message, and the files that it is to load. */
export async function startWorker(): Promise<
  { worker: Worker; files: FileUrls }
> {
  const files = servedFiles() ?? await (unpacked ??= unpack());
  return { worker: newWorker(files[WORKER]), files };
}
