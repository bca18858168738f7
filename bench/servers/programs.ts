/** The server programs under comparison, and the machine that they run on. */

import { cpus, type as systemName } from "node:os";
import { join } from "node:path";
import { commitOf, ROOT } from "./checkouts.ts";

/** The server measured unless another is named. */
export const DEFAULT_SERVER: string = join(ROOT, "bin/aikv-server");

/** A server program. */
export interface Program {
  /** Name and version, such as "Redis 8.8.0". */
  readonly title: string;
  readonly kind: "aikv" | "redis" | "valkey" | "kvrocks";
  /** Ratios are relative to the faster peer. */
  readonly isPeer: boolean;
  readonly path: string;
  /** The commit of an AiKv that runs from a checkout. */
  readonly commit?: string;
  /** Arguments that every server of this program gets. */
  readonly args?: readonly string[];
  /** A command line that its servers are started through. It must end in `exec`. */
  readonly launcher?: readonly string[];
  /** Its server's directory, which is kept. Without it, each gets a temporary one. */
  readonly directory?: string;
}

/** Identifies a server by its `--version`; undefined if there is no such program. */
export function findProgram(path: string): Program | undefined {
  let text: string;
  try {
    const command = new Deno.Command(path, {
      args: ["--version"],
      stderr: "inherit",
    });
    text = new TextDecoder().decode(command.outputSync().stdout).trim();
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return undefined;
    throw error;
  }
  const match =
    /^(AiKv|Redis|Valkey|kvrocks) (?:server v=|version )(\S+)(?: aikv=(\S+))?/
      .exec(text);
  if (match === null) throw new Error(`${path} is not a server: ${text}`);
  const [, name, version, aikvVersion] = match;
  const kind = name.toLowerCase() as Program["kind"];
  const title = `${name.replace(/^k/, "K")} ${aikvVersion ?? version}`;
  const commit = path.endsWith("bin/aikv-server")
    ? commitOf(join(path, "../.."))
    : undefined;
  return { title, kind, isPeer: kind !== "aikv", path, commit };
}

/** @throws {Error} if the program that this option names is not installed */
export function requireProgram(option: string, path: string): Program {
  const program = findProgram(path);
  if (program !== undefined) return program;
  throw new Error(`${path} was not found; name it with --${option}`);
}

/** The hardware and software, without anything that names the machine. */
export function describeMachine(): string {
  const cpu = cpus().at(0)?.model || "an unknown CPU";
  const memoryGib = Math.round(Deno.systemMemoryInfo().total / 2 ** 30);
  const kernel = Deno.osRelease().replace(/^(\d+\.\d+\.\d+).*/, "$1");
  return `${navigator.hardwareConcurrency} cores of ${cpu} with ${memoryGib} GiB ` +
    `of memory, ${systemName()} ${kernel} and Deno ${Deno.version.deno}`;
}
