/**
 * Kills the server under load, at random moments, and looks for every write that
 * it had acknowledged after it has been started again.
 *
 * `AIKV_CRASH_ROUNDS` sets how often for each store (2), `AIKV_TEST_SEED` repeats
 * the moments, `AIKV_CRASH_OPTIONS` adds a store by options of the server.
 */

import { strict as assert } from "node:assert";
import { scaled, SeededRandom, sleep, testSeed } from "../_support/mod.ts";
import { keepCold } from "../_support/page_cache.ts";
import { COLD_STORES, type Store, STORES } from "./_stores.ts";
import { Victim } from "./_victim.ts";
import { disturb, untilWritten, verify, Writer } from "./_writers.ts";

const ROUNDS = scaled(2, "AIKV_CRASH_ROUNDS");
const ALL = [...STORES, ...Deno.build.os === "linux" ? COLD_STORES : []];
const CLIENTS = 4;
const LIFE_MS_MIN = 30;
const LIFE_MS_MAX = 700;
/** How long the server may have listened when it is killed while it loads. */
const LOADING_MS_MAX = 50;

async function round(
  victim: Victim,
  store: Store,
  random: SeededRandom,
  writers: readonly Writer[],
  number: number,
): Promise<void> {
  const running = writers.map((writer) => writer.run(victim));
  running.push(disturb(victim, store, random.fork(), writers));
  await untilWritten(store, writers);
  await sleep(random.integer(LIFE_MS_MIN, LIFE_MS_MAX));
  const killedMs = performance.now();
  await victim.kill();
  await Promise.all(running);
  if ((ALL.indexOf(store) + number) % 6 === 1) {
    await victim.interruptStart(random.integer(0, LOADING_MS_MAX));
  }
  await victim.start();
  using client = await victim.connect();
  for (const writer of writers) {
    await verify(client, writer, writer.mustKeep(store, killedMs));
  }
}

for (const store of ALL) {
  Deno.test(`no write that must be there is lost when the server is killed (${store.name})`, async () => {
    const seed = testSeed();
    const random = new SeededRandom(seed + ALL.indexOf(store));
    const directory = await Deno.makeTempDir({ prefix: "aikv-crash-" });
    const victim = new Victim(directory, store.options);
    const writers = Array.from(
      { length: CLIENTS },
      (_, index) => new Writer(`w${index}`, store.ledger),
    );
    try {
      await using _ = COLD_STORES.includes(store)
        ? keepCold(directory)
        : undefined;
      await victim.start();
      for (let number = 1; number <= ROUNDS; number++) {
        await round(victim, store, random, writers, number).catch((error) => {
          throw new Error(`seed ${seed}, round ${number}: ${error.message}`);
        });
      }
      const steps = writers.reduce((sum, { sent }) => sum + sent, 0);
      assert.ok(steps > 0, "nothing was written");
    } finally {
      await victim.kill();
      await Deno.remove(directory, { recursive: true });
    }
  });
}
