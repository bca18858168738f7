/** Real processes at the real limit of the heap, without a second tier. Each takes up to 4 GiB of memory. */

import { strict as assert } from "node:assert";
import { sleep, spawnServer, startServer } from "../_support/server.ts";
import { bytesToLatin1 } from "../_support/resp_value.ts";
import { encodeCommands } from "../_support/resp_client.ts";

const PATIENT = { timeoutMs: 300_000 };
const ONE_TIER = ["--second-tier-size", "0"];
const BYTES_NEEDED = 6 * 1024 ** 3;

function largeTest(name: string, run: () => Promise<void>) {
  if (Deno.systemMemoryInfo().available >= BYTES_NEEDED) {
    return Deno.test(name, run);
  }
  Deno.test.ignore(`${name} (ignored: needs more free memory)`, run);
}

const fill = (count: number) =>
  Array.from({ length: count }, (_, i) => ["SETRANGE", `k${i}`, 999_999, "x"]);

/** Sends commands; returns how many of them were answered with an error. */
async function countErrors(client, commands) {
  const replies = await client.pipeline(commands);
  return replies.filter(({ raw }) => bytesToLatin1(raw)[0] === "-").length;
}

async function info(client, field: string) {
  const text = await client.call("INFO", "everything");
  return new RegExp(`^${field}:(.*)\r$`, "m").exec(text)?.[1];
}

async function until(client, field: string, value: string) {
  while (await info(client, field) !== value) await sleep(100);
}

largeTest(
  "a server with 4 GiB of data replies, saves, deletes, stops, and loads its log",
  async () => {
    const options = [...ONE_TIER, "--appendonly", "yes", "--save", "3600 1"];
    await using server = await startServer({ options });
    using client = await server.connect(PATIENT);
    const keys = 4200 - await countErrors(client, fill(4200));
    assert(keys > 3800 && keys < 4200, `${keys} keys`);
    const [value] = await client.call("MGET", "k0", "k1");
    assert.equal(value.length, 1_000_000);
    await client.call("BGSAVE");
    await until(client, "rdb_bgsave_in_progress", "0");
    assert.equal(await info(client, "rdb_last_bgsave_status"), "ok");
    assert.equal(await client.call("DEL", "k0"), 1);
    await assert.rejects(client.call("SHUTDOWN"), /closed/i);
    assert.equal((await server.waitForExit()).code, 0);
    await using again = await startServer({
      options: [...options, "--save", "", "--dir", server.directory],
    });
    using reader = await again.connect(PATIENT);
    await until(reader, "loading", "0");
    assert.equal(await reader.call("DBSIZE"), keys - 1);
    await reader.send("SHUTDOWN", "NOSAVE").catch(() => {});
  },
);

largeTest(
  "a log of more than 4 GiB of data refuses the start, and loads with the LSM engine",
  async () => {
    const directory = await Deno.makeTempDir();
    try {
      await Deno.writeFile(
        `${directory}/appendonly.aof`,
        encodeCommands(fill(4400)),
      );
      const options = [...ONE_TIER, "--appendonly", "yes", "--dir", directory];
      await using refusing = await spawnServer({ options });
      assert.equal((await refusing.waitForExit(PATIENT.timeoutMs)).code, 1);
      assert.match(refusing.logs, /Out of memory reading the append only file/);
      await using server = await startServer({
        options: [...options, "--storage-engine", "lsm", "--maxmemory", "1gb"],
        readyTimeoutMs: PATIENT.timeoutMs,
      });
      using client = await server.connect(PATIENT);
      await until(client, "loading", "0");
      assert.equal(await client.call("DBSIZE"), 4400);
    } finally {
      await Deno.remove(directory, { recursive: true });
    }
  },
);

largeTest("maxmemory 8gb evicts at the heap's limit", async () => {
  await using server = await startServer({
    options: [
      ...ONE_TIER,
      "--maxmemory",
      "8gb",
      "--maxmemory-policy",
      "allkeys-lru",
    ],
  });
  using client = await server.connect(PATIENT);
  assert.equal(await countErrors(client, fill(5000)), 0);
  assert(await client.call("DBSIZE") > 3500);
  assert.match(
    server.logs,
    /maxmemory is 8\.00G, but one process holds at most 3\.75G/,
  );
});
