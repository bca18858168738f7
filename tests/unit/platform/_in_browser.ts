/** The suite of files in a browser's worker, which posts the names of the tests and their errors. */

import { PoolFiles } from "../../../src/platform/browser/files.ts";
import {
  MemorySlot,
  storedSlots,
} from "../../../src/platform/browser/slots.ts";
import { anyFilesSuite } from "./suites/any_files.ts";

const results = [];
const tests = [];
anyFilesSuite((name, run) => tests.push([name, run]));
for (const [index, [name, run]] of tests.entries()) {
  for (
    const openSlot of [
      await storedSlots(`${index}`),
      () => Promise.resolve(new MemorySlot()),
    ]
  ) {
    const files = await PoolFiles.open(openSlot);
    files.makeDirectory("/test");
    try {
      await run(files, "/test");
      results.push([name, "ok"]);
    } catch (error) {
      results.push([name, error.stack]);
    }
  }
}
postMessage(results);
