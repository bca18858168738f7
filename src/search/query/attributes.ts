/** Parses the attributes of a node: `{$weight: 2; $slop: 1}`. */

import { upperCase } from "../../base/byte_string.ts";
import { SearchError } from "../model/errors.ts";
import { parseNumber } from "../text/numbers.ts";
import type { Operands } from "./operands.ts";
import type { Syntax } from "./syntax.ts";
import { VECTOR_SETTINGS } from "./vectors.ts";

const BOOLEANS: ReadonlyMap<string, boolean> = new Map([
  ["TRUE", true],
  ["1", true],
  ["FALSE", false],
  ["0", false],
]);

/** Sets an attribute; false if its value is invalid. */
function apply(node: Syntax, name: string, value: string): boolean {
  const key = upperCase(name);
  switch (key) {
    case "WEIGHT":
      node.weight = parseNumber(value) ?? NaN;
      return node.weight >= 0 && Number.isFinite(node.weight);
    case "SLOP":
      node.slop = parseNumber(value) ?? NaN;
      return Number.isSafeInteger(node.slop) && node.slop >= -1;
    case "INORDER":
      node.isInOrder = BOOLEANS.get(upperCase(value));
      return node.isInOrder !== undefined;
    case "PHONETIC":
      node.isPhonetic = BOOLEANS.get(upperCase(value));
      return node.isPhonetic !== undefined;
  }
  if (node.kind === "knn" || node.kind === "vector range") {
    // The second is for the indexes on disk of Redis Software, and is refused like any that does not suit.
    if (VECTOR_SETTINGS.includes(key) || key === "RERANK") {
      node.settings.push([name, value]);
      return true;
    }
    if (key === "YIELD_DISTANCE_AS") {
      if (node.distanceName !== undefined) {
        throw new SearchError(
          `Distance field was specified twice for vector query: ${node.distanceName} and ${value}`,
          "FIELD_DUP",
        );
      }
      node.distanceName = value;
      return value !== "";
    }
  }
  throw new SearchError(`Invalid attribute ${name}`, "OPTION_INVALID");
}

/** The node is undefined if it consisted of stop words. */
export function parseAttributes(
  operands: Operands,
  node: Syntax | undefined,
): void {
  const { tokens } = operands;
  tokens.expect("{");
  while (tokens.is("parameter")) {
    const name = tokens.take().text;
    tokens.expect(":");
    const value = operands.word();
    if (node && !apply(node, name, value)) {
      throw new SearchError(
        `Invalid value (${value}) for \`${name}\``,
        "SYNTAX",
      );
    }
    if (!tokens.takeIf(";")) break;
  }
  tokens.expect("}");
}
