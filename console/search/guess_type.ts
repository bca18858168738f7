/**
 * The type of an index's field, guessed from its sampled values. One value that does not
 * fit its field keeps the whole key out of the index, so a type must fit all of them.
 */

import { parseNumber } from "../../src/search/text/numbers.ts";
import { isBinary } from "../decoding/decode.ts";
import { toText } from "../keys/bytes.ts";
import { LATITUDE_MAX, LONGITUDE_MAX } from "../keys/geo.ts";
import { ExactNumber, type JsonValue } from "../keys/json.ts";
import { COMPONENT_TYPES, numbersOf, readVector } from "./vectors.ts";

export const FIELD_TYPES = [
  "TEXT",
  "TAG",
  "NUMERIC",
  "GEO",
  "GEOSHAPE",
  "VECTOR",
] as const;
export type FieldType = typeof FIELD_TYPES[number];

export interface Guess {
  readonly type: FieldType;
  readonly vector?: {
    readonly componentType: string;
    readonly dimension: number;
  };
  /** Why no type fits, so that the field is left out. */
  readonly doubt?: string;
}

/** Names, in snake case, that say more than their values do. */
const IDENTIFIER_NAME = /(^|_)(id|sku|zip|postcode|phone|isbn|ean)$/;
const PROSE_NAME = /(^|_)(name|title|description|summary|body|text|content)$/;
const VECTOR_NAME = /(^|_)(vec|vectors?|emb|embeddings?)(_|$)/;
/** A leading zero or plus, or more digits than a double keeps, makes digits an identifier. */
const IDENTIFIER_DIGITS = /^(0\d+|\+\d+|\d{16,})$/;
/** Repeated phrases of up to so many words are categories. */
const TAG_WORDS_MAX = 3;
/** Arrays with fewer numbers are vectors only by their name. */
const DIMENSION_MIN = 8;
/** The most that the server accepts. */
const DIMENSION_MAX = 32_768;
/** Any bytes are plausible as integers, and `BFLOAT16` cannot be told from `FLOAT32`. */
const RECOGNIZABLE_TYPES = ["FLOAT32", "FLOAT64", "FLOAT16"];
/** Bytes that are read as the wrong type give components outside these magnitudes. */
const COMPONENT_MIN = 1e-9;
const COMPONENT_MAX = 1e4;
const TINY_SHARE_MAX = 0.02;

export function guessHashField(
  name: string,
  values: readonly Uint8Array[],
): Guess {
  if (values.some(isBinary)) {
    return guessBinaryVector(values) ?? { type: "TAG", doubt: "binary data" };
  }
  const texts = values.map(toText);
  if (texts.every((text) => parseNumber(text) !== undefined)) {
    const isIdentifier = IDENTIFIER_NAME.test(snakeCase(name)) ||
      texts.some((text) => IDENTIFIER_DIGITS.test(text));
    return { type: isIdentifier ? "TAG" : "NUMERIC" };
  }
  return guessStrings(name, texts);
}

/** `isRepeated` says that the path has a wildcard, and so may match several values. */
export function guessJsonField(
  name: string,
  values: readonly JsonValue[],
  isRepeated: boolean,
): Guess {
  if (values.every((value) => typeof value === "string")) {
    return guessStrings(name, values);
  }
  if (
    values.every((each) =>
      typeof each === "number" || each instanceof ExactNumber
    )
  ) {
    return { type: "NUMERIC" };
  }
  if (values.every((each) => ["boolean", "string"].includes(typeof each))) {
    return {
      type: "TAG",
      doubt: isRepeated ? "booleans in an array" : undefined,
    };
  }
  const arrays = values.map(numbersOf);
  if (!arrays.every((array) => array !== undefined)) {
    return { type: "TAG", doubt: "values of different types" };
  }
  const dimension = arrays[0].length;
  const isVector = arrays.every(({ length }) => length === dimension) &&
    (VECTOR_NAME.test(snakeCase(name)) ||
      (dimension >= DIMENSION_MIN && !arrays.flat().every(Number.isInteger)));
  return isVector
    ? { type: "VECTOR", vector: { componentType: "FLOAT32", dimension } }
    : { type: "NUMERIC" };
}

function snakeCase(name: string): string {
  return name.replace(/([a-z])([A-Z])/g, "$1_$2").toLowerCase();
}

function guessStrings(name: string, texts: readonly string[]): Guess {
  if (texts.every(isPoint)) return { type: "GEO" };
  if (PROSE_NAME.test(snakeCase(name))) return { type: "TEXT" };
  // Commas separate the tags of a list.
  const phrases = texts.flatMap((text) => text.split(",")).map((each) =>
    each.trim()
  );
  const wordsMax = phrases.reduce(
    (most, each) => Math.max(most, each.split(/\s+/, TAG_WORDS_MAX + 1).length),
    0,
  );
  const isRepetitive = 2 * new Set(phrases).size <= phrases.length;
  const isTag = wordsMax === 1 || (wordsMax <= TAG_WORDS_MAX && isRepetitive);
  return { type: isTag ? "TAG" : "TEXT" };
}

/** `longitude,latitude`. Without a decimal point, it is more likely a list or a price. */
function isPoint(text: string): boolean {
  const [longitude = NaN, latitude = NaN] =
    /^([^ ,]+), *(\S+)$/.exec(text)?.slice(1).map(parseNumber) ?? [];
  return text.includes(".") && Math.abs(longitude) <= LONGITUDE_MAX &&
    Math.abs(latitude) <= LATITUDE_MAX;
}

function guessBinaryVector(values: readonly Uint8Array[]): Guess | undefined {
  if (values.some(({ length }) => length !== values[0].length)) {
    return undefined;
  }
  for (const componentType of RECOGNIZABLE_TYPES) {
    const dimension = values[0].length / COMPONENT_TYPES[componentType].bytes;
    if (dimension < 2 || dimension > DIMENSION_MAX) continue;
    const components = values.flatMap((value) =>
      readVector(value, componentType) ?? NaN
    );
    if (isPlausible(components)) {
      return { type: "VECTOR", vector: { componentType, dimension } };
    }
  }
  return undefined;
}

function isPlausible(components: readonly number[]): boolean {
  const sizes = components.map(Math.abs);
  const tiny = sizes.filter((size) => size > 0 && size < COMPONENT_MIN);
  // Round numbers of a wider type leave every other component zero.
  const isWider = sizes.some((size) => size > 0) &&
    sizes.every((size, index) => index % 2 === 1 || size === 0);
  return !isWider && sizes.every((size) => size <= COMPONENT_MAX) &&
    tiny.length <= TINY_SHARE_MAX * sizes.length;
}
