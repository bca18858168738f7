/** Changes the secret of the chart's cluster, on which its etcd depends too. */

import { strict as assert } from "node:assert";
import { DOMAIN, Kubernetes } from "./_kubernetes.ts";
import { Load } from "./_load.ts";
import { deploy, PASSWORD, SECRET } from "./_release.ts";
import { deploymentTest } from "./_scenario.ts";

const NEXT = "0123456789abcdef".repeat(2);
const FILES = "/run/aikv/certificates";

deploymentTest(
  "helm",
  "three upgrades change the secret under load, and lock the old certificates out",
  async (engine) => {
    await using kubernetes = new Kubernetes(engine);
    const upgrade = (secret: string, alternateSecret = "") =>
      deploy(kubernetes, {
        cluster: { shards: 1, replicas: 1, secret, alternateSecret },
      });
    const shell = (script: string) =>
      kubernetes.pods.get("shop-aikv-0-0")!.container!.exec("sh", "-c", script);
    const admits = (files: string) =>
      Promise.all([
        `redis-cli -h shop-aikv-0-1.shop-aikv-headless.${DOMAIN} -p 16379 --tls ping`,
        `etcdctl --endpoints shop-aikv-etcd-0.shop-aikv-etcd.${DOMAIN}:2379 member list`,
      ].map(async (command) => {
        const login =
          `--cacert ${FILES}/authorities.crt --cert ${files}/own.crt --key ${files}/own.key`;
        return (await shell(command.replace(" ", ` ${login} `))).success;
      }));

    await upgrade(SECRET);
    // The hook needs the certificates too, to reach the replica.
    const drain = "redis-cli role && sh /config/drain.sh && redis-cli role";
    assert.match((await shell(drain)).stdout, /^master\n[^]*\nslave\n/);
    await shell(`cp -r ${FILES} /data/old`);
    assert.deepEqual(await admits("/data/old"), [true, true]);
    const address = await kubernetes.addressOf("shop-aikv");
    const load = new Load(engine, { ...address, password: PASSWORD });
    await load.isUndisturbedBy("adding", () => upgrade(SECRET, NEXT));
    await load.isUndisturbedBy("switching", () => upgrade(NEXT, SECRET));
    await load.isUndisturbedBy("retiring", () => upgrade(NEXT));
    assert.deepEqual(await admits(FILES), [true, true]);
    assert.deepEqual(await admits("/data/old"), [false, false]);
    await load.verify();
  },
);
