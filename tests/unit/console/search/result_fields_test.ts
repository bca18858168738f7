import { strict as assert } from "node:assert";
import { toBytes, toText } from "../../../../console/keys/bytes.ts";
import { resultFields } from "../../../../console/search/result_fields.ts";

const VECTOR = Array.from({ length: 20 }, (_, at) => at / 3);
const PREVIEW = "[0, 0.3333, 0.6667, 1, … 20 numbers]";

function linesOf(
  keyType: string,
  fields: Record<string, string | Uint8Array>,
  componentType = "FLOAT64",
): string[] {
  const vectorField = {
    name: toBytes("v"),
    selector: toBytes("raw"),
    type: "VECTOR",
    componentType,
    options: "",
  };
  return resultFields(
    {
      key: toBytes("key"),
      fields: Object.entries(fields).map((
        [name, value],
      ) => [toBytes(name), toBytes(value)]),
    },
    { keyType, fields: [vectorField] },
  ).map(({ name, value }) => `${toText(name)} ${toText(value)}`);
}

Deno.test("the vector of a hash is abbreviated and last, by its source or its name", () => {
  const bytes = new Uint8Array(Float64Array.from(VECTOR).buffer);
  assert.deepEqual(linesOf("HASH", { raw: bytes, title: "[1]", v: bytes }), [
    "title [1]",
    `raw ${PREVIEW}`,
    `v ${PREVIEW}`,
  ]);
});

Deno.test("vectors of the narrow types are read by the type of their field", () => {
  const raw = Uint8Array.of(0x80, 0x3f, 0x20, 0xc0);
  assert.deepEqual(linesOf("HASH", { raw }, "BFLOAT16"), ["raw [1, -2.5]"]);
  assert.deepEqual(linesOf("HASH", { raw }, "INT8"), [
    "raw [-128, 63, 32, -64]",
  ]);
  assert.deepEqual(linesOf("HASH", { raw }, "UINT8"), [
    "raw [128, 63, 32, 192]",
  ]);
});

Deno.test("a JSON document is split into its members, with vectors abbreviated at any depth", () => {
  const json =
    `{"e":[${VECTOR}],"id":12345678901234567890,"parts":[{"e":[${VECTOR}]}],"t":"x"}`;
  const lines = [
    "id 12345678901234567890",
    `parts [{"e": ${PREVIEW}}]`,
    "t x",
    `e ${PREVIEW}`,
  ];
  assert.deepEqual(linesOf("JSON", { $: json }), lines);
  assert.deepEqual(linesOf("JSON", { $: `[${json}]` }), lines);
  assert.deepEqual(linesOf("JSON", { v: `[${VECTOR}]`, "$.t": "[oops" }), [
    "$.t [oops",
    `v ${PREVIEW}`,
  ]);
});
