/** The type tag and the limits that the host checks. */
export { TYPE_SUGGESTIONS } from "./tag";

/** The length of a suggestion's text. */
export const SUGGESTION_BYTES_MAX: u32 = 1024;
