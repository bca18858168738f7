/** The host's functions for paged values (src/persistence/lsm/page_store.ts). */

/** Arguments of `hostPageFailed`. */
export const PAGE_NO_MEMORY: u32 = 0;
export const PAGE_CORRUPT: u32 = 1;
export const PAGE_TOO_MANY: u32 = 2;

/** The urgency of a page. One that is probed is optional, but its command waits for the device. */
export const PAGE_NEEDED: u32 = 0;
export const PAGE_OPTIONAL: u32 = 1;
export const PAGE_PROBED: u32 = 2;
/** In place of the length of a probed page. */
export const PAGE_AWAITED: i32 = -2;

/**
 * Reads a page to where `pageRoom` says, and returns its length, or -1 if the store
 * has none. An unreadable store throws, unless the page is optional.
 */
// @ts-ignore: declared by the host
@external("host", "fetchPage")
export declare function hostFetchPage(key: u32, reader: u32, urgency: u32): i32;

/** Throws the error of a PAGE_* code. */
// @ts-ignore: declared by the host
@external("host", "pageFailed")
export declare function hostPageFailed(code: u32): void;

/** Throws through the core if a step has found no memory. */
// @ts-ignore: decorator
@inline
export function need(hasSucceeded: bool): void {
  if (!hasSucceeded) hostPageFailed(PAGE_NO_MEMORY);
}

/** Appends to the swap file, and returns the offset, or -1 if that fails. */
// @ts-ignore: declared by the host
@external("host", "swapOut")
export declare function hostSwapOut(ptr: u32, length: u32): f64;

/** Reads from the swap file; false if that fails. */
// @ts-ignore: declared by the host
@external("host", "swapIn")
export declare function hostSwapIn(ptr: u32, length: u32, offset: f64): bool;

/** Asks for a call of `pagingRun` between commands. */
// @ts-ignore: declared by the host
@external("host", "pagingDue")
export declare function hostPagingDue(): void;
