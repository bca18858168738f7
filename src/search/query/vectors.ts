/** Parses and checks `KNN` and `VECTOR_RANGE`. */

import { toBytes, upperCase } from "../../base/byte_string.ts";
import { SearchError } from "../model/errors.ts";
import type { Knn, VectorRangeNode } from "../model/query.ts";
import { vectorBytesOf } from "../text/field_values.ts";
import { parseNumber } from "../text/numbers.ts";
import { errorAt, type Token } from "./lexer.ts";
import { invalidNumber, type Operands } from "./operands.ts";
import type { VectorSyntax } from "./syntax.ts";

const QUERY_ERROR = "Error parsing vector similarity query";
const INVALID_OPTION = "Invalid option";
const INVALID_VALUE = "Invalid value was given";
export const VECTOR_SETTINGS: readonly string[] = [
  "EF_RUNTIME",
  "EPSILON",
  "HYBRID_POLICY",
  "BATCH_SIZE",
];

function settingError(problem: string): SearchError {
  return new SearchError(
    `Error parsing vector similarity parameters: ${problem}`,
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
  const blob = operands.valueOf(token);
  const expected = vectorBytesOf(field);
  if (blob.length !== expected) {
    throw new SearchError(
      `${QUERY_ERROR}: query vector blob size (${blob.length}) does not match index's expected size (${expected}).`,
    );
  }
  const vector = toBytes(blob);
  return { kind, field, vector, parameter: token.text, bound, settings: [] };
}

/** `[KNN k @field $vector name value … AS name]`. */
export function parseKnn(operands: Operands): VectorSyntax {
  const { tokens } = operands;
  tokens.expect("[");
  const command = tokens.expect("word");
  if (upperCase(command.text) !== "KNN") {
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
    );
  }
  const node = vectorNode(operands, "knn", tokens.expect("field"), Number(k));
  while (node.distanceName === undefined && tokens.is("word")) {
    const name = tokens.take().text;
    if (upperCase(name) === "AS") node.distanceName = operands.word();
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
    );
  }
  const node = vectorNode(operands, "vector range", name, radius);
  operands.tokens.expect("]");
  return node;
}

/** The settings by their names in upper case, each known and given once. */
function settingsOf(
  node: VectorSyntax,
  isHybrid: boolean,
): Map<string, string> {
  const settings = new Map<string, string>();
  for (const [given, value] of node.settings) {
    const name = upperCase(given);
    const isForGraph = name === "EF_RUNTIME" || name === "EPSILON";
    if (
      !VECTOR_SETTINGS.includes(name) ||
      (isForGraph && node.field.algorithm !== "HNSW")
    ) throw settingError(INVALID_OPTION);
    if (settings.has(name)) throw settingError("Parameter was specified twice");
    if (!isHybrid && (name === "HYBRID_POLICY" || name === "BATCH_SIZE")) {
      throw settingError(
        "hybrid query attributes were sent for a non-hybrid query",
      );
    }
    settings.set(name, value);
  }
  return settings;
}

function positive(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const value = parseNumber(text) ?? 0;
  if (value > 0 && Number.isFinite(value)) return value;
  throw settingError(INVALID_VALUE);
}

function count(text: string | undefined): number | undefined {
  const value = positive(text);
  if (value === undefined || Number.isSafeInteger(value)) return value;
  throw settingError(INVALID_VALUE);
}

/** The name under which the distances of a node are returned, if they are. */
export function distanceNameOf(node: VectorSyntax): string | undefined {
  return node.distanceName ??
    (node.kind === "knn" ? `__${node.field.name}_score` : undefined);
}

export function toKnn(node: VectorSyntax, isHybrid: boolean): Knn {
  const settings = settingsOf(node, isHybrid);
  if (settings.has("EPSILON")) {
    throw settingError(
      "range query attributes were sent for a non-range query",
    );
  }
  const efRuntime = count(settings.get("EF_RUNTIME"));
  const batchSize = count(settings.get("BATCH_SIZE"));
  const policy = settings.get("HYBRID_POLICY");
  const hybridPolicy = (["ADHOC_BF", "BATCHES"] as const)
    .find((name) => name === upperCase(policy ?? ""));
  if (policy !== undefined && hybridPolicy === undefined) {
    throw settingError("invalid hybrid policy was given");
  }
  if (hybridPolicy === "ADHOC_BF" && (batchSize || efRuntime)) {
    const name = batchSize ? "batch size" : "EF_RUNTIME";
    throw settingError(`'${name}' is irrelevant for 'ADHOC_BF' policy`);
  }
  const { field, vector, bound: k } = node;
  const distanceName = distanceNameOf(node);
  return { field, vector, distanceName, k, efRuntime, hybridPolicy, batchSize };
}

export function toVectorRange(node: VectorSyntax): VectorRangeNode {
  const settings = settingsOf(node, false);
  if (settings.has("EF_RUNTIME")) throw settingError(INVALID_OPTION);
  const { field, vector, distanceName, bound: radius, weight = 1 } = node;
  const epsilon = positive(settings.get("EPSILON"));
  const kind = "vector range";
  return { kind, weight, field, vector, distanceName, radius, epsilon };
}
