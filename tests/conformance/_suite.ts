/** Runs single units of Redis's test suite against a given server binary. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { chosenFirstTier, chosenReactor } from "../_support/mod.ts";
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
import { clientFor, withChosenThreads } from "./_threads.ts";
import { parseUnadapted, UNADAPTED, UNADAPTED_TIMEOUTS } from "./_unadapted.ts";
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
/** With this one, Valkey lets its suite end it by a failed assertion. */
const CRASH_OPTION = "enable-debug-assert yes";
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

/** Directives, behind that for the first tier of the whole run. */
function withChosenFirstTier(directive: string): string {
  const size = chosenFirstTier();
  return size === undefined
    ? directive
    : `first-tier-size ${size}\n${directive}`;
}

/** Directives, behind that for the reactor of the whole run. */
function withChosenReactor(directive: string): string {
  const choice = chosenReactor();
  return choice === undefined ? directive : `reactor ${choice}\n${directive}`;
}

/** A suite made ready to run; see {@linkcode prepareSuite}. */
export class Suite {
  constructor(readonly options: SuiteOptions) {}

  /**
   * Runs one unit, `unit/x` or with a directive `unit/x (option value)`, to its
   * end or its time limit. Never throws for a failure.
   */
  async runUnit(name: string): Promise<UnitResult> {
    if (name === UNADAPTED) return await this.#runUnadapted();
    const { scratch } = this.options;
    const { unit, directive: own } = unitVariant(name);
    const directive = withChosenReactor(
      withChosenFirstTier(withChosenThreads(own)),
    );
    if (forwardedUnit(unit) !== undefined) {
      return await this.#runForwarded(name, forwardedUnit(unit)!, directive);
    }
    // Valkey's suite has a client of another name, and waits by itself.
    if (existsSync(join(scratch, CLIENT))) {
      await this.#adapt(CLIENT, (text) => clientFor(text, directive));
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
      (text) => clientFor(text, directive) + cluster.clientScript,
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
            renewWords(text.replace(ABSENT, "ping"), words),
            blocks,
          ),
        ),
    );
    const skipFile = join(scratch, "skip.txt");
    await Deno.writeTextFile(
      skipFile,
      tests.map(({ name }) => name).join("\n"),
    );
    return skipFile;
  }

  async #runCommand(
    name: string,
    command: readonly string[],
  ): Promise<UnitResult> {
    const { scratch, unitTimeoutMs } = this.options;
    const startMs = performance.now();
    const { output, timedOut } = await this.#execute(
      command,
      scratch,
      unitTimeoutMs,
    );
    const outcome = parseSuiteOutput(output);
    const aborted = timedOut
      ? `no end after ${unitTimeoutMs} ms; last: ${lastLine(output)}`
      : outcome.aborted;
    const durationMs = Math.round(performance.now() - startMs);
    return { unit: name, ...outcome, aborted, durationMs };
  }

  /** Runs the cluster suite in a tree of its own, in which no file is changed. */
  async #runUnadapted(): Promise<UnitResult> {
    const { scratch, source, waiting, unitTimeoutMs, keepsFiles } =
      this.options;
    const tree = join(scratch, UNADAPTED);
    const program = "runtest-cluster";
    await copyTree(join(source, "tests"), join(tree, "tests"));
    await Deno.mkdir(join(tree, "tests/cluster/tmp"), { recursive: true });
    await Deno.copyFile(join(scratch, program), join(tree, program));
    await Deno.symlink(join(scratch, "src"), join(tree, "src"));
    const limitMs = UNADAPTED_TIMEOUTS * unitTimeoutMs;
    const command = [`./${program}`, ...keepsFiles ? ["--dont-clean"] : []];
    const startMs = performance.now();
    const { output, timedOut } = await this.#execute(command, tree, limitMs);
    const outcome = parseUnadapted(output, waiting);
    const aborted = timedOut
      ? `no end after ${limitMs} ms; last: ${lastLine(output)}`
      : outcome.aborted;
    const durationMs = Math.round(performance.now() - startMs);
    return { unit: UNADAPTED, ...outcome, aborted, durationMs };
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
      (text) => `${text.replace(CRASH_OPTION, "")}\n${directive}\n`,
    );
    const noProgressSeconds = Math.max(1, Math.floor(unitTimeoutMs / 1000) - 5);
    return [
      "./runtest",
      ...["--single", unit, "--skipfile", skipFile],
      ...only.flatMap((name) => ["--only", name]),
      // A failed command then fails its test instead of ending the run.
      "--durable",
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
    cwd: string,
    limitMs: number,
  ): Promise<{ output: string; timedOut: boolean }> {
    const { scratch, onLine } = this.options;
    const child = new Deno.Command(program, {
      cwd,
      args,
      env: homeIn(cwd),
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
    }, limitMs);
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

/**
 * Redis saves and rewrites in a child process, which some tests find and kill.
 * AiKv has none. What such a test means is that writing fails: so the "child" is
 * known by the name of its temporary file, or by none where it sends to replicas,
 * and killing it is DEBUG FAIL-SNAPSHOT.
 * A real Redis has the child, and is left alone.
 */
const NO_CHILD = `
rename get_child_pid get_real_child_pid
proc get_child_pid {idx} {
    set client [srv $idx client]
    if {![string match *aikv_version* [$client info server]]} {
        return [get_real_child_pid $idx]
    }
    set dir [lindex [$client config get dir] 1]
    for {set try 0} {$try < 50} {incr try} {
        set names [glob -nocomplain -directory $dir -tails temp-*.rdb */temp-rewriteaof-bg-*.aof]
        set newest 0
        foreach name $names {
            if {[regexp {([0-9]+)-([0-9]+)\\.(rdb|aof)$} $name - pid number] && $number > $newest} {
                set newest $number
                set child $pid-$number
            }
        }
        if {$newest > 0} {
            set ::client_of_child($child) $client
            return $child
        }
        after 10
    }
    if {[status $client rdb_bgsave_in_progress]} {
        set child [srv $idx pid]-0
        set ::client_of_child($child) $client
        return $child
    }
}
rename exec exec_program
proc exec args {
    lassign $args program signal child
    if {$program eq "kill" && [info exists ::client_of_child($child)]} {
        return [$::client_of_child($child) debug fail-snapshot]
    }
    uplevel 1 [list exec_program {*}$args]
}
`;

/**
 * The suite of Redis 7.0 knows no listpacks of lists and sets, which 7.2 and AiKv
 * make of small ones. Where it expects the encoding that it knows, a listpack is
 * right as well, but only of a value within the limits. Programs that write in the
 * background load the same file without assertions.
 */
export const SMALL_LISTPACKS = `
if {[info procs assert_encoding] ne ""} {
rename assert_encoding assert_old_encoding
proc assert_encoding {enc key} {
    set old "$enc [r type $key]"
    if {$old ni {"quicklist list" "hashtable set"} || [r object encoding $key] ne "listpack"} {
        return [uplevel 1 [list assert_old_encoding $enc $key]]
    }
    if {$enc eq "hashtable"} {
        set elements [r smembers $key]
        set count_max [lindex [r config get set-max-listpack-entries] 1]
        set bytes_max [lindex [r config get set-max-listpack-value] 1]
        set bytes [tcl::mathfunc::max {*}[lmap element $elements {string length $element}]]
    } else {
        set elements [r lrange $key 0 -1]
        set size [lindex [r config get list-max-listpack-size] 1]
        set count_max [expr {$size < 0 ? Inf : $size}]
        set bytes_max [expr {$size < 0 ? 2048 << -$size : 8192}]
        set bytes [string length [join $elements {}]]
    }
    assert {[llength $elements] <= $count_max && $bytes <= $bytes_max}
}
}
`;

/**
 * What suites since Redis 8 ask for, and AiKv has not: a secret by which modules of a
 * cluster's nodes know each other, and replies that point into values.
 */
const ABSENT = /debug (?:internal_secret|reply-copy-avoidance \d)/g;

async function adaptClusters(scratch: string): Promise<void> {
  const path = join(scratch, "tests/support/cluster_util.tcl");
  const text = await Deno.readTextFile(path).catch(() => undefined);
  if (text === undefined) return;
  await Deno.writeTextFile(
    path,
    // Valkey's clusters may have several databases.
    text.replace(ABSENT, "ping").replace("cluster-databases 16 ", ""),
  );
}

/** Builds the scratch tree in which the suite believes it runs Redis's build. */
export async function prepareSuite(options: SuiteOptions): Promise<Suite> {
  const { source, scratch, server } = options;
  await Deno.remove(scratch, { recursive: true }).catch(() => {});
  await Deno.mkdir(join(scratch, "src"), { recursive: true });
  await copyTree(join(source, "tests"), join(scratch, "tests"));
  for (const folder of ["tests/tmp", ...INSTANCE_FOLDERS]) {
    await Deno.mkdir(join(scratch, folder), { recursive: true });
  }
  const version = await Deno.readTextFile(join(source, "src/version.h"));
  await Deno.writeTextFile(
    join(scratch, "tests/support/util.tcl"),
    version.includes('"7.0.') ? NO_CHILD + SMALL_LISTPACKS : NO_CHILD,
    { append: true },
  );
  await adaptClusters(scratch);
  for (const program of ["runtest", ...INSTANCE_PROGRAMS]) {
    await Deno.copyFile(join(source, program), join(scratch, program));
    await Deno.chmod(join(scratch, program), 0o755);
  }
  // Valkey's suite differs in what the programs are called.
  const brand = version.includes("VALKEY_VERSION") ? "valkey" : "redis";
  await Deno.symlink(
    await Deno.realPath(server),
    join(scratch, `src/${brand}-server`),
  );
  for (const tool of TOOLS) {
    const path = await findOnPath(`${brand}-${tool}`);
    if (path !== undefined) {
      await Deno.symlink(path, join(scratch, `src/${brand}-${tool}`));
    }
  }
  return new Suite(options);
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
