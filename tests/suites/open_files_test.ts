/** Few files may be open, and clients want them all: what the server needs for itself is kept for it. */

import { strict as assert } from "node:assert";
import { aikvBinary, RespClient, sleep, startServer } from "../_support/mod.ts";
import { infoField } from "./_engines.ts";

/** A program that starts the server with few files. */
async function limited(files: number): Promise<string> {
  const path = await Deno.makeTempFile({ prefix: "aikv-limited-" });
  await Deno.writeTextFile(
    path,
    `#!/bin/sh\nulimit -n ${files}\nexec '${aikvBinary()}' "$@"\n`,
  );
  await Deno.chmod(path, 0o755);
  return path;
}

async function done(client: RespClient, field: string): Promise<void> {
  while (await infoField(client, field) !== "0") await sleep(20);
}

const SERVERS = [
  {
    name: "memory engine",
    options: ["--appendonly", "yes", "--io-threads", "1"],
    files: 128,
  },
  {
    name: "threads for sockets",
    options: ["--appendonly", "yes", "--io-threads", "8"],
    files: 256,
  },
  {
    name: "LSM engine",
    options: [
      ...["--storage-engine", "lsm", "--maxmemory", "16mb"],
      ...["--enable-protected-configs", "local"],
    ],
    files: 256,
  },
];

for (const { name, options, files } of SERVERS) {
  Deno.test(`clients that want all descriptors leave those that saving takes (${name})`, async () => {
    const binary = await limited(files);
    const crowd: RespClient[] = [];
    try {
      await using server = await startServer({ binary, options });
      using client = await server.connect({ timeoutMs: 60_000 });
      const [, maxclients] = await client.call(
        "CONFIG",
        "GET",
        "maxclients",
      ) as string[];
      assert.ok(Number(maxclients) > 10 && Number(maxclients) < files);
      assert.match(
        server.logs,
        new RegExp(
          `The limit is ${files} open files, so maxclients is lowered to ${maxclients}.`,
        ),
      );
      await assert.rejects(
        client.call("CONFIG", "SET", "maxclients", Number(maxclients) + 1),
        new RegExp(`specified number of clients, try with ${maxclients}`),
      );
      const attempts = Array.from(
        { length: 2 * files },
        () => server.connect().catch(() => undefined),
      );
      for (const one of await Promise.all(attempts)) {
        if (one !== undefined) crowd.push(one);
      }
      assert.equal(await infoField(client, "connected_clients"), maxclients);
      for (let round = 0; round < 5; round++) {
        const value = "x".repeat(10_000);
        await client.pipeline(
          Array.from(
            { length: 200 },
            (_, i) => ["SET", `${round}:${i}`, value],
          ),
        );
        assert.equal(await client.call("SAVE"), "OK");
        await client.call("BGREWRITEAOF");
        await done(client, "aof_rewrite_in_progress");
        assert.equal(
          await infoField(client, "aof_last_bgrewrite_status"),
          "ok",
        );
        await client.call("BGSAVE");
        await done(client, "rdb_bgsave_in_progress");
        assert.equal(await infoField(client, "rdb_last_bgsave_status"), "ok");
      }
      if (name === "LSM engine") {
        await client.call("LSM", "BACKUP", "copy");
        while (
          await infoField(client, "lsm_last_backup_status") === "running"
        ) await sleep(20);
        assert.equal(await infoField(client, "lsm_last_backup_status"), "ok");
      }
      assert.doesNotMatch(server.logs, /Too many open files/);
    } finally {
      for (const one of crowd) one[Symbol.dispose]();
      await Deno.remove(binary);
    }
  });
}

for (const threads of ["1", "4"]) {
  Deno.test(`clients that come during a slow command leave the descriptors that saving takes (io-threads ${threads})`, async () => {
    const files = 256;
    const binary = await limited(files);
    const crowd: RespClient[] = [];
    try {
      await using server = await startServer({
        binary,
        options: ["--io-threads", threads],
      });
      using client = await server.connect({ timeoutMs: 60_000 });
      const saving = client.pipeline([["DEBUG", "SLEEP", 2], ["SAVE"]]);
      await sleep(200);
      for (let i = 0; i < files; i++) crowd.push(await server.connect());
      await saving;
      assert.doesNotMatch(server.logs, /Too many open files/);
      // Nobody is left waiting at the door.
      const last = await crowd.at(-1)!.readRaw({ quietMs: 10_000 });
      assert.ok(last.closed);
    } finally {
      for (const one of crowd) one[Symbol.dispose]();
      await Deno.remove(binary);
    }
  });
}
