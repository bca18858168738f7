/**
 * The calls of libc that the load generator makes. Those made per request take 32-bit
 * integers and buffers, so V8 makes them directly and nothing is allocated.
 */

const AFFINITY = {
  parameters: ["i32", "usize", "buffer"],
  result: "i32",
} as const;

const SYMBOLS = {
  posix_fadvise: { parameters: ["i32", "i64", "i64", "i32"], result: "i32" },
  socket: { parameters: ["i32", "i32", "i32"], result: "i32" },
  setsockopt: {
    parameters: ["i32", "i32", "i32", "buffer", "u32"],
    result: "i32",
  },
  connect: { parameters: ["i32", "buffer", "u32"], result: "i32" },
  send: { parameters: ["i32", "buffer", "u32", "i32"], result: "i32" },
  recv: { parameters: ["i32", "buffer", "u32", "i32"], result: "i32" },
  close: { parameters: ["i32"], result: "i32" },
  epoll_create1: { parameters: ["i32"], result: "i32" },
  epoll_ctl: { parameters: ["i32", "i32", "i32", "buffer"], result: "i32" },
  epoll_pwait2: {
    parameters: ["i32", "buffer", "i32", "buffer", "pointer"],
    result: "i32",
  },
  clock_gettime: { parameters: ["i32", "buffer"], result: "i32" },
  prctl: { parameters: ["i32", "u64"], result: "i32" },
  sched_getaffinity: AFFINITY,
  sched_setaffinity: AFFINITY,
} as const;

type Libc = Deno.DynamicLibrary<typeof SYMBOLS>["symbols"];

function open(): Libc | undefined {
  try {
    return Deno.dlopen("libc.so.6", SYMBOLS).symbols;
  } catch {
    return undefined;
  }
}

const symbols: Libc | undefined = open();

/** Why no load can be generated here, or undefined. Reports can be rendered anywhere. */
export const UNSUPPORTED: string | undefined = symbols === undefined
  ? "the load generator needs Linux 5.11, glibc 2.35 and --allow-ffi"
  : undefined;

/** The calls. Programs check {@linkcode UNSUPPORTED} before they use them. */
export const libc: Libc = symbols!;

const CLOCK_MONOTONIC = 1;
/** The low bits of the ID of a process's CPU clock; the others are the inverted PID. */
const CPU_CLOCK = 2;
/** The position of `tv_nsec` among the 32-bit words of a `struct timespec`. */
export const NANOSECONDS_WORD = 2;

const time = new Int32Array(4);
const timeBytes = new Uint8Array(time.buffer);

/** The monotonic clock in milliseconds. Unlike `performance.now`, it does not allocate. */
export function nowMs(): number {
  libc.clock_gettime(CLOCK_MONOTONIC, timeBytes);
  return time[0] * 1000 + time[NANOSECONDS_WORD] / 1e6;
}

/** The CPU time of all threads that a process has had, in microseconds. */
export function cpuUsOf(pid: number): number {
  const result = libc.clock_gettime(~pid << 3 | CPU_CLOCK, timeBytes);
  checked(result, `reading the CPU time of process ${pid}`);
  return time[0] * 1e6 + time[NANOSECONDS_WORD] / 1000;
}

/** @throws {Error} if the result of a call is negative */
export function checked(result: number, call: string): number {
  if (result < 0) throw new Error(`${call} failed`);
  return result;
}
