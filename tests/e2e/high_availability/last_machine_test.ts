import assert from "node:assert/strict";
import { until } from "../../_support/contents.ts";
import { CLI, manual, siteTest } from "./_site.ts";

const TAKE_OVER = "bin/aikv-cluster take-over";

siteTest(
  ["curl"],
  "the last machine goes on alone, and others join it with the secret only",
  async (site) => {
    const { first, spare } = site;
    for (const machine of first) machine.serve();
    const master = await site.settled(first);
    const last = first.find((machine) => machine !== master);
    const others = first.filter((machine) => machine !== last);
    await master.until(`${CLI} SET kept 41`, /^OK$/);
    assert.equal((await last.run("bin/aikv-cluster status")).code, 0);
    assert.match(
      (await last.run(TAKE_OVER)).text,
      /Most machines still answer/,
    );

    const tls = `${last.directory}/aikv-cluster/tls`;
    const ask = (options, place) =>
      spare.run(
        `curl -sk --http1.1 --noproxy '*' -m 10 ${options} https://${last.address}:${place}`,
      );
    for (const place of ["22379/version", "23379/members"]) {
      const own = `--cert ${tls}/own.crt --key ${tls}/own.key`;
      assert.match((await ask(own, place)).text, /etcdserver|peerURLs/);
      assert.equal((await ask("", place)).text, "");
    }
    await spare.run("mv secret right && openssl rand -hex 32 >secret");
    await spare.serve(manual("--replace 10.")).says(/has another secret/);
    await spare.stop();
    await spare.run("mv right secret && rm -r aikv-cluster");

    await Promise.all(others.map((machine) => machine.lose()));
    await last.until(TAKE_OVER, /has 1 keys[^]*loses[^]*Nothing was changed/);
    const done = await last.run(manual("take-over"));
    assert.equal(done.code, 0, done.text);
    await last.until(`${CLI} INCR kept`, /^42$/);

    const [returning, wiped] = others;
    returning.reconnect();
    assert.equal(await returning.serve().ended, 3, returning.supervisor.text);
    returning.wipe();
    wiped.wipe();
    wiped.reconnect();
    for (const machine of others) machine.serve();
    await site.settled(first);
    // Each node knows all three members, or it could not follow the next take-over.
    for (const machine of first) {
      await machine.until(`${CLI} CONFIG GET cluster-store`, /(:22379.*){3}/);
    }

    // A lost disk, and a supervisor that leaves its processes behind.
    await wiped.lose();
    wiped.wipe();
    wiped.reconnect();
    wiped.serve();
    await site.settled(first);
    Deno.kill(last.supervisor.pid, "SIGKILL");
    await last.supervisor.ended;
    last.serve();
    await site.settled(first);
    assert.doesNotMatch(last.supervisor.text, /exited/);
    Deno.kill(last.supervisor.pid, "SIGKILL");
    assert.equal((await last.run("bin/aikv-cluster stop")).code, 0);
    await until("no process is left", () => last.processes.length === 0);
    await wiped.until(`${CLI} INCR kept`, /^43$/);
  },
);
