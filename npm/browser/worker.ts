/** The program of a database's worker. It loads each chunk of the server when that is first used. */

import { type Chunk, Linker } from "../../bundle/runtime/linker.ts";
import { CodeUnavailable } from "../../src/base/lazy_code.ts";
import { Queue } from "../../src/base/queue.ts";
import { wordsOf } from "../../src/sharing/errors.ts";
import { builtIn } from "./builtins/worker.ts";
import type { Arrival, Beginning, FileUrls, Report } from "./messages.ts";

/** A dedicated worker may wait for the network, which lets a command load what it needs. */
interface Scope {
  importScripts(url: string): void;
  XMLHttpRequest: new () => {
    responseType: string;
    readonly response: ArrayBuffer;
    readonly status: number;
    open(method: string, url: string, isAsynchronous: boolean): void;
    send(): void;
  };
  postMessage(report: Report): void;
  onmessage: (event: MessageEvent) => void;
  /** Each chunk's script sets it. */
  aikvChunk: Chunk | undefined;
  setImmediate(callback: (argument: unknown) => void, argument: unknown): void;
}

const scope = globalThis as unknown as Scope;
const report = (one: Report): void => scope.postMessage(one);

/** A nested `setTimeout` waits for 4 ms. */
function provideSetImmediate(): void {
  const { port1, port2 } = new MessageChannel();
  const callbacks = new Queue<() => void>();
  port1.onmessage = () => callbacks.shift()();
  scope.setImmediate = (callback, argument) => {
    callbacks.push(() => callback(argument));
    port2.postMessage(null);
  };
}

function download(url: string): Uint8Array<ArrayBuffer> {
  const request = new scope.XMLHttpRequest();
  request.open("GET", url, false);
  request.responseType = "arraybuffer";
  request.send();
  if (request.status >= 400) throw new Error(`HTTP status ${request.status}`);
  return new Uint8Array(request.response);
}

/** Where the site has the program's files. */
let files: FileUrls = {};
/** The page's copies of them, which outlast the network and a deployment. */
let copies: FileUrls = {};

function load<Result>(path: string, from: (url: string) => Result): Result {
  if (!(path in files)) {
    throw new Error(`a browser has no ${path.split(".")[0]}`);
  }
  try {
    if (path in copies) return from(copies[path]);
  } catch {
    // A content security policy may forbid the copies.
  }
  return from(files[path]);
}

/** The fingerprint of the first chunk, which all others must have. */
let build: unknown;

/** After a deployment, a chunk's URL may lead to a page, or to the chunk of another release. */
function fetchChunk(file: string): Chunk {
  return (module, require, bundleUrl) => {
    try {
      load(file, (url) => {
        scope.aikvChunk = undefined;
        scope.importScripts(url);
        const chunk = scope.aikvChunk as Chunk | undefined;
        if (chunk === undefined) throw new Error("it is not a file of AiKv");
        chunk(module, require, bundleUrl);
        if (module.exports.build !== (build ??= module.exports.build)) {
          throw new Error("it belongs to another release; reload the page");
        }
      });
    } catch (error) {
      throw new CodeUnavailable(file, error);
    }
  };
}

/** The page downloads the core while this worker loads its scripts (program.ts). */
const core = new Promise<ArrayBuffer>((resolve) =>
  addEventListener("message", (event) => {
    const { data } = event as MessageEvent;
    if (!(data instanceof ArrayBuffer)) return;
    event.stopImmediatePropagation();
    resolve(data);
  })
);

async function begin(beginning: Beginning): Promise<void> {
  files = beginning.files;
  const linker = new Linker({
    url: "",
    builtIn,
    chunk: (name) => fetchChunk(`${name}.js`),
  });
  const { own } = linker.load("server").entry as typeof import("./own.ts");
  const coreBytes = new Uint8Array(await core);
  const readFile = (path: string): Uint8Array<ArrayBuffer> =>
    path === "wasm/aikv.wasm" && coreBytes.length > 0
      ? coreBytes
      : load(path, download);
  const take = await own(beginning, { readFile, report });
  scope.onmessage = ({ data }: MessageEvent<Arrival>) => {
    if ("copies" in data) copies = data.copies;
    else take?.(data.port);
  };
}

provideSetImmediate();
scope.onmessage = ({ data }) =>
  begin(data).catch((error) => {
    const [code, message, name] = wordsOf(error);
    const words = code === "AIKV_FAILED"
      ? ["AIKV_NOT_STARTED", `AiKv did not open: ${message}`, "Error"]
      : [code, message, name];
    report({ kind: "failed", words });
  });
