/** Command line of `aikv-cluster`. */

import { fromText, lowerCase, toText } from "../../base/byte_string.ts";
import { didYouMean } from "../../base/suggestion.ts";
import {
  absolutePath,
  parseCommandLine,
  splitArguments,
} from "../../config/mod.ts";
import { COMMAND_NAMES } from "../cluster_admin/options.ts";
import type { Directive } from "./configuration.ts";
import { UsageError, yesOrNo } from "../../base/tool_options.ts";
import { OPTION_TABLE } from "../../composition/mod.ts";

/** Options of `start` that are not the nodes' own. */
export interface StartOptions {
  /** Undefined: as the folder says, or as many as help on these cores. */
  readonly nodes: number | undefined;
  /** Replicas of each master. Undefined: as the folder says, or none. */
  readonly replicas: number | undefined;
  readonly isInBackground: boolean;
  /** Configuration of all nodes, by the file's rules. */
  readonly directives: readonly Directive[];
}

/** Options of `serve` that are not the nodes' own. */
export interface ServeOptions {
  /** As it was typed; a machine that has joined does not need it. */
  readonly machines: string | undefined;
  readonly replace: string | undefined;
  readonly secretFile: string;
  readonly shards: number | undefined;
  readonly replicas: number | undefined;
  readonly directives: readonly Directive[];
}

/** Request of a command line. */
export type Request =
  & {
    /** Absolute path of the machine's folder. */
    readonly directory: string;
  }
  & (
    | { readonly command: "stop" }
    | { readonly command: "start" } & StartOptions
    | { readonly command: "serve" } & ServeOptions
  );

export const USAGE =
  `Usage: aikv-cluster start [CONFIG-FILE] [--OPTION VALUE]...
       aikv-cluster serve [CONFIG-FILE] --machines LIST --secret-file FILE
                          [--OPTION VALUE]...
       aikv-cluster certificates --secret-file FILE --hosts LIST --dir DIRECTORY
       aikv-cluster take-over [--dir DIRECTORY] [--accept-data-loss yes]
       aikv-cluster stop [--dir DIRECTORY]
       aikv-cluster status [--dir DIRECTORY | --node HOST:PORT]
       aikv-cluster COMMAND [--dir DIRECTORY | --node HOST:PORT] [OPTION]...

start runs an AiKv cluster on this machine, to use more cores than one process
can. Nodes that crash are restarted.

  --nodes N         total number of nodes (default: one per core up to 6, 8
                    from 9 cores, 10 from 17; more with replicas)
  --replicas R      replicas per master, counted in --nodes (default 0)
  --port PORT       port of the first node; the others count up (default 6379).
                    Cluster-aware clients are redirected to ports 5000 higher
                    (--cluster-direct-port-offset). All nodes share the port
                    15000 higher (--cluster-shared-port)
  --forward no      redirect clients instead of forwarding their commands, as
                    Redis Cluster does
  --daemonize yes   return once the cluster is ready, and leave it running
  --dir DIRECTORY   where data, logs and settings go (default ./aikv-cluster)
  -h, --help        print this help

Any other server option, such as --maxmemory 3gb, applies to every node. Options
are saved in the directory, so start without options restarts the same cluster.

serve runs one of several machines. Run the same command on each, also on one
that joins later. It takes --port, --dir and server options as start does.

  --machines LIST     this machine and others: HOST[:PORT],HOST[:PORT]...
  --secret-file FILE  their shared secret, a line of at least 32 characters
  --shards N          the shards of a new cluster (default 1)
  --replicas R        its replicas per master, each on another machine (2)
  --replace HOST      on a new machine, the one whose place it takes

These commands change a running cluster of start or serve, named by --dir. The
change goes on if the command is interrupted.

  resize --shards N          add or remove shards,
        [--replicas R]       or replicas
  remove-machine             move a machine's shards to the others, or give up
        --machine HOST       one that is lost
  restart                    restart all nodes in turn, with the program that is
                             installed now
  take-over                  go on without most of etcd's machines, after saying
                             what may be lost

certificates writes authorities.crt, own.crt and own.key, as serve derives them
from the secret, for a node (cluster-certificates) or an etcd member that runs
without serve. LIST has its host names and IP addresses.

These commands administer a running cluster: a local one by --dir, or any by
--node, the address of one of its nodes. NODES is HOST:PORT,HOST:PORT...

  status                     show the nodes, what is wrong, and what to do
  apply --shard NODES...     create the cluster, or make it match these shards;
                             each lists its preferred master first. No --node
        [--remove yes]       remove the nodes that are not listed
        [--keep-masters yes] leave the masters where they are
  add-shard --shard NODES    add a shard and move slots to it; with --dir alone,
                             start its nodes on this machine
  remove-shard --shard NODE  move the slots of its shard away, and remove that
  rebalance                  give all shards the same number of slots
  replace --new NODES        put new nodes in the place of the failed ones,
        [--old HOST[:PORT]]  or of those of one machine
  restore-masters            make the preferred nodes masters again
  compare                    compare all replicas with their masters
  rotate-secret              change cluster-secret on all nodes
        --secret-file FILE   to the content of this file
        [--persist no]       without CONFIG REWRITE

  --wait SECONDS             how long a change may make no progress (300)
  --accept-data-loss yes     let a change drop a shard without nodes
  --user NAME                ACL user; the password is read from AIKV_PASSWORD
                             or REDISCLI_AUTH
  --tls yes                  use TLS, with --cacert, --cert and --key FILE`;

const OWN_OPTIONS = {
  start: ["nodes", "replicas", "daemonize"],
  serve: ["machines", "replace", "secret-file", "shards", "replicas"],
  stop: [],
};
/** Options that `serve` refuses, and why. */
const REFUSED: Readonly<Record<string, string>> = {
  "cluster-secret": "serve reads the secret from --secret-file",
  "cluster-secret-alternate": "serve reads it from line 2 of --secret-file",
  "cluster-certificates": "serve derives them from the secret",
  "daemonize": "serve stays in the foreground, for a service manager",
  "nodes": "serve takes --shards and --replicas",
};
/** The default of `--dir`. */
export const DIRECTORY = "aikv-cluster";
/** As many as Redis Cluster is made for. */
const NODES_MAX = 1000;

/** All nodes read the same such file, although each runs in its own directory. */
const TLS_FILE = /^tls-.*-(?:file|dir)$/;

/** Settings that every node has to itself, or that make it a node of this cluster. */
const OWN_SETTINGS: Readonly<Record<string, string>> = {
  "cluster-enabled": "Cluster mode is always enabled",
  "cluster-config-file": "Each node keeps this file in its own directory",
};

/**
 * Reads the words behind `aikv-cluster` by the rules of `aikv-server`.
 *
 * @param checkDirectory gets the value of `--dir` as it was typed
 */
export function parseOptions(
  args: readonly string[],
  currentDirectory: string,
  checkDirectory?: (path: string) => void,
): Request {
  const [command, ...rest] = args;
  if (command !== "start" && command !== "serve" && command !== "stop") {
    const known = [
      ...Object.keys(OWN_OPTIONS),
      "certificates",
      ...COMMAND_NAMES,
    ];
    throw new UsageError(
      command === undefined
        ? "Missing command"
        : `Unknown command ${command}${didYouMean(command, known, ". ")}`,
    );
  }
  const { own, directives, directory } = splitOptions(
    rest,
    OWN_OPTIONS[command === "stop" ? "start" : command],
    currentDirectory,
    checkDirectory,
  );
  if (command === "stop") {
    const [[other] = []] = [...own, ...directives];
    if (other === undefined) return { command, directory };
    throw new UsageError(`stop accepts only --dir, not ${other}`);
  }
  const replicas = count("--replicas", own.get("replicas"), 0);
  const common = { directory, replicas, directives };
  if (command === "start") {
    const nodes = count("--nodes", own.get("nodes"), 1);
    const isInBackground = yesOrNo("--daemonize", own.get("daemonize") ?? "no");
    return { command, ...common, nodes, isInBackground };
  }
  for (const [name] of directives) {
    if (!Object.hasOwn(REFUSED, name)) continue;
    throw new UsageError(`${REFUSED[name]}: remove --${name}`);
  }
  const secretFile = own.get("secret-file");
  if (secretFile === undefined) {
    throw new UsageError(
      "serve requires --secret-file. Make one with openssl rand -hex 32, and copy it to every machine",
    );
  }
  return {
    command,
    ...common,
    secretFile,
    machines: own.get("machines"),
    replace: own.get("replace"),
    shards: count("--shards", own.get("shards"), 1),
  };
}

/** Separates `--dir` and a command's own options from the configuration of its nodes. */
function splitOptions(
  args: readonly string[],
  ownNames: readonly string[],
  currentDirectory: string,
  checkDirectory?: (path: string) => void,
): {
  own: ReadonlyMap<string, string>;
  directives: readonly Directive[];
  directory: string;
} {
  const absolute = (path: string): string =>
    absolutePath(path, fromText(currentDirectory));
  const names = [...ownNames, "dir"];
  const own = new Map<string, string>();
  const directives: Directive[] = [];
  for (const directive of directivesOf(args, names, absolute)) {
    const [name, ...values] = directive;
    if (names.includes(name)) {
      if (values.length !== 1) {
        throw new UsageError(`--${name} requires a value`);
      }
      own.set(name, toText(values[0]));
    } else if (TLS_FILE.test(name)) {
      directives.push([name, ...values.map((one) => one && absolute(one))]);
    } else directives.push(directive);
  }
  if (own.has("dir")) checkDirectory?.(own.get("dir")!.trim());
  const directory = toText(absolute(fromText(own.get("dir") ?? DIRECTORY)));
  own.delete("dir");
  return { own, directives, directory };
}

/** Lines of configuration that the words stand for. */
function directivesOf(
  args: readonly string[],
  ownNames: readonly string[],
  absolute: (path: string) => string,
): Directive[] {
  const line = parseCommandLine(args);
  if (line.action === "exit") {
    throw new UsageError(`aikv-cluster does not support the option ${args[0]}`);
  }
  if (line.readsStandardInput) {
    throw new UsageError(
      "aikv-cluster cannot read its configuration from standard input",
    );
  }
  const options = line.options.split("\n").flatMap((text) => {
    const words = splitArguments(text);
    return words === null || words.length === 0
      ? []
      : [readDirective(words, ownNames)];
  });
  if (line.file === null) return options;
  return [["include", absolute(line.file)], ...options];
}

function readDirective(
  [word, ...values]: readonly string[],
  ownNames: readonly string[],
): Directive {
  const name = lowerCase(word);
  const reason = OWN_SETTINGS[name];
  if (reason !== undefined) {
    throw new UsageError(`${reason}: remove --${name}`);
  }
  // The nodes' configuration suggests the names of server options.
  const hint = OPTION_TABLE.find(name) === undefined
    ? didYouMean(
      `--${name}`,
      [...ownNames, "forward"].map((own) => `--${own}`),
      ". ",
    )
    : "";
  if (hint !== "") throw new UsageError(`Unknown option --${name}${hint}`);
  return [name === "forward" ? "cluster-forward" : name, ...values];
}

/** The value of a numeric option. Throws {@linkcode UsageError}. */
export function count(
  name: string,
  text: string | undefined,
  least: number,
): number | undefined {
  if (text === undefined) return undefined;
  const number = /^\d+$/.test(text) ? Number(text) : NaN;
  if (number >= least && number <= NODES_MAX) return number;
  throw new UsageError(
    `${name} must be a number from ${least} to ${NODES_MAX}`,
  );
}
