/** Parses the fields that follow `SCHEMA`. */

import { FieldError } from "../../types/fields.ts";
import { compileJsonField } from "../../types/json/fields.ts";
import { SearchError } from "../model/errors.ts";
import type {
  Field,
  GeoField,
  Schema,
  TagField,
  TextField,
  VectorField,
} from "../model/schema.ts";
import { VECTOR_DIMENSION_MAX, VECTOR_M_MAX } from "../vector/mod.ts";
import { type DefinitionArguments, unsupported } from "./arguments.ts";
import { FIELDS_MAX, TEXT_FIELDS_MAX } from "./limits.ts";

/** A value that is being filled in. */
export type Draft<Value> = { -readonly [Name in keyof Value]: Value[Name] };

type Common = Omit<GeoField, "type">;

const TYPES = ["TEXT", "TAG", "NUMERIC", "GEO", "VECTOR", "GEOSHAPE"] as const;
const MANDATORY = ["TYPE", "DIM", "DISTANCE_METRIC"] as const;
const VECTOR_PARAMETERS = {
  FLAT: [...MANDATORY, "INITIAL_CAP", "BLOCK_SIZE"],
  HNSW: [
    ...MANDATORY,
    ...["INITIAL_CAP", "M", "EF_CONSTRUCTION", "EF_RUNTIME", "EPSILON"],
  ],
};

/** Parses the rest of the arguments. Throws `SearchError`. */
export function parseFields(
  args: DefinitionArguments,
  on: Schema["on"],
): Field[] {
  if (args.isAtEnd) throw new SearchError("Fields arguments are missing");
  const fields: Field[] = [];
  const names = new Set<string>();
  while (!args.isAtEnd) {
    if (fields.length === FIELDS_MAX) {
      throw new SearchError(`Schema is limited to ${FIELDS_MAX} fields`);
    }
    const selector = args.text("SCHEMA");
    const name = args.take("AS") ? args.required("AS") : selector;
    if (names.has(name)) {
      throw new SearchError(`Duplicate field in schema - ${name}`);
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
    );
  }
  return fields;
}

/** Throws `SearchError` unless the text is a JSONPath. */
export function checkPath(path: string, place: string): void {
  try {
    compileJsonField(path);
  } catch (error) {
    if (!(error instanceof FieldError)) throw error;
    throw new SearchError(`Invalid JSONPath '${path}' in ${place}`);
  }
}

function parseField(
  args: DefinitionArguments,
  on: Schema["on"],
  common: Common,
): Field {
  const { name } = common;
  if (args.isAtEnd) {
    throw new SearchError(`Field \`${name}\` does not have a type`);
  }
  const type = args.take(...TYPES);
  switch (type) {
    case undefined:
      throw new SearchError(`Invalid field type for field \`${name}\``);
    case "GEOSHAPE":
      throw unsupported("The field type GEOSHAPE");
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
  args: DefinitionArguments,
  field: Draft<TextField | TagField>,
): boolean {
  if (args.take("WITHSUFFIXTRIE")) field.hasSuffixTrie = true;
  else if (args.take("INDEXEMPTY")) field.indexesEmpty = true;
  else if (args.take("INDEXMISSING")) field.indexesMissing = true;
  else return false;
  return true;
}

function parseText(args: DefinitionArguments, common: Common): TextField {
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
    else if (args.take("PHONETIC")) throw unsupported("PHONETIC");
    else if (!acceptStringOption(args, field)) return field;
  }
}

function parseTag(
  args: DefinitionArguments,
  on: Schema["on"],
  common: Common,
): TagField {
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
function withSorting(
  args: DefinitionArguments,
  on: Schema["on"],
  field: Field,
): Field {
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
      `Field \`${field.name}\` cannot be defined with both \`NOINDEX\` and \`INDEXMISSING\``,
    );
  }
  return { ...field, isSortable, isUnnormalized, isIndexed };
}

function parseVector(args: DefinitionArguments, common: Common): VectorField {
  if (args.take("SVS-VAMANA")) throw unsupported("The algorithm SVS-VAMANA");
  const algorithm = args.oneOf("vector similarity algorithm", "FLAT", "HNSW");
  const field: Draft<VectorField> = {
    ...common,
    type: "VECTOR",
    algorithm,
    component: "FLOAT32",
    dimension: 0,
    metric: "L2",
    m: 16,
    efConstruction: 200,
    efRuntime: 10,
    epsilon: 0.01,
  };
  const count = args.integer("vector similarity number of parameters", 0);
  if (count % 2 !== 0) {
    throw new SearchError(
      `Bad number of arguments for vector similarity index: got ${count} but expected even number (as algorithm parameters should be submitted as named arguments)`,
    );
  }
  const given: string[] = [];
  while (given.length * 2 < count) {
    if (args.isAtEnd) {
      throw new SearchError(
        `Expected ${count} parameters but got ${given.length * 2}`,
      );
    }
    given.push(parseVectorParameter(args, field));
  }
  const missing = MANDATORY.find((name) => !given.includes(name));
  if (missing !== undefined) {
    throw new SearchError(
      `Missing mandatory parameter: cannot create ${algorithm} index without specifying ${missing} argument`,
    );
  }
  field.indexesMissing = args.take("INDEXMISSING") !== undefined;
  return field;
}

/** Returns the parameter's name. */
function parseVectorParameter(
  args: DefinitionArguments,
  field: Draft<VectorField>,
): string {
  const { algorithm } = field;
  const name = args.take(...VECTOR_PARAMETERS[algorithm]);
  if (name === undefined) {
    throw new SearchError(
      `Bad arguments for algorithm ${algorithm}: ${args.text(algorithm)}`,
    );
  }
  const subject = `vector similarity ${algorithm} index \`${name}\``;
  if (name === "TYPE") {
    const other = args.take("BFLOAT16", "INT8", "UINT8");
    if (other !== undefined) throw unsupported(`The vector type ${other}`);
    field.component = args.oneOf(subject, "FLOAT32", "FLOAT64", "FLOAT16");
  } else if (name === "DIM") {
    field.dimension = args.positive(subject, VECTOR_DIMENSION_MAX);
  } else if (name === "DISTANCE_METRIC") {
    field.metric = args.oneOf(subject, "L2", "IP", "COSINE");
  } else if (name === "M") field.m = args.positive(subject, VECTOR_M_MAX);
  else if (name === "EF_CONSTRUCTION") {
    field.efConstruction = args.positive(subject);
  } else if (name === "EF_RUNTIME") field.efRuntime = args.positive(subject);
  else if (name === "EPSILON") field.epsilon = args.magnitude(subject);
  // INITIAL_CAP and BLOCK_SIZE are hints for RediSearch's allocator. Indexes grow as needed.
  else args.integer(subject, 0);
  return name;
}
