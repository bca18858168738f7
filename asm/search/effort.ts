/** A measure of time without a clock. Its unit is the reading of one posting. */

/** A step of a query, a scan or a merge ends at this effort, after about a millisecond. */
export const STEP_EFFORT: u32 = 250_000;

/** The effort since it was last reset. */
export let effort: u32 = 0;

// @ts-ignore: decorator
@inline
export function addEffort(amount: u32): void {
  effort += amount;
}

export function resetEffort(): void {
  effort = 0;
}
