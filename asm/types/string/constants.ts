/** The numbers for strings that the host needs (asm/constants.ts). */
export { TYPE_STRING } from "./tag";
export {
  ADD_NOT_AN_INTEGER as STRING_ADD_NOT_AN_INTEGER,
  ADD_OVERFLOW as STRING_ADD_OVERFLOW,
} from "./string";
export { BIT_CHANGED } from "./bitmap";
export {
  BITFIELD_CHANGED,
  BITFIELD_FAILED,
  BITFIELD_OUT_OF_MEMORY,
} from "./bitfield";
export { EDIT_CORRUPT as HLL_CORRUPT } from "./hyperloglog_edit";
