/** Numbers of the form in which the LSM store has keys and values (cold_value.ts). Both modules use them. */

/** Bytes of a table key before the name. */
export const KEY_HEAD_BYTES: u32 = 10;
export const VALUE_HEAD_BYTES: u32 = 5;
/** The offset of the time of access, which ends the head. */
export const VALUE_ACCESS: u32 = 2;
export const VALUE_EXPIRES: u32 = 1;
export const VALUE_TIMES: u32 = 2;
export const VALUE_PAGED: u32 = 4;
/** Added to the space of a database: that of its times. */
export const SPACE_OF_TIMES: u32 = 0x80000000;
