/** JSON documents: their values, text, paths, edits, and where they are kept. */

export { writeBson } from "./bson.ts";
export {
  fromWithin,
  type JsonDocument,
  JsonEdit,
  type JsonLocation,
} from "./edit.ts";
export { JsonDocuments, type NewDocument } from "./documents.ts";
export {
  asPrinted,
  FLOAT_FORMATS,
  type Rounding,
  toBfloat16,
} from "./float_formats.ts";
export {
  calculate,
  exactResult,
  formatNumber,
  isInteger,
  type NumberOperation,
  toDouble,
  toInt64,
  toJsonInteger,
} from "./number.ts";
export {
  CHARACTERS_A_STEP,
  PATH_LENGTH_MAX,
  TEXT_LENGTH_A_STEP,
} from "./limits.ts";
export { needText } from "./input.ts";
export { parseStored } from "./parse.ts";
export { type JsonPiece, pieceAt } from "./piece.ts";
export {
  compilePath,
  isLegacyPath,
  type JsonNode,
  type JsonPath,
  keysTo,
  withRoot,
} from "./path/mod.ts";
export {
  JsonLimitError,
  JsonPathError,
  JsonSyntaxError,
  JsonTooLarge,
  pathNotText,
} from "./problems.ts";
export { isSame } from "./same.ts";
export { COMPACT, type JsonFormat, type JsonWriter } from "./serialize.ts";
export { valueBytes } from "./size.ts";
export type { Span } from "./span.ts";
export { CLOSE_BRACKET, OPEN_BRACKET, QUOTE } from "./syntax.ts";
export {
  isContainer,
  isNumber,
  type JsonArray,
  type JsonNumber,
  JsonObject,
  type JsonValue,
  typeOf,
  utf8Length,
} from "./value.ts";
export { elementsOf, forReadingWhole } from "./view.ts";
export { JsonWork } from "./work.ts";
