/** The numbers for lists that the host needs (asm/constants.ts). */
export { TYPE_LIST } from "./tag";
