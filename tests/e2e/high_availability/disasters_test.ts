/** Clusters of two shards that lose two machines at once. */

import { SeededRandom, testSeed } from "../../_support/mod.ts";
import { Application } from "./_application.ts";
import { Cluster } from "./_cluster.ts";
import { shardsOf } from "./_placement.ts";
import { siteTest } from "./_site.ts";

function disasterTest(name, spareCount, strike) {
  siteTest(["etcdctl"], name, async (site) => {
    const cluster = new Cluster(site);
    const random = new SeededRandom(testSeed());
    await using application = new Application(cluster, random);
    await cluster.found(2);
    await cluster.converge();
    for (const machine of site.spares) cluster.join(machine);
    await cluster.converge();
    await application.install();
    application.start();
    await application.check();
    await strike(cluster);
    await cluster.converge();
    await application.check();
  }, spareCount);
}

disasterTest(
  "a shard that has lost its master and a replica recovers when their machines are removed",
  2,
  async (cluster) => {
    const [shard] = shardsOf(await cluster.nodes());
    const spared = shard.find(({ isMaster }) => !isMaster);
    const lost = cluster.members.filter(({ address }) =>
      address !== spared.host && shard.some(({ host }) => host === address)
    );
    await Promise.all(lost.map((machine) => machine.lose()));
    await cluster.remove(cluster.members.find((one) => !one.isLost), ...lost);
  },
);

disasterTest(
  "a take-over keeps the machine that answers, although it had no vote",
  1,
  async (cluster) => {
    const [last, ...lost] = cluster.site.first;
    await Promise.all(lost.map((machine) => machine.lose()));
    await cluster.takeOver(last);
  },
);

disasterTest(
  "a take-over on a machine without a vote replaces the etcd member that is left",
  1,
  async (cluster) => {
    const [, ...lost] = cluster.site.first;
    await Promise.all(lost.map((machine) => machine.lose()));
    await cluster.takeOver(cluster.site.spares[0]);
  },
);
