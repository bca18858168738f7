/**
 * The system calls that Deno lacks, bound from libc
 * (docs/internals/decisions/0064-reads-that-do-not-block.md).
 *
 * Importing this module revokes the process's FFI permission, so only an entry point
 * imports it, and before any other module.
 */

import type { CachedRead } from "../../base/interfaces.ts";

/** The library that the runtime has already loaded. A permission scoped to it would make this a relative path. */
const LIBRARY = "libc.so.6";
/** The flag with which `preadv2` fails instead of waiting for a device. */
const RWF_NOWAIT = 8;
const BUFFER_BYTES = 64 * 1024;

const SYMBOLS = {
  preadv2: {
    parameters: ["i32", "buffer", "i32", "i64", "i32"],
    result: "i32",
  },
} as const;

/** The kernel writes only to a private buffer, whose address is taken here, once. */
function bindCachedRead(): CachedRead {
  const { preadv2 } = Deno.dlopen(LIBRARY, SYMBOLS).symbols;
  const buffer = new Uint8Array(BUFFER_BYTES);
  // A little-endian `struct iovec`: u64 address, u64 length.
  const vector = new Uint32Array(4);
  new BigUint64Array(vector.buffer)[0] = Deno.UnsafePointer.value(
    Deno.UnsafePointer.of(buffer),
  );
  return (descriptor, bytes, offset) => {
    for (let done = 0; done < bytes.length;) {
      vector[2] = Math.min(bytes.length - done, BUFFER_BYTES);
      const at = BigInt(offset + done);
      const count = preadv2(descriptor, vector, 1, at, RWF_NOWAIT);
      if (count <= 0) return false;
      bytes.set(buffer.subarray(0, count), done);
      done += count;
    }
    return true;
  };
}

function bindAndRevoke(): CachedRead | undefined {
  try {
    return Deno.build.os === "linux" ? bindCachedRead() : undefined;
  } catch {
    // The permission was withheld, or this libc is not glibc 2.26 or later.
    return undefined;
  } finally {
    Deno.permissions.revokeSync({ name: "ffi" });
  }
}

/** Undefined where the call is not available. */
export const cachedRead: CachedRead | undefined = bindAndRevoke();
