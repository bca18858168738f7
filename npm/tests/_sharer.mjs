// Appends numbered items in three ways until it is killed, and prints what became of each.
import { writeSync } from "node:fs";
import process from "node:process";
import { open } from "aikv";
import { Redis } from "ioredis";

const [directory, config] = process.argv.slice(2);
const db = await open(directory, { config: JSON.parse(config) });
const redis = new Redis(db.ioredis).on("error", () => {});
const WAYS = {
  call: (item) => db.rpush("items", item),
  transaction: (item) => db.transaction([["RPUSH", "items", item]]),
  ioredis: (item) => redis.rpush("items", item),
};

await Promise.all(
  Object.entries(WAYS).map(async ([way, append]) => {
    for (let count = 0;; count++) {
      const item = `${process.pid}-${way}-${count}`;
      const outcome = await append(item).then(
        () => "done",
        (error) =>
          /may or may not/.test(error.message) ? "unknown" : error.stack,
      );
      writeSync(1, `${outcome} ${item}\n`);
      await new Promise((resolve) => setTimeout(resolve, count % 3));
    }
  }),
);
