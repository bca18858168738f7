/** The interface through which an index reads values, whatever their type. */

import { ClientError } from "../base/client_error.ts";
import type { Core } from "../core/mod.ts";
import type { JsonDocuments } from "../json/mod.ts";

/**
 * The contents of a field. Strings are byte strings, and are all that a hash has. A JSON
 * object is given as its text. No value refers to the memory of the core.
 */
export type FieldValue =
  | string
  | number
  | boolean
  | null
  | readonly FieldValue[]
  | { readonly json: string };

/** The two places in which values are kept. */
export interface ValueStores {
  readonly core: Core;
  readonly json: JsonDocuments;
}

/**
 * Returns the values of one field in an entry of the right type: none if the field is
 * absent or expired, and several if a path matches several. It changes no data. Throws
 * `OutOfMemory` and `FieldError`.
 */
export type FieldReader = (stores: ValueStores, entry: number) => FieldValue[];

/** A selector is invalid, or too expensive for a value. The message is the error for a client. */
export class FieldError extends ClientError {
  override readonly name = "FieldError";
}
