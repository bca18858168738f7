/** A bucket with Object Lock refused every upload, because it had no checksum header. */

import { strict as assert } from "node:assert";
import { KEYS, MockS3 } from "../_support/mock_s3.ts";
import { startServer } from "../_support/mod.ts";
import { TestArchive, urlOf } from "../e2e/_backup.ts";

Deno.test("a bucket with Object Lock takes a backup that can be restored", async () => {
  await using s3 = await MockS3.start();
  s3.hasObjectLock = true;
  await using server = await startServer();
  using client = await server.connect();
  const archive = new TestArchive("s3://bucket", {
    ...s3.environment,
    ...KEYS,
  });
  await client.call("SET", "key", "value");
  await archive.expect(0, "snapshot", "--from", urlOf(server));
  await client.call("DEL", "key");
  await archive.expect(0, "restore", "--to", urlOf(server));
  assert.equal(await client.call("GET", "key"), "value");
});
