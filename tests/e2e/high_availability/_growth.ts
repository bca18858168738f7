/** The life of a cluster of `serve`, under writes and a capture. */

import { SeededRandom, testSeed } from "../../_support/mod.ts";
import { Application } from "./_application.ts";
import { Capture } from "./_capture.ts";
import { Cluster } from "./_cluster.ts";
import { siteTest } from "./_site.ts";
import { Writers } from "./_writers.ts";

function stepsOf(cluster) {
  const { first: [one, two, three], spares } = cluster.site;
  return {
    "four shards": () => cluster.resize(two, 4),
    "three more machines": () => {
      for (const machine of spares) cluster.join(machine, [one]);
    },
    "a lost machine": async () => {
      await one.lose();
      await cluster.remove(spares[0], one);
    },
    "a new secret": () => cluster.rotateSecret(three),
    "a restart": () => cluster.restart(spares[1]),
    "one shard": () => cluster.resize(spares[2], 1),
  };
}

async function live(site, engine) {
  await using capture = await Capture.start(site);
  const cluster = new Cluster(site, `--storage-engine ${engine}`);
  await using application = new Application(
    cluster,
    new SeededRandom(testSeed()),
  );
  await cluster.found();
  await cluster.converge();
  await application.install();
  const libraries = ["ioredis", "redis-py"];
  const writers = new Writers(site, libraries);
  await writers.goOn();
  application.start();
  for (const [name, act] of Object.entries(stepsOf(cluster))) {
    const startMs = performance.now();
    await act();
    await cluster.converge();
    await writers.goOn();
    await writers.verify(cluster.members[0]);
    await application.check();
    console.log(`${name}: ${Math.round(performance.now() - startMs)} ms`);
  }
  await capture.assertPrivate(cluster, libraries);
}

export function growthTest(engine) {
  siteTest(
    ["etcdctl", "tcpdump", "curl"],
    `a cluster on the ${engine} engine grows, loses a machine, changes its secret, restarts and shrinks`,
    (site) => live(site, engine),
    3,
  );
}
