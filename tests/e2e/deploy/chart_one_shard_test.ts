/** The chart's highly available set-up of one shard, with TLS and an etcd that is not its own. */

import { strict as assert } from "node:assert";
import { CertificateAuthority } from "../../_support/certificates.ts";
import { find, render, type Resource } from "../../unit/deploy/_chart.ts";
import { DOMAIN, Kubernetes, MACHINES } from "./_kubernetes.ts";
import { Load } from "./_load.ts";
import { deploy, PASSWORD, rebuilt, SECRET } from "./_release.ts";
import { deploymentTest, IS_LONG } from "./_scenario.ts";

const PODS = `shop-aikv-headless.${DOMAIN}`;
const CLI = [
  ...["redis-cli", "--tls", "--cacert", "/tls/ca.crt"],
  ...["--cert", "/tls/server.crt", "--key", "/tls/server.key"],
];

function secret(name: string, texts: Record<string, string>): Resource {
  const data = Object.fromEntries(
    Object.entries(texts).map(([key, text]) => [key, btoa(text)]),
  );
  return { apiVersion: "v1", kind: "Secret", metadata: { name }, data };
}

/** The etcd of another release with the same cluster secret, and a secret with its address. */
async function externalEtcd(): Promise<Resource[]> {
  const names = { nameOverride: "other", fullnameOverride: "other" };
  const resources = await render({
    ...names,
    image: { tag: "current" },
    cluster: { enabled: true, secret: SECRET },
  });
  const { env } = find(resources, "StatefulSet", "other-0").spec.template.spec
    .initContainers[0];
  const url = env.find(({ name }) => name === "CLUSTER_STORE").value;
  return [
    ...resources.filter(({ metadata }) =>
      /-(etcd|cluster)$/.test(metadata.name!)
    ),
    secret("store", { "cluster-store": url.replace("/aikv?", "/shop?") }),
  ];
}

deploymentTest(
  "helm",
  "one shard behind one Service is one server to clients, through an upgrade and a lost machine",
  async (engine) => {
    const authority = await CertificateAuthority.create("authority");
    const own = await authority.issue("shop", [], { host: `*.${PODS}` });
    await using kubernetes = new Kubernetes(engine, [
      ...await externalEtcd(),
      secret("tls", {
        "ca.crt": authority.certificate,
        "server.crt": own.certificate,
        "server.key": own.key,
      }),
    ]);
    const withReplicas = (replicas: number) => ({
      tls: { enabled: true, existingSecret: "tls" },
      cluster: { shards: 1, replicas, etcd: { existingSecret: "store" } },
    });
    const values = withReplicas(IS_LONG ? 2 : 1);
    await deploy(kubernetes, rebuilt(values), CLI);
    assert(!kubernetes.pods.has("shop-aikv-etcd-0"));
    const load = new Load(engine, {
      ...await kubernetes.addressOf("shop-aikv"),
      password: PASSWORD,
      tls: { ca: authority.certificate, servername: `any.${PODS}` },
    });

    await load.isUndisturbedBy(
      "upgrading",
      () => deploy(kubernetes, values, CLI),
    );
    for (const pod of ["shop-aikv-0-0", "shop-aikv-0-1"]) {
      const { container } = kubernetes.pods.get(pod)!;
      const ask = async (...words: string[]) =>
        (await container!.exec(...CLI, "-n", "1", ...words)).text.trim();
      assert.equal(await ask("msetnx", "a", pod, "b", pod), "1");
      assert.equal(await ask("dbsize"), "2");
      assert.equal(await ask("flushdb"), "OK");
    }

    for (const machine of IS_LONG ? MACHINES : [MACHINES[1]]) {
      await load.survives(`losing ${machine}`, () => kubernetes.lose(machine));
      await kubernetes.settle();
    }
    for (const replicas of IS_LONG ? [1, 2] : []) {
      await load.survives(
        `scaling to ${replicas} replicas`,
        () => deploy(kubernetes, withReplicas(replicas), CLI),
      );
    }
    await load.verify();
  },
);
