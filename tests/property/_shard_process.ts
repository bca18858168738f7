/**
 * A process of a simulated shard: it carries out what the member under test decides,
 * with a list for data.
 */

import type {
  Service,
  ShardAction,
  ShardEvent,
  ShardSettings,
} from "../../src/cluster/election/events.ts";
import type { SavedCopy } from "../../src/cluster/election/held_copy.ts";
import type { ShardMember } from "../../src/cluster/election/member.ts";
import type { ShardMessage } from "../../src/cluster/election/messages.ts";
import type {
  RecordMemory,
  ShardRecord,
  ShardState,
} from "../../src/cluster/election/record.ts";
import {
  type Data,
  NO_DATA,
  type Question,
  withEntry,
} from "./_shard_history.ts";
import { type Piece, type StreamRequest, Streams } from "./_shard_streams.ts";

/** The class under test, or one with a mistake. */
export type MemberClass = typeof ShardMember;

/** All that a node's disk holds. */
export interface Disk {
  readonly saved: SavedCopy;
  readonly data: Data;
  /** It has all that was acknowledged. */
  readonly isWhole: boolean;
}

/** The world as a process sees it. */
export interface Surroundings {
  readonly Member: MemberClass;
  /** By the node's own clock. */
  nowMs(): number;
  newId(): string;
  /** Runs something later, unless the process has ended. */
  after(ms: number, run: () => void): void;
  /** A short time. */
  delayMs(): number;
  /** Sends a message that may come late, or not at all. */
  send(to: string, message: ShardMessage): void;
  /** Takes another process's stream. Returns how to close it. */
  connect(
    to: string,
    request: StreamRequest,
    onPiece: (piece: Piece) => void,
    onEnd: () => void,
  ): () => void;
  read(): void;
  swap(base: ShardRecord, next: ShardState): void;
  restore(base: ShardRecord | undefined, next: ShardState): void;
  readonly memory: RecordMemory | undefined;
  remember(memory: RecordMemory): void;
  answer(data: Data, question: Question, isWrite: boolean): void;
  /** A client is told that a write has not been done. */
  refuse(entry: number): void;
  /** A copy is given up for another. */
  drop(copy: string): void;
  /** The node has left the shard. */
  leave(): void;
}

/** An answer that waits. */
interface HeldAnswer {
  readonly data: Data;
  readonly question: Question;
  readonly isWrite: boolean;
}

const NO_SERVICE: Service = {
  executes: "nothing",
  committedOffset: 0,
  untilMs: -Infinity,
};

export class ShardProcess {
  readonly run: string;
  readonly member: ShardMember;
  readonly streams: Streams;
  isAlive = true;
  /** The other nodes of the shard, as it was last told. */
  others: readonly string[];
  data = NO_DATA;
  /** Earlier entries are not kept for others. */
  streamStart = 0;
  disk: Disk | undefined;
  #durableLength = 0;
  /** Numbers of the copies that it has held. */
  readonly #copies: string[] = [];
  #service = NO_SERVICE;
  #held: HeldAnswer[] = [];
  /** Epoch in which the command began that is suspended, if one is. */
  #commandEpoch: number | undefined = undefined;
  /** While the executing thread is stalled: what it will find to do. */
  #stalled: (() => void)[] | undefined = undefined;
  /** Name of the stream that it takes. */
  #link = "";
  #closeStream: () => void = () => {};
  /** A full sync has dropped the data, and has brought no others yet. */
  #isEmptied = false;
  /** Events that the present one's actions have caused. */
  readonly #afterwards: ShardEvent[] = [];
  /** When the next tick comes. */
  #tickMs = Infinity;
  readonly #world: Surroundings;
  readonly #isDurable: boolean;

  constructor(
    world: Surroundings,
    settings: ShardSettings,
    disk: Disk | undefined,
  ) {
    this.#world = world;
    this.#isDurable = settings.isDurable;
    this.run = world.newId();
    this.others = settings.others;
    this.disk = disk;
    if (disk !== undefined) {
      this.#copies.push(disk.saved.copy);
      this.data = disk.data;
      this.#durableLength = disk.data.entries.length;
      this.streamStart = this.#durableLength;
    }
    this.streams = new Streams(this);
    const offset = this.#length;
    this.member = new world.Member({
      settings,
      run: this.run,
      newCopy: () => world.newId(),
      memory: world.memory,
      found: disk && { saved: disk.saved, isWhole: disk.isWhole, offset },
    }, world.nowMs());
  }

  get leadingEpoch(): number | undefined {
    return this.isAlive ? this.member.leadingEpoch : undefined;
  }

  get #length(): number {
    return this.data.entries.length;
  }

  /** Data that the copy will not lose, as long as it is what it is. */
  get safeData(): Data {
    return this.#isDurable ? this.disk?.data ?? NO_DATA : this.data;
  }

  /** Whether it may answer clients. */
  get isServing(): boolean {
    return this.isAlive && this.#service.executes !== "nothing" &&
      this.#world.nowMs() < this.#service.untilMs;
  }

  handle(event: ShardEvent): void {
    if (!this.isAlive) return;
    if (event.kind === "settings") this.others = event.settings.others;
    for (const action of this.member.handle(event, this.#world.nowMs())) {
      this.#carryOut(action);
    }
    for (const next of this.#afterwards.splice(0)) this.handle(next);
    this.#answer();
    if (this.#stalled === undefined) this.streams.pump();
    this.#scheduleTick();
  }

  #scheduleTick(): void {
    const { dueMs } = this.member;
    if (dueMs >= this.#tickMs || dueMs === Infinity) return;
    this.#tickMs = dueMs;
    const waitMs = Math.max(0, dueMs - this.#world.nowMs());
    this.#world.after(waitMs + this.#world.delayMs() / 10, () => {
      if (this.#tickMs !== dueMs) return;
      this.#tickMs = Infinity;
      this.handle({ kind: "tick" });
    });
  }

  /** Tells how long the log is, and how much of it is kept for others. */
  #report(): void {
    this.handle({
      kind: "log",
      offset: this.#length,
      durableOffset: this.#durableLength,
      streamOffset: this.streamStart,
    });
  }

  /** Keeps only so many entries for others. */
  trim(keptCount: number): void {
    const start = this.#length - keptCount;
    if (start <= this.streamStart) return;
    this.streamStart = start;
    this.#report();
  }

  // -------------------------------------------------------------------- clients

  /**
   * A client asks for something to be written, or for the data. Returns how to do
   * so, if that may be done.
   */
  admit(entry: number | undefined, question: Question): () => void {
    if (this.#isBusy) return () => {};
    const { executes, untilMs } = this.#service;
    const isWrite = entry !== undefined;
    const isPossible = isWrite ? executes === "all" : executes !== "nothing";
    if (isPossible && this.#world.nowMs() < untilMs) {
      return () => this.#execute(entry, question);
    }
    if (isWrite) this.#world.refuse(entry);
    return () => {};
  }

  get #isBusy(): boolean {
    return this.#commandEpoch !== undefined || this.#stalled !== undefined;
  }

  /**
   * A client asks for a write that takes so long, as a suspended script does: events are
   * handled meanwhile, and it is written whoever leads by then.
   */
  beginLongWrite(entry: number, question: Question, ms: number): void {
    if (this.#isBusy || !this.isServing || this.#service.executes !== "all") {
      return;
    }
    const epoch = this.#commandEpoch = this.leadingEpoch;
    this.handle({ kind: "command", isRunning: true });
    this.#world.after(ms, () => {
      this.#commandEpoch = undefined;
      if (this.leadingEpoch === epoch) this.#execute(entry, question);
      else {
        // Its connection has been closed.
        this.#append(entry);
        this.#report();
      }
      this.handle({ kind: "command", isRunning: false });
    });
  }

  /**
   * The executing thread stands still for so long, while another thread sends and answers
   * heartbeats: the member goes on, and the data do not move.
   */
  stallExecution(ms: number): void {
    if (this.#isBusy) return;
    const stalled: (() => void)[] = [];
    this.#stalled = stalled;
    this.#world.after(ms, () => {
      this.#stalled = undefined;
      for (const run of stalled) run();
      this.handle({ kind: "tick" });
    });
  }

  #whenExecuting(run: () => void): void {
    if (this.#stalled === undefined) run();
    else this.#stalled.push(run);
  }

  #execute(entry: number | undefined, question: Question): void {
    const isWrite = entry !== undefined;
    if (isWrite) this.#append(entry);
    this.#held.push({ data: this.data, question, isWrite });
    if (isWrite) this.#report();
    else this.#answer();
  }

  #append(entry: number): void {
    this.data = withEntry(this.data, entry);
    this.#flushLater();
  }

  #answer(): void {
    const { committedOffset } = this.#service;
    const isDue = ({ data }: HeldAnswer) =>
      data.entries.length <= committedOffset;
    const due = this.#held.filter(isDue);
    this.#held = this.#held.filter((one) => !isDue(one));
    for (const { data, question, isWrite } of due) {
      this.#world.answer(data, question, isWrite);
    }
  }

  // -------------------------------------------------------------------- actions

  #carryOut(action: ShardAction): void {
    const world = this.#world;
    switch (action.kind) {
      case "send":
        return world.send(action.to, action.message);
      case "read":
        return world.read();
      case "swap":
        return world.swap(action.base, action.next);
      case "restore":
        return world.restore(action.base, action.next);
      case "remember":
        return world.remember(action.memory);
      case "save":
        return this.#save(action.saved);
      case "serve":
        this.#service = action;
        return this.#answer();
      case "lead":
        return;
      case "step-down":
        this.#service = NO_SERVICE;
        // Nobody is told how these ended.
        this.#held = [];
        return this.streams.closeAll();
      case "take-stream":
        return this.#connect(action, this.#length, 0);
      case "take-copy":
        if (!action.isInPlace) {
          world.drop(this.#copies.at(-2)!);
          this.#isEmptied = true;
          this.data = NO_DATA;
          this.#durableLength = 0;
          this.streamStart = 0;
        }
        return this.#connect(action, undefined, action.leastOffset);
      case "unfollow":
        if (this.#isEmptied) this.#afterwards.push({ kind: "kept", offset: 0 });
        this.#isEmptied = false;
        this.#link = "";
        return this.#closeStream();
      case "left":
        return world.leave();
      case "note":
        return;
    }
  }

  // --------------------------------------------------------------- as a replica

  #connect(
    { leader, link, epoch }: {
      readonly leader: string;
      readonly link: string;
      readonly epoch: number;
    },
    length: number | undefined,
    leastLength: number,
  ): void {
    this.#link = link;
    this.#closeStream = this.#world.connect(
      leader,
      { epoch, length },
      (piece) =>
        this.#whenExecuting(() => {
          // It has closed that connection.
          if (link !== this.#link) return;
          if (piece.kind === "entries") return this.#take(piece);
          if (piece.data.entries.length < leastLength) {
            this.#closeStream();
            return this.handle({ kind: "disconnected", link });
          }
          this.#load(piece.data, link);
        }),
      () => this.handle({ kind: "disconnected", link }),
    );
  }

  #take(
    { start, entries }: Extract<Piece, { readonly kind: "entries" }>,
  ): void {
    if (start !== this.#length) {
      throw new Error("a stream does not begin where the replica's log ends");
    }
    for (const entry of entries) this.#append(entry);
    this.#report();
  }

  #load(data: Data, link: string): void {
    this.#isEmptied = false;
    this.data = data;
    this.#durableLength = 0;
    this.streamStart = this.#length;
    this.handle({ kind: "loaded", link, offset: this.#length });
    this.#flushLater();
  }

  // ----------------------------------------------------------------------- disk

  #save(saved: SavedCopy): void {
    if (saved.copy !== this.#copies.at(-1)) this.#copies.push(saved.copy);
    if (!this.#isDurable) return;
    const data = this.disk?.data ?? NO_DATA;
    this.disk = { saved, data, isWhole: true };
  }

  #flushLater(): void {
    if (!this.#isDurable) return;
    const { copy } = this.member;
    this.#world.after(this.#world.delayMs(), () => {
      if (this.member.copy !== copy || this.#durableLength === this.#length) {
        return;
      }
      this.disk = { ...this.disk!, data: this.data };
      this.#durableLength = this.#length;
      this.#report();
    });
  }
}
