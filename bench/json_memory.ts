/**
 * Measures the memory of JSON documents, and the CPU time of commands on them:
 *
 *   deno run --allow-all bench/json_memory.ts [--text-mb N] [--only small|medium|large]
 *     [--server PATH] [--reference PATH-OF-REDIS-8]
 *
 * Redis is measured too if `--reference` is given: with documents if AIKV_BENCH_REJSON is
 * the path of its `rejson.so`, and otherwise with the same texts as strings.
 *
 * Memory is the growth of a fresh process as a multiple of the text: after all documents
 * are stored, and after the first 100 MB have been edited. Times are the server's CPU time per
 * pipelined command: "cold" visits those documents in turn, and "hot" repeats one.
 */

import { parseArgs } from "node:util";
import { Redis } from "ioredis";
import { BenchServer, DEFAULT_SERVER } from "./_process.ts";

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    "text-mb": { ...text, default: "200" },
    only: text,
    reference: text,
    server: { ...text, default: DEFAULT_SERVER },
  },
});

/** Records in a document, by the name of its size. A record has about 170 bytes. */
const SIZES: Readonly<Record<string, number>> = {
  small: 1,
  medium: 60,
  large: 30_000,
};
const BATCH_BYTES = 200_000;
/** The text that cold commands visit at most. Its trees are larger than the cache. */
const COLD_BYTES = 100e6;
const HOT_COMMANDS = 200_000;

type Command = readonly (string | number)[];

function documentText(records: number): string {
  const items = Array.from({ length: records }, (_, id) => ({
    id,
    name: "Noise-cancelling Bluetooth headphones",
    price: 99.98,
    colors: ["black", "silver"],
    connection: { wireless: true, type: "Bluetooth" },
  }));
  return JSON.stringify({ n: 0, items });
}

async function usedBytes(client: Redis): Promise<number> {
  return Number(/used_memory:(\d+)/.exec(await client.info("memory"))![1]);
}

async function measure(
  server: BenchServer,
  document: string,
  hasJson: boolean,
): Promise<Record<string, number>> {
  const client = new Redis(server.port, "127.0.0.1");
  const count = Math.ceil(Number(values["text-mb"]) * 1e6 / document.length);
  const figures: Record<string, number> = { count, bytes: document.length };
  const time = async (
    name: string,
    commandFor: (key: string) => Command,
    commands: number = Math.min(count, Math.ceil(COLD_BYTES / document.length)),
    batch: number = Math.ceil(BATCH_BYTES / document.length),
  ): Promise<void> => {
    const beforeNs = server.cpuNs();
    for (let first = 0; first < commands; first += batch) {
      const pipeline = client.pipeline();
      for (let i = first; i < Math.min(commands, first + batch); i++) {
        const [command, ...args] = commandFor(`document:${i}`);
        pipeline.callBuffer(String(command), ...args);
      }
      for (const [error] of (await pipeline.exec())!) if (error) throw error;
    }
    figures[`${name} µs`] = (server.cpuNs() - beforeNs) / 1000 / commands;
  };
  const used = await usedBytes(client);
  const resident = server.residentBytes();
  const noteMemory = async (name: string): Promise<void> => {
    const bytes = count * document.length;
    figures[`${name}: used`] = (await usedBytes(client) - used) / bytes;
    figures[`${name}: resident`] = (server.residentBytes() - resident) / bytes;
  };
  await time(
    "store",
    (key) =>
      hasJson ? ["JSON.SET", key, "$", document] : ["SET", key, document],
    count,
  );
  await noteMemory("stored");
  if (hasJson) {
    await time("cold whole read", (key) => ["JSON.GET", key]);
    await time("cold path read", (key) => ["JSON.GET", key, "$.n"]);
    await time("cold edit", (key) => ["JSON.NUMINCRBY", key, "$.n", 1]);
    await noteMemory("edited");
    const hot = ["JSON.NUMINCRBY", `document:${count - 1}`, "$.n", 1];
    await time("hot edit", () => hot, HOT_COMMANDS, 1000);
  }
  figures["peak resident MB"] = server.residentPeakBytes() / 1e6;
  client.disconnect();
  return figures;
}

const module = Deno.env.get("AIKV_BENCH_REJSON");
for (const [size, records] of Object.entries(SIZES)) {
  if (values.only !== undefined && values.only !== size) continue;
  const table: Record<string, Record<string, number>> = {};
  for (const path of [values.server, values.reference]) {
    if (path === undefined) continue;
    const isAikv = path === values.server;
    const hasJson = isAikv || module !== undefined;
    const title = isAikv ? "AiKv" : hasJson ? "Redis" : "Redis, strings";
    const options = !isAikv && hasJson ? ["--loadmodule", module!] : [];
    await using server = await BenchServer.start(title, path, options);
    const figures = await measure(server, documentText(records), hasJson);
    for (const [name, value] of Object.entries(figures)) {
      (table[name] ??= {})[title] = Number(value.toFixed(2));
    }
  }
  console.log(`${size} documents`);
  console.table(table);
}
