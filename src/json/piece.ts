/** Divides a document into pieces that depend on its contents alone, for comparing copies of it. */

import { formatNumber } from "./number.ts";
import { isContainer, isNumber, type JsonValue } from "./value.ts";

/** A piece ends after so many characters. Each value counts for a few more than it has. */
const PIECE_LENGTH = 32 * 1024;
const VALUE_LENGTH = 32;

/** Some values of a document, in document order. */
export interface JsonPiece {
  /** It differs for different values, but is not JSON. */
  readonly text: string;
  /** Where the next piece starts; undefined at the end. */
  readonly next: number[] | undefined;
}

/** The piece that starts at a position: the rank of a member at each level, or none for the root. */
export function pieceAt(root: JsonValue, start: readonly number[]): JsonPiece {
  const words: string[] = [];
  let left = PIECE_LENGTH;
  const add = (word: string): void => {
    words.push(`${word.length}:${word}`);
    left -= word.length + VALUE_LENGTH;
  };
  const visit = (
    value: JsonValue,
    from: readonly number[],
  ): number[] | undefined => {
    if (!isContainer(value)) {
      add(isNumber(value) ? formatNumber(value) : `${typeof value} ${value}`);
      return undefined;
    }
    const isArray = Array.isArray(value);
    const count = isArray ? value.length : value.size;
    add(`${isArray ? "[" : "{"}${count}`);
    const first = from[0] ?? 0;
    for (let rank = first; rank < count; rank++) {
      if (left <= 0 && rank > first) return [rank];
      if (!isArray) add(value.keyAt(rank));
      const member = isArray ? value[rank] : value.valueAt(rank);
      const next = visit(member, rank === first ? from.slice(1) : []);
      if (next !== undefined) return [rank, ...next];
    }
    return undefined;
  };
  const next = visit(root, start);
  return { text: words.join(""), next };
}
