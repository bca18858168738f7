/** The numbers for arrays that the host needs (asm/constants.ts). */
export { TYPE_ARRAY } from "./tag";
export {
  GREP_ALL,
  GREP_ASK,
  GREP_CONTAINS,
  GREP_EXACT,
  GREP_GLOB,
  GREP_IGNORE_CASE,
  GREP_OUT_OF_MEMORY,
  GREP_REGEX,
  GREP_VALUES,
} from "./commands/grep";
export {
  OP_AND as ARRAY_AND,
  OP_ASK as ARRAY_OP_ASK,
  OP_MAX as ARRAY_MAX,
  OP_MIN as ARRAY_MIN,
  OP_NOTHING as ARRAY_OP_NOTHING,
  OP_OR as ARRAY_OR,
  OP_SUM as ARRAY_SUM,
  OP_XOR as ARRAY_XOR,
} from "./commands/op";
