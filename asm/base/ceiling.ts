/** The used memory, without temporary buffers, at which a command's work fails (temporary.ts). */

let ceilingBytes: u64 = u64.MAX_VALUE;
let hasRefused: bool = false;

/** Sets the ceiling, and returns the previous one. */
export function ceilingSwap(bytes: u64): u64 {
  const previous = ceilingBytes;
  ceilingBytes = bytes;
  return previous;
}

export function ceilingAdmits(bytes: u64): bool {
  if (bytes > ceilingBytes) hasRefused = true;
  return bytes <= ceilingBytes;
}

/** Whether an allocation has been refused since this was last called. */
export function ceilingTakeRefusal(): bool {
  const result = hasRefused;
  hasRefused = false;
  return result;
}
