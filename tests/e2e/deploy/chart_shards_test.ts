/**
 * The chart's cluster, run from the rendered resources under load. `_scenario.ts` names the
 * variables that make the test longer and start it from an earlier release.
 */

import { strict as assert } from "node:assert";
import { existsSync } from "node:fs";
import { testScale } from "../../_support/mod.ts";
import { Kubernetes, MACHINES } from "./_kubernetes.ts";
import { Load } from "./_load.ts";
import { deploy, earlier, PASSWORD, rebuilt } from "./_release.ts";
import { deploymentTest, IS_LONG } from "./_scenario.ts";

/** The other tests of the chart use IPv4. */
const IS_IPV6 = existsSync("/proc/net/if_inet6");
const SHARDS = IS_LONG || testScale() > 1 ? 3 : 2;
const INITIAL = { cluster: { shards: SHARDS, replicas: 1 } };
const GROWN = { cluster: { shards: SHARDS + 1, replicas: 1 } };
/** A cluster keeps its libraries in etcd. */
const LIBRARY =
  "#!lua name=kept\nredis.register_function('one', function() return 1 end)";

deploymentTest(
  "helm",
  `the chart's cluster forms over ${
    IS_IPV6 ? "IPv6" : "IPv4"
  }, is upgraded, survives a lost machine, grows and shrinks`,
  async (engine) => {
    if (IS_IPV6) engine.subnet = "fd77::";
    await using kubernetes = new Kubernetes(engine);
    await deploy(kubernetes, earlier(INITIAL));
    const address = await kubernetes.addressOf("shop-aikv");
    const load = new Load(engine, { ...address, password: PASSWORD });

    const cli = (...words: string[]) =>
      kubernetes.pods.get("shop-aikv-0-0")!.container!.exec(
        "redis-cli",
        ...words,
      );
    await cli("function", "load", LIBRARY);
    await load.survives("upgrading from the earlier release", async () => {
      await kubernetes.stopServers();
      await deploy(kubernetes, rebuilt(INITIAL));
    });
    assert.equal((await cli("fcall", "one", "0")).stdout, "1\n");
    await load.isUndisturbedBy("upgrading", () => deploy(kubernetes, INITIAL));

    // An upgrade leaves the masters on the second machine.
    for (const machine of IS_LONG ? MACHINES : [MACHINES[1]]) {
      await load.survives(`losing ${machine}`, () => kubernetes.lose(machine));
      await kubernetes.settle();
    }

    const pods = [...kubernetes.pods.values()];
    await load.isUndisturbedBy("growing", () => deploy(kubernetes, GROWN));
    // Clients that are connected to a removed pod get errors until it stops.
    await load.survives("shrinking", () => deploy(kubernetes, INITIAL));
    assert(pods.every((pod) => !pod.isTerminating), "scaling restarted a pod");

    if (IS_LONG) {
      await load.isUndisturbedBy(
        "growing again, on the volumes that were kept",
        () => deploy(kubernetes, GROWN),
      );
      await load.survives("replacing a machine and its disks", async () => {
        await kubernetes.lose(MACHINES[1]);
        await kubernetes.wipe(MACHINES[1]);
        await deploy(kubernetes, GROWN);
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
