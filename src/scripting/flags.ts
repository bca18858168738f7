/** Flags by which a script or a function declares what it does. */

/** The flags, in the order in which FUNCTION LIST tells them. */
export const SCRIPT_FLAGS = [
  "no-writes",
  "allow-oom",
  "allow-stale",
  "no-cluster",
  "allow-cross-slot-keys",
  // Upstash's: the script uses only the keys that it declares. Any script here is isolated.
  "allow-key-locking",
] as const;

/** One of {@link SCRIPT_FLAGS}. */
export type ScriptFlag = typeof SCRIPT_FLAGS[number];

/** Flags as bits, 1 << their place in {@link SCRIPT_FLAGS}. */
export const NO_WRITES = 1;
export const ALLOW_OOM = 2;
export const ALLOW_STALE = 4;
export const NO_CLUSTER = 8;
export const ALLOW_CROSS_SLOT = 16;
/** A script without a shebang: what it may do is decided as in Redis 6. */
export const COMPATIBLE = 64;

/** The bit of a flag; 0 if there is none of this name. */
export function flagBit(name: string): number {
  const index = SCRIPT_FLAGS.indexOf(name as ScriptFlag);
  return index < 0 ? 0 : 1 << index;
}

/** The names of the flags whose bits are set. */
export function flagNames(bits: number): ScriptFlag[] {
  return SCRIPT_FLAGS.filter((_, index) => (bits & 1 << index) !== 0);
}
