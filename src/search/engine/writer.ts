/** Passes an analyzed document to the module (`asm/search/indexer.ts`) and the vector indexes. */

import {
  type AnalyzedDocument,
  STEM_MARK,
  type TextValue,
} from "../model/document.ts";
import { type Field, omits } from "../model/schema.ts";
import {
  BOUND_COUNT,
  fieldStartsTerm,
  isMarked,
  KEYS,
  missingTerm,
  SCORE_COLUMN,
  tagNamespace,
} from "./layout.ts";
import { allocated, type Store } from "./store.ts";

/** A word counts as often as its field's weight, rounded down, between 1 and this. */
const WORD_WEIGHT_MAX = 0xffff;
const DOCUMENT_LENGTH_MAX = 0xffff_ffff;
/** The share of a field's weight that a stem has. */
const STEM_WEIGHT = 0.2;

/** More vectors of one document are read from its key. */
const COPIED_BYTES_MAX = 256 * 1024;

/** The size of the module's `Occurrence`, and that of a batch of them. */
const OCCURRENCE_BYTES = 20;
const BATCH_BYTES = 2048;

/** Collects occurrences of terms in the input area, so that the module can look them up together. */
class TokenBatch {
  readonly #store: Store;
  #bytes = 0;

  constructor(store: Store) {
    this.#store = store;
  }

  add(
    namespace: string,
    term: string,
    position: number,
    frequency: number,
    mask: number,
  ): void {
    const store = this.#store;
    const length = namespace.length + term.length;
    const bytes = OCCURRENCE_BYTES + (length + 3 & ~3);
    if (this.#bytes + bytes > BATCH_BYTES) this.flush();
    const at = store.input(Math.max(bytes, BATCH_BYTES)) + this.#bytes;
    const { u32 } = store.core;
    u32[at >>> 2] = length;
    u32[(at >>> 2) + 1] = position;
    u32[(at >>> 2) + 2] = frequency;
    u32[(at >>> 2) + 3] = mask;
    store.write(namespace, term, this.#bytes + OCCURRENCE_BYTES);
    this.#bytes += bytes;
  }

  flush(): void {
    allocated(this.#store.x.putTokens(this.#bytes));
    this.#bytes = 0;
  }
}

/** Adds a document for a key that has none. One that `borrows` gets no codes. If it throws, the key still has none. */
export function putDocument(
  store: Store,
  key: string,
  document: AnalyzedDocument,
  digest: number | undefined,
  borrows: boolean,
): void {
  const { x, mutable, layout: { digestColumn } } = store;
  let tokenCount = store.schema.fields.length;
  for (const { terms } of document.texts) tokenCount += terms.length;
  for (const { values } of document.tags) tokenCount += values.length;
  const doc = x.putBegin(store.handle, mutable.handle, tokenCount);
  try {
    const batch = new TokenBatch(store);
    let length = 0;
    for (const text of document.texts) length += putText(store, batch, text);
    putFieldStarts(store, batch, document.texts);
    putTags(store, batch, document);
    batch.flush();
    putColumns(store, document);
    if (digestColumn !== undefined) {
      putNumbers(store, digestColumn, [digest ?? NaN]);
    }
    for (const { field, values } of document.vectors) {
      const codes = mutable.vectors[store.layout.vectorIndexOf(field)];
      if (!borrows) values.forEach((vector) => codes.put(doc, vector));
      putCopies(store, store.layout.valueColumns[field.position], values);
    }
    length = Math.min(length, DOCUMENT_LENGTH_MAX);
    allocated(x.putEnd(store.write(KEYS, key), length));
    if (borrows) mutable.borrowerCount++;
  } catch (error) {
    x.putAbort();
    throw error;
  }
}

/** Reading a vector from a JSON document would take many times as long as comparing it. */
function putCopies(
  store: Store,
  column: number | undefined,
  vectors: readonly Uint8Array[],
): void {
  const bytes = vectors.length * (vectors[0]?.length ?? 0);
  if (column === undefined || bytes === 0 || bytes > COPIED_BYTES_MAX) return;
  const input = store.input(bytes);
  vectors.forEach((vector, at) =>
    store.core.u8.set(vector, input + at * vector.length)
  );
  allocated(store.x.putBox(column, bytes));
}

function frequencyOf(weight: number): number {
  return Math.max(1, Math.min(Math.floor(weight), WORD_WEIGHT_MAX));
}

/** Returns the field's share of the document's length. */
function putText(
  store: Store,
  batch: TokenBatch,
  { field, terms, positions }: TextValue,
): number {
  const { words, markedWords, mask } = store.layout.textScopes[field.position];
  const wordFrequency = frequencyOf(field.weight);
  const stemFrequency = frequencyOf(field.weight * STEM_WEIGHT);
  // Without offsets, a term occurs once, with the sum of its frequencies.
  const sums = omits(store.schema, "NOOFFSETS")
    ? new Map<string, number>()
    : undefined;
  let length = 0;
  for (let i = 0; i < terms.length; i++) {
    const term = terms[i];
    const isWord = !isMarked(term);
    const frequency = term[0] === STEM_MARK ? stemFrequency : wordFrequency;
    if (sums === undefined) {
      batch.add(
        isWord ? words : markedWords,
        term,
        positions[i],
        frequency,
        mask,
      );
    } else {
      sums.set(
        term,
        Math.min(frequency + (sums.get(term) ?? 0), DOCUMENT_LENGTH_MAX),
      );
    }
    if (isWord) length += frequency;
  }
  sums?.forEach((sum, term) =>
    batch.add(isMarked(term) ? markedWords : words, term, 1, sum, mask)
  );
  return length;
}

/** Tells the fields of the positions, if there are words in several. */
function putFieldStarts(
  { schema, layout }: Store,
  batch: TokenBatch,
  texts: readonly TextValue[],
): void {
  if (omits(schema, "NOOFFSETS") || omits(schema, "NOFIELDS")) return;
  const filled = texts.filter(({ terms }) => terms.length > 0);
  if (filled.length < 2) return;
  let previousWords = "";
  for (const { field, positions } of filled) {
    const { words, mask } = layout.textScopes[field.position];
    const start = words === previousWords ? positions[0] : 0;
    batch.add(fieldStartsTerm(words), "", start, 0, mask);
    previousWords = words;
  }
}

/** Adds the tags, and a term for each missing field. */
function putTags(
  store: Store,
  batch: TokenBatch,
  document: AnalyzedDocument,
): void {
  for (const { field, values } of document.tags) {
    const namespace = tagNamespace(field);
    for (const value of values) batch.add(namespace, value, 0, 0, 1);
  }
  for (const field of store.schema.fields) {
    if (field.indexesMissing && !hasField(document, field)) {
      batch.add(missingTerm(field), "", 0, 0, 1);
    }
  }
}

function hasField(document: AnalyzedDocument, field: Field): boolean {
  const { texts, tags, numbers, points, shapes = [], vectors, sortValues } =
    document;
  return sortValues[field.position] !== undefined ||
    [texts, tags, numbers, points, shapes, vectors].some((items) =>
      items.some((item) => item.field.position === field.position)
    );
}

function putColumns(store: Store, document: AnalyzedDocument): void {
  const { x, layout } = store;
  if (document.score !== 1) {
    allocated(x.putNumber(SCORE_COLUMN, Math.fround(document.score)));
  }
  for (const { field, values } of document.numbers) {
    putNumbers(store, layout.valueColumns[field.position], values);
  }
  for (const { field, values } of document.points) {
    const hashes = Array.from(
      { length: values.length / 2 },
      (_, i) => x.geoEncode(values[2 * i], values[2 * i + 1]),
    );
    putNumbers(store, layout.valueColumns[field.position], hashes);
  }
  for (const { field, bounds, text } of document.shapes ?? []) {
    const first = layout.valueColumns[field.position];
    bounds.forEach((bound, at) => putNumbers(store, first + at, [bound]));
    allocated(x.putBox(first + BOUND_COUNT, store.write("", text)));
  }
  for (const { position, isIndexed } of store.schema.fields) {
    const value = document.sortValues[position];
    const column = layout.sortColumns[position];
    if (typeof value === "string") {
      allocated(x.putBox(column, store.write("", value)));
    } else if (value !== undefined && !isIndexed) {
      putNumbers(store, column, [value]);
    }
  }
}

function putNumbers(
  store: Store,
  column: number,
  values: readonly number[],
): void {
  if (values.length > 1) {
    const input = store.input(values.length * 8);
    store.core.f64.set(values, input / 8);
    allocated(store.x.putBox(column, values.length * 8));
  } else if (values.length === 1 && !Number.isNaN(values[0])) {
    allocated(store.x.putNumber(column, values[0]));
  }
}
