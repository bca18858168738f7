/**
 * Simulated shards between which slots move, while their leaders are replaced: the
 * store with the slot table, the network, clients. A seed gives the same course of
 * events each time.
 */

import type {
  MoveAction,
  MoveEvent,
  SlotTable,
} from "../../src/cluster/slot_migration/events.ts";
import type { Attempt } from "../../src/cluster/slot_migration/messages.ts";
import type { SeededRandom } from "../_support/random.ts";
import {
  type CopyConnection,
  type CopyPiece,
  type MovesClass,
  MovesProcess,
} from "./_moves_process.ts";
import { BrokenHistory, ShardHistory } from "./_shard_history.ts";
import { EventQueue } from "./_shard_queue.ts";

const SHARDS = ["A", "B", "C"];
export const SLOT_COUNT = 5;

export class MovesWorld {
  readonly random: SeededRandom;
  readonly histories = Array.from(
    { length: SLOT_COUNT },
    () => new ShardHistory(),
  );
  /** Of each shard, all its leaders so far; the last one leads. */
  readonly shards = new Map<string, MovesProcess[]>();
  table: SlotTable = {
    revision: 1,
    owners: Array.from({ length: SLOT_COUNT }, (_, slot) => SHARDS[slot % 2]),
  };
  /** The table as it was before its last change. */
  #before = this.table;
  /** Chance that a message or request takes long, or is lost. */
  lateChance = 0;
  movedCount = 0;
  readonly pauseMsMax = 100;
  readonly #Moves: MovesClass;
  readonly #queue = new EventQueue();
  #writeCount = 0;
  #moveCount = 0;

  constructor(Moves: MovesClass, random: SeededRandom) {
    this.#Moves = Moves;
    this.random = random;
    for (const shard of SHARDS) this.shards.set(shard, []);
    for (const shard of SHARDS) this.elect(shard);
  }

  get nowMs(): number {
    return this.#queue.nowMs;
  }

  run(ms: number): void {
    this.#queue.run(ms);
  }

  leaderOf(shard: string): MovesProcess {
    return this.shards.get(shard)!.at(-1)!;
  }

  get leaders(): readonly MovesProcess[] {
    return SHARDS.map((shard) => this.leaderOf(shard));
  }

  #delayMs(): number {
    return this.random.chance(this.lateChance)
      ? this.random.integer(50, 2500)
      : this.random.integer(1, 5);
  }

  // --------------------------------------------------------------------- leaders

  /** A shard gets another leader, which has some of what was not committed. */
  elect(shard: string): void {
    const { random } = this;
    const before = this.leaderOf(shard);
    const log = before === undefined ? [] : before.log.slice(
      0,
      random.integer(before.committedLength, before.log.length),
    );
    if (before !== undefined) {
      before.isReplaced = true;
      // It may go on for some time without knowing.
      this.#queue.after(random.pick([0, 50, 1000, 4000]), () => {
        before.isAlive = false;
      });
    }
    const processes = this.shards.get(shard)!;
    const epoch = processes.length + 1;
    const process: MovesProcess = new MovesProcess(
      {
        Moves: this.#Moves,
        pauseMsMax: this.pauseMsMax,
        nowMs: () => this.nowMs,
        after: (ms, run) =>
          this.#queue.after(ms, () => {
            if (process.isAlive) run();
          }),
        delayMs: () => random.integer(1, 5),
        commitMs: () =>
          random.chance(this.lateChance)
            ? random.integer(20, 300)
            : random.integer(1, 5),
        connect: (to, attempt) => this.#connect(process, to, attempt),
        carryOut: (action) => this.#carryOut(process, action),
        answer: (slot, data, question) =>
          this.histories[slot].answer(data, question),
        refuse: (slot, entry) => this.histories[slot].refuse(entry),
      },
      shard,
      epoch,
      log,
    );
    processes.push(process);
    // It hears of changes from before its time, too.
    this.#tell(process, { kind: "table", table: this.#before, isRead: false });
    for (const other of SHARDS) {
      this.#tellLeader(other);
    }
  }

  /** All processes hear who leads a shard. */
  #tellLeader(shard: string): void {
    const leader = this.leaderOf(shard);
    if (leader === undefined) return;
    const { epoch, name: node } = leader;
    const event: MoveEvent = { kind: "leader", shard, leader: { epoch, node } };
    for (const process of this.#processes) this.#tell(process, event);
  }

  get #processes(): readonly MovesProcess[] {
    return [...this.shards.values()].flat().filter(({ isAlive }) => isAlive);
  }

  #tell(process: MovesProcess, event: MoveEvent): void {
    this.#queue.after(this.#delayMs(), () => process.handle(event));
  }

  // --------------------------------------------------------------------- network

  #processOf(name: string): MovesProcess | undefined {
    return this.#processes.find((process) => process.name === name);
  }

  #connect(
    source: MovesProcess,
    to: string,
    attempt: Attempt,
  ): CopyConnection {
    const target = this.#processOf(to);
    let isOpen = target !== undefined;
    let latestMs = 0;
    const close = () => {
      isOpen = false;
      this.#tell(source, { kind: "disconnected", attempt });
    };
    if (!isOpen) close();
    const send = (piece: CopyPiece) => {
      if (!isOpen) return;
      if (this.random.chance(this.lateChance / 20)) return close();
      latestMs = Math.max(latestMs, this.nowMs + this.#delayMs());
      this.#queue.at(latestMs, () => target!.take(attempt, piece));
    };
    return {
      get isOpen() {
        return isOpen && target!.isAlive;
      },
      send,
    };
  }

  // ----------------------------------------------------------------------- store

  #carryOut(process: MovesProcess, action: MoveAction): void {
    switch (action.kind) {
      case "send": {
        const { to, message } = action;
        const from = process.name;
        return this.#queue.after(this.#delayMs(), () => {
          if (this.random.chance(this.lateChance / 4)) return;
          this.#processOf(to)?.handle({ kind: "message", from, message });
        });
      }
      case "read":
        return this.#read(process);
      case "give":
      case "touch":
        return this.#change(process, action);
    }
  }

  readonly #readings = new Map<MovesProcess, number>();

  /** Only the answer to the latest question is one that was begun after it. */
  #read(process: MovesProcess): void {
    const number = (this.#readings.get(process) ?? 0) + 1;
    this.#readings.set(process, number);
    this.#queue.after(this.#delayMs(), () => {
      const { table } = this;
      this.#queue.after(this.#delayMs(), () => {
        const isRead = this.#readings.get(process) === number;
        process.handle({ kind: "table", table, isRead });
      });
    });
  }

  /** A request may be done long after its sender has given it up, or ended. */
  #change(
    process: MovesProcess,
    action: Extract<MoveAction, { readonly kind: "give" | "touch" }>,
  ): void {
    const { move } = action;
    this.#queue.after(this.#delayMs(), () => {
      const isDone = action.revision === this.table.revision &&
        (action.kind === "touch" ||
          (action.epoch === this.leaderOf(process.shard).epoch &&
            action.toEpoch === this.leaderOf(action.to).epoch));
      if (isDone && action.kind === "touch") this.touch();
      if (isDone && action.kind === "give") {
        this.movedCount++;
        const gone = new Set(action.slots);
        this.#setOwners(
          this.table.owners.map((owner, slot) =>
            gone.has(slot) ? action.to : owner
          ),
        );
      }
      if (this.random.chance(this.lateChance)) return;
      if (!isDone) this.#tell(process, { kind: "refused", move });
    });
  }

  #setOwners(owners: SlotTable["owners"]): void {
    this.#before = this.table;
    this.table = { revision: this.table.revision + 1, owners };
    const event: MoveEvent = {
      kind: "table",
      table: this.table,
      isRead: false,
    };
    for (const process of this.#processes) this.#tell(process, event);
  }

  /** Something else in the document changes. */
  touch(): void {
    this.#setOwners(this.table.owners);
  }

  // ------------------------------------------------------------------- operators

  /** Some slots of one shard are to be another's. Returns the move's name. */
  move(): string | undefined {
    const { random } = this;
    const [from, to] = random.shuffle(SHARDS);
    const slots = this.table.owners.flatMap((owner, slot) =>
      owner === from && random.chance(0.7) ? [slot] : []
    );
    const move = `move ${++this.#moveCount}`;
    const leader = this.leaderOf(from);
    const isFree = slots.length > 0 &&
      slots.every((slot) => leader.owned.has(slot) && !leader.moving.has(slot));
    if (!isFree) return undefined;
    for (const slot of slots) leader.moving.set(slot, move);
    leader.handle({ kind: "move", move, slots, to });
    return move;
  }

  // --------------------------------------------------------------------- clients

  /** A client asks whoever it takes for the owner. */
  ask(slot: number, isWrite: boolean): void {
    const { random } = this;
    const process = random.chance(0.8)
      ? this.leaderOf(this.table.owners[slot]!)
      : random.pick(this.#processes);
    const entry = isWrite ? ++this.#writeCount : undefined;
    process.execute(slot, entry, this.histories[slot].ask());
  }

  /** Which leader answers for a slot at present, if there is one. */
  servingOf(slot: number): MovesProcess | undefined {
    const serving = this.#processes.filter((one) => one.isOpen(slot, false));
    if (serving.length > 1) throw new BrokenHistory("two shards may answer");
    return serving[0];
  }
}
