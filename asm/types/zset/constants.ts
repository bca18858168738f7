/** The numbers for sorted sets that the host needs (asm/constants.ts). */
export { ENCODING_SKIPLIST, TYPE_ZSET } from "./tag";
export {
  ADD_GT as ZSET_GT,
  ADD_INCR as ZSET_INCR,
  ADD_LT as ZSET_LT,
  ADD_NX as ZSET_NX,
  ADD_XX as ZSET_XX,
} from "./edit";
export {
  AGGREGATE_SUM,
  COMBINE_DIFF,
  COMBINE_INTER,
  COMBINE_UNION,
} from "./combine";
export {
  RANGE_BARE,
  RANGE_FLAT,
  RANGE_PAIRS,
  RANGE_REVERSE,
  RANGE_SCORES,
  RUN_NAN,
} from "./commands/zsets";
