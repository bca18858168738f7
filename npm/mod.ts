/** The library's entry point. It is small: only `open` loads the server into this thread. */

import { createRequire } from "node:module";
import type { open as openType } from "./aikv.d.ts";

export { start } from "./start.ts";

/** The file that this is bundled into. */
declare const __filename: string;

/** See aikv.d.ts. */
export const open: typeof openType = (...args: unknown[]) =>
  createRequire(__filename)("./server.cjs").open(...args);
