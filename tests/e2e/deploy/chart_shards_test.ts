/**
 * The chart's cluster, run from the rendered resources under load. `_scenario.ts` names the
 * variables that make the test longer and start it from an earlier release.
 */

import { strict as assert } from "node:assert";
import { Kubernetes, MACHINES } from "./_kubernetes.ts";
import { Load } from "./_load.ts";
import { deploy, earlier, PASSWORD } from "./_release.ts";
import { deploymentTest, IS_LONG } from "./_scenario.ts";

const THREE = { cluster: { shards: 3, replicas: 1 } };
const FOUR = { cluster: { shards: 4, replicas: 1 } };

deploymentTest(
  "helm",
  "the chart's cluster forms, is upgraded, survives a lost machine, grows and shrinks",
  async (engine) => {
    await using kubernetes = new Kubernetes(engine);
    await deploy(kubernetes, earlier(THREE));
    const address = await kubernetes.addressOf("shop-aikv");
    const load = new Load(engine, { ...address, password: PASSWORD });

    await load.isUpgradedUnder(() => deploy(kubernetes, THREE));

    // An upgrade leaves the masters on the second machine.
    for (const machine of IS_LONG ? MACHINES : [MACHINES[1]]) {
      await load.survives(`losing ${machine}`, () => kubernetes.lose(machine));
      await kubernetes.settle();
    }

    const pods = [...kubernetes.pods.values()];
    await load.isUndisturbedBy("growing", () => deploy(kubernetes, FOUR));
    // Clients that are connected to a removed pod get errors until it stops.
    await load.survives("shrinking", () => deploy(kubernetes, THREE));
    assert(pods.every((pod) => !pod.isTerminating), "scaling restarted a pod");

    if (IS_LONG) {
      await load.isUndisturbedBy(
        "growing again, on the volumes that were kept",
        () => deploy(kubernetes, FOUR),
      );
      await load.survives("replacing a machine and its disks", async () => {
        await kubernetes.lose(MACHINES[1]);
        await kubernetes.wipe(MACHINES[1]);
        await deploy(kubernetes, FOUR);
      });
      await load.survives("losing another", () => kubernetes.lose(MACHINES[0]));
      await kubernetes.settle();
      await load.survives("losing all machines", async () => {
        await Promise.all(MACHINES.map((machine) => kubernetes.lose(machine)));
        await kubernetes.settle();
      });
    }
    await load.verify();
  },
);
