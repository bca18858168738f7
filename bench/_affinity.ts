/**
 * Pins a load generator and a server to different cores. Linux often moves two threads
 * that wake each other to one core, which halves the rate for as long as it lasts.
 */

/** The size of glibc's `cpu_set_t`. */
const MASK_BYTES = 128;
const THIS_THREAD = 0;
const AFFINITY = {
  parameters: ["i32", "usize", "buffer"],
  result: "i32",
} as const;

const libc = Deno.dlopen("libc.so.6", {
  sched_getaffinity: AFFINITY,
  sched_setaffinity: AFFINITY,
}).symbols;

type Mask = Uint8Array<ArrayBuffer>;

function setAffinity(thread: number, mask: Mask): void {
  if (libc.sched_setaffinity(thread, BigInt(MASK_BYTES), mask) !== 0) {
    throw new Error(`cannot set the CPU affinity of thread ${thread}`);
  }
}

const allowed: Mask = new Uint8Array(MASK_BYTES);
libc.sched_getaffinity(THIS_THREAD, BigInt(MASK_BYTES), allowed);

/** One mask for each core that this process may use. */
const cores: readonly Mask[] = Array.from(
  { length: MASK_BYTES * 8 },
  (_, core) => {
    const mask = new Uint8Array(MASK_BYTES);
    mask[core >> 3] = allowed[core >> 3] & (1 << (core & 7));
    return mask;
  },
).filter((mask) => mask.some((byte) => byte !== 0));

/** Runs `work` with this thread on the first core and a process's main thread on the last. */
export function onSeparateCores<T>(pid: number, work: () => T): T {
  setAffinity(THIS_THREAD, cores[0]);
  setAffinity(pid, cores.at(-1)!);
  try {
    return work();
  } finally {
    setAffinity(THIS_THREAD, allowed);
    setAffinity(pid, allowed);
  }
}
