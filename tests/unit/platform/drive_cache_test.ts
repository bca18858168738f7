import { strict as assert } from "node:assert";
import { driveCacheFlusher } from "../../../src/platform/node/drive_cache.ts";

Deno.test("only Bun on macOS is given F_FULLFSYNC after an fsync", () => {
  const callsOn = (platform: string, versions: object): number[][] => {
    const calls: number[][] = [];
    const fcntl = (...args: number[]): number => calls.push(args);
    const ffi = { dlopen: () => ({ symbols: { fcntl } }) };
    driveCacheFlusher({ platform, versions, getBuiltinModule: () => ffi })(7);
    return calls;
  };
  assert.deepEqual(callsOn("darwin", { bun: "1" }), [[7, 51]]);
  assert.deepEqual(callsOn("darwin", { node: "20" }), []);
  assert.deepEqual(callsOn("linux", { bun: "1" }), []);
});
