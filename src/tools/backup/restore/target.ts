/** The server or cluster that is restored into: its checks, and the loading of keys. */

import { keySlot } from "../../../base/key_slot.ts";
import {
  Cluster,
  type ClusterNode,
  count,
  define,
  type Endpoint,
  RdbCodec,
  type Server,
  ServerError,
  type SnapshotKey,
} from "../../follow/mod.ts";
import { OWNED, SECONDARY } from "../archive/plan.ts";
import { Refusal } from "../errors.ts";
import { type BackupParts, checkInterrupt } from "../parts.ts";
import { progressText } from "../words.ts";
import type { Part } from "./staging.ts";
import { TargetLink } from "./target_link.ts";

const READ_BYTES = 1024 * 1024;
/** Longer than any request may take, so that every node is heard. */
const PATIENCE_MS = 60_000;
const LOADING = "Restoring keys";

/** The numbers of keys in a restore. */
export interface Totals {
  restored: number;
  /** Their TTL has passed since the point that was restored. */
  expired: number;
  /** They existed in the target, which keeps its value. */
  existing: number;
}

/** Methods reject with `ServerError`. */
export class Target {
  readonly #parts: BackupParts;
  readonly #cluster: Cluster;
  readonly #isReplacing: boolean;
  readonly #links = new Map<ClusterNode, TargetLink>();
  readonly #totals: Totals = { restored: 0, expired: 0, existing: 0 };
  /** Whether the rest of a large value is left out. */
  #isSkipping = false;

  /** @param isReplacing allows deleting the target's data */
  constructor(parts: BackupParts, endpoint: Endpoint, isReplacing: boolean) {
    this.#parts = parts;
    this.#cluster = new Cluster(endpoint, parts.connect, PATIENCE_MS);
    this.#isReplacing = isReplacing;
  }

  async #sum(ask: (server: Server) => Promise<number>): Promise<number> {
    const cluster = this.#cluster;
    const answers = await cluster.tell(cluster.map.masters, ask);
    return [...answers.values()].reduce((sum, number) => sum + number, 0);
  }

  /** Rejects with `Refusal` unless the target can take databases up to this one. */
  async check(lastDatabase: number): Promise<void> {
    const { missingSlots, movingSlots } = await this.#cluster.refresh();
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
    await this.#sum(async (server) => {
      await server.call("SELECT", String(lastDatabase)).catch((error) => {
        if (!/out of range|not allowed/.test(error.message)) throw error;
        throw new Refusal(
          `The backup has keys in database ${lastDatabase}, which ${server.name} lacks.`,
        );
      });
      return 0;
    });
    if (this.#isReplacing) return;
    const keys = await this.#sum(async (server) => (await server.info()).keys);
    const libraries = await this.#sum(async (server) =>
      (await server.call("FUNCTION", "LIST") as readonly unknown[]).length
    );
    if (keys + libraries === 0) return;
    const data = keys > 0 ? count(keys, "key") : "function libraries";
    throw new Refusal(
      `The target has ${data}. Restore into an empty one, or add --replace to delete its data.`,
    );
  }

  /** Deletes the target's data if that is allowed, and loads the parts. */
  async load(parts: readonly Part[]): Promise<Totals> {
    const cluster = this.#cluster;
    for (const node of cluster.map.masters) {
      const link = await TargetLink.open(this.#parts, cluster.endpointOf(node));
      this.#links.set(node, link);
    }
    const evictedKeys = () =>
      this.#sum(async (server) => (await server.info()).number("evicted_keys"));
    const evictedBefore = await evictedKeys();
    // One node at a time, because a node that forwards passes these on to the others.
    for (const link of this.#links.values()) {
      if (!this.#isReplacing) break;
      link.send(0, ["FLUSHALL"]);
      link.send(0, ["FUNCTION", "FLUSH"]);
      await link.drain(0);
    }
    for (const link of this.#links.values()) {
      for (const { functions } of parts) {
        link.send(0, ["FUNCTION", "RESTORE", functions, "REPLACE"]);
      }
      await link.drain(0);
    }
    await this.#loadKeys(parts);
    await this.#define(parts);
    const evicted = await evictedKeys() - evictedBefore;
    if (evicted > 0) {
      throw new ServerError(
        `The target evicted ${count(evicted, "key")}. Raise its maxmemory.`,
      );
    }
    const totals = this.#totals;
    for (const { existingKeys } of this.#links.values()) {
      totals.existing += existingKeys;
      totals.restored -= existingKeys;
    }
    return totals;
  }

  /** Creates the search indexes. The keys are worth having even if the target has no search. */
  async #define(parts: readonly Part[]): Promise<void> {
    const cluster = this.#cluster;
    const commands = parts.flatMap(({ definitions }) => definitions);
    await cluster.tell(cluster.map.masters.slice(0, 1), async (server) => {
      for (const problem of new Set(await define(server, commands))) {
        this.#parts.screen.line(`Warning: ${problem}`);
      }
    });
  }

  async #loadKeys(parts: readonly Part[]): Promise<void> {
    const { screen, platform: { files, readProgramFile } } = this.#parts;
    const codec = await RdbCodec.start(readProgramFile("wasm/aikv.wasm"));
    const passes = [OWNED, SECONDARY].flatMap((role) =>
      parts.filter(({ roles }) => roles.includes(role))
        .map((part) => ({ ...part, role }))
    );
    const totalBytes = passes
      .reduce((sum, { path }) => sum + files.stat(path)!.sizeBytes, 0);
    let doneBytes = 0;
    const buffer = new Uint8Array(READ_BYTES);
    for (const { path, roles, role } of passes) {
      const reader = await codec.openSnapshot();
      const file = files.openPositioned(path);
      for (let offset = 0; !reader.isOver;) {
        const length = await file.readAtInBackground(buffer, offset);
        if (length === 0) throw new ServerError(`${path} is truncated`);
        reader.add(buffer.subarray(0, length));
        for (let key; (key = reader.next()) !== undefined;) {
          const slot = keySlot(key.name);
          if (roles[slot] !== role) continue;
          const link = this.#links.get(this.#cluster.map.owners[slot]!)!;
          const replaces = this.#isReplacing && role === OWNED;
          if (key.payload !== undefined) this.#sendWhole(link, key, replaces);
          else await this.#sendPiece(link, key, replaces);
        }
        for (const link of this.#links.values()) await link.drain();
        checkInterrupt(this.#parts);
        offset += length;
        doneBytes += length;
        screen.status(LOADING, progressText(LOADING, doneBytes, totalBytes));
      }
      file.close();
    }
    for (const link of this.#links.values()) await link.drain(0);
  }

  /** Counts a key; false if its TTL has passed. */
  #isAlive({ expiryMs = Infinity }: SnapshotKey): boolean {
    const isAlive = expiryMs > this.#parts.platform.clock.nowMs();
    this.#totals[isAlive ? "restored" : "expired"]++;
    return isAlive;
  }

  #sendWhole(link: TargetLink, key: SnapshotKey, replaces: boolean): void {
    if (!this.#isAlive(key)) return;
    const { db, name, expiryMs = 0, payload, usage, isBlessed } = key;
    const options = [...replaces ? ["REPLACE"] : [], "ABSTTL", ...usage];
    link.send(db, ["RESTORE", name, String(expiryMs), payload!, ...options]);
    if (isBlessed) link.send(db, ["BLESS", "SET", name, "NO-EVICT"]);
  }

  /** A large value is built by commands, so that neither side holds all of it at once. */
  async #sendPiece(
    link: TargetLink,
    key: SnapshotKey,
    replaces: boolean,
  ): Promise<void> {
    const { db, name, expiryMs } = key;
    if (key.isFirst) {
      this.#isSkipping = !this.#isAlive(key);
      if (replaces) link.send(db, ["UNLINK", name]);
      else if (!this.#isSkipping && await link.exists(db, name)) {
        link.existingKeys++;
        this.#isSkipping = true;
      }
    }
    if (this.#isSkipping) return;
    link.send(db, key.command!);
    if (!key.isLast) return;
    if (key.isBlessed) link.send(db, ["BLESS", "SET", name, "NO-EVICT"]);
    if (expiryMs !== undefined) {
      link.send(db, ["PEXPIREAT", name, String(expiryMs)]);
    }
  }

  close(): void {
    for (const link of this.#links.values()) link.close();
    this.#cluster.close();
  }
}
