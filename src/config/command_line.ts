import { isAbsolute, isWindowsPath } from "../base/path.ts";
import { AIKV_VERSION, REDIS_VERSION } from "../base/version.ts";
import { fromText, lowerCase } from "../base/byte_string.ts";
import { quoteArgument, splitArguments } from "./split_arguments.ts";

/** Request of a command line. */
export type CommandLine =
  | {
    readonly action: "serve";
    /** The configuration file as it was typed, a byte string. */
    readonly file: string | null;
    /** Read more configuration from standard input. */
    readonly readsStandardInput: boolean;
    /** The options as lines of a configuration file, a byte string. */
    readonly options: string;
  }
  | Exit;

/** The process prints this and ends. */
export interface Exit {
  readonly action: "exit";
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

const USAGE = `\
Usage: aikv-server [CONFIG-FILE] [--OPTION VALUE...]... [-]

AiKv is a Redis-compatible key-value server. It reads redis.conf files, and
every configuration option also works on the command line, where it overrides
the file. With - it also reads configuration from standard input.

Common options:
  --port PORT             TCP port for clients (default 6379)
  --bind ADDRESS...       addresses to listen on (default: all; protected mode
                          refuses remote clients until a password is set)
  --requirepass PASSWORD  require clients to authenticate
  --dir DIRECTORY         where data files go (default: current directory)
  --save ""               keep the data in memory only (default: log every write
                          to an append-only file, and save snapshots)
  --maxmemory SIZE        memory limit, such as 512mb or 2gb
  --storage-engine lsm    keep more data on disk than fits in memory
  --replicaof HOST PORT   replicate from another AiKv, Redis or Valkey server
  --console-port PORT     serve the web console
  --metrics-port PORT     serve Prometheus metrics and health checks
  -v, --version           print the version
  -h, --help              print this help

Examples:
  aikv-server --port 7777 --save 3600 1 300 100
  aikv-server /etc/redis/6379.conf --loglevel verbose
  echo 'maxmemory 128mb' | aikv-server -

Other programs:
  aikv-cluster            run a cluster on this machine
  aikv-follow             migrate from a running Redis, or back
  aikv-backup             back up, and restore to a point in time
  aikv-check              verify and repair data files

All options are listed in docs/reference/options.md.
`;

/**
 * The version line. Tools that start a Redis parse `v=`, so that is the
 * version AiKv is compatible with.
 */
const VERSION =
  `AiKv server v=${REDIS_VERSION} aikv=${AIKV_VERSION} sha=00000000:0 malloc=aikv bits=64 build=0\n`;

/** Options that may go without a value. `--save` means `--save ""`, as it did before 7.0. */
const IMPLIED_VALUES: ReadonlyMap<string, string> = new Map([
  ["--save", '""'],
  ["--multi-raft", "yes"],
]);

export const NO_SENTINEL =
  "AiKv does not run as a Sentinel, and needs no sentinel.conf. `aikv-cluster serve` runs a master and replicas that fail over by themselves and answer Sentinel's clients. In another cluster, set cluster-sentinel-port and cluster-sentinel-name.";
const NO_MEMORY_TEST =
  "AiKv has no memory test. Use memtester or memtest86+ instead.\n";
const MEMORY_TEST_USAGE =
  "--test-memory needs a size in megabytes.\nExample: aikv-server --test-memory 4096\n\n";
const CHECK_SYSTEM =
  "AiKv does not fork, so overcommit, huge pages and copy-on-write need no check.\n";

export function exit(exitCode: number, stdout: string, stderr = ""): Exit {
  return { action: "exit", exitCode, stdout, stderr };
}

/**
 * Reads the arguments of `aikv-server` by the rules of `redis-server`: an
 * optional configuration file, then options as `--name value …`, and a `-`
 * first or last for standard input.
 */
export function parseCommandLine(texts: readonly string[]): CommandLine {
  const args = texts.map(fromText);
  const first = args[0];
  if (first === "-v" || first === "--version") return exit(0, VERSION);
  if (first === "-h" || first === "--help") return exit(0, USAGE);
  if (first === "--test-memory") {
    return exit(1, "", args.length === 2 ? NO_MEMORY_TEST : MEMORY_TEST_USAGE);
  }
  if (first === "--check-system") return exit(0, CHECK_SYSTEM);
  if (args.includes("--sentinel")) return exit(1, "", `${NO_SENTINEL}\n`);
  const hasFile = first !== undefined && first[0] !== "-";
  return {
    action: "serve",
    file: hasFile ? first : null,
    ...parseOptions(args, hasFile ? 1 : 0),
  };
}

function parseOptions(
  args: readonly string[],
  start: number,
): { options: string; readsStandardInput: boolean } {
  let options = "";
  let readsStandardInput = false;
  /** False just after a name without a value: whatever comes is its value. */
  let isNameExpected = true;
  for (let i = start; i < args.length; i++) {
    const arg = args[i];
    const isLast = i === args.length - 1;
    if (arg === "-" && (i === 0 || isLast)) {
      readsStandardInput = true;
    } else if (isNameExpected && arg.startsWith("--")) {
      if (options !== "") options += "\n";
      options += arg.slice(2) + " ";
      // One word is only a name; more, as in "--port 6380", bring the value.
      isNameExpected = splitArguments(arg)?.length !== 1;
      const implied = IMPLIED_VALUES.get(lowerCase(arg));
      if (isNameExpected || implied === undefined) continue;
      const isNextName = args[i + 1]?.startsWith("--") ?? false;
      if (isNextName || isLast) options += implied;
      if (isNextName) isNameExpected = true;
    } else {
      options += quoteArgument(arg) + " ";
      isNameExpected = true;
    }
  }
  return { options, readsStandardInput };
}

/**
 * A path from the command line as an absolute one: surrounding spaces and
 * leading `../` are resolved, the rest is kept.
 */
export function absolutePath(path: string, currentDirectory: string): string {
  let relative = path.replace(/^[ \r\n\t]+|[ \r\n\t]+$/g, "");
  if (isAbsolute(relative, currentDirectory)) return relative;
  if (isWindowsPath(currentDirectory)) {
    return `${currentDirectory}\\${relative}`;
  }
  let base = currentDirectory.endsWith("/")
    ? currentDirectory
    : currentDirectory + "/";
  while (relative.startsWith("../")) {
    relative = relative.slice(3);
    if (base.length > 1) {
      base = base.slice(0, base.lastIndexOf("/", base.length - 2) + 1);
    }
  }
  return base + relative;
}
