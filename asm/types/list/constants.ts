/** The numbers for lists that the host needs (asm/constants.ts). */
export { ENCODING_QUICKLIST, TYPE_LIST } from "./tag";
