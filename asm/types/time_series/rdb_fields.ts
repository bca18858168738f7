/** The encoding versions of `TSDB-TYPE` (docs/internals/formats/rdb.md). */

export const MODULE_TYPE: string = "TSDB-TYPE";
/** The version that is written. */
export const VERSION: u32 = 9;
/** Before it, a compaction does not name its source, which a link needs. */
const VERSION_OLDEST: u32 = 2;
/** One bit for each version that is read. */
export const VERSIONS_READ: u32 = (2 << VERSION) - (1 << VERSION_OLDEST);
/** The versions that changed a field. */
export const VERSION_WITH_POLICY: u32 = 3;
export const VERSION_WITH_EMPTY_FLAGS: u32 = 3;
export const VERSION_WITH_OVERFLOW: u32 = 4;
export const VERSION_WITH_ALIGNMENT: u32 = 6;
export const VERSION_WITH_PLAIN_VALUES: u32 = 7;
export const VERSION_WITH_IGNORE: u32 = 8;
export const VERSION_WITH_NAN: u32 = 9;

/** The bits of a series' options. */
export const OPTION_UNCOMPRESSED: u64 = 1;
export const OPTION_COMPRESSED: u64 = 2;
