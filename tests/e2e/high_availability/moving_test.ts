import assert from "node:assert/strict";
import { CLI, manual, PASSWORD, siteTest } from "./_site.ts";
import { Writers } from "./_writers.ts";

siteTest(
  ["redis-server", "redis-sentinel"],
  "applications move from a running Sentinel set and back without a change, and lose no write",
  async (site) => {
    const { first } = site;
    const [master] = first;
    const startRedis = (machine) => {
      const role = machine === master
        ? ""
        : `--replicaof ${master.address} 6379`;
      machine.start(
        `exec redis-server --requirepass ${PASSWORD} --masterauth ${PASSWORD} --repl-diskless-sync-delay 0 ${role}`,
      );
    };
    for (const machine of first) {
      startRedis(machine);
      await Deno.writeTextFile(
        `${machine.directory}/sentinel.conf`,
        `sentinel monitor mymaster ${master.address} 6379 2\nsentinel auth-pass mymaster ${PASSWORD}\n`,
      );
      machine.start("exec redis-sentinel sentinel.conf");
    }
    await master.until("redis-cli -p 26379 SENTINEL CKQUORUM mymaster", /OK 3/);
    const writers = new Writers(site, ["ioredis", "redis-py"]);
    await writers.goOn();

    for (const machine of first) machine.serve(manual("--port 7379"));
    await site.settled(first, 7379);
    const copying = manual("AIKV_FROM_PASSWORD");
    master.start(copying);
    await master.until(`${CLI} -p 7379 DBSIZE`, /^2$/);
    const [variables] = copying.split("\n");
    const { code, text } = await master.run(
      `${variables}\n${manual("--switch")}`,
    );
    assert.equal(code, 0, text);
    assert.match(text, /Point your clients to [\d.]+:7379$/m);
    await writers.goOn();
    await writers.verify(master, 7379);

    await master.stop();
    master.serve();
    await site.settled(first, 7379);
    await master.until(
      "redis-cli -p 26379 SENTINEL GET-MASTER-ADDR-BY-NAME mymaster",
      /\n7379$/,
    );
    await writers.goOn();
    await writers.verify(master, 7379);

    first.forEach(startRedis);
    await master.until(`${CLI} PING`, /PONG/);
    const back = await master.run(
      `${variables}\nexport REDISCLI_AUTH=${PASSWORD}\n${
        manual("--replace --switch")
      }`,
    );
    assert.equal(back.code, 0, back.text);
    await Promise.all(first.map((machine) => machine.stop()));
    for (const machine of first) {
      machine.start("exec redis-sentinel sentinel.conf");
    }
    await writers.goOn();
    await writers.verify(master);
  },
);
