/** The numbers for sets that the host needs (asm/constants.ts). */
export { ENCODING_INTSET, TYPE_SET } from "./tag";
