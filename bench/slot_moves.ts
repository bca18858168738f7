/**
 * Measures how slots move from one node of a cluster to another while clients read and
 * write their keys, beside `redis-cli --cluster reshard` between nodes of Redis:
 *
 *   deno run --allow-all bench/slot_moves.ts [--slots N] [--keys N] [--bytes N]
 *     [--rate N] [--rounds N] [--only AiKv,Redis] [--reference PATH] [--server PATH]
 *
 * `--keys` and `--bytes` are those of all slots and of a value, `--rate` is requests a
 * second. A request's wait is that for its final answer, wherever its client was sent.
 */

import { parseArgs } from "node:util";
import type { Program } from "./_comparison.ts";
import { DEFAULT_SERVER } from "./_process.ts";
import type { Figures } from "./_rounds.ts";
import { measureSlotMove, type SlotMove } from "./_slot_move.ts";
import { markdownTable, median } from "./_statistics.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    slots: { ...text, default: "1000" },
    keys: { ...text, default: "1000000" },
    bytes: { ...text, default: "32" },
    rate: { ...text, default: "2000" },
    rounds: { ...text, default: "3" },
    only: { ...text, default: "AiKv,Redis" },
    reference: { ...text, default: "redis-server" },
    server: { ...text, default: DEFAULT_SERVER },
  },
});
const MOVE: SlotMove = {
  slots: Number(values.slots),
  keysPerSlot: Math.round(Number(values.keys) / Number(values.slots)),
  valueBytes: Number(values.bytes),
  rate: Number(values.rate),
};
const SIDES: Record<string, Program> = {
  AiKv: { title: "AiKv", path: values.server, isAikv: true },
  Redis: { title: "Redis", path: values.reference, isAikv: false },
};

const names = values.only.split(",");
const rounds: Record<string, Figures[]> = {};
for (let round = 0; round < Number(values.rounds); round++) {
  for (const name of round % 2 === 0 ? names : names.toReversed()) {
    const figures = await measureSlotMove(SIDES[name], MOVE);
    (rounds[name] ??= []).push(figures);
    console.log(name, figures);
  }
}
const fields = Object.keys(rounds[names[0]][0]);
console.log(markdownTable([
  ["", ...names],
  ...fields.map((field) => [
    field,
    ...names.map((name) =>
      median(rounds[name].map((figures) => figures[field])).toFixed(2)
    ),
  ]),
]));
