/** Keeps a store's files out of the page cache, so that reads go to the device. */

import { sleep } from "../../src/base/sleep.ts";

const PAUSE_MS = 20;
const DROP =
  'for f in "$0"/lsm/*.sst; do dd if="$f" iflag=nocache count=0; done';

/** Drops the SSTables of a server's directory once. Its scrub reads them again within seconds. */
export async function dropTables(directory: string): Promise<void> {
  await new Deno.Command("sh", { args: ["-c", DROP, directory] }).output();
}

/** Drops them again and again, until it is disposed. */
export function keepCold(directory: string): AsyncDisposable {
  let isOver = false;
  const done = (async (): Promise<void> => {
    for (; !isOver; await sleep(PAUSE_MS)) await dropTables(directory);
  })();
  return {
    [Symbol.asyncDispose](): Promise<void> {
      isOver = true;
      return done;
    },
  };
}
