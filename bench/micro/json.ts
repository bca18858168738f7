/** Micro benchmarks of JSON documents: `deno bench bench/json_bench.ts`. */

import { wasm } from "./_wasm.ts";
import { Core } from "../../src/core/mod.ts";
import { compilePath, JsonDocuments } from "../../src/json/mod.ts";

const TEXT =
  '{"name":"Noise-cancelling Bluetooth headphones","price":99.98,"stock":25,"colors":["black","silver"],"connection":{"wireless":true,"type":"Bluetooth"}}';
const MEMBERS = 1_000_000;

const bytes = new TextEncoder().encode(TEXT);
const core = await Core.start(wasm, 1, new Uint8Array(24));
const { x } = core;
const json = new JsonDocuments(core, 2 ** 31);

function store(key: string, text: string): number {
  const document = json.parseDocument(core.putText(text), text.length, false);
  const entry = json.store(0, core.putText(key), key.length, document);
  json.end();
  return entry;
}

const members = Array.from({ length: MEMBERS }, (_, i) => `"key:${i}":${i}`);
const small = store("small", TEXT);
const large = store("large", `{${members.join(",")}}`);
const PATCH = '{"key:7":8,"key:500000":null,"new":1}';
const tree = json.parse(bytes);
const stock = compilePath("$.stock");

Deno.bench("read a text of 150 bytes", () => {
  json.parse(bytes);
});

Deno.bench("write a text of 150 bytes", () => {
  json.writer.write(tree);
});

Deno.bench("find a place by a remembered path", () => {
  compilePath("$.stock").find(json.of(small).root);
});

Deno.bench("change a number", () => {
  json.edit(0, small, (edit) => {
    const [node] = stock.find(edit.document.root);
    edit.replaceAt([node.key], 26);
  });
});

Deno.bench(
  "change, remove and add one of a million members, and undo that",
  () => {
    x.undoBegin();
    json.begin(false);
    const patch = json.spanOf(
      json.parseDocument(core.putText(PATCH), PATCH.length, false),
    );
    json.edit(0, large, (edit) => edit.merge([], patch));
    json.end();
    x.undoRollback(0);
  },
);
