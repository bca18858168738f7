/** The readiness probe of the chart's master and replicas, outside a cluster. */

import { strict as assert } from "node:assert";
import { render } from "../../unit/deploy/_chart.ts";
import { eventually } from "./_engine.ts";
import { Kubernetes } from "./_kubernetes.ts";
import { deploymentTest } from "./_scenario.ts";

deploymentTest(
  "helm",
  "a replica is ready once it has synced, and stays so while its master is away",
  async (engine) => {
    await using kubernetes = new Kubernetes(engine);
    const deployed = kubernetes.deploy(
      await render({
        image: { tag: "current" },
        valkeyConfig: "repl-diskless-sync-delay 0",
        replica: { enabled: true, replicas: 1, replicationUser: "copier" },
        // It lacks +psync, so the replica cannot sync.
        auth: { aclUsers: { copier: { permissions: "+ping +replconf" } } },
      }),
    );
    const cli = (pod: string, ...words: string[]) =>
      kubernetes.pods.get(pod)?.container?.exec("redis-cli", ...words);
    await eventually(
      "the replica answers",
      async () => (await cli("shop-aikv-1", "ping"))?.stdout === "PONG\n",
    );
    const replica = kubernetes.pods.get("shop-aikv-1")!;
    assert.equal(await replica.passes("readinessProbe"), false);

    await cli("shop-aikv-0", "acl", "setuser", "copier", "+psync");
    await deployed;
    await kubernetes.delete("shop-aikv-0");
    await eventually(
      "the link is down and the probe passes",
      async () =>
        (await cli("shop-aikv-1", "info"))!.stdout.includes("status:down") &&
        await replica.passes("readinessProbe"),
    );
  },
);
