/** The numbers for JSON documents that the host needs (asm/constants.ts). */
export { TYPE_JSON } from "./tag";
