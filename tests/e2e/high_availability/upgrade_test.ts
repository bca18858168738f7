import assert from "node:assert/strict";
import { earlierRelease } from "../../_support/earlier_release.ts";
import { SeededRandom, testSeed } from "../../_support/mod.ts";
import { Application } from "./_application.ts";
import { Cluster } from "./_cluster.ts";
import { CLI, siteTest } from "./_site.ts";

siteTest(
  ["etcdctl"],
  "the directories of the last release open with their data, users and password, and grow",
  async (site) => {
    const { first, spare } = site;
    const cluster = new Cluster(site);
    const random = new SeededRandom(testSeed());
    await using application = new Application(cluster, random);
    const command = cluster.serveCommand(first);
    await cluster.found(1, `${earlierRelease() ?? "."}/${command}`);
    await site.settled(first);
    await application.install();
    application.start();
    await first[0].until(`${CLI} KEYS 'once:*'`, /once/);
    await Promise.all(first.map((machine) => machine.stop()));

    // The password comes from the directories.
    const shorter = command.replace(/--requirepass \S+/, "");
    for (const machine of first) machine.serve(shorter);
    await cluster.converge();
    await application.check();
    assert.match((await first[0].run("redis-cli PING")).text, /NOAUTH/);

    cluster.join(spare);
    await cluster.converge();
    await cluster.resize(first[2], 2);
    await cluster.converge();
    await application.check();
  },
);
