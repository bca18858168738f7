/**
 * Replication between storage engines, with data several times larger than the memory
 * that an LSM store may use: full syncs, links that break, servers that restart.
 */

import { strict as assert } from "node:assert";
import { infoField, settled } from "../crash/_pairs.ts";
import { Victim } from "../crash/_victim.ts";
import {
  type RespClient,
  sampled,
  scaledUp,
  SeededRandom,
  sleep,
} from "../_support/mod.ts";

const MEMORY = ["--save", "", "--appendonly", "yes"];
const LSM = [
  ...["--storage-engine", "lsm", "--maxmemory", "4mb", "--save", ""],
  ...["--lsm-block-cache-size", "1mb"],
];
/** Memory that keys may take with these options. */
const KEY_BYTES_MAX = 4 * 1024 * 1024;
const COMMON = [
  ...["--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0"],
  // All that is written while a server is away.
  ...["--repl-backlog-size", "8mb"],
];

const KEYS = 2 * scaledUp(1_500);
/** As many as the backlog does not have room for. */
const KILLED_KEYS = 3_000;
const VALUE_BYTES = 4000;
const BATCH = 250;
const LOADING_MS_MAX = 60_000;
/** Values are pieces of it, which no compression makes shorter. */
const NOISE = new SeededRandom(1).bytes(16 * VALUE_BYTES);

function valueOf(key: number): Uint8Array {
  const start = (key * 7919) % (NOISE.length - VALUE_BYTES);
  return NOISE.subarray(start, start + VALUE_BYTES);
}

async function write(client: RespClient, from: number, to: number) {
  for (let start = from; start < to; start += BATCH) {
    const count = Math.min(BATCH, to - start);
    await client.pipeline(
      Array.from({ length: count }, (_, index) => [
        ...["SET", `key${start + index}`],
        valueOf(start + index),
      ]),
    );
    await client.pipeline([["RPUSH", "list", start], ["INCR", "counter"]]);
  }
}

class Pair {
  readonly master: Victim;
  readonly replica: Victim;

  constructor(
    directory: string,
    master: readonly string[],
    replica: readonly string[],
    more: readonly string[] = [],
  ) {
    const make = (name: string, options: readonly string[]) => {
      Deno.mkdirSync(`${directory}/${name}`);
      return new Victim(`${directory}/${name}`, [...options, ...COMMON]);
    };
    this.master = make("master", master);
    this.replica = make("replica", [...replica, ...more]);
  }

  startReplica(...more: string[]): Promise<void> {
    const master = `127.0.0.1 ${this.master.port}`;
    return this.replica.start("--replicaof", master, ...more);
  }

  /** Both have the same data, after as many syncs of each kind since the master's start. */
  async compare(full: number, partial: number): Promise<void> {
    await settled(this.master, this.replica);
    using ofMaster = await this.master.connect();
    using ofReplica = await this.replica.connect();
    assert.equal(
      await ofReplica.call("DEBUG", "DIGEST"),
      await ofMaster.call("DEBUG", "DIGEST"),
    );
    assert.deepEqual(
      {
        full: Number(await infoField(ofMaster, "sync_full")),
        partial: Number(await infoField(ofMaster, "sync_partial_ok")),
      },
      { full, partial },
    );
  }

  async end(): Promise<void> {
    await this.replica.kill();
    await this.master.kill();
  }
}

async function withPair(
  options: readonly (readonly string[])[],
  run: (pair: Pair) => Promise<void>,
): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "aikv-lsm-replica-" });
  const [master, replica, more] = options;
  const pair = new Pair(directory, master, replica, more);
  try {
    await run(pair);
  } catch (error) {
    throw new Error(
      `${
        (error as Error).message
      }\nmaster:\n${pair.master.log}\nreplica:\n${pair.replica.log}`,
    );
  } finally {
    await pair.end();
    await Deno.remove(directory, { recursive: true });
  }
}

/** Resolves when the server has loaded so many bytes of a master's data. */
async function hasLoaded(server: Victim, bytes: number): Promise<void> {
  using client = await server.connect();
  const endMs = performance.now() + LOADING_MS_MAX;
  while (performance.now() < endMs) {
    const loaded = Number(await infoField(client, "loading_loaded_bytes"));
    if (loaded >= bytes) return;
    await sleep(25);
  }
  throw new Error("the server does not load its master's data");
}

async function assertSmall(server: Victim): Promise<void> {
  using client = await server.connect();
  const bytes = Number(await infoField(client, "used_memory_dataset"));
  assert.ok(bytes < KEY_BYTES_MAX, `${bytes} bytes of keys are in memory`);
}

for (
  const [name, master, replica] of [
    ...sampled([["an LSM store follows an LSM store", LSM, LSM]], []),
    ["an LSM store follows data in memory", MEMORY, LSM],
    ["data in memory follow an LSM store", LSM, MEMORY],
  ] as const
) {
  Deno.test(`${name}: all data at first, then what is missing, also after restarts`, async () => {
    await withPair([master, replica], async (pair) => {
      await pair.master.start();
      using client = await pair.master.connect();
      await write(client, 0, KEYS / 2);
      await pair.startReplica();
      await pair.compare(1, 0);
      await write(client, KEYS / 2, KEYS);
      await pair.compare(1, 0);
      if (replica === LSM) await assertSmall(pair.replica);
      if (master === LSM) await assertSmall(pair.master);

      assert.equal(await client.call("CLIENT", "KILL", "TYPE", "slave"), 1);
      await write(client, KEYS / 2, KEYS / 2 + BATCH);
      await pair.compare(1, 1);

      await pair.replica.stop();
      await write(client, 0, BATCH);
      await pair.startReplica();
      await pair.compare(1, 2);

      await pair.master.stop();
      await sleep(100);
      await pair.master.start();
      using again = await pair.master.connect();
      await write(again, 0, BATCH);
      await pair.compare(0, 1);
    });
  });
}

for (const way of ["disabled", "swapdb"]) {
  Deno.test(`an LSM store that is killed while it takes all data from its master begins anew (repl-diskless-load ${way})`, async () => {
    const more = ["--repl-diskless-load", way];
    await withPair([MEMORY, LSM, more], async (pair) => {
      await pair.master.start();
      using client = await pair.master.connect();
      await write(client, 0, BATCH);
      await pair.startReplica();
      await pair.compare(1, 0);
      await pair.replica.stop();
      // More than the backlog has.
      await write(client, 0, KILLED_KEYS);
      const bytes = KILLED_KEYS * VALUE_BYTES;
      for (const share of sampled([0.3, 0.8], [0.8])) {
        // Without a delay, loading may end between two polls.
        await pair.startReplica("--key-load-delay", "1000");
        await hasLoaded(pair.replica, share * bytes);
        await pair.replica.kill();
      }
      await pair.startReplica();
      await pair.compare(sampled(4, 3), 0);
    });
  });
}
