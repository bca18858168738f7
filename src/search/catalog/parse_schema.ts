/** Parses the arguments of `FT.CREATE`. */

import { lowerCase } from "../../base/byte_string.ts";
import { compileExpression } from "../expression/mod.ts";
import { SearchError } from "../model/errors.ts";
import {
  type Draft,
  metadataFields,
  OMISSIONS,
  omits,
  type Schema,
} from "../model/schema.ts";
import { isLanguage } from "../text/mod.ts";
import { parseNumber } from "../text/numbers.ts";
import { PREFIXES_MAX } from "./limits.ts";
import { checkPath, parseFields } from "./parse_field.ts";
import { Arguments } from "../model/arguments.ts";

/** The result of parsing. */
export interface ParsedSchema {
  readonly schema: Schema;
  /** Arguments of `FT.CREATE` that give the same schema. */
  readonly args: readonly string[];
  readonly skipsInitialScan: boolean;
}

/** Throws `SearchError`. The words start with the index's name. */
export function parseSchema(words: readonly string[]): ParsedSchema {
  const args = new Arguments(words);
  const schema: Draft<Schema> = {
    name: args.text("the index name"),
    on: "HASH",
    prefixes: [""],
    filter: undefined,
    language: "english",
    languageField: undefined,
    score: 1,
    scoreField: undefined,
    stopWords: undefined,
    fields: [],
  };
  let skipsInitialScan = false;
  while (!args.take("SCHEMA")) {
    if (args.isAtEnd) throw new SearchError("No schema found");
    if (args.take("SKIPINITIALSCAN")) skipsInitialScan = true;
    else parseOption(args, schema);
  }

  if (schema.hasMaxTextFields && omits(schema, "NOFIELDS")) {
    throw new SearchError(
      "MAXTEXTFIELDS cannot be used with NOFIELDS",
      "QUERY_BAD",
    );
  }
  schema.fields = parseFields(args, schema.on);
  if (schema.on === "JSON") {
    for (const path of metadataFields(schema)) checkPath(path, "an option");
  }
  return { schema, args: words, skipsInitialScan };
}

function parseOption(args: Arguments, schema: Draft<Schema>): void {
  const omission = args.take(...OMISSIONS);
  if (omission !== undefined) {
    schema.omissions = OMISSIONS.filter((one) =>
      one === omission || schema.omissions?.includes(one)
    );
  } else if (args.take("ON")) {
    const on = args.take("HASH", "JSON");
    if (on === undefined) {
      throw new SearchError(`Invalid rule type: ${args.text("ON")}`);
    }
    schema.on = on;
  } else if (args.take("PREFIX")) {
    const prefixes = args.counted("PREFIX");
    if (prefixes.length > PREFIXES_MAX) {
      throw new SearchError(
        `An index is limited to ${PREFIXES_MAX} prefixes`,
        "LIMIT_OVER",
      );
    }
    schema.prefixes = prefixes.length > 0 ? prefixes : [""];
  } else if (args.take("FILTER")) {
    compileExpression(schema.filter = args.text("FILTER"));
  } else if (args.take("LANGUAGE")) {
    schema.language = lowerCase(args.text("LANGUAGE"));
    if (!isLanguage(schema.language)) {
      throw new SearchError("Invalid language", "ADD_ARGS");
    }
  } else if (args.take("LANGUAGE_FIELD")) {
    schema.languageField = args.text("LANGUAGE_FIELD");
  } else if (args.take("SCORE")) {
    const score = parseNumber(args.text("SCORE")) ?? -1;
    if (score < 0 || score > 1) {
      throw new SearchError("Invalid score", "ADD_ARGS");
    }
    schema.score = score;
  } else if (args.take("SCORE_FIELD")) {
    schema.scoreField = args.text("SCORE_FIELD");
  } else if (args.take("PAYLOAD_FIELD")) {
    schema.payloadField = args.text("PAYLOAD_FIELD");
  } else if (args.take("TEMPORARY")) {
    schema.idleSeconds = args.integer("TEMPORARY");
  } else if (args.take("STOPWORDS")) {
    schema.stopWords = args.counted("STOPWORDS");
  } else if (args.take("INDEXALL")) {
    const value = args.take("ENABLE", "DISABLE");
    if (value === undefined) {
      throw new SearchError(
        "Invalid argument for `INDEXALL`, use ENABLE/DISABLE",
        "ADD_ARGS",
      );
    }
    schema.indexesAll = value === "ENABLE";
  } else if (args.take("MAXTEXTFIELDS")) schema.hasMaxTextFields = true;
  // `ASYNC` asks for what every index does: existing keys are indexed in the background.
  // So does `NOSCOREIDX`: none has the score indexes of RediSearch 1.
  else if (!args.take("ASYNC", "NOSCOREIDX")) {
    throw new SearchError(
      `Unknown argument \`${args.text("FT.CREATE")}\``,
      "ARG_UNRECOGNIZED",
    );
  }
}
