/** Translates a syntax tree to the engine's query, applying the command's options. */

import { assert } from "../../base/assert.ts";
import type { QueryNode, TermPattern } from "../model/query.ts";
import { omits, type TextField } from "../model/schema.ts";
import { AFFIX_BYTES_MIN } from "./limits.ts";
import type { GroupSyntax, QueryOptions, Syntax } from "./syntax.ts";
import { toVectorRange } from "./vectors.ts";

const NOTHING: QueryNode = { kind: "none", weight: 1 };

/**
 * The operands that must be near each other. The parser nests some adjacent words, as
 * RediSearch does, and one word of such a group must not stand for all of them.
 */
function operandsOf({ children, fields }: GroupSyntax): Syntax[] {
  return children.flatMap((child) =>
    child.kind === "and" && child.fields === fields &&
      (child.weight ?? child.slop ?? child.isInOrder) === undefined
      ? operandsOf(child)
      : [child]
  );
}

export function lower(root: Syntax, options: QueryOptions): QueryNode {
  const { schema, inFields, affixBytesMin = AFFIX_BYTES_MIN } = options;
  const allowed = inFields?.length
    ? schema.fields.filter((field): field is TextField =>
      field.type === "TEXT" && inFields.includes(field.name)
    )
    : undefined;
  const isUsable = ({ kind, text }: TermPattern): boolean =>
    text.length >= affixBytesMin ||
    (kind !== "prefix" && kind !== "suffix" && kind !== "infix");

  const intersection = (node: GroupSyntax, weight: number): QueryNode => {
    const isPhrase = node.kind === "phrase";
    const hasPositions = !omits(schema, "NOOFFSETS");
    const slop = !hasPositions
      ? undefined
      : isPhrase
      ? 0
      : [node.slop, options.slop].find((slop = -1) => slop >= 0);
    const isInOrder = hasPositions &&
      (isPhrase || !!node.isInOrder || !!options.inOrder);
    const isNear = slop !== undefined || isInOrder;
    const children = (isNear ? operandsOf(node) : node.children).map(visit);
    if (children.length === 1) {
      return { ...children[0], weight: weight * children[0].weight };
    }
    return { kind: "and", weight, children, slop, isInOrder };
  };

  const visit = (node: Syntax): QueryNode => {
    const { weight = 1 } = node;
    switch (node.kind) {
      case "term": {
        const { pattern } = node;
        const fields = omits(schema, "NOFIELDS")
          ? undefined
          : allowed && node.fields
          ? node.fields.filter((field) => allowed.includes(field))
          : allowed ?? node.fields;
        if (fields?.length === 0 || !isUsable(pattern)) return NOTHING;
        return { kind: "term", weight, pattern, fields };
      }
      case "and":
      case "phrase":
        return intersection(node, weight);
      case "or":
        return { kind: "or", weight, children: node.children.map(visit) };
      case "not":
      case "optional":
        return { kind: node.kind, weight, child: visit(node.children[0]) };
      case "tag": {
        const patterns = node.patterns.filter(isUsable);
        if (patterns.length === 0) return NOTHING;
        return { kind: "tag", weight, field: node.field, patterns };
      }
      case "knn":
      case "vector range":
        assert(node.kind === "vector range", "KNN is not part of the tree");
        return toVectorRange(node);
      default:
        return { ...node, weight };
    }
  };
  return visit(root);
}
