/** Prints a syntax tree in the format of RediSearch's `FT.EXPLAIN`. */

import { SOUND_MARK, STEM_MARK, SYNONYM_MARK } from "../model/document.ts";
import { RELATIONS, type TermPattern } from "../model/query.ts";
import type { QuerySyntax, Syntax, VectorSyntax } from "./syntax.ts";
import { distanceNameOf } from "./vectors.ts";

const OPENINGS = {
  and: "INTERSECT {",
  phrase: "EXACT {",
  or: "UNION {",
  not: "NOT{",
  optional: "OPTIONAL{",
};

/** As C's `%f`. */
function fixed(value: number): string {
  if (!Number.isFinite(value)) return value < 0 ? "-inf" : "inf";
  return Math.abs(value) < 1e21 ? value.toFixed(6) : `${BigInt(value)}.000000`;
}

/** To six significant digits. */
function short(value: number): number {
  return Number(value.toPrecision(6));
}

function patternText({ kind, text }: TermPattern): string {
  if (kind === "exact") return text || '""';
  const before = kind === "suffix" || kind === "infix" ? "*" : "";
  const after = kind === "prefix" || kind === "infix" ? "*" : "";
  return `${kind.toUpperCase()}{${before}${
    text.replaceAll("\\'", "'")
  }${after}}`;
}

/** A term with the sign that RediSearch has for its mark. */
export function markedText(text: string): string {
  return text.replace(STEM_MARK, "+").replace(SYNONYM_MARK, "~").replace(
    SOUND_MARK,
    "<",
  );
}

function vectorText(node: VectorSyntax): string {
  const target = node.kind === "knn"
    ? `K=${node.bound} nearest vectors to`
    : `Vectors that are within ${short(node.bound)} distance radius from`;
  const distanceName = distanceNameOf(node);
  return [
    `${target} \`$${node.parameter}\` in vector index associated with field @${node.field.name}`,
    ...node.settings.map(([name, value]) => `${name} = ${value}`),
    ...distanceName ? [`yields distance as \`${distanceName}\``] : [],
  ].join(", ");
}

function attributesText({ weight = 1, slop = -1, isInOrder }: Syntax): string {
  let text = weight === 1 ? "" : ` $weight: ${short(weight)};`;
  if (slop >= 0) text += ` $slop: ${slop};`;
  if (slop >= 0 || isInOrder) text += ` $inorder: ${isInOrder ?? false};`;
  return text && ` => {${text} }`;
}

function bodyText(node: Syntax, indent: string): string {
  const inner = `${indent}  `;
  switch (node.kind) {
    case "term": {
      const text = patternText(node.pattern);
      if (node.role !== "expansion") return text;
      return `${markedText(text)}(expanded)`;
    }
    case "tag": {
      const lines = node.patterns.map((each, at) => {
        const words = node.spellings[at]?.map((word) => word || '""') ??
          [patternText(each)];
        if (words.length === 1) return `${inner}${words[0]}\n`;
        const lines = words.map((word) => `${inner}  ${word}\n`);
        return `${inner}INTERSECT {\n${lines.join("")}${inner}}\n`;
      });
      return `TAG:@${node.field.name} {\n${lines.join("")}${indent}}`;
    }
    case "range": {
      const lower = `${fixed(node.min)} ${node.excludesMin ? "<" : "<="}`;
      const upper = `${node.excludesMax ? "<" : "<="} ${fixed(node.max)}`;
      return `NUMERIC {${lower} @${node.field.name} ${upper}}`;
    }
    case "geo": {
      const center = `${fixed(node.longitude)},${fixed(node.latitude)}`;
      const radius = `${fixed(node.radius)} ${node.unit}`;
      return `GEO ${node.field.name}:{${center} --> ${radius}}`;
    }
    case "shape":
      return `GEOSHAPE{${RELATIONS.indexOf(node.relation) + 1} ${node.text}}`;
    case "missing":
      return `ISMISSING{${node.field.name}}`;
    case "keys":
      return `IDS {${node.keys.map((key) => `${key},`).join("")}}`;
    case "all":
      return "<WILDCARD>";
    case "none":
      return "<empty>";
    case "knn":
    case "vector range":
      return `VECTOR {${vectorText(node)}}`;
    default: {
      const lines = node.children.map((child) => nodeText(child, inner));
      return `${OPENINGS[node.kind]}\n${lines.join("")}${indent}}`;
    }
  }
}

function nodeText(node: Syntax, indent: string): string {
  const names = node.fields?.map((field) => field.name).join("|");
  const modifier = names === undefined ? "" : `@${names || "NULL"}:`;
  return `${indent}${modifier}${bodyText(node, indent)}${
    attributesText(node)
  }\n`;
}

export function explain({ root, knn }: QuerySyntax): string {
  if (!knn) return nodeText(root, "");
  if (root.kind === "all") return nodeText(knn, "");
  const filter = nodeText(root, "  ");
  return `VECTOR {\n${filter}} => {${vectorText(knn)}}${attributesText(knn)}\n`;
}
