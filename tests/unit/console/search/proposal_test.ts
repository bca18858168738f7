import { strict as assert } from "node:assert";
import {
  readLine,
  writeLine,
} from "../../../../console/command_line/prompt.ts";
import { toBytes } from "../../../../console/keys/bytes.ts";
import type { JsonValue } from "../../../../console/keys/json.ts";
import {
  createCommand,
  type IndexDraft,
} from "../../../../console/search/draft.ts";
import { guessHashField } from "../../../../console/search/guess_type.ts";
import { proposeIndex } from "../../../../console/search/proposal.ts";

function lineOf(draft: IndexDraft): string {
  const command = createCommand(draft);
  if (typeof command === "string") return command;
  assert.deepEqual(readLine(writeLine(command)), command);
  return writeLine(command);
}

function proposeFor(...documents: JsonValue[]): IndexDraft {
  const keys = documents.map((document, at) => ({
    key: toBytes(`app:doc:1${at}`),
    document,
  }));
  return proposeIndex({ type: "JSON", keys, refusals: [] }, new Uint8Array());
}

Deno.test("a hash field gets a type that fits all its values", () => {
  const cases: [name: string, values: string[], type: string][] = [
    ["price", ["1", "-2.5e3"], "NUMERIC"],
    ["price", ["1", ""], "TAG"],
    ["code", ["01234", "55555"], "TAG"],
    ["userId", ["1", "2"], "TAG"],
    ["place", ["13.4,52.5", "-0.1, 51"], "GEO"],
    ["place", ["13.4,52.5", "13.4,89.0"], "TAG"],
    ["sizes", ["38,40", "40,42"], "TAG"],
    ["colors", ["red, green", "blue"], "TAG"],
    ["city", ["New York", "New York", "Rome", "Rome"], "TAG"],
    ["note", ["Call back later", "Paid in cash"], "TEXT"],
    ["title", ["Emma"], "TEXT"],
  ];
  for (const [name, values, type] of cases) {
    assert.deepEqual(
      guessHashField(name, values.map(toBytes)),
      { type },
      `${values}`,
    );
  }
});

Deno.test("the type and dimension of a binary vector are told from its bytes", () => {
  const types = {
    FLOAT16: Float16Array,
    FLOAT32: Float32Array,
    FLOAT64: Float64Array,
  };
  const embedding = Array.from(
    { length: 96 },
    (_, at) => Math.sin(at + 1) / 10,
  );
  for (const [componentType, Type] of Object.entries(types)) {
    for (const numbers of [embedding, [1, 2, 3, 4]]) {
      // Four halves that are whole numbers are also two plausible floats.
      if (Type === Float16Array && numbers !== embedding) continue;
      const bytes = new Uint8Array(Type.from(numbers).buffer);
      assert.deepEqual(guessHashField("v", [bytes]).vector, {
        componentType,
        dimension: numbers.length,
      });
    }
  }
  for (
    const values of [
      [new Uint8Array(16).fill(255)],
      [new Uint8Array(8), new Uint8Array(12)],
    ]
  ) {
    assert.equal(guessHashField("v", values).doubt, "binary data");
  }
});

Deno.test("JSON documents get a path for each kind of leaf, under their common prefix", () => {
  const draft = proposeFor(
    {
      tags: ["a"],
      "a b": true,
      a: { b: 1 },
      sizes: [1, 2],
      items: [{ sku: "x", ok: true }],
      embedding: [1, 0],
      odd: 1,
    },
    { tags: [], "a b": null, odd: { x: "13.4,52.5" } },
  );
  assert.equal(
    lineOf(draft),
    String
      .raw`FT.CREATE idx:app:doc ON JSON PREFIX 1 app:doc: SCHEMA $.tags[*] AS tags TAG "$[\"a b\"]" AS a_b TAG ` +
      "$.a.b AS a_b_2 NUMERIC SORTABLE $.sizes[*] AS sizes NUMERIC SORTABLE $.items[*].sku AS items_sku TAG " +
      "$.embedding AS embedding VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC COSINE $.odd.x AS odd_x GEO",
  );
  assert.deepEqual(
    draft.fields.filter(({ isIncluded }) => !isIncluded).map(({ name }) =>
      name
    ),
    ["odd", "items_ok"],
  );
});

Deno.test("an edited draft gives its command, or says what is missing", () => {
  const draft = proposeFor({ vector: [1, 0] });
  const withOptions = (options: string): string =>
    lineOf({ ...draft, fields: [{ ...draft.fields[0], options }] });
  assert.match(withOptions("HNSW DIM 2 M 32"), / VECTOR HNSW 4 DIM 2 M 32$/);
  assert.match(withOptions("FLAT 2 DIM 2"), / VECTOR FLAT 2 DIM 2$/);
  assert.equal(withOptions('"'), "A quote is not closed.");
  assert.equal(lineOf({ ...draft, name: "" }), "The index needs a name.");
  assert.equal(
    lineOf({ ...draft, fields: [] }),
    "The index needs at least one field.",
  );
});
