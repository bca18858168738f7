/** The servers that `deno task bench` compares, and how it measures them in turn. */

import { BenchServer } from "./_process.ts";
import { type Figures, inTurn } from "./_rounds.ts";
import { median } from "./_statistics.ts";

/** A server program under comparison. */
export interface Program {
  readonly path: string;
  /** Name and version, such as "Redis 8.8.0". */
  readonly title: string;
  readonly isAikv: boolean;
}

/** One workload, with the figures of each program: AiKv first, then its peers. */
export interface Row {
  readonly name: string;
  readonly figures: readonly Figures[];
}

/** Identifies a server by its `--version`; undefined if there is no such program. */
export function findProgram(path: string): Program | undefined {
  const text = versionText(path);
  if (text === undefined) return undefined;
  const match = /^(\w+) server v=(\S+)(?: aikv=(\S+))?/.exec(text);
  if (match === null) throw new Error(`${path} is not a server: ${text}`);
  const [, name, version, aikvVersion] = match;
  const title = `${name} ${aikvVersion ?? version}`;
  return { path, title, isAikv: name === "AiKv" };
}

/** What a program prints for `--version`; undefined if it is not installed. */
export function versionText(path: string): string | undefined {
  try {
    const { stdout } = new Deno.Command(path, {
      args: ["--version"],
      stderr: "inherit",
    }).outputSync();
    return new TextDecoder().decode(stdout).trim();
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
}

/** Starts every program, calls `run`, and stops them all. */
export async function withServers<Result>(
  programs: readonly Program[],
  options: readonly string[],
  run: (servers: readonly BenchServer[]) => Promise<Result>,
): Promise<Result> {
  const servers: BenchServer[] = [];
  try {
    for (const { title, path } of programs) {
      servers.push(await BenchServer.start(title, path, options));
    }
    return await run(servers);
  } finally {
    for (const server of servers) await server.stop();
  }
}

/**
 * Measures every side once per round and returns the medians. The side that goes first
 * rotates, so that a drift of the machine favours none of them.
 */
export async function alternate<Side>(
  name: string,
  sides: readonly Side[],
  rounds: number,
  measure: (side: Side) => Promise<Figures>,
): Promise<Row> {
  const samples = sides.map((): Figures[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const index of inTurn([...sides.keys()], round)) {
      samples[index].push(await measure(sides[index]));
    }
  }
  return { name, figures: samples.map(medians) };
}

function medians(rounds: readonly Figures[]): Figures {
  return Object.fromEntries(
    Object.keys(rounds[0]).map((
      name,
    ) => [name, median(rounds.map((round) => round[name]))]),
  );
}
