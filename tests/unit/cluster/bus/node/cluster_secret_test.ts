import { strict as assert } from "node:assert";
import { fromBytes } from "../../../../../src/base/byte_string.ts";
import { Config } from "../../../../../src/config/mod.ts";
import { DenoFiles } from "../../../../../src/platform/deno/files.ts";
import { SystemRandom } from "../../../../../src/platform/random.ts";
import { clusterSecret } from "../../../../../src/cluster/bus/node/cluster_secret.ts";
import { OPTION_TABLE } from "../../../../../src/composition/mod.ts";

Deno.test("the secret is the configured one, or that of the store's folder, or there is none", async () => {
  const files = new DenoFiles();
  const random = new SystemRandom();
  const config = new Config({
    files,
    log: () => {},
    temporarySuffix: () => "x",
  }, OPTION_TABLE);
  const parts = { config, files, random };
  const folder = await Deno.makeTempDir();
  try {
    assert.equal(clusterSecret(parts, undefined), undefined);
    const inFolder = clusterSecret(parts, folder)!;
    assert.deepEqual(clusterSecret(parts, folder)!(), inFolder());
    config.assign("cluster-secret", ["of sixteen bytes"]);
    const given = clusterSecret(parts, folder)!;
    assert.equal(fromBytes(given()), "of sixteen bytes");
    config.assign("cluster-secret", [""]);
    assert.deepEqual(clusterSecret(parts, folder)!(), inFolder());
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});
