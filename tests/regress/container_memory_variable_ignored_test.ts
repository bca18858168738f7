/** AIKV_CONTAINER_MEMORY_BYTES counted only if the runtime reported 0, but "no limit" can also be 2^63. */

import assert from "node:assert/strict";
import process from "node:process";
import { DenoProcess } from "../../src/platform/deno/process.ts";

const VARIABLE = "AIKV_CONTAINER_MEMORY_BYTES";

Deno.test("the lower of the runtime's memory limit and the given one applies", () => {
  const { constrainedMemory } = process;
  const before = Deno.env.get(VARIABLE);
  try {
    for (
      const [reported, given, expected] of [
        [2 ** 63, "2000", 2000],
        [0, "2000", 2000],
        [3000, "2000", 2000],
        [1000, "2000", 1000],
        ["denied", "2000", 2000],
        [1000, "", 1000],
        [1000, "max", 1000],
        [0, "-1", Deno.systemMemoryInfo().total],
      ]
    ) {
      process.constrainedMemory = () => {
        if (reported === "denied") throw new Error("Requires sys access");
        return reported;
      };
      Deno.env.set(VARIABLE, given);
      assert.equal(
        new DenoProcess().memoryLimitBytes(),
        expected,
        `${reported}, ${given}`,
      );
    }
  } finally {
    process.constrainedMemory = constrainedMemory;
    if (before === undefined) Deno.env.delete(VARIABLE);
    else Deno.env.set(VARIABLE, before);
  }
});
