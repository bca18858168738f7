/** Scans a private server for what only a running server knows of its keys. */

import { toBytes, toText } from "../../../base/byte_string.ts";
import { keySlot, SLOTS } from "../../../base/key_slot.ts";
import { isError, lineOf } from "../../../base/resp/replies.ts";
import { Pipeline, scanPageOf } from "../../common/pipeline.ts";
import type { Info } from "../../common/server.ts";
import type { Command } from "../../common/cluster/target_limits.ts";
import { SERIES_TYPE, seriesLinksOf } from "../../follow/mod.ts";
import { Refusal } from "../errors.ts";
import type { BackupParts } from "../parts.ts";
import { barText } from "../words.ts";
import type { PrivateServer } from "./private_server.ts";

const LABEL = "Counting keys";
const SCAN_COUNT = "1000";
/** How much more than `MEMORY USAGE` the keys take with their hash tables, at most. */
const TABLE_FACTOR = 1.1;
/** The LSM engine may hold a value of this size in pages. */
const PAGED_BYTES_MIN = 16 * 1024;
/** How much more a collection takes outside of pages, on top of `TABLE_FACTOR`. */
const UNPAGED_FACTOR = 1.2;

/** A compaction rule between two slots. */
export interface CrossSlotRule {
  readonly db: number;
  readonly source: Uint8Array;
  readonly destination: Uint8Array;
}

/** The keys that have not expired. */
export interface Inventory {
  readonly isLsm: boolean;
  /** By database and by the reply to `TYPE`, their number. */
  readonly counts: Map<number, Map<string, number>>;
  /** By slot, their `used_memory` with the memory engine, indexes included. An estimate. */
  readonly slotBytes: Float64Array;
  /** The part of that which the search indexes take. */
  readonly indexBytes: number;
  readonly crossSlotRules: CrossSlotRule[];
}

/** The `used_memory` that a server would have without its data. */
export function overheadBytes(info: Info): number {
  // The backlog grows beyond its size only while a replica or a backup lags.
  return info.number("used_memory_startup") +
    info.number("mem_clients_normal") +
    info.number("mem_cluster_links") +
    Math.min(
      info.number("mem_replication_backlog"),
      info.number("repl_backlog_size"),
    );
}

/** Sends commands together, and passes each reply to `take`, during which it is valid. */
function callAll(
  pipeline: Pipeline,
  commands: readonly Command[],
  take: (reply: Uint8Array, index: number) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    if (commands.length === 0) return resolve();
    const fail = (reason: string) =>
      reject(new Refusal(`The staged data cannot be read: ${reason}`));
    let index = 0;
    pipeline.send({
      bytes: pipeline.write(...commands),
      repliesLeft: commands.length,
      onReply: (reply) => {
        if (!isError(reply)) take(reply, index);
        // A series may expire between two commands.
        else if (!lineOf(reply).includes("does not exist")) {
          fail(toText(lineOf(reply)));
        }
        if (++index === commands.length) resolve();
      },
      onLost: () => fail("connection lost"),
    });
  });
}

/** Adds some keys of a database. */
async function addKeys(
  { isLsm, counts, slotBytes, crossSlotRules }: Inventory,
  pipeline: Pipeline,
  db: number,
  names: readonly Uint8Array[],
): Promise<void> {
  const details: [Command, (reply: Uint8Array) => void][] = [];
  const typeCounts = counts.get(db)!;
  const types: string[] = [];
  const add = (usage: Uint8Array, at: number): void => {
    const [source, type] = [names[at], types[at]];
    if (type === "none") return;
    const bytes = Number(lineOf(usage));
    const slot = keySlot(source);
    typeCounts.set(type, (typeCounts.get(type) ?? 0) + 1);
    slotBytes[slot] += bytes;
    if (type === SERIES_TYPE) {
      details.push([["TS.INFO", source], (reply) => {
        for (const rule of seriesLinksOf(reply).rules) {
          const destination = toBytes(rule.destination);
          if (keySlot(destination) !== slot) {
            crossSlotRules.push({ db, source: source.slice(), destination });
          }
        }
      }]);
    } else if (isLsm && type === "string") {
      // The pages of a string leave out its runs of zeros.
      details.push([
        ["STRLEN", source],
        (length) =>
          slotBytes[slot] += Math.max(0, Number(lineOf(length)) - bytes),
      ]);
    } else if (isLsm && bytes >= PAGED_BYTES_MIN) {
      slotBytes[slot] += bytes * (UNPAGED_FACTOR - 1);
    }
  };
  await Promise.all([
    callAll(
      pipeline,
      names.map((name) => ["TYPE", name]),
      (reply) => types.push(lineOf(reply)),
    ),
    callAll(pipeline, names.map((name) => ["MEMORY", "USAGE", name]), add),
  ]);
  await callAll(
    pipeline,
    details.map(([command]) => command),
    (reply, at) => details[at][1](reply),
  );
}

/** `MEMORY USAGE` samples large values and omits tables and indexes, which the server's totals correct. */
function calibrate(
  { isLsm, slotBytes }: Inventory,
  info: Info,
  scannedKeys: number,
): void {
  const sum = slotBytes.reduce((sum, bytes) => sum + bytes, 0);
  if (sum === 0) return;
  const guess = sum * TABLE_FACTOR +
    info.number("search_used_memory_indexes") * scannedKeys / info.keys;
  const used = isLsm
    ? guess
    : Math.max(0, info.number("used_memory") - overheadBytes(info));
  // A replica keeps expired keys in its memory, but does not list them.
  const total = scannedKeys < info.keys ? Math.min(used, guess) : used;
  slotBytes.forEach((bytes, slot) => slotBytes[slot] = bytes * total / sum);
}

/** Rejects with `Refusal`. */
export async function takeInventory(
  { screen }: BackupParts,
  process: PrivateServer,
): Promise<Inventory> {
  // Values that the log has deleted count in `used_memory` until they are freed.
  await process.poll(
    "Measuring",
    (info) =>
      info.number("lazyfree_pending_objects") +
          info.number("search_indexes_building") === 0
        ? 1
        : 0,
  );
  const info = await process.server.info("default", "search");
  const { keys } = info;
  const pipeline = new Pipeline(await process.open());
  const inventory: Inventory = {
    isLsm: info.isLsm,
    counts: new Map(),
    slotBytes: new Float64Array(SLOTS),
    indexBytes: info.number("search_used_memory_indexes"),
    crossSlotRules: [],
  };
  let scannedKeys = 0;
  try {
    for (const db of info.databases) {
      inventory.counts.set(db, new Map());
      await callAll(pipeline, [["SELECT", String(db)]], () => {});
      let cursor = "0";
      do {
        process.check();
        let names: Uint8Array[] = [];
        await callAll(
          pipeline,
          [["SCAN", cursor, "COUNT", SCAN_COUNT]],
          (page) => [cursor, names] = scanPageOf(page.slice()),
        );
        await addKeys(inventory, pipeline, db, names);
        scannedKeys += names.length;
        screen.status(LABEL, `${LABEL}: ${barText(scannedKeys / keys)}`);
      } while (cursor !== "0");
    }
  } finally {
    pipeline.close();
  }
  calibrate(inventory, info, scannedKeys);
  return inventory;
}
