/** The numbers for JSON documents that the host needs (asm/constants.ts). */
export { TYPE_JSON } from "./tag";

/** The kinds of a member of a paged document (paged.ts), and the bytes of its record before the key. */
export const JSON_FRAGMENT: u32 = 0;
export const JSON_ARRAY: u32 = 1;
export const JSON_OBJECT: u32 = 2;
export const JSON_MEMBER_HEAD_BYTES: u32 = 5;

/** The longest name that `jsonSeek` looks for, with its quotes (scan.ts). */
export const JSON_NAME_BYTES_MAX: u32 = 1024;
/** The bytes that `jsonCanonicalize` needs before and behind its input (canonical.ts). */
export const JSON_PADDING_BYTES: u32 = 16;
