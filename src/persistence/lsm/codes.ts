/** Results and limits of the LSM store's module: `asm/lsm/status.ts` says what each means. */
export {
  HEAT_PARTITION,
  HEAT_SCAN,
  LSM_BUDGET as BUDGET,
  LSM_CORRUPT as CORRUPT,
  LSM_DISORDER as DISORDER,
  LSM_END as END,
  LSM_ENTRY_BYTES_MAX as ENTRY_BYTES_MAX,
  LSM_FOUND as FOUND,
  LSM_LEVELS as LEVELS,
  LSM_NEED as NEED,
  LSM_OUT_OF_MEMORY as OUT_OF_MEMORY,
  LSM_OUTPUT as OUTPUT,
  LSM_PRESENT as PRESENT,
  LSM_SPLIT as SPLIT,
  LSM_TOMBSTONE as TOMBSTONE,
  LSM_TOO_LARGE as TOO_LARGE,
} from "../../core/mod.ts";
