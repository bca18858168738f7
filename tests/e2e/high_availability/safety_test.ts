import assert from "node:assert/strict";
import { writeTlsFiles } from "../../_support/certificates.ts";
import { SeededRandom, testSeed } from "../../_support/mod.ts";
import { Application } from "./_application.ts";
import { Capture } from "./_capture.ts";
import { Cluster, eventually } from "./_cluster.ts";
import { PORTS } from "./_connection.ts";
import { shardsOf } from "./_placement.ts";
import { CLI, manual, siteTest } from "./_site.ts";

/** The addresses at which a machine listens, as `HOST:PORT`. */
async function listenersOf(machine) {
  const { text } = await machine.run("ss -H -l -n -t");
  return [...new Set(text.split("\n").map((line) => line.split(/\s+/)[3]))];
}

siteTest(
  [],
  "every socket obeys bind, and a master without its replicas acknowledges nothing",
  async (site) => {
    const { first } = site;
    for (const each of first) {
      each.serve(`${manual("serve --machines")} --bind ${each.address}`);
    }
    await Promise.all(first.map((each) => each.supervisor.says(/^Ready/m)));
    const on = ({ address }) => `timeout 20 env ${CLI} -h ${address}`;
    let master;
    for (const each of first) {
      const listeners = await listenersOf(each);
      for (const port of Object.values(PORTS)) {
        assert(listeners.includes(`${each.address}:${port}`), `${listeners}`);
      }
      const others = listeners.filter((one) =>
        !one.startsWith(`${each.address}:`)
      );
      assert.deepEqual(others, []);
      await each.until("bin/aikv-cluster status; echo $?", /\n0$/);
      const { text } = await each.run(`${on(each)} ROLE`);
      if (text.startsWith("master")) master = each;
    }

    // etcd keeps its majority, so the master could record that it is alone.
    const replicas = first.filter((each) => each !== master);
    for (const each of replicas) {
      Deno.kill(each.supervisor.pid, "SIGSTOP");
      for (const id of each.processesLike(/redis\.conf/)) {
        Deno.kill(id, "SIGKILL");
      }
      await master.until(`${on(each)} PING`, /Connection refused/);
      if (each === replicas[0]) {
        await master.until(`${on(master)} SET copies two`, /^OK$/);
      }
    }
    // The first may be sent before the master has missed its last replica.
    for (const attempt of [1, 2]) {
      const { text } = await master.run(`${on(master)} SET alone ${attempt}`);
      assert.doesNotMatch(text, /^OK/);
    }
    Deno.kill(replicas[0].supervisor.pid, "SIGCONT");
    await master.until(`${on(master)} APPEND copies ' again'`, /^\d+$/);
    await master.until(`${on(master)} GET copies`, /^two again/);
  },
);

siteTest([], "a cluster whose plain port is closed grows", async (site) => {
  const { first, applications, directory } = site;
  const files = (await writeTlsFiles(directory)).join(" ");
  const options = `--port 0 --tls-port 6379 ${files}`;
  for (const each of first) {
    each.serve(`${manual("serve --machines")} ${options}`);
  }
  await Promise.all(first.map((each) => each.supervisor.says(/^Ready/m)));
  const tls =
    `--tls --insecure --cert ${directory}/tls-cert-file --key ${directory}/tls-key-file`;
  const on = ({ address }) => `${CLI} ${tls} -h ${address}`;
  await applications.until(`${on(first[0])} MSET a 1 b 2`, /^OK$/);
  const resize = first[1].start("exec bin/aikv-cluster resize --shards 2");
  assert.equal(await resize.exit(), 0, resize.text);
  for (const each of first) {
    await applications.until(`${on(each)} MGET a b`, /^1\n2$/);
    const { text } = await applications.run(
      `redis-cli -h ${each.address} -p ${PORTS.sentinel} SENTINEL GET-MASTER-ADDR-BY-NAME mymaster`,
    );
    await applications.until(
      `${CLI} ${tls} -h ${text.replace("\n", " -p ")} MGET a b`,
      /^1\n2$/,
    );
    for (const listener of await listenersOf(each)) {
      const port = Number(listener.split(":").at(-1));
      // The Sentinel ports have their own setting, and no data.
      if (port >= PORTS.sentinel) continue;
      const { text } = await each.run(`timeout 20 redis-cli -p ${port} PING`);
      assert.doesNotMatch(text, /PONG|NOAUTH/, `port ${port} is plain`);
    }
  }
});

siteTest(
  ["etcdctl", "tcpdump"],
  "a resize is encrypted, and goes on after its command and all supervisors were killed",
  async (site) => {
    const { first } = site;
    await using capture = await Capture.start(site);
    const cluster = new Cluster(site);
    const random = new SeededRandom(testSeed());
    await using application = new Application(cluster, random);
    await cluster.found();
    await cluster.converge();
    await application.install();
    application.start();
    const command = first[0].start("exec bin/aikv-cluster resize --shards 2");
    await eventually(async () =>
      assert(shardsOf(await cluster.nodes()).length > 1)
    );
    const programs = [command, ...first.map((each) => each.supervisor)];
    for (const { pid } of programs) Deno.kill(pid, "SIGKILL");
    await Promise.all(programs.map(({ ended }) => ended));
    assert.notEqual(command.code, 0, "it was not interrupted");
    for (const each of first) each.serve();
    cluster.shardCount = 2;
    // A supervisor restarts the nodes that its predecessor has left.
    cluster.hasFailedOver = true;
    await cluster.converge();
    await application.check();
    await capture.assertPrivate(cluster);
  },
);
