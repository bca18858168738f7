/**
 * A made-up history of a cluster with cross-shard transactions, and its archive. Each
 * transaction appends its ID to a key in several shards, so the data show which parts a
 * restore has, and in which order.
 */

import { strict as assert } from "node:assert";
import {
  concatenated,
  fromBytes,
  toBytes,
} from "../../../../src/base/byte_string.ts";
import { keySlot, SLOTS } from "../../../../src/base/key_slot.ts";
import { sha256Hex } from "../../../../src/base/sha256.ts";
import {
  entryBytes,
  type LedgerEntry,
} from "../../../../src/persistence/ledger/record.ts";
import { lengthBytes } from "../../../../src/base/rdb_fields.ts";
import { headerBytes } from "../../../../src/persistence/rdb/bytes.ts";
import type { Archive } from "../../../../src/tools/backup/archive/archive.ts";
import type {
  Point,
  Slots,
  SnapshotName,
} from "../../../../src/tools/backup/archive/objects.ts";
import { Chain } from "../../../../src/tools/backup/capture/chain.ts";
import type { SeededRandom } from "../../../_support/random.ts";
import { resp } from "../../persistence/ledger/_records.ts";

export const START_MS = 1_700_000_000_000;
export const KEYS = Array.from({ length: 9 }, (_, index) => `key${index}`);
const ID = "a".repeat(40);
const STEP_MS = 10;
const POLL_MS = 100;

export const slotOf = (key: string): number => keySlot(toBytes(key));
const SORTED = KEYS.toSorted((a, b) => slotOf(a) - slotOf(b));

/** The slots that migrate with a key. */
function rangeOf(key: string): string {
  const index = SORTED.indexOf(key);
  const last = index + 1 < KEYS.length ? slotOf(SORTED[index + 1]) : SLOTS;
  return `${index === 0 ? 0 : slotOf(key)}-${last - 1}`;
}

/** One shard, with the reads that a backup makes of it. */
class Shard {
  readonly owned = new Set<string>();
  readonly data = new Map<string, string>();
  readonly ledger = new Map<string, LedgerEntry>();
  stream = "";
  chain: Chain | undefined = undefined;
  /** It cannot be read before this time, as during a failover. */
  awayUntilMs = 0;
  readonly #marks: Point[] = [];
  readonly #slots: Slots[] = [];

  constructor(readonly name: string, public aheadMs: number) {}

  #point(nowMs: number): Point {
    return { timeMs: nowMs + this.aheadMs, offset: this.stream.length };
  }

  noteSlots(nowMs: number): void {
    const owned = SORTED.filter((key) => this.owned.has(key)).map(rangeOf);
    const ranges = { owned: owned.join(","), importing: "", unassigned: "" };
    this.#slots.push({ ...this.#point(nowMs), ...ranges });
  }

  write(nowMs: number, commands: string[], entry?: LedgerEntry): void {
    for (const command of commands) {
      const [name, key, text] = command.split(" ");
      if (name === "DEL") this.data.delete(key);
      else this.data.set(key, (this.data.get(key) ?? "") + text);
    }
    if (entry?.kind === "forgotten") this.ledger.delete(entry.ids[0]);
    else if (entry && "record" in entry) {
      this.ledger.set(entry.record.id, entry);
    } else if (entry) this.ledger.delete(entry.id);
    const record = entry ? fromBytes(concatenated(entryBytes(entry))) : "";
    this.stream += resp("MULTI", ...commands) + record + resp("EXEC");
    this.#marks.push(this.#point(nowMs));
  }

  read(nowMs: number): void {
    const end = { ...this.#point(nowMs), id: ID };
    const start = { ...end, timeMs: end.timeMs - 1 };
    this.chain ??= new Chain(`${this.name}/${end.timeMs}-0`, start);
    const { offset } = this.chain.position;
    const piece = {
      end,
      remainingBytes: 0,
      stream: toBytes(this.stream.slice(offset)),
      marks: this.#marks.splice(0).filter((mark) => mark.offset > offset),
      slots: this.#slots.splice(0, Infinity, this.#slots.at(-1)!),
    };
    if (start.offset === offset && piece.slots.length > 1) {
      if (this.chain.completeMs === 0) piece.slots = piece.slots.slice(-1);
    }
    this.chain.add(piece, nowMs, nowMs + 1);
  }

  async snapshot(archive: Archive, nowMs: number, engine: "memory" | "lsm") {
    const point = this.#point(nowMs);
    const ledger = concatenated([...this.ledger.values()].flatMap(entryBytes));
    const bytes = engine === "lsm" ? ledger : concatenated([
      headerBytes({
        ...{ createdSeconds: 0, usedMemoryBytes: 0, isAofBase: false },
        ...{ libraries: [], databaseKeys: [], volatileKeys: [], ledger },
        replication: { id: ID, offset: point.offset, db: 0 },
      }),
      ...[...this.data].map((pair) =>
        Uint8Array.from([
          0,
          ...pair.flatMap((
            text,
          ) => [...lengthBytes(text.length), ...toBytes(text)]),
        ])
      ),
      toBytes(`\xff${"\0".repeat(8)}`),
    ]);
    const chunks = [sha256Hex(bytes)];
    await archive.writeChunk(chunks[0], bytes);
    const name = engine === "lsm" ? "ledger" : "dump.rdb";
    const file = { name, sizeBytes: bytes.length, identity: "", chunks };
    const snapshot: SnapshotName = { chain: this.chain!.name, ...point };
    const files = bytes.length === 0 ? [] : [file];
    const header = { engine, databases: 16, source: this.name, files };
    await archive.writeSnapshot(snapshot, header);
  }
}

/** How a history goes. */
export interface Plot {
  readonly durationMs: number;
  /** Clocks are ahead or behind by up to this. */
  readonly skewMs: number;
  /** The snapshots of the LSM engine have only their ledger, and cannot be staged. */
  readonly engine: "memory" | "lsm";
  /** Shards migrate slots, fail over, lose their chain, and are last read at different times. */
  readonly isEventful: boolean;
}

interface Transaction {
  readonly keys: readonly string[];
  /** When it was decided; infinite if it never was. */
  acknowledgedMs: number;
}

/** Steps that yield the time until the next one. */
type Process = Generator<number, void>;

/** Three shards, and all that has happened to their keys. */
export class History {
  readonly shards: readonly Shard[];
  nowMs = START_MS;
  readonly #random: SeededRandom;
  readonly #plot: Plot;
  readonly #transactions = new Map<string, Transaction>();
  /** By key, the IDs of the committed transactions in order. */
  readonly #order = new Map(KEYS.map((key) => [key, [] as string[]]));
  readonly #locked = new Set<string>();
  readonly #processes = new Map<Process, number>();

  constructor(random: SeededRandom, plot: Plot) {
    this.#random = random;
    this.#plot = plot;
    this.shards = ["a", "b", "c"].map((name) =>
      new Shard(name, random.integer(-plot.skewMs, plot.skewMs))
    );
    KEYS.forEach((key, index) => this.shards[index % 3].owned.add(key));
    for (const shard of this.shards) shard.noteSlots(START_MS - STEP_MS);
  }

  #ownerOf(key: string): Shard {
    return this.shards.find(({ owned }) => owned.has(key))!;
  }

  #pause(): number {
    return this.#random.chance(0.01) ? 3000 : this.#random.integer(0, 60);
  }

  *#transact(keys: readonly string[]): Process {
    const id = `t${this.#transactions.size}`;
    const transaction = { keys, acknowledgedMs: Infinity };
    this.#transactions.set(id, transaction);
    const [anchor, ...participants] = keys.map(slotOf);
    const [first, ...others] = keys;
    const append = (key: string) => `APPEND ${key} ${id},`;
    for (const key of others) {
      const redo = toBytes(resp("SELECT 0", append(key)));
      const own = slotOf(key);
      const record = { id, anchor: own, decider: anchor, slots: [own], redo };
      this.#ownerOf(key).write(this.nowMs, [], { kind: "prepared", record });
      yield this.#pause();
    }
    const isCommitted = this.#random.chance(0.85);
    const isDecided = isCommitted && others.length > 0;
    if (isCommitted) {
      const record = { id, anchor, participants };
      const entry = isDecided
        ? { kind: "decided", record } as const
        : undefined;
      this.#ownerOf(first).write(this.nowMs, [append(first)], entry);
      transaction.acknowledgedMs = this.nowMs;
      for (const key of keys) this.#order.get(key)!.push(id);
    }
    for (const key of others) {
      yield this.#pause();
      const kind = isCommitted ? "committed" : "aborted";
      const commands = isCommitted ? [append(key)] : [];
      this.#ownerOf(key).write(this.nowMs, commands, { kind, id });
      this.#locked.delete(key);
    }
    yield this.#pause();
    const forgotten = { kind: "forgotten", ids: [id] } as const;
    if (isDecided) this.#ownerOf(first).write(this.nowMs, [], forgotten);
    this.#locked.delete(first);
  }

  *#migrate(key: string): Process {
    const from = this.#ownerOf(key);
    const to = this.#random.pick(this.shards.filter((one) => one !== from));
    to.write(this.nowMs, [`APPEND ${key} ,${from.data.get(key) ?? ""}`]);
    const release = () => {
      from.owned.delete(key);
      from.noteSlots(this.nowMs);
      from.write(this.nowMs, [`DEL ${key}`]);
    };
    const claim = () => {
      to.owned.add(key);
      to.noteSlots(this.nowMs);
    };
    const steps = [release, claim];
    for (const step of this.#random.chance(0.5) ? steps : steps.reverse()) {
      yield 30;
      step();
    }
    yield 200;
    this.#locked.delete(key);
  }

  #startProcess(): void {
    const random = this.#random;
    const isMigration = this.#plot.isEventful && random.chance(0.02);
    const free = this.shards.flatMap(({ owned }) => {
      const keys = [...owned].filter((key) => !this.#locked.has(key));
      return keys.length > 0 && random.chance(0.7) ? [random.pick(keys)] : [];
    });
    if (free.length === 0) return;
    free.push(...free.splice(0, random.integer(0, 2)));
    const keys = isMigration ? free.slice(0, 1) : free;
    for (const key of keys) this.#locked.add(key);
    const process = isMigration ? this.#migrate(keys[0]) : this.#transact(keys);
    this.#processes.set(process, this.nowMs);
  }

  async #poll(archive: Archive, shard: Shard, isLast: boolean): Promise<void> {
    const { isEventful, engine, skewMs } = this.#plot;
    const random = this.#random;
    const isFirst = shard.chain === undefined;
    if (isFirst && random.chance(0.5)) return;
    shard.read(this.nowMs);
    const isLost = isEventful && random.chance(0.001);
    const hasSnapshot = isFirst || random.chance(0.005);
    if (hasSnapshot) await shard.snapshot(archive, this.nowMs, engine);
    if (isLast || isLost || hasSnapshot || random.chance(0.2)) {
      const segment = shard.chain!.seal();
      if (segment !== undefined) await archive.writeSegment(segment);
    }
    if (isLost) shard.chain = undefined;
    if (isEventful && random.chance(0.003)) {
      shard.awayUntilMs = this.nowMs + random.integer(500, 8000);
      shard.aheadMs = random.integer(-skewMs, skewMs);
    }
  }

  /** Lets it all happen, and archives it. */
  async run(archive: Archive): Promise<void> {
    const { durationMs, isEventful } = this.#plot;
    const endMs = START_MS + durationMs;
    for (; this.nowMs <= endMs; this.nowMs += STEP_MS) {
      if (this.#random.chance(0.3)) this.#startProcess();
      for (const [process, dueMs] of this.#processes) {
        if (dueMs > this.nowMs) continue;
        const { done, value } = process.next();
        if (done) this.#processes.delete(process);
        else this.#processes.set(process, this.nowMs + value);
      }
      if (this.nowMs % POLL_MS !== 0) continue;
      for (const shard of this.shards) {
        if (this.nowMs < shard.awayUntilMs) continue;
        await this.#poll(archive, shard, !isEventful && this.nowMs === endMs);
      }
    }
  }

  /**
   * Asserts that each key has a prefix of its history, and each transaction all its keys
   * or none. Returns the IDs of those that are there.
   */
  assertConsistent(data: ReadonlyMap<string, string>): Set<string> {
    const idsOf = (key: string) =>
      (data.get(key) ?? "").split(",").filter(Boolean);
    const present = new Set(KEYS.flatMap(idsOf));
    for (const key of KEYS) {
      const ids = idsOf(key);
      const order = this.#order.get(key)!;
      assert.deepEqual(ids, order.slice(0, ids.length), key);
      const split = order.slice(ids.length).find((id) => present.has(id));
      assert.equal(split, undefined, `${key} lacks a part`);
    }
    return present;
  }

  /** The IDs of the transactions that had been acknowledged at a time. */
  acknowledgedBy(timeMs: number): string[] {
    return [...this.#transactions]
      .filter(([, { acknowledgedMs }]) => acknowledgedMs <= timeMs)
      .map(([id]) => id);
  }
}
