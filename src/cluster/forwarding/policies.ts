/**
 * Commands that concern more than the shard of their keys, or less. All others run
 * whole in the one shard that has all of their keys, and those without keys where
 * the client is. A test holds this list against the hints for clusters in the
 * command table.
 */

import type { Joining } from "./joined_replies.ts";

/** Way of a command through the cluster. */
export type Policy =
  /** Runs where the client is: it is about that node, or about the client. */
  | { readonly kind: "here" }
  /**
   * Its arguments come in groups that begin with a key and have nothing to do with
   * each other, so that each shard can be given its own.
   */
  | {
    readonly kind: "groups";
    /** Arguments of a group. */
    readonly size: number;
    /** Arguments behind the groups, which are for all of them. */
    readonly trailing: number;
    /** "places": an element of the reply for each group. */
    readonly joining: Joining | "places";
  }
  /** Runs in every shard, or at every node. */
  | {
    readonly kind: "everywhere";
    readonly at: "shards" | "nodes";
    readonly joining: Joining;
  }
  /** Its first argument belongs to a slot as a key does, such as a shard channel. */
  | { readonly kind: "channel" }
  /** Goes through the shards one after another. */
  | { readonly kind: "scan" }
  /** Runs in one shard, chosen by lot. */
  | { readonly kind: "random" };

const HERE: Policy = { kind: "here" };

function groups(
  size: number,
  trailing: number,
  joining: Joining | "places",
): Policy {
  return { kind: "groups", size, trailing, joining };
}

function everywhere(
  joining: Joining,
  at: "shards" | "nodes" = "shards",
): Policy {
  return { kind: "everywhere", at, joining };
}

/** By full name. */
export const POLICIES: Readonly<Record<string, Policy | undefined>> = {
  del: groups(1, 0, "sum"),
  unlink: groups(1, 0, "sum"),
  exists: groups(1, 0, "sum"),
  touch: groups(1, 0, "sum"),
  mget: groups(1, 0, "places"),
  mset: groups(2, 0, "first"),
  "json.mget": groups(1, 1, "places"),
  "json.mset": groups(3, 0, "first"),
  // Each series must be written in its own shard, where its compactions are.
  "ts.madd": groups(3, 0, "places"),

  dbsize: everywhere("sum"),
  keys: everywhere("elements"),
  flushall: everywhere("first"),
  flushdb: everywhere("first"),
  swapdb: everywhere("first"),
  wait: everywhere("least"),
  waitaof: everywhere("least of each"),
  "function|delete": everywhere("first"),
  "function|flush": everywhere("first"),
  "function|kill": everywhere("any"),
  "function|load": everywhere("first"),
  "function|restore": everywhere("first"),
  "script|exists": everywhere("least of each"),
  "script|kill": everywhere("any"),
  "script|load": everywhere("first", "nodes"),
  "script|flush": everywhere("first", "nodes"),

  scan: { kind: "scan" },
  randomkey: { kind: "random" },
  spublish: { kind: "channel" },
  // Its cursor belongs to a slot in the same way.
  clusterscan: { kind: "channel" },

  // Their keys are names of what stays with the client.
  ssubscribe: HERE,
  sunsubscribe: HERE,
  // Fieldsets stay with the client, and travel with each HIMPORT SET.
  "himport|prepare": HERE,
  "himport|discard": HERE,
  "himport|discardall": HERE,
};

/**
 * Commands without keys that may run elsewhere as part of a transaction: where they
 * run makes no difference.
 */
export const TRAVELLERS: ReadonlySet<string> = new Set([
  ...["ping", "echo", "time", "select", "publish", "lolwut"],
  ...["eval", "eval_ro", "evalsha", "evalsha_ro", "fcall", "fcall_ro"],
]);

/** Commands without keys whose subject is the whole key space. */
export const WHOLE_KEYSPACE: ReadonlySet<string> = new Set(
  ["dbsize", "flushall", "flushdb", "keys", "randomkey", "scan"],
);
