/**
 * The Dockerfile, built and run by Buildah in a chroot. Debian and this Deno stand in for
 * the base image. The container shares the network, and has no namespaces or cgroups.
 */

import { strict as assert } from "node:assert";
import { cp } from "node:fs/promises";
import { repositoryRoot, RespClient } from "../../_support/mod.ts";
import { findFreePorts } from "../../_support/ports.ts";
import { temporaryDirectory } from "../../_support/temporary.ts";
import { programTest } from "../../unit/deploy/_programs.ts";
import { outputOf } from "../_installed.ts";
import { makeDebian } from "./_debian.ts";

const AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt";

programTest(
  ["buildah", "mmdebstrap", "root"],
  "the image builds, and serves a cluster to which root adds a shard",
  async () => {
    const store = await temporaryDirectory();
    const words = [
      "buildah",
      "--root",
      `${store}/root`,
      "--runroot",
      `${store}/run`,
      "--storage-driver=vfs",
    ];
    const env = { BUILDAH_ISOLATION: "chroot" };
    const buildah = async (...args) =>
      (await outputOf([...words, ...args], { env })).trim();
    const debian = await makeDebian("passwd");
    await cp(Deno.execPath(), `${debian}/usr/bin/deno`);
    await cp(AUTHORITIES, debian + AUTHORITIES);
    const dockerfile = Deno.readTextFileSync(`${repositoryRoot}Dockerfile`);
    await buildah("from", "--name=base", "scratch");
    await buildah("add", "base", debian, "/");
    await buildah(
      "config",
      `--env=DENO_CERT=${AUTHORITIES}`,
      "--env=PATH=/usr/local/bin:/usr/sbin:/usr/bin",
      "base",
    );
    await buildah("commit", "--rm", "base", /^FROM (\S+)/m.exec(dockerfile)[1]);
    await buildah("build", "--pull=never", "--tag=aikv", repositoryRoot);
    await buildah("from", "--pull=never", "--name=one", "aikv");

    // What the etcd of Compose and of the chart needs.
    await buildah(
      ...["run", "--user=999:999", "one", "--", "sh", "-ec"],
      `cd /tmp && printf %032d 0 > secret
      aikv-cluster certificates --secret-file secret --hosts one --dir .
      etcdctl version && etcd --version && test -x /app/deploy/docker/etcd.sh`,
    );

    const data = await temporaryDirectory();
    const exec = (...args) =>
      buildah("run", `--volume=${data}:/data`, "one", "--", ...args);
    const port = findFreePorts(3);
    const serving = exec(
      ...["docker-entrypoint.sh", "aikv-cluster", "start", "--nodes", "2"],
      ...["--port", `${port}`, "--bind", "127.0.0.1"],
    );
    try {
      for (
        let tries = 0;
        !/OK/.test(
          await exec("redis-cli", "-p", `${port}`, "SET", "a", "1").catch(
            String,
          ),
        );
        tries++
      ) {
        assert(tries < 100);
        await Promise.race([
          serving,
          new Promise((resolve) => setTimeout(resolve, 500)),
        ]);
      }
      await exec("aikv-cluster", "add-shard");
      using client = await RespClient.connect({ port: port + 2 });
      assert.equal(await client.call("GET", "a"), "1");
      assert.equal(await exec("find", "/data", "!", "-user", "aikv"), "");
    } finally {
      await exec("aikv-cluster", "stop");
      await serving;
    }
  },
);
