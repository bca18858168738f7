/** The data of a small shop, with a key of most types. */

import type { Command } from "../npm/aikv.d.ts";

const PRODUCTS:
  readonly (readonly [name: string, kind: string, price: number])[] = [
    ["Steel kettle", "kitchen", 39],
    ["Cast iron pan", "kitchen", 45],
    ["Pepper mill", "kitchen", 18],
    ["Desk lamp", "office", 32],
    ["Steel ruler", "office", 6],
    ["Fountain pen", "office", 24],
    ["Watering can", "garden", 15],
    ["Steel spade", "garden", 29],
  ];
const DAY_SECONDS = 86_400;
const MINUTE_MS = 60_000;
const MINUTES = 120;

function productCommands(index: number): Command[] {
  const [name, kind, price] = PRODUCTS[index];
  const id = index + 1;
  const order = {
    id,
    lines: [{ product: id, count: 1 + id % 3 }],
    isPaid: id % 2 === 0,
  };
  return [
    ["HSET", `product:${id}`, "name", name, "kind", kind, "price", price],
    ["SADD", `kind:${kind}`, id],
    ["ZADD", "bestsellers", 1000 - 7 * price, name],
    ["JSON.SET", `order:${id}`, "$", JSON.stringify(order)],
    ["XADD", "events", "*", "event", "ordered", "order", id],
    ["RPUSH", "shipping", `order:${id}`],
    [
      "SET",
      `session:${id}`,
      JSON.stringify({ cart: [id] }),
      "EX",
      id * DAY_SECONDS,
    ],
    ["PFADD", "visitors", `visitor-${id}`],
    ["BF.ADD", "coupons:used", `SPRING-${id}`],
  ];
}

export const SAMPLES: readonly Command[] = [
  "FT.CREATE products PREFIX 1 product: SCHEMA name TEXT kind TAG price NUMERIC SORTABLE"
    .split(" "),
  ...PRODUCTS.flatMap((_, index) => productCommands(index)),
  ["GEOADD", "stores", 13.405, 52.52, "Berlin", 2.352, 48.857, "Paris"],
  ...Array.from({ length: MINUTES }, (_, minute): Command => [
    "TS.ADD",
    "orders:per-minute",
    Date.now() - (MINUTES - minute) * MINUTE_MS,
    Math.round(20 + 12 * Math.sin(minute / 9) + minute % 5),
  ]),
];
