/**
 * Where the fields of a schema are in the module, which knows only terms and columns.
 * A term starts with two bytes for its namespace:
 *
 *   00 GG  words of the text fields in group GG, whose 32 fields share a mask
 *   01 GG  their stems, sounds and synonyms, which no pattern may match
 *   02 00  the positions of missing fields, in decimal
 *   02 01  the keys
 *   02 02  GG, the starts of that group's fields (asm/search/query/proximity.ts)
 *   03 00 + position  the tags of a field
 */

import { SOUND_MARK, STEM_MARK, SYNONYM_MARK } from "../model/document.ts";
import type { Field, Schema, TextField, VectorField } from "../model/schema.ts";

export const NAMESPACE_BYTES = 2;
/** The start of all terms of text fields, and that of their stems and synonyms. */
const WORDS = "\x00";
const MARKED_WORDS = "\x01";
const MISSING = "\x02\x00";
export const KEYS = "\x02\x01";
const FIELD_STARTS = "\x02\x02";
const FIRST_TAG_NAMESPACE = 0x300;

export const SCORE_COLUMN = 0;
/** A shape has a column for each of its bounds, and then one for its text. */
export const BOUND_COUNT = 6;
const GROUP_FIELDS = 32;
/** A mask with which no posting's fields need to be checked. */
export const ALL_FIELDS = -1;

/** Up to 32 text fields of one group. */
export interface TextScope {
  readonly words: string;
  readonly markedWords: string;
  readonly mask: number;
}

/** Whether `SearchOptions.sort` may name the field. */
export function canSortBy(field: Field): boolean {
  return field.isSortable || field.type === "NUMERIC" && field.isIndexed;
}

export function isMarked(term: string): boolean {
  return term[0] === STEM_MARK || term[0] === SYNONYM_MARK ||
    term[0] === SOUND_MARK;
}

export function tagNamespace(field: Field): string {
  const number = FIRST_TAG_NAMESPACE + field.position;
  return String.fromCharCode(number >> 8, number & 0xff);
}

export function missingTerm(field: Field): string {
  return MISSING + field.position;
}

/** The term that has the field starts for a namespace of `words` or `markedWords`. */
export function fieldStartsTerm(namespace: string): string {
  return FIELD_STARTS + namespace[1];
}

export class Layout {
  readonly columnCount: number;
  /** The column of the digests of the documents' sources, if it has one. */
  readonly digestColumn: number | undefined = undefined;
  readonly vectorFields: readonly VectorField[];
  /** The properties of the fields that decide where their values are. */
  readonly signature: string;
  /** By the position of a field, the column of its numbers, points or copies of vectors, or the first of its shape. */
  readonly valueColumns: number[] = [];
  /** By the position of a field, the column by which it sorts. */
  readonly sortColumns: number[] = [];
  /** By the position of a text field, the scope of just that field. */
  readonly textScopes: TextScope[] = [];
  /** By group, the scope of all its fields. */
  readonly #groups: TextScope[] = [];

  /** With the type of the keys, it has columns that spare reading and analyzing them. */
  constructor(fields: readonly Field[], on?: Schema["on"]) {
    this.vectorFields = fields.filter((field) => field.type === "VECTOR");
    this.signature = fields.map(({ type, isIndexed, isSortable }) =>
      `${type} ${Number(isIndexed)}${Number(isSortable)}`
    ).concat(on ?? []).join();
    let columnCount = SCORE_COLUMN + 1;
    let textCount = 0;
    for (const { type, position, isSortable, isIndexed } of fields) {
      if (type === "NUMERIC" || type === "GEO") {
        this.valueColumns[position] = columnCount++;
      }
      if (type === "GEOSHAPE") {
        this.valueColumns[position] = columnCount;
        columnCount += BOUND_COUNT + 1;
      }
      if (type === "VECTOR" && on === "JSON") {
        this.valueColumns[position] = columnCount++;
      }
      if (type === "NUMERIC") this.sortColumns[position] = columnCount - 1;
      else if (isSortable) this.sortColumns[position] = columnCount++;
      if (type === "TEXT" && isIndexed) this.#addText(position, textCount++);
    }
    if (on !== undefined) this.digestColumn = columnCount++;
    this.columnCount = columnCount;
  }

  #addText(position: number, ordinal: number): void {
    const group = Math.floor(ordinal / GROUP_FIELDS);
    const words = WORDS + String.fromCharCode(group);
    const markedWords = MARKED_WORDS + String.fromCharCode(group);
    const mask = 1 << ordinal % GROUP_FIELDS;
    this.textScopes[position] = { words, markedWords, mask };
    this.#groups[group] = { words, markedWords, mask: mask | mask - 1 };
  }

  /** The place of a field among the `vectorFields`. */
  vectorIndexOf({ position }: VectorField): number {
    return this.vectorFields.findIndex((field) => field.position === position);
  }

  /** The scopes that cover some text fields, or all. */
  scopesOf(fields: readonly TextField[] | undefined): TextScope[] {
    const scopes: TextScope[] = [];
    for (const group of this.#groups) {
      let mask = fields === undefined ? group.mask : 0;
      for (const { position } of fields ?? []) {
        const scope = this.textScopes[position];
        if (scope?.words === group.words) mask |= scope.mask;
      }
      if (mask === 0) continue;
      if (mask === group.mask) mask = ALL_FIELDS;
      scopes.push({ words: group.words, markedWords: group.markedWords, mask });
    }
    return scopes;
  }
}
