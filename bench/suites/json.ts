/**
 * The memory of JSON documents, and the CPU time of commands on them. A peer without the
 * JSON commands holds the same texts as strings.
 */

import { fill } from "../load/data.ts";
import { count } from "../runner/format.ts";
import { withModules } from "../runner/lineup.ts";
import type { Figures } from "../runner/results.ts";
import { scenario } from "../runner/rounds.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";

/** Records in a document, by the name of its size. */
const SIZES = { small: 1, medium: 60, large: 30_000 };
const TEXT_BYTES = 300e6;
/** Cold commands visit this share of the documents. */
const COLD_SHARE = 1 / 3;
const HOT_COMMANDS = 200_000;

function documentText(records: number): string {
  const items = Array.from({ length: records }, (_, id) => ({
    id,
    name: "Noise-cancelling-Bluetooth-headphones",
    price: 99.98,
    colors: ["black", "silver"],
    connection: { wireless: true, type: "Bluetooth" },
  }));
  return JSON.stringify({ n: 0, items });
}

async function measure(
  run: Run,
  program: Program,
  text: string,
): Promise<Figures> {
  await using server = await ServerProcess.start(program);
  const documents = Math.ceil(run.scaled(TEXT_BYTES) / text.length);
  const variables = { n: { count: documents } };
  const cpuUs = (
    send: string,
    times = Math.ceil(documents * COLD_SHARE),
  ): number => {
    const startUs = server.cpuUs();
    fill(server.port, { send, variables, each: ["n"], times });
    return (server.cpuUs() - startUs) / times;
  };
  const [before, residentBytes] = [await server.info(), server.residentBytes()];
  const resident = (): number =>
    (server.residentBytes() - residentBytes) / documents / text.length;
  const hasJson = withModules(run).includes(program);
  const store = hasJson ? `JSON.SET d:<n> $ ${text}` : `SET d:<n> ${text}`;
  const storeUs = cpuUs(store, documents);
  const usedBytes = (await server.info()).used_memory - before.used_memory;
  const stored = {
    "`used_memory` per byte": usedBytes / documents / text.length,
    "RSS per byte": resident(),
  };
  if (!hasJson) return stored;
  return {
    ...stored,
    "`JSON.SET`, µs": storeUs,
    "`JSON.GET`, µs": cpuUs("JSON.GET d:<n>"),
    "of a path, µs": cpuUs("JSON.GET d:<n> $.n"),
    "edit, µs": cpuUs("JSON.NUMINCRBY d:<n> $.n 1"),
    "RSS per byte after edits": resident(),
    "repeated edit, µs": cpuUs(
      `JSON.NUMINCRBY d:${documents - 1} $.n 1`,
      run.scaled(HOT_COMMANDS),
    ),
  };
}

export const JSON_SUITE: Suite = {
  name: "json",
  summary: "the memory of 300 MB of JSON documents, and commands on them",
  rounds: 1,
  takes: ["scale", "modules"],
  cases: (run) =>
    Object.entries(SIZES).map(([name, records]) =>
      scenario(name, run.programs, run.rounds, async (program) => {
        const text = documentText(records);
        return {
          [`${count(text.length)} bytes`]: await measure(run, program, text),
        };
      })
    ),
};
