/** Catching what the host throws through the core for lack of memory. The core has no `try` of its own. */

/** Calls `attemptRun`; false if that has thrown. */
// @ts-ignore: declared by the host
@external("host", "attempt")
declare function hostAttempt(): bool;

let work: ((a: u32, b: u32) => void) | null = null;
let first: u32 = 0;
let second: u32 = 0;

/** Calls a function with two arguments; false if it has thrown. */
export function attempt(call: (a: u32, b: u32) => void, a: u32, b: u32): bool {
  work = call;
  first = a;
  second = b;
  return hostAttempt();
}

/** For the host. */
export function attemptRun(): void {
  const call = work;
  if (call) call(first, second);
}
