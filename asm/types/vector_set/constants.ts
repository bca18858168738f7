/** The numbers for vector sets that the host needs (asm/constants.ts). */
export { TYPE_VECTOR_SET } from "./tag";
