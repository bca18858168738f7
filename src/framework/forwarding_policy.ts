/** How a cluster that forwards runs a command that concerns more than the shard of its keys, or less. */

/** Ways to make one reply of those of several shards. */
export type Joining =
  /** Numbers are added. */
  | "sum"
  /** The least number counts. */
  | "least"
  /** Of arrays of numbers, the least at each place. */
  | "least of each"
  /** Elements of all arrays, one after another. */
  | "elements"
  /** All say the same: the first is it. */
  | "first"
  /** One that is no error, if there is any. */
  | "any";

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
    /** It changes code that the catalog holds, so running it in one place may be enough. */
    readonly changesCode?: true;
  }
  /** Its first argument belongs to a slot as a key does, such as a shard channel. */
  | { readonly kind: "channel" }
  /** Goes through the slots in order: for all keys, or for those that BLESS protects. */
  | { readonly kind: "scan"; readonly isBlessed?: true }
  /** Runs in one shard, chosen by lot. */
  | { readonly kind: "random" };

export function inGroups(
  size: number,
  joining: Joining | "places",
  trailing: number = 0,
): Policy {
  return { kind: "groups", size, trailing, joining };
}

/** The traits of a write that does to each key, with `size` arguments, what it would do to it alone. */
export function perKey(
  size: number,
  joining: Joining,
): { readonly argumentsPerKey: number; readonly forwarding: Policy } {
  return { argumentsPerKey: size, forwarding: inGroups(size, joining) };
}

export function everywhere(
  joining: Joining,
  at: "shards" | "nodes" = "shards",
): Policy {
  return { kind: "everywhere", at, joining };
}

/** The policy of a command that changes functions, which shards have, or scripts, which nodes have. */
export function changingCode(at: "shards" | "nodes"): Policy {
  return { kind: "everywhere", at, joining: "first", changesCode: true };
}
