/** Micro benchmarks of JSON documents: `deno bench bench/json_bench.ts`. */

import { wasm } from "./_wasm.ts";
import { Core } from "../../src/core/mod.ts";
import {
  compilePath,
  JsonDocuments,
  type JsonObject,
} from "../../src/json/mod.ts";

const TEXT =
  '{"name":"Noise-cancelling Bluetooth headphones","price":99.98,"stock":25,"colors":["black","silver"],"connection":{"wireless":true,"type":"Bluetooth"}}';
const MEMBERS = 1_000_000;

const bytes = new TextEncoder().encode(TEXT);
const core = await Core.start(wasm, 1, new Uint8Array(24));
const { x } = core;
const json = new JsonDocuments(core, 2 ** 31);

const small = json.store(0, core.putText("small"), 5, {
  root: json.parse(bytes),
});
const members = Array.from({ length: MEMBERS }, (_, i) => `"key:${i}":${i}`);
const large = json.store(
  0,
  core.putText("large"),
  5,
  { root: json.parse(new TextEncoder().encode(`{${members.join(",")}}`)) },
);
const root = json.trees.of(large).root as JsonObject;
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
    json.edit(0, large, (edit) => {
      edit.replaceAt(["key:7"], 8);
      edit.removeKey(root, "key:500000");
      edit.addKey(root, 0, "new", 1);
    });
    x.undoRollback(0);
    json.settle();
  },
);

// Last, because it turns the cache off.
Deno.bench("expand a text of 150 bytes, change a number, and pack it", () => {
  json.trees.configure(0, 0);
  json.begin(false);
  json.trees.of(small);
  json.edit(0, small, (edit) => edit.replaceAt(["stock"], 26));
});
