/** Parses the fields that follow `SCHEMA`. */

import { FieldError } from "../../types/fields.ts";
import { compileJsonField, storedPath } from "../../types/json/fields.ts";
import { SearchError } from "../model/errors.ts";
import type {
  Draft,
  Field,
  GeoField,
  Schema,
  TagField,
  TextField,
} from "../model/schema.ts";
import { parseVector } from "./parse_vector.ts";
import { FIELDS_MAX, TEXT_FIELDS_MAX } from "./limits.ts";
import type { Arguments } from "../model/arguments.ts";

type Common = Omit<GeoField, "type">;

const TYPES = ["TEXT", "TAG", "NUMERIC", "GEO", "VECTOR", "GEOSHAPE"] as const;
const MATCHER = /^dm:(?:en|pt|fr|es)$/;

/** Parses the rest of the arguments. Throws `SearchError`. */
export function parseFields(args: Arguments, on: Schema["on"]): Field[] {
  if (args.isAtEnd) throw new SearchError("Fields arguments are missing");
  const fields: Field[] = [];
  const names = new Set<string>();
  while (!args.isAtEnd) {
    if (fields.length === FIELDS_MAX) {
      throw new SearchError(
        `Schema is limited to ${FIELDS_MAX} fields`,
        "LIMIT_OVER",
      );
    }
    const selector = args.text("SCHEMA");
    const name = args.take("AS") ? args.required("AS") : selector;
    if (names.has(name)) {
      throw new SearchError(`Duplicate field in schema - ${name}`, "FIELD_DUP");
    }
    names.add(name);
    fields.push(parseField(args, on, {
      position: fields.length,
      selector,
      name,
      isSortable: false,
      isUnnormalized: false,
      isIndexed: true,
      indexesMissing: false,
      indexesEmpty: false,
    }));
    if (on === "JSON") checkPath(selector, `attribute '${name}'`);
  }
  if (fields.filter(({ type }) => type === "TEXT").length > TEXT_FIELDS_MAX) {
    throw new SearchError(
      `Schema is limited to ${TEXT_FIELDS_MAX} TEXT fields`,
      "LIMIT_OVER",
    );
  }
  return fields;
}

/** Throws `SearchError` unless the text is a JSONPath. */
export function checkPath(path: string, place: string): void {
  try {
    compileJsonField(storedPath(path));
  } catch (error) {
    if (!(error instanceof FieldError)) throw error;
    throw new SearchError(`Invalid JSONPath '${path}' in ${place}`, "PATH_BAD");
  }
}

function parseField(args: Arguments, on: Schema["on"], common: Common): Field {
  const { name } = common;
  if (args.isAtEnd) {
    throw new SearchError(`Field \`${name}\` does not have a type`);
  }
  const type = args.take(...TYPES);
  switch (type) {
    case undefined:
      throw new SearchError(`Invalid field type for field \`${name}\``);
    case "GEOSHAPE": {
      const isSpherical = args.take("FLAT", "SPHERICAL") !== "FLAT";
      const indexesMissing = args.take("INDEXMISSING") !== undefined;
      const field = { ...common, type, isSpherical, indexesMissing };
      return withSorting(args, on, field);
    }
    case "VECTOR":
      return parseVector(args, common);
    case "TEXT":
      return withSorting(args, on, parseText(args, common));
    case "TAG":
      return withSorting(args, on, parseTag(args, on, common));
  }
  const indexesMissing = args.take("INDEXMISSING") !== undefined;
  return withSorting(args, on, { ...common, type, indexesMissing });
}

/** Parses an option that text and tag fields share; false if none is next. */
function acceptStringOption(
  args: Arguments,
  field: Draft<TextField | TagField>,
): boolean {
  if (args.take("WITHSUFFIXTRIE")) field.hasSuffixTrie = true;
  else if (args.take("INDEXEMPTY")) field.indexesEmpty = true;
  else if (args.take("INDEXMISSING")) field.indexesMissing = true;
  else return false;
  return true;
}

function parseText(args: Arguments, common: Common): TextField {
  const field: Draft<TextField> = {
    ...common,
    type: "TEXT",
    weight: 1,
    isStemmed: true,
    hasSuffixTrie: false,
  };
  for (;;) {
    if (args.take("NOSTEM")) field.isStemmed = false;
    else if (args.take("WEIGHT")) field.weight = args.magnitude("weight");
    else if (args.take("PHONETIC")) {
      field.isPhonetic = MATCHER.test(args.required("PHONETIC"));
      if (field.isPhonetic) continue;
      throw new SearchError(
        "Matcher Format: <2 chars algorithm>:<2 chars language>. Supported are dm:en, dm:fr, dm:pt and dm:es",
        "QUERY_BAD",
      );
    } else if (!acceptStringOption(args, field)) return field;
  }
}

function parseTag(args: Arguments, on: Schema["on"], common: Common): TagField {
  const field: Draft<TagField> = {
    ...common,
    type: "TAG",
    separator: on === "JSON" ? "" : ",",
    isCaseSensitive: false,
    hasSuffixTrie: false,
  };
  for (;;) {
    if (args.take("CASESENSITIVE")) field.isCaseSensitive = true;
    else if (args.take("SEPARATOR")) {
      field.separator = args.required("SEPARATOR");
      if (field.separator.length === 1) continue;
      throw new SearchError(
        `Tag separator must be a single character. Got \`${field.separator}\``,
      );
    } else if (!acceptStringOption(args, field)) return field;
  }
}

/** Adds `SORTABLE`, `UNF` and `NOINDEX`, which come last. */
function withSorting(args: Arguments, on: Schema["on"], field: Field): Field {
  let { isSortable, isUnnormalized, isIndexed } = field;
  for (let word; (word = args.take("SORTABLE", "NOINDEX"));) {
    if (word === "NOINDEX") isIndexed = false;
    else {
      isSortable = true;
      isUnnormalized = args.take("UNF") !== undefined || on === "JSON" ||
        field.type === "NUMERIC" ||
        (field.type === "TAG" && field.isCaseSensitive);
    }
  }
  if (!isIndexed && field.indexesMissing) {
    throw new SearchError(
      `Field cannot be defined with both \`NOINDEX\` and \`INDEXMISSING\` \`${field.name}\``,
    );
  }
  return { ...field, isSortable, isUnnormalized, isIndexed };
}
