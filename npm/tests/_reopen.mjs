// Opens, uses and closes many databases, and prints what the process holds early and late.
import { readdirSync } from "node:fs";
import process from "node:process";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { open } from "aikv";
import { Redis } from "ioredis";

const [directory, config, count] = process.argv.slice(2);
if (!globalThis.Bun) setFlagsFromString("--expose-gc");
const collect = globalThis.Bun ? () => Bun.gc(true) : runInNewContext("gc");
/** An application may keep its closed databases. */
const closed = [];

async function use(rounds) {
  for (let round = 0; round < rounds; round++) {
    const db = await open(directory || undefined, {
      config: JSON.parse(config),
    });
    const client = new Redis(db.ioredis);
    await db.subscribe("news", () => {});
    const blocked = db.call("BLPOP", "never", 1000).catch(() => {});
    await db.call(
      "EVAL",
      "return redis.call('SET', KEYS[1], ARGV[1])",
      1,
      "k",
      "v",
    );
    await db.call("FT.CREATE", "i", "SCHEMA", "t", "TEXT").catch(() => {});
    await client.hset("h", "t", `round ${round}`);
    await db.call("FT.SEARCH", "i", "round");
    await db.socket();
    await db.call(round % 2 === 0 ? "BGSAVE" : "BGREWRITEAOF").catch(() => {});
    client.disconnect();
    await db.close();
    await blocked;
    closed.push(db);
  }
  for (let pass = 0; pass < 4; pass++) {
    await new Promise((resolve) => setTimeout(resolve, 100));
    collect();
  }
  const { rss, heapUsed } = process.memoryUsage();
  // Bun adds the reserved memory of WASM, of which the resident part is what counts.
  const extra = globalThis.Bun
    ? (process.getBuiltinModule("bun:jsc")).heapStats().extraMemorySize
    : 0;
  return {
    descriptors: readdirSync("/dev/fd").length,
    residentMiB: rss / 2 ** 20,
    heapMiB: (heapUsed - extra) / 2 ** 20,
  };
}

console.log(JSON.stringify([await use(20), await use(Number(count))]));
