/**
 * Kernels that types add from their own folders when they are registered. Their numbers
 * follow those of kernels.ts, and the host asks for their names at startup.
 *
 * Such a kernel has one key, at argument 1. It follows the rules of lane.ts: it checks the
 * number of arguments, and either does all that the handler would do or returns false
 * having changed nothing. lane_common.ts has the look-ups and checks for that.
 */
import { KERNEL_COUNT } from "./kernels";

/** Numbers of all kernels are below this: the table of names keeps them in a byte. */
export const KERNELS_MAX: u32 = 256;

@unmanaged
export class TypeKernel {
  run!: () => bool;
  /** The command's name in lower case, a literal. */
  name!: string;
  isReading: bool;
}

const ROW_BYTES: u32 = 16;
const rows: u32 = <u32>memory.data((KERNELS_MAX - KERNEL_COUNT) * ROW_BYTES, 16);

/** Numbers of the kernels so far are below this. */
export let kernelsEnd: u32 = KERNEL_COUNT;

// @ts-ignore: decorator
@inline
function rowOf(kernel: u32): TypeKernel {
  return changetype<TypeKernel>(rows + (kernel - KERNEL_COUNT) * ROW_BYTES);
}

function add(name: string, run: () => bool, isReading: bool): void {
  if (kernelsEnd == KERNELS_MAX) unreachable();
  const row = rowOf(kernelsEnd++);
  row.run = run;
  row.name = name;
  row.isReading = isReading;
}

/** Adds the kernel of a command that changes no data. */
export function addReadingKernel(name: string, run: () => bool): void {
  add(name, run, true);
}

/** Adds the kernel of a command that may change data. */
export function addWritingKernel(name: string, run: () => bool): void {
  add(name, run, false);
}

/** Whether a kernel was added by a type, and changes no data. */
// @ts-ignore: decorator
@inline
export function isReadingTypeKernel(kernel: u32): bool {
  return kernel >= KERNEL_COUNT && rowOf(kernel).isReading;
}

/** Runs a kernel that was added by a type; false when the handler must run instead. */
export function runTypeKernel(kernel: u32): bool {
  return rowOf(kernel).run();
}

/** For the host: how many kernels types have added. */
export function typeKernelCount(): u32 {
  return kernelsEnd - KERNEL_COUNT;
}

/** For the host: the address of the name of such a kernel, in UTF-16. */
export function typeKernelName(kernel: u32): u32 {
  return <u32>changetype<usize>(rowOf(kernel).name);
}

export function typeKernelNameLength(kernel: u32): u32 {
  return <u32>rowOf(kernel).name.length;
}
