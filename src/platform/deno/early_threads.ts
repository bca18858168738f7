/**
 * I/O threads that are started before the FFI permission is revoked, so that each can
 * bind libc for a reactor of its own. Bound functions cannot be passed between threads,
 * and no file has been read yet, so only the command line can ask for them.
 */

import { workerModule } from "./program_files.ts";

/** The range of `io-threads` in which there are threads. */
const THREADS_MIN = 2;
const THREADS_MAX = 256;

function threadCount(args: readonly string[]): number {
  if (Deno.build.os !== "linux") return 0;
  const at = args.lastIndexOf("--io-threads");
  const count = at >= 0 && /^\d+$/.test(args[at + 1] ?? "") ? +args[at + 1] : 0;
  return count >= THREADS_MIN && count <= THREADS_MAX ? count : 0;
}

/** The module of I/O threads. It revokes its thread's permission first. */
const IO_WORKER: URL = workerModule("io_worker");

/** Threads that wait for their first message. */
export const earlyThreads: Worker[] = Array.from(
  { length: threadCount(Deno.args) },
  // Without `inherit`, which copies them, threads share one set of permissions.
  () =>
    new Worker(IO_WORKER, { type: "module", deno: { permissions: "inherit" } }),
);
