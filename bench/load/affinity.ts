/**
 * Keeps the load generator and a server on different cores. Linux often moves two threads
 * that wake each other to one core, which halves the rate for as long as it lasts.
 */

import { checked, libc } from "./libc.ts";

/** The size of glibc's `cpu_set_t`. */
const MASK_BYTES = 128;
const THIS_THREAD = 0;

/** The numbers of the cores that this thread may use. */
export function allowedCores(): number[] {
  const mask = new Uint8Array(MASK_BYTES);
  libc.sched_getaffinity(THIS_THREAD, BigInt(MASK_BYTES), mask);
  return Array.from({ length: MASK_BYTES * 8 }, (_, core) => core)
    .filter((core) => mask[core >> 3] & 1 << (core & 7));
}

function setAffinity(thread: number, cores: readonly number[]): void {
  const mask = new Uint8Array(MASK_BYTES);
  for (const core of cores) mask[core >> 3] |= 1 << (core & 7);
  const result = libc.sched_setaffinity(thread, BigInt(MASK_BYTES), mask);
  checked(result, `setting the CPU affinity of thread ${thread}`);
}

/** Runs `work` with this thread on the first core and a process's main thread on the others. */
export function onSeparateCores<T>(pid: number, work: () => T): T {
  const cores = allowedCores();
  if (cores.length < 2) return work();
  setAffinity(pid, cores.slice(1));
  setAffinity(THIS_THREAD, cores.slice(0, 1));
  try {
    return work();
  } finally {
    setAffinity(THIS_THREAD, cores);
    setAffinity(pid, cores);
  }
}
