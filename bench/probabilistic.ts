/**
 * Measures cuckoo filters and Count-Min sketches, in alternating rounds. It takes the
 * options of bloom.ts, and measures Redis under the same conditions:
 *
 *   deno run --allow-all bench/probabilistic.ts [--reference PATH-OF-REDIS-8]
 *
 * Rates are those of `redis-benchmark` with 50 clients. `CF.ADD` adds new items to a filter
 * that ends up at most half full. The sketch has an error of 0.01 % with a probability of 1 %.
 */

import {
  countOnes,
  ITEMS,
  measureLoad,
  measureSides,
  PIPELINES,
  requestsFor,
  WIDEST_RANGE,
} from "./_probabilistic.ts";
import type { Side } from "./_module_sides.ts";
import { type Figures, inTurn } from "./_rounds.ts";

/** A command, and the range of its random numbers. */
const LOADS = [
  ["CF.ADD new in:__rand_int__", WIDEST_RANGE],
  ["CF.EXISTS filter in:__rand_int__", ITEMS],
  ["CMS.INCRBY sketch in:__rand_int__ 1", ITEMS],
  ["CMS.QUERY sketch in:__rand_int__", ITEMS],
] as const;

/** Filters end up half full. A run and its warm-up add 1.25 items per request. */
const SLOTS_PER_REQUEST = 2.5;
const SLOTS_PER_ITEM = 2;

async function measureAccuracy({ client }: Side): Promise<Figures> {
  const falsePositives = await countOnes(client, "CF.MEXISTS filter", "out:");
  const kib = async (key: string) =>
    Number(await client.call("MEMORY", "USAGE", key)) / 1024;
  return {
    "filter: false positives %": 100 * falsePositives / ITEMS,
    "filter: KiB": await kib("filter"),
    "sketch: KiB": await kib("sketch"),
  };
}

async function measureRates(
  { client, round, server }: Side,
  pipeline: number,
): Promise<Figures> {
  await client.del("new");
  await client.call(
    "CF.RESERVE",
    "new",
    Math.ceil(SLOTS_PER_REQUEST * requestsFor(pipeline)),
  );
  const figures: Record<string, number> = {};
  for (const [command, range] of inTurn(LOADS, round)) {
    const { cpuUs, perSecond } = await measureLoad(
      server,
      command,
      range,
      pipeline,
    );
    const [name] = command.split(" ");
    figures[`${name} k/s`] = perSecond / 1000;
    figures[`${name} CPU µs`] = cpuUs;
  }
  return figures;
}

await measureSides(async (side, medians) => {
  const { client, label, round } = side;
  await client.call("CF.RESERVE", "filter", SLOTS_PER_ITEM * ITEMS);
  await countOnes(client, "CF.INSERT filter ITEMS", "in:");
  await client.call("CMS.INITBYPROB", "sketch", 0.0001, 0.01);
  // The items are the same in every round, and so are these figures.
  if (round === 0) medians.add(label, await measureAccuracy(side));
  for (const pipeline of PIPELINES) {
    medians.add(
      `${label}, pipeline ${pipeline}`,
      await measureRates(side, pipeline),
    );
  }
});
