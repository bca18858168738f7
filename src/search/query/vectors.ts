/** Parses and checks `KNN` and `VECTOR_RANGE`. */

import { equalsIgnoringCase, upperCase } from "../../base/byte_string.ts";
import { pooledLatin1 } from "../../base/latin1.ts";
import { SearchError } from "../model/errors.ts";
import type { Knn, VectorRangeNode } from "../model/query.ts";
import { vectorBytesOf, type VectorField } from "../model/schema.ts";
import { parseNumber } from "../text/numbers.ts";
import { errorAt, type Token } from "./lexer.ts";
import { invalidNumber, type Operands } from "./operands.ts";
import type { VectorSyntax } from "./syntax.ts";

const QUERY_ERROR = "Error parsing vector similarity query";
export const VECTOR_SETTINGS: readonly string[] = [
  "EF_RUNTIME",
  "EPSILON",
  "HYBRID_POLICY",
  "BATCH_SIZE",
  "SHARD_K_RATIO",
  "SEARCH_WINDOW_SIZE",
  "SEARCH_BUFFER_CAPACITY",
  "USE_SEARCH_HISTORY",
];

const SETTING_ERRORS = {
  OPTION_INVALID: "Invalid option",
  VALUE_BAD: "Invalid value was given",
  PARAM_DUP: "Parameter was specified twice",
  HYBRID_ATTR_NON_HYBRID:
    "hybrid query attributes were sent for a non-hybrid query",
  RANGE_ATTR_NON_RANGE:
    "range query attributes were sent for a non-range query",
  HYBRID_POLICY_BAD: "invalid hybrid policy was given",
  ADHOC_BATCH_SIZE_IRRELEVANT:
    "'batch size' is irrelevant for the selected policy",
  ADHOC_EF_RUNTIME_IRRELEVANT:
    "'EF_RUNTIME' is irrelevant for the selected policy",
};

function settingError(code: keyof typeof SETTING_ERRORS): SearchError {
  return new SearchError(
    `${SETTING_ERRORS[code]} (Error parsing vector similarity parameters)`,
    code,
  );
}

/** Takes the parameter with the vector, and makes the node. */
function vectorNode(
  operands: Operands,
  kind: VectorSyntax["kind"],
  name: Token,
  bound: number,
): VectorSyntax {
  const token = operands.tokens.expect("parameter");
  const field = operands.field(name, "VECTOR")!;
  const text = operands.valueOf(token);
  const vector = operands.options.bytesOf?.(text) ?? pooledLatin1(text);
  return { kind, field, vector, parameter: token.text, bound, settings: [] };
}

/** Throws `SearchError` unless a node's vector has the size of its field's. */
export function checkVectorSize(
  { field, vector }: Pick<VectorSyntax, "field" | "vector">,
): void {
  const expected = vectorBytesOf(field);
  if (vector.length === expected) return;
  throw new SearchError(
    `${QUERY_ERROR}: query vector blob size (${vector.length}) does not match index's expected size (${expected}).`,
    "QUERY_BAD",
  );
}

/** `[KNN k @field $vector name value … AS name]`. */
export function parseKnn(operands: Operands): VectorSyntax {
  const { tokens } = operands;
  tokens.expect("[");
  const command = tokens.expect("word", "quoted");
  if (!equalsIgnoringCase(command.text, "KNN")) {
    throw errorAt(command, "Syntax error: Expecting Vector Similarity command");
  }
  const count = tokens.expect("number", "parameter");
  const k = operands.valueOf(count);
  if (!/^\d+$/.test(k)) {
    throw count.isParameter ? invalidNumber(count, k) : errorAt(count);
  }
  if (!Number.isSafeInteger(Number(k))) {
    throw new SearchError(
      `${QUERY_ERROR}: query KNN K parameter is too large, must not exceed ${Number.MAX_SAFE_INTEGER}`,
      "LIMIT_OVER",
    );
  }
  const node = vectorNode(operands, "knn", tokens.expect("field"), Number(k));
  while (node.distanceName === undefined && tokens.is("word")) {
    const name = tokens.take().text;
    if (/^as$/i.test(name)) node.distanceName = operands.word();
    else node.settings.push([name, operands.word()]);
  }
  tokens.expect("]");
  return node;
}

/** `VECTOR_RANGE radius $vector]`. */
export function parseVectorRange(
  operands: Operands,
  name: Token,
): VectorSyntax {
  const command = operands.tokens.expect("word");
  if (upperCase(command.text) !== "VECTOR_RANGE") throw errorAt(command);
  const radius = operands.number();
  if (radius < 0) {
    throw new SearchError(
      `${QUERY_ERROR}: negative radius (${radius}) given in a range query`,
      "QUERY_BAD",
    );
  }
  const node = vectorNode(operands, "vector range", name, radius);
  operands.tokens.expect("]");
  return node;
}

/** Whether a field's algorithm has a setting. */
function suits(name: string, { algorithm, vamana }: VectorField): boolean {
  if (name.includes("SEARCH_")) return vamana !== undefined;
  if (name === "EF_RUNTIME") {
    return algorithm === "HNSW" && vamana === undefined;
  }
  return name !== "EPSILON" || algorithm === "HNSW";
}

/** The candidates that a search of the graph considers, by the settings of either algorithm. */
function candidatesOf(
  settings: ReadonlyMap<string, string>,
): number | undefined {
  if (
    !/^(?:on|off|auto)$/i.test(settings.get("USE_SEARCH_HISTORY") ?? "auto")
  ) {
    throw settingError("VALUE_BAD");
  }
  const counts = ["EF_RUNTIME", "SEARCH_WINDOW_SIZE", "SEARCH_BUFFER_CAPACITY"]
    .map((name) => count(settings.get(name)) ?? 0);
  return Math.max(...counts) || undefined;
}

/** Throws `SearchError` unless the text is a share. It allows shards to return fewer than k, but they never do. */
export function shardRatioOf(text: string): number {
  const ratio = parseNumber(text);
  if (ratio !== undefined && ratio > 0 && ratio <= 1) return ratio;
  throw new SearchError(
    ratio === undefined
      ? `Invalid shard k ratio value '${text.slice(0, 128)}'`
      : `Invalid shard k ratio value: Shard k ratio must be greater than 0 and at most 1 (got ${ratio})`,
    "QUERY_BAD",
  );
}

/** The settings by their names in upper case, each known and given once. */
function settingsOf(
  node: VectorSyntax,
  isHybrid: boolean,
): Map<string, string> {
  const settings = new Map<string, string>();
  for (const [given, value] of node.settings) {
    const name = VECTOR_SETTINGS.includes(given) ? given : upperCase(given);
    if (!VECTOR_SETTINGS.includes(name) || !suits(name, node.field)) {
      throw settingError("OPTION_INVALID");
    }
    if (settings.has(name)) throw settingError("PARAM_DUP");
    if (!isHybrid && (name === "HYBRID_POLICY" || name === "BATCH_SIZE")) {
      throw settingError("HYBRID_ATTR_NON_HYBRID");
    }
    settings.set(name, value);
  }
  return settings;
}

function positive(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const value = parseNumber(text) ?? 0;
  if (value > 0 && Number.isFinite(value)) return value;
  throw settingError("VALUE_BAD");
}

function count(text: string | undefined): number | undefined {
  const value = positive(text);
  if (value === undefined || Number.isSafeInteger(value)) return value;
  throw settingError("VALUE_BAD");
}

/** The name under which the distances of a node are returned, if they are. */
export function distanceNameOf(node: VectorSyntax): string | undefined {
  return node.distanceName ??
    (node.kind === "knn" ? `__${node.field.name}_score` : undefined);
}

export function toKnn(node: VectorSyntax, isHybrid: boolean): Knn {
  const settings = settingsOf(node, isHybrid);
  if (settings.has("EPSILON")) {
    throw settingError("RANGE_ATTR_NON_RANGE");
  }
  const ratio = settings.get("SHARD_K_RATIO");
  if (ratio !== undefined) shardRatioOf(ratio);
  const efRuntime = candidatesOf(settings);
  const batchSize = count(settings.get("BATCH_SIZE"));
  const policy = settings.get("HYBRID_POLICY");
  const hybridPolicy = (["ADHOC_BF", "BATCHES"] as const)
    .find((name) => policy !== undefined && name === upperCase(policy));
  if (policy !== undefined && hybridPolicy === undefined) {
    throw settingError("HYBRID_POLICY_BAD");
  }
  if (
    hybridPolicy === "ADHOC_BF" && (batchSize || settings.has("EF_RUNTIME"))
  ) {
    throw settingError(
      batchSize ? "ADHOC_BATCH_SIZE_IRRELEVANT" : "ADHOC_EF_RUNTIME_IRRELEVANT",
    );
  }
  const { field, vector, bound: k } = node;
  const distanceName = distanceNameOf(node);
  return { field, vector, distanceName, k, efRuntime, hybridPolicy, batchSize };
}

export function toVectorRange(node: VectorSyntax): VectorRangeNode {
  checkVectorSize(node);
  const settings = settingsOf(node, false);
  if (settings.has("EF_RUNTIME") || settings.has("SHARD_K_RATIO")) {
    throw settingError("OPTION_INVALID");
  }
  const { field, vector, distanceName, bound: radius, weight = 1 } = node;
  candidatesOf(settings);
  const epsilon = positive(settings.get("EPSILON"));
  const kind = "vector range";
  return { kind, weight, field, vector, distanceName, radius, epsilon };
}
