/** A schema with every kind of field but vectors, and random documents and queries for it. */
import { concatenated } from "../../../../src/base/byte_string.ts";
import { PieceReader } from "../../../../src/base/pieces.ts";
import type { SearchCore } from "../../../../src/core/search.ts";
import { Index } from "../../../../src/search/engine/mod.ts";
import type { AnalyzedDocument } from "../../../../src/search/model/document.ts";
import type {
  QueryNode,
  TermPattern,
} from "../../../../src/search/model/query.ts";
import type {
  Field,
  GeoField,
  NumericField,
  TagField,
  TextField,
} from "../../../../src/search/model/schema.ts";
import type { Work } from "../../../../src/base/work.ts";
import { newSearchCore, poolOf } from "../../../_support/search_core.ts";

export function fieldOf<F extends Field>(
  position: number,
  type: F["type"],
  more: Partial<F> = {},
): F {
  return {
    position,
    type,
    name: `f${position}`,
    selector: `f${position}`,
    isSortable: false,
    isIndexed: true,
    indexesMissing: false,
    weight: 1,
    ...more,
  } as unknown as F;
}

export const title = fieldOf<TextField>(0, "TEXT", {
  weight: 3,
  isSortable: true,
});
export const body = fieldOf<TextField>(1, "TEXT", { indexesMissing: true });
export const color = fieldOf<TagField>(2, "TAG");
export const price = fieldOf<NumericField>(3, "NUMERIC", {
  indexesMissing: true,
});
export const sizes = fieldOf<NumericField>(4, "NUMERIC");
export const place = fieldOf<GeoField>(5, "GEO");
export const FIELDS = [title, body, color, price, sizes, place];

export function newIndex(
  core: SearchCore = newSearchCore(),
  fields: readonly Field[] = FIELDS,
): Index {
  return new Index(poolOf(core), { fields }, () => undefined);
}

export function save(index: Index): Uint8Array {
  const state = index.save();
  const bytes = concatenated([...state]);
  state.release();
  return bytes;
}

/** Loads a state, by default the index's own. */
export function load(index: Index, pieces = [save(index)]): boolean {
  return index.load(new PieceReader(pieces));
}

/** Seals the mutable segment, and runs the merges of an idle server. */
export function settle(index: Index): void {
  index.save().release();
  while (index.merge("light"));
}

export function finish<Result>(work: Work<Result>, atYield = () => {}): Result {
  for (let step = work.next();; step = work.next()) {
    if (step.done) return step.value;
    atYield();
  }
}

export function documentOf(parts: Partial<AnalyzedDocument>): AnalyzedDocument {
  return {
    score: 1,
    texts: [],
    tags: [],
    numbers: [],
    points: [],
    vectors: [],
    sortValues: [],
    ...parts,
  };
}

export function textOf(field: TextField, terms: readonly string[], first = 1) {
  return { field, terms, positions: terms.map((_, at) => first + at) };
}

export function termOf(text: string, kind = "exact"): QueryNode {
  return {
    kind: "term",
    pattern: { kind, text, distance: 1 } as TermPattern,
    fields: undefined,
    weight: 1,
  };
}

export const ALL: QueryNode = { kind: "all", weight: 1 };

/** "é" is among the letters, as two bytes. */
const LETTERS = ["a", "b", "c", "\xc3\xa9"];

export class Random {
  #state: number;

  constructor(seed: number) {
    this.#state = Math.imul(seed, 0x9e3779b1) | 1;
  }

  /** Xorshift. */
  below(limit: number): number {
    this.#state ^= this.#state << 13;
    this.#state ^= this.#state >>> 17;
    this.#state ^= this.#state << 5;
    return (this.#state >>> 0) % limit;
  }

  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)];
  }

  some<T>(countMax: number, make: () => T): T[] {
    return Array.from({ length: this.below(countMax + 1) }, make);
  }

  /** Short words are frequent and long ones rare. */
  word(): string {
    const length = this.pick([1, 1, 1, 2, 2, 3, 5]);
    return Array.from({ length }, () => this.pick(LETTERS)).join("");
  }

  document(): AnalyzedDocument {
    const words = this.some(3, () => this.word());
    const rest = this.some(
      8,
      () => this.below(9) ? this.word() : `\x01${this.word()}`,
    );
    const has = () => this.below(6) !== 0;
    const number = () =>
      this.below(50)
        ? this.below(40) / 2 - 5
        : this.pick([Infinity, -Infinity]);
    const point = () => [this.below(360) - 180, this.below(170) - 85];
    return documentOf({
      score: this.pick([1, 1, 1, 0.5, 0.25, 0]),
      texts: [
        textOf(title, words),
        ...(has() ? [textOf(body, rest, words.length + 1)] : []),
      ],
      tags: [{ field: color, values: this.some(2, () => this.word()) }],
      numbers: [
        ...(has() ? [{ field: price, values: [number()] }] : []),
        { field: sizes, values: this.some(2, number) },
      ],
      points: [{ field: place, values: this.some(2, point).flat() }],
      sortValues: [has() ? words.join("    ") : undefined],
    });
  }

  pattern(): TermPattern {
    const kind = this.pick(
      ["prefix", "suffix", "infix", "wildcard", "fuzzy"] as const,
    );
    if (this.below(3)) return { kind: "exact", text: this.word() };
    if (kind === "fuzzy") {
      return { kind, text: this.word(), distance: 1 + this.below(3) };
    }
    if (kind !== "wildcard") return { kind, text: this.word() };
    return {
      kind,
      text: this.some(4, () => this.pick([...LETTERS, "*", "?", "\\a"])).join(
        "",
      ),
    };
  }

  query(depth = 3): QueryNode {
    const weight = this.pick([1, 1, 1, 2.5]);
    const child = () => this.query(depth - 1);
    const children = () => [child(), child(), ...this.some(1, child)];
    const choice = this.below(depth === 0 ? 12 : 22);
    if (choice < 6) {
      const fields = this.pick([
        undefined,
        undefined,
        [title],
        [body],
        [body, title],
      ]);
      const pattern = choice
        ? this.pattern()
        : { kind: "exact", text: "\x01a" } as const;
      return { kind: "term", weight, pattern, fields };
    }
    if (choice < 8) {
      return {
        kind: "tag",
        weight,
        field: color,
        patterns: [this.pattern(), ...this.some(1, () => this.pattern())],
      };
    }
    if (choice < 12) return this.#filter(weight);
    if (choice < 17) {
      const slop = this.pick([undefined, undefined, 0, 0, 2]);
      return {
        kind: "and",
        weight,
        children: children(),
        slop,
        isInOrder: this.below(3) === 0,
      };
    }
    if (choice < 20) return { kind: "or", weight, children: children() };
    return { kind: this.pick(["not", "optional"]), weight, child: child() };
  }

  #filter(weight: number): QueryNode {
    const bound = () =>
      this.below(6) ? this.below(20) - 5 : this.pick([Infinity, -Infinity]);
    const [min, max] = [bound(), bound()].sort((a, b) => a - b);
    const range = {
      min,
      max,
      excludesMin: !this.below(3),
      excludesMax: !this.below(3),
    };
    const circle = {
      longitude: this.below(360) - 180,
      latitude: this.below(170) - 85,
      radius: this.below(9000) + 0.5,
    };
    return this.pick<QueryNode>([
      { kind: "range", weight, field: price, ...range },
      { kind: "range", weight, field: this.pick([price, sizes]), ...range },
      { kind: "geo", weight, field: place, unit: "km", ...circle },
      { kind: "missing", weight, field: this.pick([body, price]) },
      {
        kind: "keys",
        weight,
        keys: this.some(30, () => `k${this.below(100)}`),
      },
      { kind: this.pick(["all", "all", "none"]), weight },
    ]);
  }
}
