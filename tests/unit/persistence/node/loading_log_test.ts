import { strict as assert } from "node:assert";
import { collectingLog } from "../../../_support/log.ts";
import { LoadingLog } from "../../../../src/persistence/node/loading_log.ts";

Deno.test("the log says every five seconds how far loading is", () => {
  const lines: string[] = [];
  const log = collectingLog((line) => lines.push(line));
  let nowMs = 1000;
  const loading = new LoadingLog(log, {
    nowMs: () => nowMs,
    monotonicMs: () => nowMs,
  });
  const megabyte = 1024 * 1024;
  for (let second = 0; second <= 10; second++) {
    loading.note(second * megabyte, 40 * megabyte);
    nowMs += 1000;
  }
  loading.end();
  loading.note(megabyte, 2 * megabyte);
  assert.deepEqual(lines, [
    "Loading: 12.5 % of 40.0 Mb, about 35 seconds left",
    "Loading: 25.0 % of 40.0 Mb, about 30 seconds left",
  ]);
});
