/**
 * The vocabulary in which commands are described: flags, ACL categories, key specs and
 * arguments. It is that of Redis's command table, including the order of flags in
 * replies.
 */

import type { ArgumentView, TextArguments } from "./argument_view.ts";
import type { Traits } from "./traits.ts";

export type { ArgumentView, TextArguments };

/** The groups of the commands that belong to no data type, with their headings in the reference. */
export const GENERAL_GROUPS: Readonly<Record<string, string>> = {
  generic: "Keys",
  pubsub: "Pub/sub",
  transactions: "Transactions",
  scripting: "Scripts and functions",
  connection: "Connections",
  server: "Server",
  cluster: "Cluster",
  lsm: "LSM engine",
  archive: "Backup",
};

/**
 * A group of commands, as `COMMAND DOCS` names it: one of {@link GENERAL_GROUPS}, or one
 * that the command's data type declares. `CommandTable` refuses any other.
 */
export type CommandGroup = string;

/**
 * Properties of a command that the server acts on, in the order `COMMAND INFO`
 * shows them. `movablekeys` is never written in a spec: it follows from the key
 * specs (see entries.ts).
 */
export const COMMAND_FLAGS = [
  "write",
  "readonly",
  "denyoom",
  "admin",
  "pubsub",
  "noscript",
  "blocking",
  "loading",
  "stale",
  "skip_monitor",
  "skip_slowlog",
  "asking",
  "fast",
  "no_auth",
  "may_replicate",
  "sentinel",
  "only_sentinel",
  "no_mandatory_keys",
  "no_async_loading",
  "no_multi",
  "movablekeys",
  "allow_busy",
  "touches_arbitrary_keys",
] as const;

/** One of {@link COMMAND_FLAGS}. */
export type CommandFlag = typeof COMMAND_FLAGS[number];

/** The flags Redis acts on but leaves out of `COMMAND INFO`. */
export const HIDDEN_FLAGS: readonly CommandFlag[] = [
  "may_replicate",
  "sentinel",
  "only_sentinel",
  "touches_arbitrary_keys",
];

/**
 * The ACL categories of a Redis without modules, without their `@`, in the order it lists
 * them. The further categories of the data types follow them (`CommandTable.categoryBits`).
 */
export const ACL_CATEGORIES = [
  "keyspace",
  "read",
  "write",
  "set",
  "sortedset",
  "list",
  "hash",
  "string",
  "array",
  "bitmap",
  "hyperloglog",
  "geo",
  "stream",
  "pubsub",
  "admin",
  "fast",
  "slow",
  "blocking",
  "dangerous",
  "connection",
  "transaction",
  "scripting",
] as const;

/** One of {@link ACL_CATEGORIES}, or one that a data type declares. `CommandTable` refuses any other. */
export type AclCategory = string;

/** Remarks on a command for readers of its documentation. */
export type DocFlag = "deprecated" | "syscmd";

/** Uses of a key by a command, in the order `COMMAND INFO` shows them. */
export const KEY_FLAGS = [
  "RO",
  "RW",
  "OW",
  "RM",
  "access",
  "update",
  "insert",
  "delete",
  "not_key",
  "incomplete",
  "variable_flags",
] as const;

/** One of {@link KEY_FLAGS}. */
export type KeyFlag = typeof KEY_FLAGS[number];

/** Where to start looking for keys. Index 0 is the command name (for a subcommand, its container's). */
export type BeginSearch =
  | { readonly type: "index"; readonly index: number }
  | {
    readonly type: "keyword";
    /** Found without regard to case; the keys follow it. */
    readonly keyword: string;
    /** First argument to look at; negative counts from the end and searches backwards. */
    readonly startFrom: number;
  }
  | { readonly type: "unknown" };

/** Which arguments are keys, from the place where the search began. */
export type FindKeys =
  | {
    readonly type: "range";
    /** Relative to the first key if 0 or more, else counted from the last argument (-1). */
    readonly lastKey: number;
    readonly keyStep: number;
    /** With `lastKey` -1: only the first 1/limit of the remaining arguments; 0 and 1 mean all. */
    readonly limit: number;
  }
  | {
    readonly type: "keynum";
    /** The argument that holds the number of keys, relative to where the search began. */
    readonly keyNumIndex: number;
    /** The first key, relative to where the search began. */
    readonly firstKey: number;
    readonly keyStep: number;
  }
  | { readonly type: "unknown" };

/** One rule that finds keys among the arguments of a command. */
export interface KeySpec {
  readonly flags: readonly KeyFlag[];
  readonly beginSearch: BeginSearch;
  readonly findKeys: FindKeys;
  readonly notes?: string;
}

/** A key found in the arguments of a call. */
export interface KeyReference {
  /** Its position among the arguments; 0 is the command name. */
  readonly index: number;
  readonly flags: readonly KeyFlag[];
}

/**
 * The use that a command makes of the keys of a search index.
 *
 * - `read`: it may reveal any of them, or change how they are found.
 * - `query`: it leaves out those that the user may not read.
 * - `create`: its arguments define the index.
 * - `delete`: it deletes them.
 */
export type IndexUse = "read" | "query" | "create" | "delete";

/** Finds keys, or their flags, where key specs cannot; no keys if the arguments are invalid. */
export type KeyFinder = (args: ArgumentView) => KeyReference[];

/** The types of arguments in `COMMAND DOCS`. */
export type ArgumentType =
  | "string"
  | "integer"
  | "double"
  | "key"
  | "pattern"
  | "unix-time"
  | "pure-token"
  | "oneof"
  | "block";

/** Properties of an argument besides its name and type. */
export interface ArgumentOptions {
  /** The word that comes before the value, in upper case. */
  readonly token?: string;
  /** How documentation shows the value, if not by the argument's name. */
  readonly displayText?: string;
  /** For keys: which of the command's key specs finds this argument. */
  readonly keySpecIndex?: number;
  readonly summary?: string;
  readonly since?: string;
  readonly deprecatedSince?: string;
  readonly optional?: boolean;
  readonly multiple?: boolean;
  /** With `multiple`: the token is repeated before every value. */
  readonly multipleToken?: boolean;
}

/** An argument as `COMMAND DOCS` describes it. */
export interface ArgumentSpec extends ArgumentOptions {
  readonly name: string;
  readonly type: ArgumentType;
  /** The alternatives of a `oneof`, the parts of a `block`. */
  readonly arguments?: readonly ArgumentSpec[];
}

/** One change to a command: the version it came with, and what changed. */
export type HistoryEntry = readonly [since: string, change: string];

/** The description of one command or subcommand. */
export interface CommandMetadata {
  /** Lower case; a subcommand's own part only. */
  readonly name: string;
  readonly summary: string;
  readonly since: string;
  readonly group: CommandGroup;
  readonly complexity?: string;
  /**
   * Number of arguments with the command name (and the container's name);
   * negative: at least that many.
   */
  readonly arity: number;
  readonly flags: readonly CommandFlag[];
  /** Only those that do not follow from the flags, the module or the group of a data type. */
  readonly acl?: readonly AclCategory[];
  /** Hints for clients and proxies, lower case. */
  readonly tips?: readonly string[];
  readonly docFlags?: readonly DocFlag[];
  readonly deprecatedSince?: string;
  readonly replacedBy?: string;
  readonly history?: readonly HistoryEntry[];
  readonly keys?: readonly KeySpec[];
  readonly arguments?: readonly ArgumentSpec[];
  /** How the server treats it, where that differs from the default. */
  readonly traits?: Partial<Traits>;
  readonly subcommands?: readonly this[];
  /** Present where key specs alone do not give the keys and their flags. */
  readonly getKeys?: KeyFinder;
  /**
   * Used instead of the key specs where those can be misled: by an option that
   * is given twice, or a name that reads like one. Then a command would touch
   * keys that nobody has checked.
   */
  readonly parseKeys?: KeyFinder;
  /** For a search command with an argument named `index` or `alias`; `read` if absent. */
  readonly indexUse?: (args: ArgumentView) => IndexUse;
  /** For one shard's part of a command: the names of that command, whose permissions apply. */
  readonly partOf?: (args: TextArguments) => readonly string[];
}

/** A command's description with the functions that execute it for a `Call`. */
export interface CommandDefinition<Call> extends CommandMetadata {
  /** Absent for a container that is nothing without a subcommand. */
  readonly handler?: (call: Call) => void;
}
