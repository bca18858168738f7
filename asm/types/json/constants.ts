/** The numbers for JSON documents that the host needs (asm/constants.ts). */
export { TYPE_JSON } from "./tag";

/** The kinds of a member of a paged document (paged.ts), and the bytes of its record before the key. */
export const JSON_FRAGMENT: u32 = 0;
export const JSON_ARRAY: u32 = 1;
export const JSON_OBJECT: u32 = 2;
export const JSON_STRING: u32 = 3;
export const JSON_CHUNK: u32 = 4;
export const JSON_MEMBER_HEAD_BYTES: u32 = 5;

/** Elements of an array, and keys of an object: what V8's arrays and maps are sure to hold. */
export const JSON_ARRAY_LENGTH_MAX: u32 = 33554432;
export const JSON_OBJECT_SIZE_MAX: u32 = 8388608;
/** Bytes of a string, as Redis's `proto-max-bulk-len` has it; V8 holds no more. */
export const JSON_STRING_BYTES_MAX: u32 = 536870887;
/** The longest text of a document, 2,040 MiB, which a record of the second tier holds in one block. */
export const JSON_TEXT_BYTES_MAX: u32 = 2139095040;

/** Why a text is declined (canonical.ts). */
export const JSON_NO_MEMORY: u32 = 0;
export const JSON_NO_VALUE: u32 = 1;
export const JSON_NO_KEY: u32 = 2;
export const JSON_NO_COLON: u32 = 3;
export const JSON_NO_ARRAY_END: u32 = 4;
export const JSON_NO_OBJECT_END: u32 = 5;
export const JSON_BAD_WORD: u32 = 6;
export const JSON_BAD_NUMBER: u32 = 7;
export const JSON_NUMBER_RANGE: u32 = 8;
export const JSON_BAD_STRING_BYTE: u32 = 9;
export const JSON_BAD_ESCAPE: u32 = 10;
export const JSON_NO_SECOND_ESCAPE: u32 = 11;
export const JSON_LONE_SURROGATE: u32 = 12;
export const JSON_TOO_DEEP: u32 = 13;
export const JSON_TRAILING: u32 = 14;
export const JSON_LONG_ARRAY: u32 = 15;
export const JSON_LONG_OBJECT: u32 = 16;
export const JSON_LONG_STRING: u32 = 17;
export const JSON_LONG_TEXT: u32 = 18;
