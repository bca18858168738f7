/** Fault injection for the allocator, in the invariants build only. */

/** Allocations of writes that still succeed; negative while no fault is injected. */
let allocationsLeft: i32 = -1;
let injectedFailures: u32 = 0;

/**
 * After `count` more allocations
 * under a cap, all others fail. A negative count ends it. Returns how many have
 * failed since the last call.
 */
export function memoryFailAfter(count: i32): u32 {
  const failures = injectedFailures;
  injectedFailures = 0;
  allocationsLeft = count;
  return failures;
}

/** Whether this allocation under a cap is to fail. */
export function injectsFailure(): bool {
  if (allocationsLeft < 0) return false;
  if (allocationsLeft == 0) {
    injectedFailures++;
    return true;
  }
  allocationsLeft--;
  return false;
}
