/** The numbers for sets that the host needs (asm/constants.ts). */
export { TYPE_SET } from "./tag";
