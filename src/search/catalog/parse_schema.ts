/** Parses the arguments of `FT.CREATE`. */

import { lowerCase } from "../../base/byte_string.ts";
import { compileExpression } from "../expression/mod.ts";
import { SearchError } from "../model/errors.ts";
import type { Schema } from "../model/schema.ts";
import { isLanguage } from "../text/mod.ts";
import { parseNumber } from "../text/numbers.ts";
import { DefinitionArguments, unsupported } from "./arguments.ts";
import { PREFIXES_MAX } from "./limits.ts";
import { checkPath, type Draft, parseFields } from "./parse_field.ts";

/** Unsupported options with their numbers of values. An index without them finds the same keys. */
const OMISSIBLE: Readonly<Record<string, number>> = {
  NOOFFSETS: 0,
  NOHL: 0,
  NOFIELDS: 0,
  NOFREQS: 0,
  TEMPORARY: 1,
  PAYLOAD_FIELD: 1,
};

/** The result of parsing. */
export interface ParsedSchema {
  readonly schema: Schema;
  /** Arguments of `FT.CREATE` that give the same schema. */
  readonly args: readonly string[];
  readonly skipsInitialScan: boolean;
}

/**
 * Throws `SearchError`.
 *
 * @param words the arguments, starting with the index's name
 * @param isReplay a Redis may have accepted them, so {@link OMISSIBLE} options are left out and not refused
 */
export function parseSchema(
  words: readonly string[],
  isReplay: boolean,
): ParsedSchema {
  const args = new DefinitionArguments(words);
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
  const omitted = new Set<number>();
  let skipsInitialScan = false;
  while (!args.take("SCHEMA")) {
    if (args.isAtEnd) throw new SearchError("No schema found");
    const at = words.length - args.remaining;
    const omissible = args.take(...Object.keys(OMISSIBLE));
    if (omissible !== undefined) {
      if (!isReplay) throw unsupported(omissible);
      omitted.add(at);
      if (OMISSIBLE[omissible] === 0) continue;
      args.text(omissible);
      omitted.add(at + 1);
    } else if (args.take("SKIPINITIALSCAN")) skipsInitialScan = true;
    else parseOption(args, schema);
  }
  schema.fields = parseFields(args, schema.on);
  for (const path of [schema.languageField, schema.scoreField]) {
    if (schema.on === "JSON" && path !== undefined) {
      checkPath(path, "an option");
    }
  }
  const kept = words.filter((_, index) => !omitted.has(index));
  return { schema, args: kept, skipsInitialScan };
}

function parseOption(args: DefinitionArguments, schema: Draft<Schema>): void {
  if (args.take("ON")) {
    const on = args.take("HASH", "JSON");
    if (on === undefined) {
      throw new SearchError(`Invalid rule type: ${args.text("ON")}`);
    }
    schema.on = on;
  } else if (args.take("PREFIX")) {
    const prefixes = args.counted("PREFIX");
    if (prefixes.length > PREFIXES_MAX) {
      throw new SearchError(`An index is limited to ${PREFIXES_MAX} prefixes`);
    }
    schema.prefixes = prefixes.length > 0 ? prefixes : [""];
  } else if (args.take("FILTER")) {
    compileExpression(schema.filter = args.text("FILTER"));
  } else if (args.take("LANGUAGE")) {
    schema.language = lowerCase(args.text("LANGUAGE"));
    if (!isLanguage(schema.language)) throw new SearchError("Invalid language");
  } else if (args.take("LANGUAGE_FIELD")) {
    schema.languageField = args.text("LANGUAGE_FIELD");
  } else if (args.take("SCORE")) {
    const score = parseNumber(args.text("SCORE")) ?? -1;
    if (score < 0 || score > 1) throw new SearchError("Invalid score");
    schema.score = score;
  } else if (args.take("SCORE_FIELD")) {
    schema.scoreField = args.text("SCORE_FIELD");
  } else if (args.take("STOPWORDS")) {
    schema.stopWords = args.counted("STOPWORDS");
  } else if (args.take("INDEXALL")) {
    schema.indexesAll =
      args.oneOf("INDEXALL", "ENABLE", "DISABLE") === "ENABLE";
  } else if (args.take("MAXTEXTFIELDS")) schema.hasMaxTextFields = true;
  else {
    throw new SearchError(`Unknown argument \`${args.text("FT.CREATE")}\``);
  }
}
