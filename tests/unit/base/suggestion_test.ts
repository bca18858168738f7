import assert from "node:assert/strict";
import { closestName } from "../../../src/base/suggestion.ts";

const NAMES = ["port", "sort", "maxmemory", "maxmemory-policy", "dir"];

Deno.test("a typo is matched with the closest name", () => {
  for (
    const [typed, name] of Object.entries({
      prot: "port",
      por: "port",
      fort: "port",
      "max-memory": "maxmemory",
      maxmemry: "maxmemory",
      maxmemory_polcy: "maxmemory-policy",
      dri: "dir",
    })
  ) assert.equal(closestName(typed, NAMES), name, typed);
});

Deno.test("a word that is like no name gets no suggestion", () => {
  for (const typed of ["", "x", "post-it", "memory-max", "a".repeat(1e6)]) {
    assert.equal(closestName(typed, NAMES), undefined);
  }
});
