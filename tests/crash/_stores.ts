/**
 * The ways in which data are kept, as the crash tests see them: options of the
 * server, and what it promises with them. Another store is another entry.
 */

import { RespClient, type SeededRandom, sleep } from "../_support/mod.ts";
import type { Ledger } from "./_ledger.ts";
import { pagedLedger } from "./_paged_ledger.ts";

/** What is done beside the writes until the server is killed. */
export type Disturbance = (
  client: RespClient,
  random: SeededRandom,
  onSaving: () => () => void,
) => Promise<void>;

export interface Store {
  readonly name: string;
  readonly options: readonly string[];
  /**
   * An acknowledged write that is older must not be lost, in milliseconds.
   * `saved`: only what was acknowledged before a save that has succeeded began.
   */
  readonly keeps: number | "saved";
  readonly disturb: Disturbance;
  /** What is written, if not small values. */
  readonly ledger?: Ledger;
}

const APPEND_ONLY = [
  ...["--save", "", "--appendonly", "yes"],
  ...["--auto-aof-rewrite-min-size", "200kb"],
];

/** Rewrites the log every now and then, besides what the server does itself. */
async function rewrite(client: RespClient, random: SeededRandom) {
  for (;;) {
    await sleep(random.integer(0, 300));
    await client.send("BGREWRITEAOF");
  }
}

/** Saves without end, by turns in the background and in the foreground. */
async function save(
  client: RespClient,
  random: SeededRandom,
  onSaving: () => () => void,
) {
  for (;;) {
    const succeeded = onSaving();
    if (random.chance(0.3)) {
      await client.call("SAVE");
      succeeded();
    } else {
      await client.call("BGSAVE");
      let info: string;
      do {
        await sleep(2);
        info = String(await client.call("INFO", "persistence"));
      } while (info.includes("rdb_bgsave_in_progress:1"));
      if (info.includes("rdb_last_bgsave_status:ok")) succeeded();
    }
    await sleep(random.integer(0, 20));
  }
}

/** One more, of which everything acknowledged must be there: `--option value …`. */
function storeOfEnvironment(): Store[] {
  const options = Deno.env.get("AIKV_CRASH_OPTIONS");
  return options === undefined ? [] : [{
    name: options,
    options: options.split(" "),
    keeps: 0,
    disturb: rewrite,
  }];
}

export const STORES: readonly Store[] = [
  {
    name: "append-only file, appendfsync always",
    options: [...APPEND_ONLY, "--appendfsync", "always"],
    keeps: 0,
    disturb: rewrite,
  },
  {
    name: "append-only file, appendfsync everysec",
    options: [...APPEND_ONLY, "--appendfsync", "everysec"],
    keeps: 0,
    disturb: rewrite,
  },
  {
    name: "append-only file of commands only, appendfsync always",
    options: [
      ...[...APPEND_ONLY, "--appendfsync", "always"],
      ...["--aof-use-rdb-preamble", "no", "--aof-timestamp-enabled", "yes"],
    ],
    keeps: 0,
    disturb: rewrite,
  },
  {
    name: "append-only file, tiny first tier",
    options: [
      ...[...APPEND_ONLY, "--appendfsync", "always"],
      ...["--first-tier-size", "1"],
    ],
    keeps: 0,
    disturb: rewrite,
  },
  {
    name: "RDB file",
    options: ["--save", "", "--appendonly", "no"],
    keeps: "saved",
    disturb: save,
  },
  {
    name: "LSM store whose keys leave memory all the time",
    options: [
      ...["--save", "", "--storage-engine", "lsm", "--lsm-churn", "yes"],
      ...["--appendfsync", "always"],
    ],
    keeps: 0,
    disturb: rewrite,
  },
  {
    name: "LSM store, appendfsync everysec",
    options: [
      ...["--save", "", "--storage-engine", "lsm", "--maxmemory", "3mb"],
      ...["--appendfsync", "everysec"],
    ],
    keeps: 0,
    disturb: rewrite,
  },
  {
    name: "LSM store with paged collections several times its memory",
    options: [
      ...["--save", "", "--storage-engine", "lsm", "--maxmemory", "4mb"],
      ...["--appendfsync", "always"],
    ],
    keeps: 0,
    disturb: rewrite,
    ledger: pagedLedger(1000),
  },
  ...storeOfEnvironment(),
];

/** The LSM stores whose files stay out of the page cache: with direct reads, and with reads on threads. */
export const COLD_STORES: readonly Store[] = ["yes", "no"].flatMap((reactor) =>
  STORES.filter(({ options }) =>
    options.includes("lsm") && options.includes("--maxmemory")
  )
    .map((store) => ({
      ...store,
      name: `${store.name}, from the device, reactor ${reactor}`,
      options: [...store.options, "--reactor", reactor],
    }))
);
