/** The host's functions for the second tier (src/core/second_tier.ts). A range lies within one page. */

// @ts-ignore: declared by the host
@external("host", "tierRead")
export declare function hostRead(page: u32, offset: u32, to: u32, length: u32): void;

// @ts-ignore: declared by the host
@external("host", "tierWrite")
export declare function hostWrite(page: u32, offset: u32, from: u32, length: u32): void;

/** Reads a byte at each of `count` places: u32 arena, u32 offset in it. */
// @ts-ignore: declared by the host
@external("host", "tierPrefetch")
export declare function hostPrefetch(places: u32, count: u32): void;

/** Adds an arena of ARENA_PAGES pages; false if the system refuses. */
// @ts-ignore: declared by the host
@external("host", "tierGrow")
export declare function hostGrow(): bool;

/** Returns free pages to the operating system now: all of the heap's, or the due ones of the second tier. */
// @ts-ignore: declared by the host
@external("host", "tierRelease")
export declare function hostRelease(ofHeap: bool): void;

/** Throws: the first tier has no memory for a key that a lookup has found. */
// @ts-ignore: declared by the host
@external("host", "tierFailed")
export declare function hostFailed(): void;
