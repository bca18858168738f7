/** The checks before a return to Redis did not see the producers of streams that were only on disk. */

import { strict as assert } from "node:assert";
import { latestTest, startLatest } from "../_support/latest.ts";
import { startServer } from "../_support/mod.ts";
import { follow } from "../e2e/_moving.ts";

latestTest(
  "valkey",
  "the way back names the flags and producers of keys on disk",
  async () => {
    await using valkey = await startLatest("valkey");
    const options = ["--storage-engine", "lsm"];
    await using first = await startServer({ options });
    using client = await first.connect();
    await client.call("XADD", "x", "IDMP", "p", "i", "*", "f", "v");
    await client.call("BLESS", "SET", "x", "NO-EVICT");
    await client.call("LSM", "CHECKPOINT");
    await client.call("SHUTDOWN").catch(() => {});
    await first.waitForExit();
    await using aikv = await startServer({
      options: [...options, "--dir", first.directory],
    });
    const { code, text } = await follow(aikv, valkey, "--check");
    assert.equal(code, 3, text);
    assert.match(text, /stream producers .*\(--waive data\)/);
    assert.match(text, /1 BLESS flag.*\(--waive data\)/);
  },
);
