/**
 * A query as the engine receives it: parameters are substituted, fields are resolved,
 * words are normalized, and stop words are gone. All strings are byte strings.
 */

import type {
  Field,
  GeoField,
  NumericField,
  ShapeField,
  TagField,
  TextField,
  VectorField,
} from "./schema.ts";

/** Selects terms of a dictionary. A wildcard has `*`, `?` and backslash escapes. */
export type TermPattern =
  | {
    readonly kind: "exact" | "prefix" | "suffix" | "infix" | "wildcard";
    readonly text: string;
  }
  | {
    readonly kind: "fuzzy";
    readonly text: string;
    readonly distance: number;
  };

interface NodeBase {
  /** Multiplies the node's score: `$weight`, 1 by default. */
  readonly weight: number;
}

/** Words of text fields. Stems and synonyms are further exact terms in an `or` node. */
export interface TermNode extends NodeBase {
  readonly kind: "term";
  readonly pattern: TermPattern;
  /** Undefined for all text fields. */
  readonly fields: readonly TextField[] | undefined;
}

/** An intersection. A phrase has a slop of 0 and is in order. */
export interface AndNode extends NodeBase {
  readonly kind: "and";
  readonly children: readonly QueryNode[];
  /** The most other words between the children's; undefined for any number. */
  readonly slop?: number | undefined;
  readonly isInOrder?: boolean;
}

export interface OrNode extends NodeBase {
  readonly kind: "or";
  readonly children: readonly QueryNode[];
}

export interface UnaryNode extends NodeBase {
  readonly kind: "not" | "optional";
  readonly child: QueryNode;
}

/** Documents with a tag that matches any of the patterns. */
export interface TagNode extends NodeBase {
  readonly kind: "tag";
  readonly field: TagField;
  readonly patterns: readonly TermPattern[];
}

export interface RangeNode extends NodeBase {
  readonly kind: "range";
  readonly field: NumericField;
  readonly min: number;
  readonly max: number;
  readonly excludesMin: boolean;
  readonly excludesMax: boolean;
}

export interface GeoNode extends NodeBase {
  readonly kind: "geo";
  readonly field: GeoField;
  readonly longitude: number;
  readonly latitude: number;
  readonly radius: number;
  readonly unit: "m" | "km" | "mi" | "ft";
}

export const RELATIONS = [
  "CONTAINS",
  "WITHIN",
  "DISJOINT",
  "INTERSECTS",
] as const;
export type Relation = typeof RELATIONS[number];

/** Documents whose shape has a relation to this one. */
export interface ShapeNode extends NodeBase {
  readonly kind: "shape";
  readonly field: ShapeField;
  readonly relation: Relation;
  /** Well-known text, which has been checked. */
  readonly text: string;
}

export interface MissingNode extends NodeBase {
  readonly kind: "missing";
  readonly field: Field;
}

/** The documents with these keys: `INKEYS`. */
export interface KeysNode extends NodeBase {
  readonly kind: "keys";
  readonly keys: readonly string[];
}

/** Every document, or none. */
export interface ConstantNode extends NodeBase {
  readonly kind: "all" | "none";
}

/** The parts that both kinds of vector query have. */
export interface VectorQuery {
  readonly field: VectorField;
  /** Components of the field's type, little-endian; the length has been checked. */
  readonly vector: Uint8Array;
  /** The name under which the distance is returned, if it is. */
  readonly distanceName: string | undefined;
}

export interface VectorRangeNode extends NodeBase, VectorQuery {
  readonly kind: "vector range";
  readonly radius: number;
  readonly epsilon: number | undefined;
}

export type QueryNode =
  | TermNode
  | AndNode
  | OrNode
  | UnaryNode
  | TagNode
  | RangeNode
  | GeoNode
  | ShapeNode
  | MissingNode
  | KeysNode
  | ConstantNode
  | VectorRangeNode;

/** `=>[KNN …]`: the nearest among the documents that match the rest of the query. */
export interface Knn extends VectorQuery {
  readonly k: number;
  readonly efRuntime?: number | undefined;
  readonly hybridPolicy: "ADHOC_BF" | "BATCHES" | undefined;
  readonly batchSize?: number | undefined;
}

export interface Query {
  readonly root: QueryNode;
  readonly knn?: Knn | undefined;
}
