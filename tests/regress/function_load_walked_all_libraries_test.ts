/** Each FUNCTION LOAD added up the sizes of all libraries, so many took quadratic time. */

import assert from "node:assert/strict";
import { Libraries, type Library } from "../../src/scripting/libraries.ts";

function library(name: string, size: number, onRead = () => {}): Library {
  return {
    name,
    engine: "LUA",
    compiledBytes: 0,
    functions: new Map(),
    get code() {
      onRead();
      return new Uint8Array(size);
    },
  };
}

Deno.test("the size of the libraries follows changes without a walk over them", () => {
  const libraries = new Libraries();
  let reads = 0;
  libraries.add(library("a", 10, () => reads++));
  const one = libraries.bytes;
  reads = 0;
  libraries.add(library("b", 10));
  assert.equal(libraries.bytes, 2 * one);
  libraries.add(library("b", 15));
  assert.equal(libraries.bytes, 2 * one + 5);
  libraries.delete("b");
  assert.equal(libraries.bytes, one);
  assert.equal(reads, 0);
  libraries.become(new Libraries());
  assert.equal(libraries.bytes, 0);
});
