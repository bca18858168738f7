/**
 * How the server treats a command, beyond the flags that Redis defines. A spec lists the
 * traits that differ from the defaults, and a subcommand also has those of its container.
 * Code outside a command's own file should ask for a trait instead of comparing names.
 */

import type { ArgumentView } from "./argument_view.ts";
import type { TimeoutFinder } from "./blocking_timeout.ts";
import type { Policy } from "./forwarding_policy.ts";
import type { SecretFinder } from "./secrets.ts";

/** The ways in which the first argument of a command names a script. */
export type ScriptNaming = "text" | "digest" | "function";

/** The algorithms by which a cross-shard transaction runs a command with keys in several shards. */
export type SpanningStrategy =
  | "all or none"
  | "first pop"
  | "gather"
  | "list move"
  | "member move"
  | "series read"
  | "set move"
  | "sorted set move"
  | "stream read";

/** A database that a call uses. */
export interface DatabaseReference {
  readonly db: number;
  /** The argument that names it; 0: none, it is the client's own, or all are used. */
  readonly index: number;
}

/** The databases that a client's call can see: `current` is its own, of `count`. */
export interface DatabaseView {
  readonly current: number;
  readonly count: number;
}

export type DatabaseFinder = (
  args: ArgumentView,
  view: DatabaseView,
) => DatabaseReference[];

/** The parts that a command other than a write to its keys plays in a replication stream. */
export type StreamRole =
  | "select"
  | "multi"
  | "exec"
  /** Changes the whole key space. */
  | "everything"
  | "functions"
  /** Belongs to a slot migration, or removes the keys of whole slots. */
  | "slots"
  /** Is for replicas only. */
  | "remark"
  /** Changes no data. */
  | "nothing";

/** The facts that a tool needs to send a command of a replication stream to another master. */
export interface StreamTraits {
  /** Its role, unless it writes its keys or other traits tell it. */
  readonly role?: StreamRole;
  /** The argument that is a Unix time in milliseconds at which data expire; 0 there means never. */
  readonly expiryAt?: number;
  /** The first argument that may be the option PXAT. */
  readonly pxatFrom?: (args: ArgumentView) => number;
  /** Whether it leaves its keys the same whatever they were before. */
  readonly isAbsolute?: (args: ArgumentView) => boolean;
  /** Without the option TIMESTAMP, it takes the time of the server that runs it. */
  readonly hasTimestamp?: boolean;
}

/** Every trait of one command. */
export interface Traits {
  // Transactions and scripts.

  /** It runs at once inside MULTI. */
  readonly isNeverQueued: boolean;
  /** It runs the queued commands, and is checked and routed as they would be. */
  readonly runsQueue: boolean;
  readonly watch: "begins" | "ends" | undefined;
  /** It runs a script, whose declared flags replace the command's own. */
  readonly script: ScriptNaming | undefined;

  // Admission.

  /** A subscriber may send it in RESP2. */
  readonly isForSubscribers: boolean;
  /** The option that must allow it. */
  readonly enabledBy:
    | "enable-debug-command"
    | "enable-module-command"
    | undefined;
  /** It is refused, as writes are, while persistence fails. */
  readonly reportsDiskErrors: boolean;
  /** Which arguments are channels that need a permission. */
  readonly channels: "first" | "all" | "patterns" | undefined;
  /** The databases that need a permission, where its category does not tell. */
  readonly databases: DatabaseFinder | undefined;
  /**
   * The server keeps its arguments, beginning with `from`: names for the client,
   * settings, or code that is compiled.
   */
  readonly keeps:
    | { readonly what: "names" | "settings" | "code"; readonly from: number }
    | undefined;
  /** The timeout of a blocking command, which also limits waits before it runs. */
  readonly timeoutMs: TimeoutFinder | undefined;

  // Keys and databases.

  /** Its first argument becomes the client's database. */
  readonly selectsDatabase: boolean;
  /** Whether a call with so many arguments may write to another database. */
  readonly leavesDatabase: ((argc: number) => boolean) | undefined;
  /** It gives its second key the BLESS flag of its first, which a payload does not hold. */
  readonly copiesBlessing: boolean;
  /** It names no key, and its subject is the whole key space. */
  readonly usesAllKeys: boolean;
  /** The same for the keys of every database. */
  readonly usesAllDatabases: boolean;
  /** It removes keys that it does not name: all of its scope, or those of other nodes' slots. */
  readonly removes: "all keys" | "foreign keys" | undefined;
  /** It reads further keys through SORT's patterns. */
  readonly followsPatterns: boolean;
  /** It has finished with each key when it looks up the next, so keys that it has fetched can leave again. */
  readonly holdsOneKey: boolean;
  /** It replies with as many random elements as it is asked for, however few there are. */
  readonly drawsElements: boolean;
  /** It sends keys to another server. */
  readonly transfersKeys: boolean;
  /** It waits for all such transfers: it may reach any key, or forbid deleting one. */
  readonly awaitsTransfers: boolean;
  /** It does to each key what it would do to it alone, with so many arguments; else 0. */
  readonly argumentsPerKey: number;
  /** With whole groups of those arguments it replies OK whatever its keys hold, and is its own effect. */
  readonly isBlindWrite: boolean;
  /** It counts as an access even after CLIENT NO-TOUCH. */
  readonly ignoresNoTouch: boolean;
  /** It stores a serialized value, which may be of any type, under its first key. */
  readonly writesAnyType: boolean;

  // Monitoring and replication.

  /** Set if it has not exactly one reply: more follow without end, or it may have none or several. */
  readonly replies: "endless" | "irregular" | undefined;
  /** Whether request and reply bound its time. By default the flag `fast` says so. */
  readonly duration: "bounded" | "unbounded" | "per subscriber" | undefined;
  /** The arguments that SLOWLOG and MONITOR hide. */
  readonly secrets: SecretFinder | undefined;
  /** It is an operator's look at a key, which does not make the key hot. */
  readonly inspectsKeys: boolean;
  /** CLIENT CACHING applies to the command after it. */
  readonly keepsCaching: boolean;
  /** It changes no data, so its error does not stop a log or a master's stream. */
  readonly mayFailInStream: boolean;
  readonly inStream: StreamTraits;

  // Clusters that forward.

  /**
   * Every command without keys says what it concerns on a forwarding port: the client's
   * node, which includes the connection, or the whole cluster.
   */
  readonly scope: "node" | "cluster" | undefined;
  /** By default it runs in the shard of its keys, and without keys on the client's node. */
  readonly forwarding: Policy | undefined;
  readonly spanning: SpanningStrategy;
  /** It writes only through other commands, which are forwarded, so a replica may run it. */
  readonly delegates: boolean;
  /** Its use of its client's fieldsets. The one that it `uses` travels with it. */
  readonly fieldset:
    | "prepares"
    | "uses"
    | "discards"
    | "discards all"
    | undefined;
  /** Its use of the shard channels that it names, which have slots as keys do. */
  readonly shardChannels:
    | "subscribes"
    | "unsubscribes"
    | "publishes"
    | undefined;
  /** Without keys, any node may run it as part of a transaction. */
  readonly runsAnywhere: boolean;
  /** It concerns all shards, but a cross-shard transaction runs it on the client's node. */
  readonly isLocalInTransaction: boolean;
}

export const DEFAULT_TRAITS: Traits = {
  isNeverQueued: false,
  runsQueue: false,
  watch: undefined,
  script: undefined,
  isForSubscribers: false,
  replies: undefined,
  enabledBy: undefined,
  reportsDiskErrors: false,
  channels: undefined,
  databases: undefined,
  keeps: undefined,
  timeoutMs: undefined,
  selectsDatabase: false,
  leavesDatabase: undefined,
  copiesBlessing: false,
  usesAllKeys: false,
  usesAllDatabases: false,
  removes: undefined,
  followsPatterns: false,
  holdsOneKey: false,
  drawsElements: false,
  transfersKeys: false,
  awaitsTransfers: false,
  argumentsPerKey: 0,
  isBlindWrite: false,
  ignoresNoTouch: false,
  writesAnyType: false,
  duration: undefined,
  secrets: undefined,
  inspectsKeys: false,
  keepsCaching: false,
  mayFailInStream: false,
  inStream: {},
  scope: undefined,
  forwarding: undefined,
  spanning: "gather",
  delegates: false,
  fieldset: undefined,
  shardChannels: undefined,
  runsAnywhere: false,
  isLocalInTransaction: false,
};
