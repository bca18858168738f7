/**
 * The memory of JSON documents, and the CPU time of commands on them. A peer without the
 * JSON commands holds the same texts as strings.
 */

import { deepStrictEqual } from "node:assert";
import { fill } from "../load/data.ts";
import { bytesOf, encode } from "../load/resp.ts";
import { Sockets } from "../load/sockets.ts";
import { count } from "../runner/format.ts";
import { withModules } from "../runner/lineup.ts";
import type { Figures } from "../runner/results.ts";
import { scenario } from "../runner/rounds.ts";
import type { Run, Suite } from "../runner/suite.ts";
import { ServerProcess } from "../servers/process.ts";
import type { Program } from "../servers/programs.ts";
import { PYTHON } from "./sweep/documents.ts";

/** Records in a document, by the name of its size. */
const SIZES = { small: 1, medium: 60, large: 66_000 };
const TEXT_BYTES = 300e6;
/** Cold commands visit this share of the documents. */
const COLD_SHARE = 1 / 3;
const HOT_COMMANDS = 200_000;
const DIMENSIONS = 768;
const EMBEDDING_BATCHES = 5000;
const EMBEDDING_PIPELINE = 8;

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
    "filter, µs": cpuUs("JSON.GET d:<n> $.items[?(@.id==0)].price"),
    "repeated edit, µs": cpuUs(
      `JSON.NUMINCRBY d:${documents - 1} $.n 1`,
      run.scaled(HOT_COMMANDS),
    ),
  };
}

/** A whole write of a vector of 32-bit floats as Python prints it, beside `SET` of the same text. */
async function measureEmbedding(run: Run, program: Program): Promise<Figures> {
  await using server = await ServerProcess.start(program);
  const floats = Float32Array.from(
    { length: DIMENSIONS },
    () => (Math.random() - Math.random()) / 10,
  );
  const text = PYTHON([5.1e-5, ...floats.subarray(1)]);
  using sockets = new Sockets(false);
  const connection = sockets.connect(server.port);
  const expected = bytesOf("+OK\r\n".repeat(EMBEDDING_PIPELINE));
  const replies = new Uint8Array(expected.length);
  const cpuUs = (...command: string[]): number => {
    const batches = run.scaled(EMBEDDING_BATCHES);
    const request = encode(...Array(EMBEDDING_PIPELINE).fill(command));
    const startUs = server.cpuUs();
    for (let i = 0; i < batches; i++) {
      sockets.send(connection, request);
      for (let at = 0; at < replies.length;) {
        at += sockets.receive(connection, replies.subarray(at));
      }
      deepStrictEqual([...replies], [...expected]);
    }
    return (server.cpuUs() - startUs) / batches / EMBEDDING_PIPELINE;
  };
  const setUs = cpuUs("SET", "string", text);
  const storeUs = cpuUs("JSON.SET", "document", "$", text);
  return { "`JSON.SET`, µs": storeUs, "multiple of `SET`": storeUs / setUs };
}

export const JSON_SUITE: Suite = {
  name: "json",
  summary: "the memory of 300 MB of JSON documents, and commands on them",
  rounds: 1,
  takes: ["scale", "modules"],
  cases: (run) => [
    ...Object.entries(SIZES).map(([name, records]) =>
      scenario(name, run.programs, run.rounds, async (program) => {
        const text = documentText(records);
        return {
          [`${count(text.length)} bytes`]: await measure(run, program, text),
        };
      })
    ),
    scenario("embedding", withModules(run), run.rounds, async (program) => ({
      [`${DIMENSIONS} doubles`]: await measureEmbedding(run, program),
    })),
  ],
};
