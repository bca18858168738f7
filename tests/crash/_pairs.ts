/** Two servers of which one is the master of the other, as the crash tests see them. */

import { strict as assert } from "node:assert";
import { RespClient, type SeededRandom, sleep } from "../_support/mod.ts";
import { type Store, STORES } from "./_stores.ts";
import { Victim } from "./_victim.ts";
import { disturb } from "./_writers.ts";

const SETTLE_MS_MAX = 60_000;
const POLL_MS = 100;

/** How two servers are set up, one after the other. */
export interface Setup {
  readonly name: string;
  readonly stores: readonly [Store, Store];
  readonly options: readonly string[];
  /** Replies wait for the replica: what was acknowledged is there. */
  readonly isGated: boolean;
}

function storeOf(name: string): Store {
  const store = STORES.find((one) => one.name === name);
  assert.ok(store, `no store is called ${name}`);
  return store;
}

const LOG = storeOf("append-only file, appendfsync everysec");
const CHURNING = storeOf("LSM store whose keys leave memory all the time");
const TIERED = storeOf("append-only file, tiny first tier");
const LSM = storeOf("LSM store, appendfsync everysec");
/** Nothing is there after a restart. */
const NOTHING: Store = {
  name: "no files",
  options: ["--save", "", "--appendonly", "no"],
  keeps: Infinity,
  disturb: () => Promise.resolve(),
};

const COMMON = ["--enable-debug-command", "yes", "--repl-diskless-sync-delay"];

export const SETUPS: readonly Setup[] = [
  { stores: [LOG, LOG], isGated: false },
  { stores: [LOG, LOG], isGated: true },
  { stores: [NOTHING, NOTHING], isGated: true },
  { stores: [TIERED, TIERED], isGated: false },
  { stores: [CHURNING, LOG], isGated: false },
  { stores: [LSM, CHURNING], isGated: false },
].map(({ stores, isGated }) => ({
  name: `${stores[0].name}; ${stores[1].name}${
    isGated ? "; min-replicas-to-acknowledge 1" : ""
  }`,
  stores: stores as [Store, Store],
  options: [
    ...COMMON,
    "0",
    ...isGated ? ["--min-replicas-to-acknowledge", "1"] : [],
  ],
  isGated,
}));

/** The value of a field of INFO; empty if there is none. */
export async function infoField(
  client: RespClient,
  name: string,
): Promise<string> {
  const text = String(await client.call("INFO", "everything"));
  return text.match(new RegExp(`^${name}:(.*)\r$`, "m"))?.[1] ?? "";
}

/** One of the two. */
export class Server extends Victim {
  readonly store: Store;
  readonly #random: SeededRandom;
  #disturbance: Promise<void> = Promise.resolve();
  /** Replicas that it has given data to, as far as that is counted. */
  #syncs = { full: 0, partial: 0 };

  constructor(
    directory: string,
    store: Store,
    options: readonly string[],
    random: SeededRandom,
  ) {
    super(directory, [...store.options, ...options]);
    this.store = store;
    this.#random = random;
  }

  /** Starts it as a master, or as the replica of one, and disturbs it from then on. */
  async launch(master?: Server): Promise<void> {
    await this.start(...master?.asOption ?? []);
    this.#syncs = { full: 0, partial: 0 };
    this.#disturbance = disturb(this, this.store, this.#random.fork(), []);
  }

  /** How often it has given a replica data since this was asked last. */
  async newSyncs(): Promise<{ full: number; partial: number }> {
    using client = await this.connect();
    const { full, partial } = this.#syncs;
    this.#syncs = {
      full: Number(await infoField(client, "sync_full")),
      partial: Number(await infoField(client, "sync_partial_ok")),
    };
    return {
      full: this.#syncs.full - full,
      partial: this.#syncs.partial - partial,
    };
  }

  get asOption(): readonly string[] {
    return ["--replicaof", `127.0.0.1 ${this.port}`];
  }

  override async kill(): Promise<void> {
    await super.kill();
    await this.#disturbance;
  }

  /** Sends one command over a connection of its own. */
  async ask(...command: string[]): Promise<string> {
    using client = await this.connect();
    return String(await client.call(...command));
  }
}

/** Resolves when the replica has all that the master has: nobody must write. */
export async function settled(master: Victim, replica: Victim): Promise<void> {
  using ofMaster = await master.connect();
  using ofReplica = await replica.connect();
  const endMs = performance.now() + SETTLE_MS_MAX;
  while (performance.now() < endMs) {
    const isUp = await infoField(ofReplica, "master_link_status") === "up";
    const offset = await infoField(ofMaster, "master_repl_offset");
    if (isUp && await infoField(ofReplica, "slave_repl_offset") === offset) {
      return;
    }
    await sleep(POLL_MS);
  }
  throw new Error("the replica does not catch up");
}
