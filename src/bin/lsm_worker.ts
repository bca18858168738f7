/**
 * The thread that works on the LSM store's tables, as Deno starts it. The first
 * message tells what it needs; it is answered with `ready` once it is served.
 */

import { type Beginning, serveTablesOn } from "./lsm_thread.ts";
import { DenoFiles } from "../platform/deno/files.ts";

const scope = globalThis as unknown as Worker;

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
