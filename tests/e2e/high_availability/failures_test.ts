import assert from "node:assert/strict";
import { sampled } from "../../_support/scale.ts";
import { CLI, manual, siteTest } from "./_site.ts";
import { Writers } from "./_writers.ts";

const LIBRARIES = ["ioredis", "node-redis", "redis-py", "sidekiq", "haproxy"];

function startProxy(machine, recipe) {
  Deno.writeTextFileSync(`${machine.directory}/haproxy.cfg`, `${recipe}\n`);
  return machine.start("exec haproxy -db -f haproxy.cfg");
}

siteTest(
  ["sidekiq", "haproxy"],
  "clients work through the loss of each machine, a partition and a replacement",
  async (site) => {
    const { applications, first, network, spare } = site;
    for (const machine of first) machine.serve();
    await site.settled(first);
    const recipe = manual("tcp-check");
    const proxy = startProxy(applications, recipe);
    const writers = new Writers(site, LIBRARIES);
    await writers.goOn();

    // The master goes first whenever it has not had its turn.
    const left = new Set(first);
    for (let count = sampled(3, 1); count > 0; count--) {
      const master = await site.settled(first);
      const victim = left.has(master) ? master : [...left][0];
      left.delete(victim);
      await victim.lose();
      await writers.goOn();
      victim.reconnect();
      victim.serve();
    }

    const isolated = await site.settled(first);
    network.cut(isolated.index);
    await writers.goOn();
    isolated.reconnect();
    await writers.verify(await site.settled(first));

    const [one, two, old] = first;
    await old.lose();
    spare.serve(manual("--replace 10."));
    await site.settled([one, two, spare]);
    Deno.kill(proxy.pid, "SIGTERM");
    await proxy.ended;
    startProxy(applications, recipe.replace(old.address, spare.address));
    await writers.goOn();

    old.reconnect();
    assert.equal(await old.serve().ended, 3);
    assert.match(old.supervisor.text, /This machine was removed or replaced/);
    assert.deepEqual(old.processes, []);

    // The new machine counts for etcd's majority and for the data.
    await one.lose();
    await writers.goOn();
    await writers.verify(spare);
    await spare.until(
      `${CLI} -p 11379 CLUSTER INFO`,
      /cluster_known_nodes:3\s/,
    );
  },
);
