import assert from "node:assert/strict";
import { writeTlsFiles } from "../../_support/certificates.ts";
import { until } from "../../_support/contents.ts";
import { CLI, manual, siteTest } from "./_site.ts";

/** The manual's command for a new machine. */
function replacement(staying, leaving) {
  const list = staying.map(({ address }) => address).join();
  return manual("--replace 10.").replace(
    /--machines \S+ --replace \S+/,
    `--machines ${list} --replace ${leaving.address}`,
  );
}

siteTest([], "the secret changes in three rounds of restarts", async (site) => {
  const { first } = site;
  for (const machine of first) machine.serve();
  await site.settled(first);
  await first[0].run("openssl rand -hex 32 >../new && cp secret ../old");
  let count = 0;
  for (const files of ["../old ../new", "../new ../old", "../new"]) {
    for (const machine of first) {
      await machine.stop();
      await machine.run(`cat ${files} >secret`);
      machine.serve();
      await site.settled(first);
      await machine.until(`${CLI} INCR count`, new RegExp(`^${++count}$`));
    }
  }
});

siteTest(["etcdctl"], "a full etcd recovers by itself", async (site) => {
  const command = manual("serve --machines");
  for (const each of site.first) {
    each.serve(`env ETCD_QUOTA_BACKEND_BYTES=2000000 ${command}`);
  }
  const machine = await site.settled(site.first);
  const tls = "aikv-cluster/tls";
  const put =
    `etcdctl --endpoints https://${machine.address}:22379 --cacert ${tls}/authorities.crt --cert ${tls}/own.crt --key ${tls}/own.key put filler`;
  await machine.until(`openssl rand -hex 200000 | ${put}`, /space exceeded/);
  await machine.supervisor.says(/Defragmented etcd/);
  await machine.until(`${put} small`, /^OK$/);
});

siteTest(
  [],
  "a master that still runs is replaced only after a copy",
  async (site) => {
    const { first, spare } = site;
    for (const machine of first) machine.serve();
    const master = await site.settled(first);
    await master.until(`${CLI} SET kept 41`, /^OK$/);
    const staying = [...first.filter((machine) => machine !== master), spare];
    const command = replacement(staying, master);
    spare.serve(`${command} --cluster-announce-ip ${staying[0].address}`);
    assert.equal(await spare.supervisor.ended, 1);
    assert.match(spare.supervisor.text, /is not this machine/);
    spare.wipe();
    await spare.serve(command).says(/a replica of[^]*Removing/);
    await spare.supervisor.says(/votes in etcd[^]*former member/);
    await site.settled(staying);
    assert.equal(await master.supervisor.ended, 3);
    await spare.until(`${CLI} INCR kept`, /^42$/);
  },
);

siteTest([], "a take-over gives up when the others return", async (site) => {
  const { first } = site;
  const [last, ...others] = first;
  for (const machine of first) machine.serve();
  await site.settled(first);
  await Promise.all(others.map((machine) => machine.lose()));
  await last.until("bin/aikv-cluster take-over", /Nothing was changed/);
  const request = last.start(manual("take-over"));
  await last.supervisor.says(/Stopping etcd/);
  await last.lose();
  await request.ended;
  for (const machine of first) machine.reconnect();
  for (const machine of others) machine.serve();
  for (const machine of others) await machine.until(`${CLI} PING`, /PONG/);
  await last.serve().says(/take-over is canceled/);
  await site.settled(first);
});

siteTest(
  [],
  "with an external etcd, machines fail over, are replaced and restart",
  async (site) => {
    const { first, spare, applications } = site;
    const url = `http://${applications.address}:2379`;
    applications.start(
      `exec etcd --listen-client-urls ${url} --advertise-client-urls ${url}`,
    );
    const store = `--cluster-store etcd://${applications.address}/shop`;
    const serve = (machine, command) =>
      machine.serve(`env AIKV_ETCD=missing ${command} ${store}`);
    for (const machine of first) serve(machine, manual("serve --machines"));
    const master = await site.settled(first);
    await master.until(`${CLI} SET kept 41`, /^OK$/);
    assert.match((await master.run(manual("take-over"))).text, /external etcd/);

    await master.lose();
    const staying = [...first.filter((machine) => machine !== master), spare];
    serve(spare, replacement(staying, master));
    await site.settled(staying);
    await spare.until(`${CLI} INCR kept`, /^42$/);

    await Promise.all(staying.map((machine) => machine.stop()));
    for (const machine of staying) {
      machine.serve("bin/aikv-cluster serve --secret-file secret");
    }
    await site.settled(staying);
    await spare.until(`${CLI} INCR kept`, /^43$/);
  },
);

siteTest(
  [],
  "a machine with the wrong secret says so, and cannot take over",
  async (site) => {
    const { first } = site;
    const [odd] = first;
    for (const machine of first) machine.serve();
    await site.settled(first);
    await odd.stop();
    await first[1].until(
      "bin/aikv-cluster status",
      /is down.\s.*remove-machine/,
    );
    await odd.run("mv secret right && openssl rand -hex 32 >secret");
    odd.serve();
    await odd.until(`${CLI} PING`, /PONG/);
    const refusal = await odd.run(manual("take-over"));
    assert.match(refusal.text, /has another secret/);
    assert.equal(refusal.code, 1);
    await odd.supervisor.says(/has another secret/);
    await odd.stop();
    await odd.run("mv right secret");
    odd.serve();
    await site.settled(first);
  },
);

siteTest(
  ["etcdctl"],
  "a machine with a wrong list joins the others, and votes in their etcd",
  async (site) => {
    const { first } = site;
    const [one, two, odd] = first;
    const command = manual("serve --machines");
    two.serve();
    await two.until(
      "bin/aikv-cluster status",
      /has not joined.*\s.*waits for.$/,
    );
    await odd.serve(command.replace(`${one.address},`, ""))
      .says(/Starting a new etcd/);
    await odd.until("ls aikv-cluster/etcd/member", /^wal$/m);
    one.serve();
    await site.settled(first);
    const tls = "aikv-cluster/tls";
    await odd.until(
      `etcdctl --endpoints https://${odd.address}:22379 --cacert ${tls}/authorities.crt --cert ${tls}/own.crt --key ${tls}/own.key endpoint health`,
      /is healthy/,
    );
  },
);

siteTest(
  [],
  "a machine that the others have not listed joins",
  async (site) => {
    const { first, directory } = site;
    const [one, two, odd] = first;
    const command = manual("serve --machines");
    const slow = `${directory}/slow-etcd`;
    await Deno.writeTextFile(
      slow,
      `#!/bin/sh\nuntil [ "$2" = --version ] || [ -e ${directory}/go ]; do sleep 0.1; done\nexec etcd "$@"\n`,
      { mode: 0o755 },
    );
    const short = command.replace(`,${odd.address}`, "");
    for (const each of [one, two]) each.serve(`env AIKV_ETCD=${slow} ${short}`);
    await odd.serve().says(/Starting a new etcd/);
    await odd.until("ls aikv-cluster/etcd/member", /^wal$/m);
    await odd.run(`touch ${directory}/go`);
    await site.settled(first);
  },
);

siteTest([], "a Sentinel port with TLS names the TLS port", async (site) => {
  const { first, applications, directory } = site;
  const files = (await writeTlsFiles(directory)).join(" ");
  const options = `${files} --tls-port 6380 --cluster-sentinel-tls yes`;
  for (const each of first) {
    each.serve(`${manual("serve --machines")} ${options}`);
  }
  const master = await site.settled(first);
  const tls =
    `--tls --insecure --cert ${directory}/tls-cert-file --key ${directory}/tls-key-file`;
  for (const { address } of first) {
    const { text } = await applications.run(
      `redis-cli ${tls} -h ${address} -p 26379 SENTINEL GET-MASTER-ADDR-BY-NAME mymaster`,
    );
    assert.equal(text, `${master.address}\n6380`);
  }
  await applications.until(
    `${CLI} ${tls} -h ${master.address} -p 6380 SET a b`,
    /^OK$/,
  );
});

siteTest(
  ["etcdctl"],
  "a supervisor that is killed while its node starts is succeeded by the next",
  async (site) => {
    const { first } = site;
    const [odd] = first;
    await odd.serve().says(/Starting 1 node/);
    await until("its node is there", () => odd.processes.length > 1);
    Deno.kill(odd.supervisor.pid, "SIGKILL");
    await odd.supervisor.ended;
    for (const machine of first) machine.serve();
    await site.settled(first);
  },
);
