/** The index that suits a sample of keys. */

import { previewOf } from "../decoding/decode.ts";
import {
  escapeBytes,
  showBytes,
  showInLine,
  toBytes,
  toText,
} from "../keys/bytes.ts";
import {
  childrenOf,
  type JsonValue,
  pathOf,
  showScalar,
} from "../keys/json.ts";
import { defaultOptions, type FieldDraft, type IndexDraft } from "./draft.ts";
import { type Guess, guessHashField, guessJsonField } from "./guess_type.ts";
import type { Sample, SampledKey } from "./samples.ts";
import { numbersOf, previewVector, readVector } from "./vectors.ts";

/** Only the most common fields are proposed. */
const FIELDS_MAX = 100;
/** Levels of a document, and elements of each array, that are examined. */
const DEPTH_MAX = 8;
const ELEMENTS_MAX = 20;
const EXAMPLE_LENGTH = 60;
const COLON = 0x3a;

/** A hash field or a JSONPath, with the values that the sample has there. */
interface Source<Value> {
  readonly selector: Uint8Array;
  readonly name: string;
  readonly values: Value[];
  readonly keys: Set<SampledKey>;
}

class Sources<Value> {
  readonly #byId = new Map<string, Source<Value>>();

  add(selector: Uint8Array, name: string, value: Value, key: SampledKey): void {
    const id = escapeBytes(selector);
    const source: Source<Value> = this.#byId.get(id) ??
      { selector, name, values: [], keys: new Set() };
    this.#byId.set(id, source);
    source.values.push(value);
    source.keys.add(key);
  }

  /** From the most common to the least. */
  get all(): Source<Value>[] {
    return [...this.#byId.values()].sort((a, b) => b.keys.size - a.keys.size);
  }
}

/** Without a `prefix`, the index gets the one that the sampled keys share. */
export function proposeIndex(sample: Sample, prefix: Uint8Array): IndexDraft {
  const covered = prefix.length > 0 ? prefix : commonPrefix(sample.keys);
  const fields = sample.type === "HASH"
    ? hashFields(sample)
    : jsonFields(sample);
  const names = new Set<string>();
  return {
    name: ["idx", ...toText(covered).match(/[\p{L}\p{N}_]+/gu) ?? []].join(":"),
    type: sample.type,
    prefix: showBytes(covered),
    options: "",
    fields: fields.map((field) => {
      let { name } = field;
      for (let count = 2; names.has(name); count++) {
        name = `${field.name}_${count}`;
      }
      names.add(name);
      return { ...field, name };
    }),
  };
}

/** The beginning that all names share, up to its last colon. */
function commonPrefix(keys: readonly SampledKey[]): Uint8Array {
  const first = keys[0].key;
  const end = first.findIndex((byte, at) =>
    keys.some(({ key }) => key[at] !== byte)
  );
  const shared = end < 0 ? first : first.subarray(0, end);
  return shared.subarray(0, shared.lastIndexOf(COLON) + 1);
}

function hashFields({ keys }: Sample): FieldDraft[] {
  const sources = new Sources<Uint8Array>();
  for (const key of keys) {
    for (const [field, value] of "pairs" in key ? key.pairs : []) {
      sources.add(field, toText(field), value, key);
    }
  }
  return sources.all.slice(0, FIELDS_MAX).map((source) => {
    const guess = guessHashField(source.name, source.values);
    const [value] = source.values;
    const vector = readVector(value, guess.vector?.componentType ?? "");
    const { note, text } = previewOf(value, EXAMPLE_LENGTH);
    return draftOf(
      source,
      guess,
      vector ? previewVector(vector) : note ?? text,
    );
  });
}

function jsonFields({ keys }: Sample): FieldDraft[] {
  const sources = new Sources<JsonValue>();
  const repeated = new Set<string>();
  for (const key of keys) {
    const visit = (
      value: JsonValue,
      path: string,
      names: string[],
      depth: number,
    ): void => {
      // Neither says anything about the type.
      if (value === null || (Array.isArray(value) && value.length === 0)) {
        return;
      }
      sources.add(toBytes(path), names.join("_"), value, key);
      if (isLeaf(value) || depth === DEPTH_MAX) return;
      const children = childrenOf(value)!;
      const isArray = Array.isArray(value);
      for (
        const [step, child] of children.slice(
          0,
          isArray ? ELEMENTS_MAX : undefined,
        )
      ) {
        const childPath = path + stepOf(step);
        if (isArray || repeated.has(path)) repeated.add(childPath);
        visit(
          child,
          childPath,
          isArray ? names : [...names, `${step}`],
          depth + 1,
        );
      }
    };
    if ("document" in key) visit(key.document, "$", [], 0);
  }
  const leaves = sources.all.filter(({ values }) => values.some(isLeaf));
  return leaves.slice(0, FIELDS_MAX).map((source) => {
    const path = toText(source.selector);
    const guess = guessJsonField(
      source.name,
      source.values,
      repeated.has(path),
    );
    const value = source.values.find(isLeaf)!;
    const numbers = numbersOf(value);
    const isList = numbers !== undefined && guess.type === "NUMERIC";
    return draftOf(
      isList ? { ...source, selector: toBytes(`${path}[*]`) } : source,
      guess,
      numbers
        ? previewVector(numbers)
        : showInLine(toBytes(showScalar(value)), EXAMPLE_LENGTH),
    );
  });
}

function isLeaf(value: JsonValue): boolean {
  return childrenOf(value) === undefined || numbersOf(value) !== undefined;
}

/** The part of a JSONPath that selects a member, or all elements of an array. */
function stepOf(step: string | number): string {
  if (typeof step === "number") return "[*]";
  return /^[a-z_]\w*$/i.test(step) ? `.${step}` : pathOf([step]).slice(1);
}

function draftOf(
  source: Source<unknown>,
  guess: Guess,
  example: string,
): FieldDraft {
  return {
    isIncluded: guess.doubt === undefined,
    selector: showBytes(source.selector),
    // Queries would have to escape punctuation.
    name: source.name.match(/[\p{L}\p{N}_]+/gu)?.join("_") ?? "value",
    type: guess.type,
    options: defaultOptions(guess.type, guess),
    sampled: { guess, example, keyCount: source.keys.size },
  };
}
