/**
 * The system calls that Deno lacks or makes slowly, bound from libc
 * (docs/internals/decisions/0064-reads-that-do-not-block.md, 0006,
 * 0012-networking.md).
 *
 * Importing this module revokes the process's FFI permission, so only an entry point
 * imports it, and before any other module.
 */

import type { DirectWrite, ReleasePages } from "../../base/interfaces.ts";
import type { CpuSeconds } from "../../base/platform.ts";
import type { DeviceCalls } from "./_device_file.ts";
import { DIRECT_READ_SYMBOLS, DirectReads } from "./_direct_reads.ts";
import { bindPageCache, PAGE_CACHE_SYMBOLS } from "./_page_cache.ts";
import {
  pointerTo,
  sizeOf,
  SOCKET_SYMBOLS,
  SocketCalls,
} from "./_socket_calls.ts";

/** The library that the runtime has already loaded. A permission scoped to it would make this a relative path. */
const LIBRARY = "libc.so.6";
const BUFFER_BYTES = 64 * 1024;
/** The advice with which `madvise` frees pages at once. */
const MADV_DONTNEED = 4;
/** A multiple of each page size that Linux uses on x86-64 and ARM64: 4, 16 and 64 KiB. */
const WASM_PAGE_BYTES = 64 * 1024;

/** The clock behind `performance.now`. */
const CLOCK_MONOTONIC = 1;
/** The clock behind `Date.now`. */
const CLOCK_REALTIME = 0;
const RUSAGE_THREAD = 1;
/** The size of `struct rusage` in 32-bit words. */
const RUSAGE_WORDS = 36;

const SYMBOLS = {
  ...SOCKET_SYMBOLS,
  ...PAGE_CACHE_SYMBOLS,
  ...DIRECT_READ_SYMBOLS,
  write: { parameters: ["i32", "pointer", "usize"], result: "i32" },
  madvise: { parameters: ["buffer", "usize", "i32"], result: "i32" },
  malloc_trim: { parameters: ["usize"], result: "i32", optional: true },
  clock_gettime: { parameters: ["i32", "pointer"], result: "i32" },
  getrusage: { parameters: ["i32", "buffer"], result: "i32" },
} as const;

type Symbols = Deno.DynamicLibrary<typeof SYMBOLS>["symbols"];

/** The bound calls; absent where they are not available. */
interface SystemCalls {
  readonly deviceCalls?: DeviceCalls;
  readonly directWrite?: DirectWrite;
  readonly monotonicMs?: () => number;
  readonly unixMs?: () => number;
  readonly threadCpuSeconds?: () => CpuSeconds;
  readonly releasePages?: ReleasePages;
  readonly trimMalloc?: () => void;
  readonly socketCalls?: SocketCalls;
}

/** The kernel reads only a private buffer. Longer writes are left to the runtime. */
function bindDirectWrite({ write }: Symbols): DirectWrite {
  const buffer = new Uint8Array(BUFFER_BYTES);
  const bufferAt = pointerTo(buffer);
  return (descriptor, bytes) => {
    const { length } = bytes;
    if (!(length >= 1 && length <= BUFFER_BYTES)) return 0;
    buffer.set(bytes);
    return write(descriptor, bufferAt, sizeOf(length));
  };
}

/**
 * The kernel refuses a start that is not on a system page, and rounds the length up to
 * one. So only a length of whole pages keeps the call within the view.
 */
function bindReleasePages({ madvise }: Symbols): ReleasePages {
  return (pages) => {
    const { byteOffset, byteLength, buffer } = pages;
    if (
      byteOffset % WASM_PAGE_BYTES !== 0 ||
      byteLength % WASM_PAGE_BYTES !== 0 ||
      byteOffset + byteLength > buffer.byteLength
    ) throw new RangeError("only whole pages can be released");
    return madvise(pages, BigInt(byteLength), MADV_DONTNEED) === 0;
  };
}

/** `performance.now`, with the same origin, at less than half of its cost. */
function bindMonotonicMs({ clock_gettime }: Symbols): () => number {
  // A little-endian `struct timespec`: i64 seconds, i64 nanoseconds.
  const time = new Uint32Array(4);
  const timeAt = pointerTo(time);
  const sinceBootMs = (): number => {
    clock_gettime(CLOCK_MONOTONIC, timeAt);
    return time[0] * 1e3 + time[2] / 1e6;
  };
  const originMs = sinceBootMs() - performance.now();
  return () => sinceBootMs() - originMs;
}

/** `Date.now`, which is a call into V8's runtime and costs microseconds when the caches are cold. */
function bindUnixMs({ clock_gettime }: Symbols): () => number {
  const time = new Uint32Array(4);
  const timeAt = pointerTo(time);
  return () => {
    clock_gettime(CLOCK_REALTIME, timeAt);
    return time[0] * 1e3 + Math.floor(time[2] / 1e6);
  };
}

/** `process.threadCpuUsage`, which takes ten system calls to read a file. */
function bindThreadCpuSeconds({ getrusage }: Symbols): () => CpuSeconds {
  // It begins with two little-endian `struct timeval`: i64 seconds, i64 microseconds.
  const usage = new Uint32Array(RUSAGE_WORDS);
  return () => {
    getrusage(RUSAGE_THREAD, usage);
    return {
      user: usage[0] + usage[2] / 1e6,
      system: usage[4] + usage[6] / 1e6,
    };
  };
}

function bindAndRevoke(): SystemCalls {
  try {
    if (Deno.build.os !== "linux") return {};
    const { symbols } = Deno.dlopen(LIBRARY, SYMBOLS);
    const monotonicMs = bindMonotonicMs(symbols);
    return {
      deviceCalls: {
        openCached: bindPageCache(symbols),
        directReads: new DirectReads(symbols),
      },
      directWrite: bindDirectWrite(symbols),
      monotonicMs,
      unixMs: bindUnixMs(symbols),
      threadCpuSeconds: bindThreadCpuSeconds(symbols),
      releasePages: bindReleasePages(symbols),
      trimMalloc: () => void symbols.malloc_trim?.(0n),
      socketCalls: new SocketCalls(symbols, monotonicMs),
    };
  } catch {
    // The permission was withheld, or this libc is not glibc 2.26 or later.
    return {};
  } finally {
    Deno.permissions.revokeSync({ name: "ffi" });
  }
}

export const {
  deviceCalls,
  directWrite,
  monotonicMs,
  unixMs,
  threadCpuSeconds,
  releasePages,
  trimMalloc,
  socketCalls,
}: SystemCalls = bindAndRevoke();
