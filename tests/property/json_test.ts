/**
 * JSON documents under random edits: a plain model agrees, rolling back leaves
 * no trace, and no text or path makes anything but an error.
 */

import assert from "node:assert/strict";
import fc from "../_support/fast_check.ts";
import { scaled } from "../_support/scale.ts";
import { query } from "json-p3";
import {
  JsonSpace,
  parseJson,
  utf8,
} from "../unit/types/json/documents/_space.ts";
import {
  compilePath,
  type JsonEdit,
  JsonObject,
  JsonPathError,
  JsonSyntaxError,
  type JsonValue,
  keysTo,
  type Span,
} from "../../src/json/mod.ts";
import { JsonWriter } from "../../src/json/serialize.ts";

const writer = new JsonWriter();
const decoder = new TextDecoder();

function textOf(value: JsonValue): string {
  return decoder.decode(writer.write(value));
}

function testSpace(name: string, test: (space: JsonSpace) => unknown): void {
  Deno.test(name, async () => test(await JsonSpace.create()));
}

/** Keys that a plain object keeps in order. */
const KEYS = ["a", "b", "c", "d", "long key", "ü"];
const key = fc.constantFrom(...KEYS);

/** Plain values, whose text JSON.stringify writes as we do. */
const { plain } = fc.letrec((tie) => ({
  plain: fc.oneof(
    { maxDepth: 4, depthSize: "small" },
    fc.oneof(
      fc.integer({ min: -1_000, max: 1_000_000_000_000 }),
      fc.string({ maxLength: 12, unit: "grapheme" }),
      fc.constantFrom(null, true, false, "", 0.5, 1e-7),
      // These fill pieces, which then end at any kind of byte.
      fc.tuple(
        fc.constantFrom("x", "\\", '"', ",[", '\u0001"a":'),
        fc.nat(3000),
      )
        .map(([part, count]) => part.repeat(count)),
    ),
    fc.array(tie("plain"), { maxLength: 6 }),
    fc.dictionary(key, tie("plain"), { maxKeys: 6 }),
  ),
}));

type Plain = null | boolean | number | string | Plain[] | {
  [key: string]: Plain;
};

/** What is done to a document: which, where, with what. */
interface Step {
  readonly kind: number;
  readonly where: number;
  readonly key: string;
  readonly at: number;
  readonly value: Plain;
}

const step: fc.Arbitrary<Step> = fc.record({
  kind: fc.nat(9),
  where: fc.nat(1000),
  key,
  at: fc.nat(1000),
  value: plain as fc.Arbitrary<Plain>,
});

/** All places of a plain value, by their keys. */
function placesOf(
  value: Plain,
  place: (string | number)[] = [],
): (string | number)[][] {
  const places = [place];
  if (value === null || typeof value !== "object") return places;
  for (const each of Object.keys(value)) {
    const part = Array.isArray(value) ? Number(each) : each;
    places.push(
      ...placesOf((value as Record<string, Plain>)[each], [...place, part]),
    );
  }
  return places;
}

function plainAt(root: Plain, place: readonly (string | number)[]): Plain {
  return place.reduce(
    (value, part) => (value as Record<string, Plain>)[part],
    root,
  );
}

/** RFC 7396, as it is written there. */
function mergePatch(target: Plain, patch: Plain): Plain {
  if (patch === null || typeof patch !== "object" || Array.isArray(patch)) {
    return patch;
  }
  const result: { [key: string]: Plain } =
    target !== null && typeof target === "object" && !Array.isArray(target)
      ? target
      : {};
  for (const [each, value] of Object.entries(patch)) {
    if (value === null) delete result[each];
    else result[each] = mergePatch(result[each] ?? null, value);
  }
  return result;
}

/** A document with a plain copy of what it should be. */
class Model {
  root: Plain;

  constructor(readonly space: JsonSpace, readonly name: string, root: Plain) {
    this.root = structuredClone(root);
    space.store(name, JSON.stringify(root));
  }

  /** Does the same to both. */
  apply(step: Step): void {
    const places = placesOf(this.root);
    const place = places[step.where % places.length];
    const value = () => this.space.value(JSON.stringify(step.value));
    this.space.edit(this.name, (edit) => this.#edit(edit, step, place, value));
  }

  #edit(
    edit: JsonEdit,
    { kind, key, at, value: plainValue }: Step,
    place: (string | number)[],
    value: () => Span,
  ): void {
    const copy = structuredClone(plainValue);
    const model = plainAt(this.root, place);
    const real = edit.valueAt(place)!;
    assert.equal(textOf(real), JSON.stringify(model));
    if (kind <= 1) {
      assert.equal(edit.replaceAt(place, value()), true);
      this.#put(place, copy);
    } else if (kind === 2) {
      assert.equal(edit.merge(place, value()), true);
      this.#put(place, mergePatch(model, copy));
    } else if (real instanceof JsonObject) {
      const object = model as { [key: string]: Plain };
      if (kind <= 5 && !real.has(key)) {
        edit.addKey(real, place.length, key, value());
        object[key] = copy;
      } else {
        assert.equal(real.has(key), key in object);
        edit.merge(place, this.space.value(`{"${key}":null}`));
        delete object[key];
      }
    } else if (Array.isArray(real)) {
      const array = model as Plain[];
      const index = at % (array.length + 1);
      if (kind <= 6) {
        const elements = this.space.value(JSON.stringify([copy, copy]));
        edit.insert(real, place.length, index, elements);
        array.splice(index, 0, copy, structuredClone(copy));
      } else {
        const count = Math.min(at % 3, array.length - index);
        edit.remove(real, index, count);
        array.splice(index, count);
      }
    }
  }

  #put(place: (string | number)[], value: Plain): void {
    if (place.length === 0) this.root = value;
    else {
      const parent = plainAt(this.root, place.slice(0, -1));
      (parent as Record<string, Plain>)[place[place.length - 1]] = value;
    }
  }

  check(): void {
    const { space, name } = this;
    assert.equal(space.text(name), JSON.stringify(this.root));
    assert.equal(space.core.x.valuesCheck(), 0);
  }
}

testSpace(
  "random edits do what a plain model does",
  async (space) => {
    await fc.assert(
      fc.property(plain, fc.array(step, { maxLength: 40 }), (root, steps) => {
        const model = new Model(space, "doc", root as Plain);
        for (const each of steps) model.apply(each);
        model.check();
      }),
      { numRuns: scaled(300) },
    );
    assert.equal(space.json.count, 1);
  },
);

/** Anything that a script might do to documents, undoing included. */
function doAnything(space: JsonSpace, steps: readonly Step[]): void {
  const { x } = space.core;
  const names = ["x", "y", "z"];
  const marks: number[] = [];
  for (const { kind, where, key, at, value } of steps) {
    const name = names[where % 3];
    const other = names[at % 3];
    const entry = space.entry(name);
    if (entry === 0 || kind === 0) space.store(name, JSON.stringify(value));
    else if (kind === 1) space.delete(name);
    else if (kind === 2 && name !== other) {
      assert.notEqual(
        x.copyEntry(entry, at % 2, space.core.putText(other), 1),
        0,
      );
    } else if (kind === 3 && name !== other) {
      assert.notEqual(
        x.moveEntry(0, entry, at % 2, space.core.putText(other), 1),
        0,
      );
    } else if (kind === 4) marks.push(x.undoMark());
    else if (kind === 5 && marks.length > 0) {
      assert.equal(x.undoRollback(marks.pop()!), 1);
    } else if (kind === 6 && at % 10 === 0) x.databaseFlush(0);
    else if (kind === 6) {
      space.json.begin(false);
      space.json.replace(0, entry, space.document(JSON.stringify(value)));
      space.json.end();
    } else {
      space.edit(name, (edit) => {
        const nodes = compilePath("$..*").find(edit.document.root);
        const node = nodes[at % (nodes.length + 1)];
        if (node === undefined) {
          edit.replaceAt([], space.value(JSON.stringify(value)));
        } else if (kind === 7) {
          edit.removeNodes(nodes.filter((_, i) => i % 3 === 0));
        } else if (kind === 8) {
          edit.merge(
            keysTo(node),
            space.value(JSON.stringify({ [key]: value })),
          );
        } else if (Array.isArray(node.value)) {
          edit.insert(
            node.value,
            keysTo(node).length,
            0,
            space.value('[1,"two"]'),
          );
        } else edit.replaceAt(keysTo(node), space.value(JSON.stringify(value)));
      });
    }
  }
}

testSpace(
  "whatever is done to documents in an undo log, rolling back restores it all",
  async (space) => {
    const { x } = space.core;
    const steps = fc.array(step, { maxLength: 40 });
    await fc.assert(
      fc.property(steps, steps, (before, within) => {
        for (let db = 0; db < 2; db++) x.databaseFlush(db);
        while (x.retiredFree(1000) !== 0);
        doAnything(space, before.filter(({ kind }) => kind < 4 || kind > 5));
        const contents = space.contents();
        space.json.begin(false);
        const { count } = space.json;
        x.undoBegin();
        doAnything(space, within);
        assert.equal(x.undoRollback(0), 1);
        assert.deepEqual(space.contents(), contents);
        assert.equal(space.json.count, count);
        // The census of blocks agrees with what is counted.
        assert.equal(x.memoryCheck(), 0);
      }),
      { numRuns: scaled(300) },
    );
  },
);

testSpace("what is committed stays, and nothing leaks", async (space) => {
  const { x } = space.core;
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      x.undoBegin();
      doAnything(space, steps);
      const contents = space.contents();
      x.undoCommit();
      assert.deepEqual(space.contents(), contents);
      for (let db = 0; db < 2; db++) x.databaseFlush(db);
      while (x.retiredFree(1000) !== 0);
      assert.equal(space.json.count, 0);
    }),
    { numRuns: scaled(200) },
  );
});

/** What JSON.parse accepts and RFC 8259 leaves open. */
const STRICTER =
  /number out of range|hex escape|recursion limit|UTF-8|Couldn't parse/;

Deno.test("the parser accepts exactly what JSON.parse does, and reads the same", async () => {
  const pieces = fc.constantFrom(
    ...'{}[]:,"\\ \n\t0123456789-+.eEtruefalsn'.split(""),
    ...[
      "null",
      "true",
      "\\u00e4",
      "\\ud834\\udd1e",
      '"a"',
      "1e5",
      "\u0001",
      "é",
    ],
  );
  const texts = fc.oneof(
    fc.json(),
    fc.array(pieces, { maxLength: 20 }).map((each) => each.join("")),
    fc.tuple(fc.json(), fc.nat(), pieces).map(([text, at, piece]) => {
      const place = at % (text.length + 1);
      return text.slice(0, place) + piece + text.slice(place + at % 2);
    }),
  );
  await fc.assert(
    fc.property(texts, (text) => {
      const bytes = utf8(text);
      // A lone surrogate cannot come in, and would be another character.
      if (decoder.decode(bytes) !== text) return;
      let native: { value: unknown } | undefined;
      try {
        native = { value: JSON.parse(text) };
      } catch {
        native = undefined;
      }
      try {
        const value = parseJson(bytes);
        assert.ok(native !== undefined, `accepted ${JSON.stringify(text)}`);
        assert.deepEqual(JSON.parse(textOf(value)), native.value);
        assert.equal(textOf(parseJson(utf8(textOf(value)))), textOf(value));
      } catch (error) {
        if (!(error instanceof JsonSyntaxError)) throw error;
        if (STRICTER.test(error.message)) return;
        assert.equal(
          native,
          undefined,
          `${JSON.stringify(text)}: ${error.message}`,
        );
      }
    }),
    { numRuns: scaled(20_000) },
  );
});

Deno.test("bytes at random are refused or read, never anything else", async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 60 }), (bytes) => {
      try {
        parseJson(bytes);
      } catch (error) {
        assert.ok(error instanceof JsonSyntaxError, String(error));
      }
    }),
    { numRuns: scaled(5000) },
  );
});

/** Parts of paths, put together at random. */
const part = fc.constantFrom(
  ...["$", "@", ".", "..", "*", "[", "]", "(", ")", "?", "!", ",", ":", "'"],
  ...['"', "a", "b-c", "0", "-1", "1.5", "==", "!=", "<", ">=", "=~", "&&"],
  ...["||", " ", "null", "true", "length(", "value(", "\\", "é", "\0", "\n"],
);

Deno.test("paths at random are refused or followed, never anything else", async () => {
  const document = parseJson(utf8('{"a":[{"a":1},"x"],"b-c":{"a":[[0]]}}'));
  await fc.assert(
    fc.property(fc.array(part, { maxLength: 14 }), (parts) => {
      try {
        compilePath(parts.join("")).find(document);
      } catch (error) {
        assert.ok(error instanceof JsonPathError, String(error));
      }
    }),
    { numRuns: scaled(20_000) },
  );
});

/** Queries in RFC 9535's syntax. */
const selector = fc.oneof(
  fc.constantFrom("*", "'a'", "'b'", "0", "-1", "1:", ":2", "::-1", "0:3:2"),
  fc.constantFrom(
    ...["?@.a", "?@.a>1", "?@.b=='x'", "?!@.a", "?@.a==@.b", "?@==null"],
    ...["?(@.a||@.b)&&@.c", "?length(@)>1", "?count(@.*)>1", "?@.a<='m'"],
    ...["?$.a==@.a", "?@[0]", "?match(@.b,'x.*')", "?value(@..a)==1"],
  ),
);
const segment = fc.oneof(
  fc.constantFrom(".a", ".b", ".c", ".*", "..a", "..*"),
  fc.array(selector, { minLength: 1, maxLength: 3 }).map((each) => `[${each}]`),
  selector.map((each) => `..[${each}]`),
);
const rfcQuery = fc.array(segment, { maxLength: 4 }).map((each) =>
  `$${each.join("")}`
);

Deno.test("paths find what json-p3 itself finds in a plain value", async () => {
  await fc.assert(
    fc.property(rfcQuery, plain, (path, value) => {
      // json-p3 counts the halves of a character beyond U+FFFF as two.
      fc.pre(!/[\ud800-\udfff]/.test(JSON.stringify(value)));
      const found = compilePath(path).find(
        parseJson(utf8(JSON.stringify(value))),
      );
      const expected = query(path, value as never).nodes;
      assert.deepEqual(
        found.map((node) => textOf(node.value)),
        expected.map((node) => JSON.stringify(node.value)),
      );
      assert.deepEqual(
        found.map((node) => keysTo(node)),
        expected.map((node) => node.location),
      );
    }),
    { numRuns: scaled(5000) },
  );
});
