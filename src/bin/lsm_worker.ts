/**
 * The thread that works on the LSM store's tables, as Deno starts it. The first
 * message tells what it needs; it is answered with `ready` once it is served.
 */

import { type Beginning, serveTablesOn } from "./lsm_thread.ts";
import { DenoFiles } from "../platform/deno/files.ts";

interface WorkerScope {
  onmessage: ((event: { readonly data: unknown }) => void) | null;
  postMessage(message: unknown): void;
}

const scope = globalThis as unknown as WorkerScope;

scope.onmessage = ({ data }) =>
  serveTablesOn(
    {
      send: (message) => scope.postMessage(message),
      listen: (hear) => scope.onmessage = (event) => hear(event.data),
      close: () => {},
    },
    data as Beginning,
    new DenoFiles(),
  );
