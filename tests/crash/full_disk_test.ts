/**
 * Kills the server while its disk fills and empties under load. What it had
 * acknowledged must be there after a start that nobody helps with.
 *
 * `AIKV_CRASH_ROUNDS` sets how often for each store (1), `AIKV_TEST_SEED` repeats
 * the moments. Many rounds, of all stores:
 *
 *     AIKV_CRASH_ROUNDS=84 deno test --allow-all tests/crash/full_disk_test.ts
 *
 * The disk is a tmpfs, which takes the right to mount one; without that, set
 * `AIKV_SMALL_DISK` to a directory on a file system of less than 64 MB.
 */

import { strict as assert } from "node:assert";
import { scaled, SeededRandom, sleep, testSeed } from "../_support/mod.ts";
import { SmallDisk } from "./_small_disk.ts";
import { type Store, STORES } from "./_stores.ts";
import { Victim } from "./_victim.ts";
import { disturb, untilWritten, verify, Writer } from "./_writers.ts";

const ROUNDS = scaled(1, "AIKV_CRASH_ROUNDS");
const DISK_MEGABYTES = 12;
const CLIENTS = 4;
/** By then the disk has been full once. */
const LIFE_MS_MIN = 500;
const LIFE_MS_MAX = 1500;
/** How long a server may have listened when it is killed while it loads. */
const LOADING_MS_MAX = 50;
/** The log is written again so soon after there is room. */
const GRACE_MS = 1500;
/** Bytes that are left when the disk is called full. */
const LEFT_BYTES_MAX = 300_000;

/** Fills and empties the disk until it is over. */
async function shake(
  disk: SmallDisk,
  random: SeededRandom,
  isOver: () => boolean,
): Promise<void> {
  while (!isOver()) {
    await sleep(random.integer(0, 300));
    if (isOver()) return;
    disk.fill(random.chance(0.5) ? 0 : random.integer(0, LEFT_BYTES_MAX));
    await sleep(random.integer(0, 200));
    if (!isOver()) disk.empty();
  }
}

async function round(
  victim: Victim,
  store: Store,
  random: SeededRandom,
  writers: readonly Writer[],
  disk: SmallDisk,
  number: number,
): Promise<void> {
  let isOver = false;
  const running = writers.map((writer) => writer.run(victim));
  running.push(disturb(victim, store, random.fork(), writers));
  await untilWritten(store, writers);
  const shaking = shake(disk, random.fork(), () => isOver);
  await sleep(random.integer(LIFE_MS_MIN, LIFE_MS_MAX));
  isOver = true;
  const sureMs = disk.sureMs(GRACE_MS);
  await victim.kill();
  await Promise.all([...running, shaking]);
  if ((STORES.indexOf(store) + number) % 3 === 1) {
    // On a full disk it may not start, but must do no harm.
    if (number % 2 === 1) disk.fill(random.integer(0, LEFT_BYTES_MAX));
    await victim.interruptStart(random.integer(0, LOADING_MS_MAX));
  }
  disk.empty();
  await victim.start();
  using client = await victim.connect();
  for (const writer of writers) {
    await verify(client, writer, writer.mustKeep(store, sureMs));
  }
}

async function run(store: Store, disk: SmallDisk): Promise<void> {
  const seed = testSeed();
  const random = new SeededRandom(seed + STORES.indexOf(store));
  const directory = `${disk.directory}/data`;
  Deno.mkdirSync(directory);
  const log = await Deno.makeTempFile({ prefix: "aikv-log-" });
  const victim = new Victim(directory, store.options, log);
  const writers = Array.from(
    { length: CLIENTS },
    (_, index) => new Writer(`w${index}`),
  );
  let number = 1;
  try {
    await victim.start();
    for (; number <= ROUNDS; number++) {
      await round(victim, store, random, writers, disk, number);
    }
    const steps = writers.reduce((sum, { sent }) => sum + sent, 0);
    assert.ok(steps > 0, "nothing was written");
  } catch (error) {
    const { message } = error as Error;
    throw new Error(
      `seed ${seed}, round ${number}: ${message}\n${victim.log}`,
    );
  } finally {
    await victim.kill();
    await Deno.remove(log);
  }
}

for (const store of STORES) {
  const probe = SmallDisk.make(DISK_MEGABYTES);
  const isThere = typeof probe !== "string";
  if (isThere) probe[Symbol.dispose]();
  const reason = isThere
    ? ""
    : ` (ignored: cannot mount a small disk: ${probe})`;
  Deno.test({
    name:
      `no write that must be there is lost when the disk was full and the server is killed (${store.name})${reason}`,
    ignore: !isThere,
    fn: async () => {
      using disk = SmallDisk.make(DISK_MEGABYTES) as SmallDisk;
      await run(store, disk);
    },
  });
}
