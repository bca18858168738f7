import { ClientError } from "../../base/client_error.ts";

/** The kinds of error that Redis 8.8 names after `SEARCH_`. */
export type ErrorCode =
  | "ADD_ARGS"
  | "ADHOC_BATCH_SIZE_IRRELEVANT"
  | "ADHOC_EF_RUNTIME_IRRELEVANT"
  | "ARG_UNRECOGNIZED"
  | "ATTR_BAD"
  | "DOC_NOT_FOUND"
  | "DOCUMENT_EXISTS"
  | "EXPR"
  | "FIELD_DUP"
  | "FIELD_MISSING_REQ"
  | "GENERIC"
  | "GEO_COORDINATES_INVALID"
  | "HYBRID_ATTR_NON_HYBRID"
  | "HYBRID_POLICY_BAD"
  | "INDEX_DROPPED_BG"
  | "INDEX_EXISTS"
  | "INDEX_NOT_FOUND"
  | "JSON_TYPE_INVALID"
  | "LIMIT_OVER"
  | "NUMERIC_VALUE_INVALID"
  | "OPTION_INVALID"
  | "PARAM_DUP"
  | "PARAM_NOT_FOUND"
  | "PARSE_ARGS"
  | "PATH_BAD"
  | "PROP_NOT_FOUND"
  | "QUERY_BAD"
  | "RANGE_ATTR_NON_RANGE"
  | "REDIS_KEY_TYPE_BAD"
  | "REDUCER_NOT_FOUND"
  | "SYNTAX"
  | "TIMEOUT"
  | "VALUE_BAD"
  | "VALUE_NOT_FOUND"
  | "VECTOR_BLOB_SIZE_MISMATCH"
  | "VECTOR_LEN_BAD"
  | "VECTOR_NOT_ALLOWED";

/** A definition, query or expression is refused. The message is the error for the client. */
export class SearchError extends ClientError {
  override readonly name = "SearchError";

  /** With a `code` of null, the text is the whole error. */
  constructor(
    readonly text: string,
    readonly code: ErrorCode | null = "PARSE_ARGS",
  ) {
    super(code === null ? text : `SEARCH_${code} ${text}`);
  }
}

/** Programs know an unknown index by the words of Redis 8.8 or by earlier ones, so it has both. */
export function noSuchIndex(name: string): SearchError {
  return new SearchError(
    `Index not found: ${name.slice(0, 128)}: no such index`,
    "INDEX_NOT_FOUND",
  );
}

export function duplicateProperty(name: string): SearchError {
  return new SearchError(
    `Property \`${name}\` specified more than once`,
    "FIELD_DUP",
  );
}
