/**
 * On macOS, `fsync` leaves the data in the drive's cache. Node.js and Deno use `F_FULLFSYNC`
 * in its place. Bun does not, so there it is called through Bun's FFI.
 */

import process from "node:process";

const F_FULLFSYNC = 51;

type Fcntl = (descriptor: number, command: number) => number;

/** The part of `bun:ffi` that is used. */
interface BunFfi {
  dlopen(path: string, symbols: object): { symbols: { fcntl: Fcntl } };
}

/** The runtime, as `node:process` describes it. */
interface Runtime {
  readonly platform: string;
  readonly versions: object;
  getBuiltinModule(name: string): unknown;
}

/** Returns the function to call after the `fsync` of a descriptor. */
export function driveCacheFlusher(
  runtime: Runtime = process,
): (descriptor: number) => void {
  let fcntl: Fcntl | undefined;
  return (descriptor) => {
    if (runtime.platform !== "darwin" || !("bun" in runtime.versions)) return;
    fcntl ??= (runtime.getBuiltinModule("bun:ffi") as BunFfi)
      .dlopen("/usr/lib/libSystem.B.dylib", {
        fcntl: { args: ["i32", "i32"], returns: "i32" },
      }).symbols.fcntl;
    // It fails on file systems that lack it, where the `fsync` is all that can be had.
    fcntl(descriptor, F_FULLFSYNC);
  };
}
