/** The definition of an index. All strings are byte strings. */

/** The properties of every field. */
interface FieldBase {
  /** The field's position in `Schema.fields`, which never changes. */
  readonly position: number;
  /** A hash field or a JSONPath. */
  readonly selector: string;
  /** The name in queries: the argument of `AS`, or else the selector. */
  readonly name: string;
  readonly isSortable: boolean;
  /** `UNF`: the sortable value keeps its case. */
  readonly isUnnormalized: boolean;
  /** False with `NOINDEX`. */
  readonly isIndexed: boolean;
  readonly indexesMissing: boolean;
  readonly indexesEmpty: boolean;
}

export interface TextField extends FieldBase {
  readonly type: "TEXT";
  readonly weight: number;
  /** False with `NOSTEM`. */
  readonly isStemmed: boolean;
  readonly hasSuffixTrie: boolean;
}

export interface TagField extends FieldBase {
  readonly type: "TAG";
  /** One byte, or empty if values are not split. */
  readonly separator: string;
  readonly isCaseSensitive: boolean;
  readonly hasSuffixTrie: boolean;
}

export interface NumericField extends FieldBase {
  readonly type: "NUMERIC";
}

export interface GeoField extends FieldBase {
  readonly type: "GEO";
}

export interface VectorField extends FieldBase {
  readonly type: "VECTOR";
  readonly algorithm: "FLAT" | "HNSW";
  readonly component: "FLOAT32" | "FLOAT64" | "FLOAT16";
  readonly dimension: number;
  readonly metric: "L2" | "IP" | "COSINE";
  /** These four apply to HNSW only. */
  readonly m: number;
  readonly efConstruction: number;
  readonly efRuntime: number;
  readonly epsilon: number;
}

export type Field =
  | TextField
  | TagField
  | NumericField
  | GeoField
  | VectorField;

/** The arguments of `FT.CREATE`, and the fields that `FT.ALTER` has added. */
export interface Schema {
  readonly name: string;
  readonly on: "HASH" | "JSON";
  /** At least one. The empty prefix matches every key. */
  readonly prefixes: readonly string[];
  /** The text of the `FILTER` expression. */
  readonly filter: string | undefined;
  /** In lower case, such as `english`. */
  readonly language: string;
  readonly languageField: string | undefined;
  readonly score: number;
  readonly scoreField: string | undefined;
  /** Undefined for the default list. */
  readonly stopWords: readonly string[] | undefined;
  /** Whether `MAXTEXTFIELDS` was given. Every index has room for the most text fields. */
  readonly hasMaxTextFields?: boolean;
  /** The value of `INDEXALL`, if it was given. Every index has the list of all documents. */
  readonly indexesAll?: boolean;
  readonly fields: readonly Field[];
}
