/**
 * The table of the fast lane's kernels. Each type adds its own when it is registered, and
 * the host matches them to commands by name at startup (src/core/kernels.ts).
 *
 * A kernel follows the rules of lane.ts: it checks the number of arguments, and either does
 * all that the handler would do or returns false having changed nothing. lane_common.ts has
 * the lookups and checks for that.
 */
import { frameArgc } from "../resp/frame";

/** The number that stands for no kernel. */
export const KERNEL_NONE: u32 = 0;
/** Numbers of all kernels are below this: the table of names keeps them in a byte. */
export const KERNELS_MAX: u32 = 256;

/** The arguments that are keys, from argument 1 on. In a cluster, the lane checks their slots. */
export const enum Keys {
  None,
  First,
  FirstTwo,
  EveryOther,
  All,
  AllButLast,
}

/** The index behind the last key of the command in the frame. */
// @ts-ignore: decorator
@inline
export function keysEnd(keys: Keys): u32 {
  if (keys <= Keys.FirstTwo) return min<u32>(<u32>keys + 1, frameArgc);
  return keys == Keys.AllButLast ? frameArgc - 1 : frameArgc;
}

// @ts-ignore: decorator
@inline
export function keysStep(keys: Keys): u32 {
  return keys == Keys.EveryOther ? 2 : 1;
}

/** A row of the table. */
@unmanaged
export class Kernel {
  /** Runs the command in the current frame; false when the handler must run instead. */
  run!: () => bool;
  /** The command's name in lower case, a literal. */
  name!: string;
  keys: Keys;
  /** Whether the command leaves all data as they are. */
  isReading: bool;
  /** Whether the command may remove a key or change its expiry, which are generic events. */
  isRemoving: bool;
  /** Whether it replaces its key's value, and so looks for the key by `findToReplace`. */
  isReplacing: bool;
  /** Optional: reads the pages that it will need of a paged entry, as optional ones (lane_misses.ts). */
  probe: ((entry: u32) => void) | null;
  /** The command's ID. */
  id: u32;
  /** The senders, as bits of a mode (lane_gate.ts), for whom it may not run, and the DETOUR_* of that. */
  closedFor: u32;
  detour: u32;
}

const ROW_BYTES: u32 = 32;
const rows: u32 = <u32>memory.data(KERNELS_MAX * ROW_BYTES, 16);

/** Kernels are numbered from 1 to this, in the order in which they were added. */
let count: u32 = 0;

export function kernelCount(): u32 {
  return count;
}

// @ts-ignore: decorator
@inline
export function kernelAt(number: u32): Kernel {
  return changetype<Kernel>(rows + number * ROW_BYTES);
}

function add(name: string, run: () => bool, keys: Keys, isReading: bool, isRemoving: bool): Kernel {
  if (offsetof<Kernel>() > ROW_BYTES) ERROR("a row is too small");
  if (++count == KERNELS_MAX) unreachable();
  const kernel = kernelAt(count);
  kernel.run = run;
  kernel.name = name;
  kernel.keys = keys;
  kernel.isReading = isReading;
  kernel.isRemoving = isRemoving;
  return kernel;
}

/** Adds the kernel of a command that changes no data. */
export function addReadingKernel(name: string, run: () => bool, keys: Keys = Keys.First): Kernel {
  return add(name, run, keys, true, false);
}

/** Adds the kernel of a command that may change data. */
export function addWritingKernel(name: string, run: () => bool, keys: Keys = Keys.First): Kernel {
  return add(name, run, keys, false, true);
}

/** The same for a command that neither removes a key nor changes its expiry. */
export function addKeepingKernel(name: string, run: () => bool, keys: Keys = Keys.First): Kernel {
  return add(name, run, keys, false, false);
}

/** For the host: closes a kernel for some senders, and opens it for the others. */
export function kernelClose(number: u32, senders: u32, detour: u32): void {
  const kernel = kernelAt(number);
  kernel.closedFor = senders;
  kernel.detour = detour;
}

export function kernelIsRemoving(number: u32): bool {
  return kernelAt(number).isRemoving;
}

/** For the host: the address of a kernel's name, in UTF-16. */
export function kernelName(number: u32): u32 {
  return changetype<u32>(kernelAt(number).name);
}

export function kernelNameLength(number: u32): u32 {
  return <u32>kernelAt(number).name.length;
}
