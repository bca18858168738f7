/**
 * Copies keys in doubt from a master of the source to the target, some at a time.
 * Nothing of the stream is dealt with meanwhile, so a copy is never older than it.
 */

import { fromBytes, toBytes } from "../../../../base/byte_string.ts";
import { keySlot, SLOTS } from "../../../../base/key_slot.ts";
import { bulkOf, elementsOf, lineOf } from "../../../../base/resp/replies.ts";
import { scanPageOf } from "../../../common/pipeline.ts";
import { Info } from "../../../common/server.ts";
import { brokenRuleText } from "../compactions.ts";
import { restoreCommands } from "../../../common/cluster/target_limits.ts";
import { isSeries, linkingCommands } from "../source/series_links.ts";
import type { SourceReader } from "../source/source_reader.ts";
import type { TargetNode } from "../target/target_node.ts";
import type { ShardContext } from "./context.ts";
import { dueAfter, SOON_MS } from "./dispatcher.ts";
import type { DoubtfulKey } from "./doubts.ts";
import { databaseOf, type KeyId, keyIdOf, nameOf } from "./key_id.ts";
import { readFamily, readingOf } from "./readings.ts";

/** Time that a round is to take, by which the number of its keys is found. */
const ROUND_MS = 50;
const KEYS_MIN = 512;
const KEYS_MAX = 8192;
/** Bytes that a round, and a transaction of it, should not exceed by much. */
const ROUND_BYTES = 16 * 1024 * 1024;
const READING_BYTES = 256 * 1024;
const READING_KEYS_MAX = 64;
/** Slots whose keys are listed in a round. */
const SLOTS_A_ROUND = 256;
/** More than a slot can have; the server takes what there is. */
const ALL_KEYS = String(2 ** 31 - 1);
/** Replies of keys that do not exist. */
const NO_KEY_MS = -2;
const NO_KEYS = toBytes("*0\r\n");
const SCAN_COUNT = "1000";

/** A shard, and the way to read its keys. */
export interface CopierContext extends ShardContext {
  /** A connection to the master; undefined if there is none at the moment. */
  reader(): Promise<SourceReader | undefined>;
  /** The master has not given what it was asked for. */
  onRefusal(problem: string): void;
}

/** Copies keys in rounds whose size adapts to their duration. */
export class Copier {
  readonly #context: CopierContext;
  #keysMax = KEYS_MIN;
  /** Bytes of a key on average, lately. */
  #keyBytes = 1024;
  copiedBytes = 0;

  constructor(context: CopierContext) {
    this.#context = context;
  }

  /**
   * Copies some keys; false if none is due. `isFinal`: nothing changes at the source
   * any more, so keys are copied even if they expire at any moment.
   */
  async copySome(isFinal: boolean): Promise<boolean> {
    const { doubts, writes, clock, reader } = this.#context;
    const startMs = clock.monotonicMs();
    const nowMs = isFinal ? Infinity : startMs;
    if (doubts.slotCount === 0 && !doubts.isDue(nowMs)) return false;
    const source = await reader();
    if (source === undefined) return false;
    await writes.settle();
    const wereListed = await this.#listSlots(source);
    const keys: DoubtfulKey[] = [];
    const keysMax = Math.max(
      1,
      Math.min(this.#keysMax, ROUND_BYTES / this.#keyBytes),
    );
    const unreachable: DoubtfulKey[] = [];
    while (keys.length < keysMax) {
      const key = doubts.take(nowMs);
      if (key === undefined) break;
      if (writes.nodeOf(key.slot) === undefined) unreachable.push(key);
      else keys.push(key);
    }
    // During a cutover every key is due, so the loop would take a postponed one again.
    for (const key of unreachable) writes.postpone(key);
    if (keys.length === 0) return wereListed;
    const before = source.receivedBytes;
    const series = await Promise.all(
      this.#groupsOf(keys).map((group) => this.#copy(source, group, isFinal)),
    );
    await Promise.all(
      [...Map.groupBy(series.flat(), placeOf).values()]
        .map((group) => this.#copySeries(source, group, isFinal)),
    );
    this.#learn(
      keys.length,
      source.receivedBytes - before,
      clock.monotonicMs() - startMs,
    );
    return true;
  }

  #learn(keys: number, bytes: number, durationMs: number): void {
    this.copiedBytes += bytes;
    this.#keyBytes = Math.max(64, (this.#keyBytes + bytes / keys) / 2);
    if (durationMs > 2 * ROUND_MS) {
      this.#keysMax = Math.max(KEYS_MIN, this.#keysMax / 2);
    } else if (durationMs < ROUND_MS && keys >= this.#keysMax) {
      this.#keysMax = Math.min(KEYS_MAX, 2 * this.#keysMax);
    }
  }

  /** Keys by slot and database, not too many together. */
  #groupsOf(keys: readonly DoubtfulKey[]): DoubtfulKey[][] {
    const groupMax = Math.min(READING_KEYS_MAX, READING_BYTES / this.#keyBytes);
    const groups: DoubtfulKey[][] = [];
    const open = new Map<number, DoubtfulKey[]>();
    for (const key of keys) {
      const place = placeOf(key);
      const group = open.get(place);
      if (group !== undefined && group.length < groupMax) group.push(key);
      else {
        const fresh = [key];
        open.set(place, fresh);
        groups.push(fresh);
      }
    }
    return groups;
  }

  /** Copies a group of keys, and returns the time series among them, which it leaves out. */
  #copy(
    source: SourceReader,
    keys: readonly DoubtfulKey[],
    isFinal: boolean,
  ): Promise<DoubtfulKey[]> {
    const { writes, onRefusal } = this.#context;
    return new Promise((resolve) =>
      source.read(
        databaseOf(keys[0].id),
        keys.flatMap(readingOf),
        (results, offset, problem) => {
          if (results === undefined) {
            for (const key of keys) writes.postpone(key);
            onRefusal(problem);
            return resolve([]);
          }
          const series: DoubtfulKey[] = [];
          keys.forEach((key, index) => {
            const payload = bulkOf(results[2 * index]);
            if (payload !== undefined && isSeries(payload)) series.push(key);
            else {
              this.#send(key, payload, results[2 * index + 1], offset, isFinal);
            }
          });
          resolve(series);
        },
      )
    );
  }

  /** Sends a key that was read at an offset; false if it is about to expire, and so is put off. */
  #send(
    key: DoubtfulKey,
    payload: Uint8Array | undefined,
    expiry: Uint8Array,
    offset: number,
    isFinal: boolean,
  ): boolean {
    const { writes, clock, doubts, codec, limits, isAikv } = this.#context;
    const name = nameOf(key.id);
    const expiryMs = Number(lineOf(expiry));
    const leftMs = expiryMs < 0 ? Infinity : expiryMs - clock.nowMs();
    if (payload === undefined || expiryMs === NO_KEY_MS) {
      writes.copy(key, offset, [["DEL", name]]);
    } else if (leftMs > SOON_MS || isFinal) {
      const readable = isAikv ? payload : codec.withoutDocument(payload);
      writes.copy(
        key,
        offset,
        restoreCommands(limits, name, readable, Math.max(0, expiryMs)),
      );
    } else {
      doubts.addKey(key.slot, key.id, dueAfter(clock, leftMs));
      return false;
    }
    return true;
  }

  /**
   * Copies series of one slot and database together with all that compaction rules link
   * them with, since a command that was skipped for a source has changed those too.
   */
  async #copySeries(
    source: SourceReader,
    keys: readonly DoubtfulKey[],
    isFinal: boolean,
  ): Promise<void> {
    const { doubts, writes, isAikv, form, onOmission } = this.#context;
    // AiKv's DUMP includes compaction rules, and Redis's does not.
    const dumpsRules = isAikv || form !== undefined;
    const family = await readFamily(source, keys, this.#context.onRefusal);
    if (family === undefined) {
      return keys.forEach((key) => writes.postpone(key));
    }
    const { members, offset } = family;
    const sent = new Set<string>();
    for (const { key, name, payload, expiry } of members) {
      doubts.addKey(key.slot, key.id);
      if (this.#send(key, payload, expiry, offset, isFinal)) sent.add(name);
    }
    for (const { key, name, links } of members) {
      for (const { destination } of links.rules) {
        if (keySlot(toBytes(destination)) === key.slot) continue;
        onOmission(brokenRuleText(name, destination), "compactions");
      }
      if (dumpsRules || !sent.has(name)) continue;
      const rules = links.rules.filter((rule) => sent.has(rule.destination));
      const commands = linkingCommands(name, { ...links, rules });
      if (!writes.load(key, commands)) writes.postpone(key);
    }
  }

  /** Lists the keys of some slots in doubt; false if there is none that can be listed. */
  async #listSlots(source: SourceReader): Promise<boolean> {
    const { doubts, writes, isTargetSingle } = this.#context;
    const slots: { slot: number; node: TargetNode }[] = [];
    if (doubts.keyCount > KEYS_MAX) return false;
    if (isTargetSingle) {
      await doubts.sweep((all) => sweep(writes.nodeOf(0), all));
    }
    for (const slot of doubts.slots()) {
      if (isTargetSingle && !doubts.isSwept(slot)) continue;
      const node = writes.nodeOf(slot);
      if (node !== undefined) slots.push({ slot, node });
      if (slots.length === SLOTS_A_ROUND) break;
    }
    await Promise.all(
      slots.map(({ slot, node }) => this.#listSlot(source, slot, node)),
    );
    return slots.length > 0;
  }

  async #listSlot(
    source: SourceReader,
    slot: number,
    node: TargetNode,
  ): Promise<void> {
    const { doubts, databases, isTargetSingle, onRefusal } = this.#context;
    const command = ["CLUSTER", "GETKEYSINSLOT", String(slot), ALL_KEYS];
    const numbers = [...databases];
    const there = Promise.all(
      numbers.map((db) => isTargetSingle ? NO_KEYS : node.ask(db, command)),
    );
    const here = await source.readCopy(0, [
      ...numbers.flatMap((db) => [["SELECT", String(db)], command]),
      ["SELECT", "0"],
      ["INFO", "keyspace"],
    ], onRefusal);
    const others = await there;
    if (here === undefined || others.includes(undefined)) return;
    if (isTargetSingle && !doubts.isSwept(slot)) return;
    const { results, offset } = here;
    const present = new Info(fromBytes(bulkOf(results.at(-1)!)!)).databases;
    if (!present.every((db) => databases.has(db))) {
      // The next time, these are asked for as well.
      for (const db of present) databases.add(db);
      return;
    }
    const ids = new Set<KeyId>();
    numbers.forEach((db, index) => {
      for (const id of idsOf(db, results[2 * index + 1])) ids.add(id);
      for (const id of idsOf(db, others[index]!)) ids.add(id);
    });
    doubts.list(slot, offset, ids);
  }
}

/** Deletes a standalone target's keys of some slots, in one scan for all of them. False if that has failed. */
async function sweep(
  node: TargetNode | undefined,
  slots: ReadonlySet<number>,
): Promise<boolean> {
  const info = await node?.ask(0, ["INFO", "keyspace"]);
  if (node === undefined || info === undefined) return false;
  for (const db of new Info(fromBytes(info)).databases) {
    let cursor = "0";
    do {
      const page = await node.ask(db, ["SCAN", cursor, "COUNT", SCAN_COUNT]);
      if (page === undefined) return false;
      const [next, keys] = scanPageOf(page);
      const names = keys.filter((name) => slots.has(keySlot(name)));
      if (names.length > 0 && !await node.ask(db, ["UNLINK", ...names])) {
        return false;
      }
      cursor = next;
    } while (cursor !== "0");
  }
  return true;
}

/** A number for each pair of a database and a slot. */
function placeOf({ id, slot }: DoubtfulKey): number {
  return databaseOf(id) * SLOTS + slot;
}

/** The keys of a database in a reply. */
function idsOf(db: number, reply: Uint8Array): KeyId[] {
  return (elementsOf(reply) ?? []).map((name) => keyIdOf(db, bulkOf(name)!));
}
