/** The `FILTER` of an index, which chooses among the keys with its prefixes. */

import type { FieldValue } from "../../types/fields.ts";
import { compileExpression, isTrue, type Value } from "../expression/mod.ts";
import type { Schema } from "../model/schema.ts";
import type { ValueReader } from "../text/mod.ts";
import { parseNumber } from "../text/numbers.ts";
import { ClientError } from "../../base/client_error.ts";

/** Whether a key belongs in the index. */
export type IndexFilter = (key: string, read: ValueReader) => boolean;

function toValue(value: FieldValue): Value {
  if (typeof value === "boolean") return Number(value);
  if (typeof value !== "object" || value === null) return value;
  return "json" in value ? value.json : value.map(toValue);
}

/** As in RediSearch, a key for which the expression fails is left out. */
export function compileFilter({ filter, fields }: Schema): IndexFilter {
  if (filter === undefined) return () => true;
  const expression = compileExpression(filter, "index");
  const readers = expression.properties.map((name) => {
    const field = fields.find((one) => one.name === name);
    return (key: string, read: ValueReader): Value | undefined => {
      if (name === "__key") return key;
      const [value] = read(field?.selector ?? name);
      if (value === undefined) return undefined;
      const isNumeric = field?.type === "NUMERIC" && typeof value === "string";
      return isNumeric ? parseNumber(value) ?? value : toValue(value);
    };
  });
  return (key, read) => {
    try {
      return isTrue(expression.evaluate(readers.map((one) => one(key, read))));
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      return false;
    }
  };
}
