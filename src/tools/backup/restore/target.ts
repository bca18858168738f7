/** The server or cluster that is restored into, and the loading of keys. */

import type { Endpoint } from "../../common/address.ts";
import { type Server, ServerError } from "../../common/server.ts";
import { count } from "../../common/words.ts";
import { Cluster } from "../../common/cluster/cluster.ts";
import type { ClusterNode } from "../../common/cluster/cluster_map.ts";
import {
  copyDefinitions,
  defineMissing,
} from "../../common/cluster/definitions.ts";
import {
  type Command,
  type TargetLimits,
  targetLimitsOf,
} from "../../common/cluster/target_limits.ts";
import {
  blessingOf,
  type SnapshotKey,
  writingCommands,
} from "../../follow/mod.ts";
import { Refusal } from "../errors.ts";
import type { BackupParts } from "../parts.ts";
import { makeDurable } from "./durability.ts";
import { untilSettled, untilWritable } from "./settling.ts";
import { visitKeys } from "./staged_keys.ts";
import type { Part } from "./staging.ts";
import { TargetLink } from "./target_link.ts";

/** Longer than any request may take, so that every node is heard. */
const PATIENCE_MS = 60_000;

/** The commands that delete the data of a master. Its memory is free when they return. */
export const EMPTYING: readonly Command[] = [
  ["FLUSHALL", "SYNC"],
  ["FUNCTION", "FLUSH"],
];

/** The outcome of a restore. */
export interface Totals {
  /** The number of keys. */
  readonly restored: number;
  /** Their TTL has passed since the point that was restored. */
  readonly expired: number;
  /** They existed in the target, which keeps its value. */
  readonly existing: number;
  /** The search definitions and flags that the target has refused. */
  readonly omissions: readonly string[];
}

async function sum(
  cluster: Cluster,
  ask: (server: Server) => Promise<number>,
): Promise<number> {
  return (await cluster.tellMasters(ask)).reduce(
    (sum, number) => sum + number,
    0,
  );
}

/**
 * Finds the nodes of a target, and keeps no connection that its `timeout` could close. Rejects
 * with `Refusal` unless all slots are stable, and it is empty or its data may be deleted.
 */
export async function findTarget(
  parts: BackupParts,
  endpoint: Endpoint,
  isReplacing: boolean,
): Promise<Cluster> {
  const cluster = new Cluster(endpoint, parts.connect, PATIENCE_MS);
  const { missingSlots, movingSlots } = await cluster.refresh().finally(() =>
    cluster.close()
  );
  if (missingSlots > 0) {
    throw new Refusal(
      `The target has ${count(missingSlots, "slot")} without a master.`,
    );
  }
  if (movingSlots > 0) {
    throw new Refusal(
      "The target is migrating slots. Wait until it is done.",
    );
  }
  if (isReplacing) return cluster;
  const keys = await sum(cluster, async (server) => (await server.info()).keys);
  const libraries = await sum(
    cluster,
    async (server) =>
      (await server.call("FUNCTION", "LIST") as readonly unknown[]).length,
  );
  if (keys + libraries === 0) return cluster;
  const data = keys > 0 ? count(keys, "key") : "function libraries";
  throw new Refusal(
    `The target has ${data}. Restore into an empty one, or add --replace to delete its data.`,
  );
}

/** Methods reject with `ServerError`. */
export class Target {
  readonly cluster: Cluster;
  readonly limits: TargetLimits;
  /** Whether its data may be deleted. */
  readonly isReplacing: boolean;
  readonly links = new Map<ClusterNode, TargetLink>();
  readonly #parts: BackupParts;
  /** Whether the rest of a large value is left out. */
  #isSkipping = false;

  private constructor(
    parts: BackupParts,
    cluster: Cluster,
    limits: TargetLimits,
    isReplacing: boolean,
  ) {
    this.#parts = parts;
    this.cluster = cluster;
    this.limits = limits;
    this.isReplacing = isReplacing;
  }

  /** Connects to every master. Rejects as {@linkcode findTarget} does. */
  static async open(
    parts: BackupParts,
    endpoint: Endpoint,
    isReplacing: boolean,
  ): Promise<Target> {
    const cluster = await findTarget(parts, endpoint, isReplacing);
    const target = new Target(
      parts,
      cluster,
      await targetLimitsOf(cluster),
      isReplacing,
    );
    for (const node of cluster.map.masters) {
      target.links.set(
        node,
        await TargetLink.open(parts, cluster.endpointOf(node)),
      );
    }
    return target;
  }

  /** Rejects with `Refusal` unless the target is still as `open` has found it. */
  async confirm(): Promise<void> {
    const { endpoint, map } = this.cluster;
    const now = await findTarget(this.#parts, endpoint, this.isReplacing);
    await this.drain(0);
    if (
      map.owners.every((node, slot) => node!.id === now.map.owners[slot]!.id)
    ) return;
    throw new Refusal(
      "Slots of the target have just changed their master. Run the restore again.",
    );
  }

  /** Whether search definitions are dropped one by one. Those of a cluster outlast a FLUSHALL of each master. */
  get dropsDefinitions(): boolean {
    return this.isReplacing && !this.cluster.isSingle;
  }

  /** Waits until few bytes are unanswered on each link, or so many. */
  async drain(bytesMax?: number): Promise<void> {
    for (const link of this.links.values()) await link.drain(bytesMax);
  }

  /** Deletes the target's data if that is allowed, and loads the parts. */
  async load(staged: readonly Part[]): Promise<Totals> {
    const omissions = await this.#prepare(staged);
    const evictedKeys = () =>
      sum(
        this.cluster,
        async (server) => (await server.info()).number("evicted_keys"),
      );
    const evictedBefore = await evictedKeys();
    await this.#broadcast(
      staged.map((
        { functions },
      ) => ["FUNCTION", "RESTORE", functions, "REPLACE"]),
    );
    const { sent, expired, blessError } = await this.#sendKeys(staged);
    omissions.push(...await this.#complete(staged));
    if (blessError !== undefined) {
      omissions.push(`The BLESS flags of keys: ${blessError}`);
    }
    const evicted = await evictedKeys() - evictedBefore;
    if (evicted > 0) {
      throw new ServerError(
        `The target evicted ${
          count(evicted, "key")
        }. Raise its maxmemory, or with the LSM engine its lsm-max-disk.`,
      );
    }
    const existing = [...this.links.values()].reduce(
      (sum, link) => sum + link.existingKeys,
      0,
    );
    return { restored: sent - existing, expired, existing, omissions };
  }

  /** Does all that must precede the keys; resolves to the problems. */
  async #prepare(staged: readonly Part[]): Promise<string[]> {
    const { cluster } = this;
    if (this.isReplacing) await this.#broadcast(EMPTYING);
    // One node changes the search definitions for all.
    const omissions = this.dropsDefinitions
      ? await cluster.tellOne((server) => copyDefinitions([], server))
      : [];
    await cluster.tellMasters((server) => untilWritable(this.#parts, server));
    // These indexes would miss the keys. The others are built faster afterwards, when problems are reported.
    for (const { definitions } of staged) {
      const early = definitions.filter(([command, ...words]) =>
        command === "FT.CREATE" &&
        words.some((word) => /^SKIPINITIALSCAN$/i.test(word))
      );
      await cluster.tellOne((server) => defineMissing(early, server));
    }
    return omissions;
  }

  /** Does all that follows the keys, until they are on disk; resolves to the problems. */
  async #complete(staged: readonly Part[]): Promise<string[]> {
    const { masters } = this.cluster.map;
    using group = this.cluster.groupOf(masters);
    const omissions: string[] = [];
    // Only the connection that has made the definitions can wait for their sync.
    await group.each(async (server, node) => {
      for (const { definitions } of node === masters[0] ? staged : []) {
        omissions.push(...await defineMissing(definitions, server));
      }
    });
    await group.each(async (server, node) => {
      await untilSettled(this.#parts, server);
      await makeDurable(this.#parts, server, this.links.get(node)!);
    });
    return omissions;
  }

  async #sendKeys(
    staged: readonly Part[],
  ): Promise<
    { sent: number; expired: number; blessError: string | undefined }
  > {
    let sent = 0;
    let blessError: string | undefined;
    const expired = await visitKeys(this.#parts, staged, this.limits, {
      label: "Restoring keys",
      visit: (key, slot, isOwned) => {
        const link = this.links.get(this.cluster.map.owners[slot]!)!;
        const replaces = this.isReplacing && isOwned;
        if (key.isFirst) sent++;
        if (key.payload === undefined) {
          return this.#sendPiece(link, key, replaces);
        }
        for (const command of writingCommands(key, replaces)) {
          link.send(key.db, command);
        }
      },
      bless: async (db, name, slot) => {
        const link = this.links.get(this.cluster.map.owners[slot]!)!;
        link.select(db);
        const error = await link.errorOf(blessingOf(name));
        if (error !== undefined && !error.endsWith("no such key")) {
          blessError ??= error;
        }
      },
      drain: () => this.drain(),
    });
    await this.drain(0);
    return { sent, expired, blessError };
  }

  /** One node at a time, because a node that forwards passes these commands on to the others. */
  async #broadcast(commands: readonly Command[]): Promise<void> {
    for (const link of this.links.values()) {
      for (const command of commands) link.send(0, command);
      await link.drain(0);
    }
  }

  /** A large value is built by commands, so that neither side holds all of it at once. */
  async #sendPiece(
    link: TargetLink,
    key: SnapshotKey,
    replaces: boolean,
  ): Promise<void> {
    if (key.isFirst) {
      this.#isSkipping = !replaces && await link.exists(key.db, key.name);
      if (this.#isSkipping) link.existingKeys++;
    }
    if (this.#isSkipping) return;
    for (const command of writingCommands(key, replaces)) {
      link.send(key.db, command);
      await link.drain();
    }
  }

  [Symbol.dispose](): void {
    for (const link of this.links.values()) link.close();
  }
}
