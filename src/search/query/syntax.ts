/** The tree that the parser builds. It keeps what `FT.EXPLAIN` shows of a query's form. */

import type {
  ConstantNode,
  GeoNode,
  KeysNode,
  MissingNode,
  RangeNode,
  ShapeNode,
  TagNode,
  TermPattern,
} from "../model/query.ts";
import type { Schema, TextField, VectorField } from "../model/schema.ts";
import type { Synonyms } from "../text/synonyms.ts";

/** The index, and the options of the command. All strings are byte strings. */
export interface QueryOptions {
  readonly schema: Schema;
  readonly synonyms: Synonyms;
  /** From 1 to 4. Dialects 3 and 4 have the syntax of dialect 2. */
  readonly dialect: number;
  readonly params?: ReadonlyMap<string, string>;
  /** The bytes of a parameter, if they are at hand without encoding its value. */
  readonly bytesOf?: ((value: string) => Uint8Array | undefined) | undefined;
  readonly language?: string;
  readonly verbatim?: boolean;
  /** Words match their synonyms, but not their stems. */
  readonly noStems?: boolean;
  readonly noStopWords?: boolean;
  readonly inFields?: readonly string[];
  readonly inKeys?: readonly string[];
  /** Negative for any distance. */
  readonly slop?: number;
  readonly inOrder?: boolean;
  /** The arguments of each `FILTER`: field, minimum and maximum. */
  readonly filters?: readonly (readonly string[])[];
  /** The arguments of each `GEOFILTER`: field, longitude, latitude, radius and unit. */
  readonly geoFilters?: readonly (readonly string[])[];
  /** `search-strict`. */
  readonly isStrict?: boolean;
  /** `MINPREFIX`. */
  readonly affixBytesMin?: number;
}

/** The settings that attributes and field modifiers give to any node. */
interface Annotations {
  weight?: number;
  slop?: number;
  isInOrder?: boolean;
  isPhonetic?: boolean;
  /** Undefined for all text fields. */
  readonly fields?: readonly TextField[];
}

export interface TermSyntax extends Annotations {
  readonly kind: "term";
  readonly pattern: TermPattern;
  /** A literal word has no stems or synonyms, and an expansion is one of those. */
  readonly role: "word" | "literal" | "expansion";
}

export interface GroupSyntax extends Annotations {
  readonly kind: "and" | "phrase" | "or" | "not" | "optional";
  readonly children: Syntax[];
}

export interface VectorSyntax extends Annotations {
  readonly kind: "knn" | "vector range";
  readonly field: VectorField;
  readonly vector: Uint8Array;
  /** The name of the parameter that holds the vector. */
  readonly parameter: string;
  /** The number of neighbors, or the radius. */
  readonly bound: number;
  readonly settings: [name: string, value: string][];
  distanceName?: string;
}

/** The nodes that the engine takes as they are. */
type Leaf<Node> = Node extends unknown ? Omit<Node, "weight"> & Annotations
  : never;

export interface TagSyntax extends Leaf<TagNode> {
  /** By the position of an exact pattern, its words with their escapes. */
  readonly spellings: readonly (readonly string[] | undefined)[];
}

export type Syntax =
  | TermSyntax
  | GroupSyntax
  | VectorSyntax
  | TagSyntax
  | Leaf<
    | RangeNode
    | GeoNode
    | ShapeNode
    | MissingNode
    | KeysNode
    | ConstantNode
  >;

export interface QuerySyntax {
  readonly root: Syntax;
  readonly knn: VectorSyntax | undefined;
}
