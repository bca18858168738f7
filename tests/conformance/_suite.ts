/** Runs single units of Redis's test suite against a given server binary. */

import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  chosenIoThreads,
  chosenReactor,
  chosenTierOptions,
} from "../_support/server.ts";
import {
  latestBinary,
  latestIgnore,
  type LatestServer,
} from "../_support/latest.ts";
import { ADDITIONS, withoutAbsent } from "./_adaptations.ts";
import {
  forwardedUnit,
  ForwardingCluster,
  withoutHashTags,
} from "./_forwarding.ts";
import { parseSuiteOutput, type UnitResult } from "./_output.ts";
import {
  INSTANCE_FOLDERS,
  INSTANCE_PROGRAMS,
  instanceProgram,
  instanceScript,
  instanceUnitPath,
} from "./_instances.ts";
import type { PortRange } from "./_ports.ts";
import { SourceError } from "./_source.ts";
import {
  changedWords,
  leaveOutBlocks,
  renewWords,
  type Waiting,
  waitingBlocks,
  waitingTests,
} from "./_waiting.ts";

export interface SuiteOptions extends PortRange {
  /** Folder with the unpacked sources of Redis. */
  readonly source: string;
  /** Folder for the scratch tree; made anew. */
  readonly scratch: string;
  /** Path of the server under test. */
  readonly server: string;
  readonly waiting: Waiting;
  /** Names of the only tests to run; all of them when empty. */
  readonly only: readonly string[];
  /** Limit for one unit, in milliseconds. */
  readonly unitTimeoutMs: number;
  /** Whether the servers' files stay in the scratch tree. */
  readonly keepsFiles: boolean;
  /** Called with each line as the suite prints it. */
  readonly onLine?: (line: string) => void;
}

/** Programs beside the server which the suite calls by their path in `src/`. */
const TOOLS = [
  "cli",
  "benchmark",
  "check-aof",
  "check-rdb",
  "sentinel",
] as const;

/** What the suite's servers are configured with. */
const DEFAULT_CONFIG = "tests/assets/default.conf";
/** Of those, a file that all servers would share, and an option that only Valkey has. */
const DROPPED_OPTIONS = /^(?:pidfile|enable-debug-assert) .*$/gm;
/** The client of all suites. */
const CLIENT = "tests/support/redis.tcl";
/** The framework of the suites that start several servers. */
const INSTANCES = "tests/instances.tcl";

/** Signals that end a run by hand, and must end its servers, too. */
const END_SIGNALS = ["SIGINT", "SIGTERM"] as const;

/** A unit, and a directive that its servers are given besides. */
export interface UnitVariant {
  readonly unit: string;
  readonly directive: string;
}

/** Takes `unit/x (option value)` apart; the directive may be missing. */
export function unitVariant(name: string): UnitVariant {
  const [, unit, directive = ""] = /^(\S+)(?: \((.+)\))?$/.exec(name) ?? [];
  if (unit === undefined) throw new Error(`no unit is named ${name}`);
  return { unit, directive };
}

/** A unit's own directive, behind those that the environment gives the whole run. */
function withChosen(directive: string): string {
  const chosen = Object.entries({
    "reactor": chosenReactor(),
    ...chosenTierOptions(),
    "io-threads": chosenIoThreads(),
  }).filter(([, value]) => value !== undefined);
  if (directive === "first-tier-size 1") {
    chosen.push(["maxmemory-compression", "yes"]);
  }
  return [...chosen.map((pair) => pair.join(" ")), directive].join("\n");
}

/** A suite made ready to run; see {@linkcode prepareSuite}. */
export class Suite {
  constructor(readonly options: SuiteOptions) {}

  /**
   * Runs one unit, `unit/x` or with a directive `unit/x (option value)`, to its
   * end or its time limit. Never throws for a failure.
   */
  async runUnit(name: string): Promise<UnitResult> {
    const { unit, directive: own } = unitVariant(name);
    const directive = withChosen(own);
    if (forwardedUnit(unit) !== undefined) {
      return await this.#runForwarded(name, forwardedUnit(unit)!, directive);
    }
    const program = instanceProgram(unit);
    const unitPath = program === undefined
      ? `tests/${unit}.tcl`
      : instanceUnitPath(unit);
    const skipFile = await this.#applyWaiting(unitPath, [name]);
    const command = program === undefined
      ? await this.#command(unit, directive, skipFile)
      : await this.#instanceCommand(program, unit, directive, skipFile);
    return await this.#runCommand(name, command);
  }

  /** Runs a unit through a forwarding port. What waits on one server waits there, too. */
  async #runForwarded(
    name: string,
    unit: string,
    directive: string,
  ): Promise<UnitResult> {
    const { server, source, onLine } = this.options;
    await using cluster = await ForwardingCluster.start(server, directive);
    await this.#adapt(
      CLIENT,
      (text) => text + cluster.clientScript,
    );
    const path = `tests/${unit}.tcl`;
    const skipFile = await this.#applyWaiting(
      path,
      [unit, name],
      withoutHashTags,
    );
    const command = await this.#command(unit, directive, skipFile);
    const result = await this.#runCommand(name, [
      ...command,
      ...cluster.arguments,
    ]);
    await this.#adapt(CLIENT, (text) => text);
    // A few tests by themselves need not span shards.
    const text = this.options.only.length > 0
      ? ""
      : await Deno.readTextFile(join(source, path));
    const failed = [...result.failed, ...await cluster.inspect(text, onLine)];
    return { ...result, failed };
  }

  /**
   * Adapts a unit's file to the entries that waiting.json has under the given names, and
   * returns the path of a file that lists the tests to skip.
   */
  async #applyWaiting(
    path: string,
    units: readonly string[],
    change: (text: string) => string = (text) => text,
  ): Promise<string> {
    const { scratch, waiting } = this.options;
    const words = units.flatMap((unit) => changedWords(waiting, unit));
    const blocks = units.flatMap((unit) => waitingBlocks(waiting, unit));
    const tests = units.flatMap((unit) => waitingTests(waiting, unit));
    await this.#adapt(
      path,
      (text) =>
        change(
          leaveOutBlocks(
            renewWords(withoutAbsent(text), words),
            blocks,
          ),
        ),
    );
    const skipFile = join(scratch, "skip.txt");
    await Deno.writeTextFile(
      skipFile,
      tests.join("\n"),
    );
    return skipFile;
  }

  async #runCommand(
    name: string,
    command: readonly string[],
  ): Promise<UnitResult> {
    const { unitTimeoutMs } = this.options;
    const startMs = performance.now();
    const { output, timedOut } = await this.#execute(command);
    const outcome = parseSuiteOutput(output);
    const aborted = timedOut
      ? `no end after ${unitTimeoutMs} ms; last: ${lastLine(output)}`
      : outcome.aborted;
    const durationMs = Math.round(performance.now() - startMs);
    return { unit: name, ...outcome, aborted, durationMs };
  }

  /** Writes a file of the scratch tree anew, from the suite's own. */
  async #adapt(path: string, change: (text: string) => string): Promise<void> {
    const { scratch, source } = this.options;
    const text = await Deno.readTextFile(join(source, path));
    await Deno.writeTextFile(join(scratch, path), change(text));
  }

  async #command(
    unit: string,
    directive: string,
    skipFile: string,
  ): Promise<string[]> {
    const { only, basePort, portCount, unitTimeoutMs, keepsFiles } =
      this.options;
    await this.#adapt(
      DEFAULT_CONFIG,
      (text) => `${text.replace(DROPPED_OPTIONS, "")}\n${directive}\n`,
    );
    const noProgressSeconds = Math.max(1, Math.floor(unitTimeoutMs / 1000) - 5);
    return [
      "./runtest",
      ...["--single", unit, "--skipfile", skipFile],
      ...only.flatMap((name) => ["--only", name]),
      // A failed command then fails its test instead of ending the run.
      "--durable",
      "--no-latency",
      ...["--clients", "1", "--timeout", String(noProgressSeconds)],
      ...["--baseport", String(basePort), "--portcount", String(portCount)],
      ...keepsFiles ? ["--dont-clean"] : [],
    ];
  }

  async #instanceCommand(
    program: string,
    unit: string,
    directive: string,
    skipFile: string,
  ): Promise<string[]> {
    const run = { ...this.options, unit, directive, skipFile };
    await this.#adapt(INSTANCES, (text) => text + instanceScript(run));
    return [`./${program}`];
  }

  async #execute(
    [program, ...args]: readonly string[],
  ): Promise<{ output: string; timedOut: boolean }> {
    const { scratch, unitTimeoutMs, onLine } = this.options;
    const child = new Deno.Command(program, {
      cwd: scratch,
      args,
      env: homeIn(scratch),
      // A process group of its own, so that the limit below ends every server.
      detached: true,
      stdin: "null",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    let timedOut = false;
    const timer = setTimeout(() => {
      timedOut = true;
      killGroup(child.pid);
    }, unitTimeoutMs);
    const onSignal = () => {
      killGroup(child.pid);
      Deno.removeSync(scratch, { recursive: true });
      Deno.exit(1);
    };
    for (const signal of END_SIGNALS) Deno.addSignalListener(signal, onSignal);
    const [output] = await Promise.all([
      readLines(child.stdout, onLine),
      readLines(child.stderr, onLine),
    ]);
    await child.status;
    clearTimeout(timer);
    // Servers of an aborted run would keep its ports.
    killGroup(child.pid);
    for (const signal of END_SIGNALS) {
      Deno.removeSignalListener(signal, onSignal);
    }
    return { output, timedOut };
  }
}

/** Builds the scratch tree in which the suite believes it runs Redis's build. */
export async function prepareSuite(options: SuiteOptions): Promise<Suite> {
  const { source, scratch, server } = options;
  const version = await Deno.readTextFile(join(source, "src/version.h"));
  // Valkey's suite differs in what the programs are called.
  const brand = version.includes("VALKEY_VERSION") ? "valkey" : "redis";
  const tools = await toolsDirectory(brand);
  await Deno.remove(scratch, { recursive: true }).catch(() => {});
  await Deno.mkdir(join(scratch, "src"), { recursive: true });
  await copyTree(join(source, "tests"), join(scratch, "tests"));
  for (const folder of ["tests/tmp", ...INSTANCE_FOLDERS]) {
    await Deno.mkdir(join(scratch, folder), { recursive: true });
  }
  for (const [file, addition] of Object.entries(ADDITIONS)) {
    const path = join(scratch, file);
    if (!existsSync(path)) continue;
    const text = await Deno.readTextFile(path);
    await Deno.writeTextFile(path, withoutAbsent(text) + addition);
  }
  for (const program of ["runtest", ...INSTANCE_PROGRAMS]) {
    await Deno.copyFile(join(source, program), join(scratch, program));
    await Deno.chmod(join(scratch, program), 0o755);
  }
  await Deno.symlink(
    await Deno.realPath(server),
    join(scratch, `src/${brand}-server`),
  );
  for (const tool of TOOLS) {
    const name = `${brand}-${tool}`;
    await Deno.symlink(join(tools, name), join(scratch, "src", name));
  }
  return new Suite(options);
}

/** The folder of the latest server. Older tools lack options that the suite uses. */
async function toolsDirectory(brand: LatestServer): Promise<string> {
  const missing = latestIgnore(brand);
  if (missing !== undefined) throw new SourceError(`the suite ${missing}`);
  const binary = latestBinary(brand);
  return resolve(await findOnPath(binary) ?? binary, "..");
}

async function copyTree(from: string, to: string): Promise<void> {
  await Deno.mkdir(to, { recursive: true });
  for await (const entry of Deno.readDir(from)) {
    const source = join(from, entry.name);
    const target = join(to, entry.name);
    if (entry.isDirectory) await copyTree(source, target);
    else if (entry.isFile) await Deno.copyFile(source, target);
  }
}

export async function findOnPath(program: string): Promise<string | undefined> {
  for (const folder of (Deno.env.get("PATH") ?? "").split(":")) {
    const path = join(folder, program);
    try {
      if ((await Deno.stat(path)).isFile) return path;
    } catch {
      continue;
    }
  }
  return undefined;
}

/**
 * Nodes of a cluster meet in the home directory, unless they are told otherwise. What
 * the runtime has cached stays where it is.
 */
function homeIn(scratch: string): Record<string, string> {
  const cache = Deno.env.get("XDG_CACHE_HOME") ??
    `${Deno.env.get("HOME")}/.cache`;
  return { HOME: scratch, XDG_CACHE_HOME: cache };
}

/** Signals all processes of a group, if any are left. */
export function killGroup(
  leader: number,
  signal: Deno.Signal = "SIGKILL",
): void {
  try {
    Deno.kill(-leader, signal);
  } catch {
    // The whole group has ended.
  }
}

async function readLines(
  stream: ReadableStream<Uint8Array<ArrayBuffer>>,
  onLine: ((line: string) => void) | undefined,
): Promise<string> {
  let text = "";
  let reported = 0;
  for await (const chunk of stream.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    let end: number;
    while ((end = text.indexOf("\n", reported)) >= 0) {
      onLine?.(text.slice(reported, end));
      reported = end + 1;
    }
  }
  return text;
}

function lastLine(output: string): string {
  return output.trimEnd().split("\n").at(-1) ?? "";
}
