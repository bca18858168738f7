/** The etcd client and the tools kept the certificates that they had read at their start. */

import { strict as assert } from "node:assert";
import { DenoFiles } from "../../src/platform/deno/files.ts";
import { DenoNetwork } from "../../src/platform/deno/network.ts";
import { openBucket } from "../../src/tools/backup/storage/s3.ts";
import { makeOpen } from "../../src/tools/common/connecting.ts";
import { CertificateAuthority } from "../_support/certificates.ts";
import { until } from "../_support/contents.ts";
import { MockS3, NO_AWS } from "../_support/mock_s3.ts";
import { findFreePort, redisTest, startServer } from "../_support/mod.ts";
import { TestEtcd } from "../unit/cluster/metadata_store/_etcd.ts";
import { put } from "../unit/cluster/metadata_store/store_suite.ts";

redisTest(
  "a node and a tool continue after all certificates and their CA are replaced",
  async () => {
    await using stack = new AsyncDisposableStack();
    const directory = await Deno.makeTempDir();
    stack.defer(() => Deno.remove(directory, { recursive: true }));
    const [cacert, cert, key, storeKey] = ["ca", "cert", "key", "store-key"]
      .map((name) => `${directory}/${name}`);
    async function issue(name: string) {
      const authority = await CertificateAuthority.create(name);
      const own = await authority.issue("localhost");
      await Deno.writeTextFile(cacert, authority.certificate);
      await Deno.writeTextFile(cert, own.certificate);
      await Deno.writeTextFile(key, own.key);
      return { authorities: [authority.certificate], own };
    }
    const trust = await issue("first");
    await Deno.writeTextFile(storeKey, trust.own.certificate + trust.own.key);
    const etcd = await TestEtcd.start({
      tls: { certificate: cert, key, authority: cacert },
      trust,
    });
    stack.defer(() => etcd.stop());
    const [port, busPort, restPort] = [1, 2, 3].map(() => findFreePort());
    await using server = await startServer({
      config: `cluster-enabled yes
cluster-port ${busPort}
cluster-secret known-to-the-nodes-of-this-test
cluster-store etcds://${
  new URL(etcd.endpoints[0]).host
}/test?cacert=${cacert}&cert=${cert}&key=${storeKey}
io-threads 2
rest-port ${restPort}
rest-tls yes
tls-port ${port}
tls-cluster yes
tls-cert-file ${cert}
tls-key-file ${key}
tls-ca-cert-file ${cacert}`,
    });
    using client = await server.connect();
    const open = makeOpen(
      { files: new DenoFiles(), network: new DenoNetwork() },
      { cacert, cert, key },
    );

    Object.assign(trust, await issue("second"));
    const renew = () => client.call("CONFIG", "SET", "tls-cert-file", cert);
    await assert.rejects(renew(), /Unable to update TLS configuration/);
    await Deno.copyFile(key, storeKey);
    await renew();
    await etcd.killMember(0);
    etcd.startMember(0);
    await etcd.whenReady();

    // The node learns of this change from its watch, and undoes it with a request.
    const store = etcd.open();
    const entry = `node/${await client.call("CLUSTER", "MYID")}`;
    await put(store, { [entry]: "{}" });
    await until(
      "the node has registered again",
      async () => (await store.read(entry)).entries.get(entry)!.value !== "{}",
    );
    for (const one of [port, busPort, restPort]) {
      (await open({ host: "127.0.0.1", port: one, isTls: true })).close();
    }
  },
  ["etcd"],
);

Deno.test("a backup trusts a replaced CA for S3", async () => {
  using stack = new DisposableStack();
  for (const [name, value] of Object.entries(NO_AWS)) {
    const before = Deno.env.get(name);
    stack.defer(() =>
      before === undefined ? Deno.env.delete(name) : Deno.env.set(name, before)
    );
    Deno.env.set(name, value);
  }
  const renewed = await CertificateAuthority.create("second");
  let trusted = await CertificateAuthority.create("first");
  await using s3 = await MockS3.start(await renewed.issue("localhost"));
  const bucket = openBucket({
    bucket: "bucket",
    prefix: "",
    endpoint: s3.url,
    region: "us-east-1",
    credentials: { accessKeyId: "static", secretAccessKey: "secret" },
  }, () => trusted.certificate);
  await assert.rejects(bucket.put("name", new Uint8Array(1)), /certificate/);
  trusted = renewed;
  await bucket.put("name", new Uint8Array(1));
  assert.equal(s3.objects.size, 1);
});
