/** The queries that Redis 8.8 refuses and AiKv answers, unless `search-strict` is on. */

import { duplicateProperty, SearchError } from "../model/errors.ts";
import { type Field, omits, type TextField } from "../model/schema.ts";
import { stopWordsOf } from "../text/stop_words.ts";
import type { QueryOptions, QuerySyntax, Syntax } from "./syntax.ts";
import { distanceNameOf } from "./vectors.ts";

/** A JSONPath with a wildcard, a descent or a filter, outside quoted names. */
const UNORDERED = /^(?:[^"']|"[^"]*"|'[^']*')*?(?:[*?]|\.\.)/;

function nodesOf(node: Syntax): Syntax[] {
  return [node, ..."children" in node ? node.children.flatMap(nodesOf) : []];
}

function isText(field: Field): field is TextField {
  return field.type === "TEXT";
}

function checkProximity(
  node: Syntax,
  { schema, slop = -1, inOrder }: QueryOptions,
): void {
  const isNear = (node.slop ?? slop) >= 0 ||
    (node.isInOrder ?? inOrder) !== undefined;
  if (!isNear || schema.on !== "JSON" || omits(schema, "NOOFFSETS")) return;
  const field = (node.fields ?? schema.fields.filter(isText)).find((
    { selector },
  ) => UNORDERED.test(selector));
  if (field === undefined) return;
  throw new SearchError(
    `slop/inorder are not supported for field with undefined ordering \`${field.name}\``,
    "QUERY_BAD",
  );
}

function checkNode(node: Syntax, options: QueryOptions): void {
  const { schema, dialect } = options;
  if (node.kind === "and" || node.kind === "phrase") {
    checkProximity(node, options);
  } else if (
    node.kind === "term" && /suffix|infix|wildcard/.test(node.pattern.kind)
  ) {
    const hasTrie = ({ hasSuffixTrie }: TextField): boolean => hasSuffixTrie;
    if (
      schema.fields.filter(isText).some(hasTrie) &&
      node.fields?.every(hasTrie) === false
    ) {
      throw new SearchError(
        "Contains query on fields without WITHSUFFIXTRIE support",
        "GENERIC",
      );
    }
  } else if (node.kind === "tag" && dialect < 2) {
    const word = node.spellings.flatMap((words = []) =>
      words.length > 1 ? words[0] : []
    ).find((one) => stopWordsOf(schema).has(one));
    if (word !== undefined) {
      throw new SearchError(`Syntax error near ${word}`, "SYNTAX");
    }
  }
}

/** Throws `SearchError` if Redis would refuse the query. */
export function checkPortable(
  { root, knn }: QuerySyntax,
  options: QueryOptions,
): void {
  const distances = new Set<string>();
  for (const node of [...knn ? [knn] : [], ...nodesOf(root)]) {
    checkNode(node, options);
    const name = "parameter" in node ? distanceNameOf(node) : undefined;
    if (name === undefined) continue;
    if (options.schema.fields.some((field) => field.name === name)) {
      throw new SearchError(
        `Property \`${name}\` already exists in schema`,
        "INDEX_EXISTS",
      );
    }
    if (distances.has(name)) throw duplicateProperty(name);
    distances.add(name);
  }
}
