/**
 * Measures how long servers take to load a large RDB file that Redis wrote:
 *
 *   deno run --allow-all bench/rdb_load.ts [--servers PATH,PATH,…] [--writer PATH]
 *     [--size 10gb] [--dir PATH] [--parts load,flush] [--flush-seconds N]
 *
 * Three quarters of the keys are incompressible strings of 200 to 4,000 bytes, a third
 * of them with an expiry time. The others are hashes of ten fields. `--dir` keeps the
 * file, and uses the `dump.rdb` that is there already. The parts are:
 *
 * - `load`: each server in turn starts with the file in the page cache. The time is that
 *   until its first PONG. All must agree on DBSIZE and on a digest of sampled keys.
 * - `flush`: after loading, AiKv's resident memory some time after FLUSHALL.
 */

import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { sleep } from "../src/base/sleep.ts";
import { parsePrograms, parseSize, secondsSince } from "./_capacity.ts";
import type { RawClient } from "./_client.ts";
import type { Program } from "./_comparison.ts";
import { deviceBytesOf, fillPageCache } from "./_disk_servers.ts";
import { BenchServer, DEFAULT_SERVER, machineFacts } from "./_process.ts";
import { formatMib } from "./_statistics.ts";
import { type Pipeline, sendPipelines, Template } from "./_template_load.ts";

const ALL_PARTS = ["load", "flush"];
const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    servers: { ...text, default: `redis-server,${DEFAULT_SERVER}` },
    writer: { ...text, default: "redis-server" },
    size: { ...text, default: "10gb" },
    dir: text,
    parts: { ...text, default: ALL_PARTS.join(",") },
    "flush-seconds": { ...text, default: "30" },
  },
});

const PARTS = values.parts.split(",").filter((part) => part !== "");
const KEY_DIGITS = 12;
const KEY = `key:${"#".repeat(KEY_DIGITS)}`;
const HASH_FIELDS = 10;
const TTL_SECONDS = 365 * 24 * 3600;
/** The mean size of a key in the file. */
const FILE_BYTES_PER_KEY = 1075;
const CLIENTS = 3;
const PIPELINE = 128;
const SAMPLES = 2000;

/** A prime number of string lengths, evenly spaced on a logarithmic scale. */
const LENGTHS = Array.from(
  { length: 61 },
  (_, i) => Math.round(200 * 20 ** (i / 60)),
);
const [SETS, EXPIRING_SETS] = ["", ` EX ${TTL_SECONDS}`].map((ending) =>
  LENGTHS.map((bytes) =>
    new Template(`SET ${KEY} ${"~".repeat(bytes)}${ending}`)
  )
);
const HSET = new Template(`HSET ${KEY}`);
const FIELD = new Template(`field@ ${"~".repeat(24)}`);

function isHash(key: number): boolean {
  return key % 4 === 0;
}

function addKey(pipeline: Pipeline, key: number): void {
  if (!isHash(key)) {
    const sets = key % 4 === 1 ? EXPIRING_SETS : SETS;
    pipeline.add(sets[key % sets.length], key);
    return;
  }
  pipeline.add(HSET, key, 0, 0, HASH_FIELDS * FIELD.argc);
  for (let i = 0; i < HASH_FIELDS; i++) pipeline.append(FIELD, key, i);
}

async function writeFile(directory: string): Promise<void> {
  const keys = Math.ceil(parseSize(values.size) / FILE_BYTES_PER_KEY);
  const [{ title, path }] = parsePrograms(values.writer);
  const startMs = performance.now();
  // Attempts to compress would only make the saving slower.
  await using server = await BenchServer.start(title, path, [
    ...["--dir", directory, "--rdbcompression", "no"],
  ]);
  let next = 0;
  await sendPipelines(server, CLIENTS, (pipeline) => {
    while (next < keys && pipeline.commands < PIPELINE) {
      addKey(pipeline, next++);
    }
  });
  using client = await server.connect();
  await client.call("SAVE");
  console.log(`${title} wrote the file in ${secondsSince(startMs)} s`);
}

/** The number of keys, and a digest of the values and expiry times of some. */
async function describeData(client: RawClient): Promise<string> {
  const keys = Number(await client.call("DBSIZE"));
  const digest = createHash("sha1");
  for (let sample = 0; sample < SAMPLES; sample++) {
    const number = sample * 1_000_003 % keys;
    const key = `key:${String(number).padStart(KEY_DIGITS, "0")}`;
    const value = isHash(number)
      ? await client.call("HGET", key, `field${sample % HASH_FIELDS}`)
      : await client.call("GET", key);
    if (value === "-1") throw new Error(`${key} is missing`);
    digest.update(`${value} ${await client.call("PEXPIRETIME", key)}\n`);
  }
  return `${keys.toLocaleString("en")} keys, digest ${digest.digest("hex")}`;
}

/** Prints the figures of one server, and returns the description of its data. */
async function measureServer(
  { title, path, isAikv }: Program,
  directory: string,
): Promise<string> {
  fillPageCache(directory);
  const startMs = performance.now();
  await using server = await BenchServer.start(title, path, [
    ...["--dir", directory],
  ]);
  const { userUs, systemUs } = server.cpuTime();
  console.log(
    `${title} loaded it in ${secondsSince(startMs)} s, ` +
      `${((userUs + systemUs) / 1e6).toFixed(1)} s of CPU, ` +
      `${formatMib(deviceBytesOf(server))} read from disk, ` +
      `${formatMib(server.residentBytes())} resident, ` +
      `peak ${formatMib(server.residentPeakBytes())}`,
  );
  using client = await server.connect();
  const data = await describeData(client);
  console.log(`${title} holds ${data}`);
  if (isAikv && PARTS.includes("flush")) {
    const flushMs = performance.now();
    await client.call("FLUSHALL");
    console.log(`${title} answered FLUSHALL in ${secondsSince(flushMs)} s`);
    await sleep(Number(values["flush-seconds"]) * 1000);
    console.log(
      `${title}, ${values["flush-seconds"]} s later: ` +
        `${formatMib(server.residentBytes())} resident`,
    );
  }
  return data;
}

for (const part of PARTS) {
  if (!ALL_PARTS.includes(part)) throw new Error(`there is no part ${part}`);
}
const programs = PARTS.length > 0 ? parsePrograms(values.servers) : [];
console.log(JSON.stringify(machineFacts()));
const directory = values.dir ??
  await Deno.makeTempDir({ prefix: "aikv-bench-" });
try {
  const file = `${directory}/dump.rdb`;
  await Deno.mkdir(directory, { recursive: true });
  if (!existsSync(file)) await writeFile(directory);
  console.log(`The file has ${formatMib((await Deno.stat(file)).size)}.`);
  const descriptions = new Set<string>();
  for (const program of programs) {
    descriptions.add(await measureServer(program, directory));
  }
  if (descriptions.size > 1) throw new Error("the servers' data differ");
} finally {
  if (values.dir === undefined) {
    await Deno.remove(directory, { recursive: true });
  }
}
