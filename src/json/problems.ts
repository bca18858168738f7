/** Errors in a client's JSON, or in a request about it. */

/** Text that is not JSON, or not valid UTF-8; the message is the error reply. */
export class JsonSyntaxError extends Error {}

/** A path that cannot be understood; the message is the error reply. */
export class JsonPathError extends Error {}

/** A command would take too long or too much memory; the message is the error reply. */
export class JsonLimitError extends Error {}

/** A document would become larger than may be; replied as running out of memory. */
export class JsonTooLarge extends Error {
  constructor() {
    super("JSON document too large");
  }
}
