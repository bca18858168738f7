/**
 * Scatter-gather for a run of one client's commands that have one key each. Every node gets its
 * part in one piece (share.ts), all nodes work at once, and the replies are merged in the order
 * of the commands. The commands on one key stay in order, since one node gets them; the others
 * do so if their slots are locked (node/dispatcher.ts).
 *
 * A node's commands that it refuses, or whose session is lost, go through a `Pipeline`.
 */

import { borrowBytes, copyBytes, returnBytes } from "../../base/byte_pool.ts";
import { ReplyScanner } from "../../base/resp/replies.ts";
import type { Core } from "../../core/mod.ts";
import type { Upstream } from "./subrequests.ts";
import { errorReply } from "./joined_replies.ts";
import { Part, type PartOwner } from "./part.ts";
import { type NodeMap, Pipeline } from "./pipeline.ts";
import type { ClientIdentity } from "./session.ts";

/** The client of a {@linkcode Scatter}. */
export interface ScatterOwner {
  /** Takes so many bytes of replies, which are valid during the call. */
  write(
    bytes: Uint8Array,
    isComplete: boolean,
    start: number,
    end: number,
  ): void;
  countError(text: string): void;
  /** Undefined if there is room for more replies, else resolves when there is. */
  whenRoom(): Promise<void> | undefined;
  /** All commands have their replies. */
  onDone(): void;
  /** The outcome of a write is unknown; the scatter is closed. */
  onLost(): void;
}

/** A command is two numbers: its length, and its slot with these. An object would cost more than its run. */
const SLOT_MASK = (1 << 14) - 1;
const REPEATABLE = 1 << 14;
const PART_SHIFT = 15;

/** Replies of several parts are joined here, so that the client's output is written once. */
const merged = new Uint8Array(64 * 1024);

/** Sorts a client's commands into parts, and merges the parts' replies. */
export class Scatter implements PartOwner {
  readonly parts: Part[];
  bytes: Uint8Array;
  /** The runs of consecutive commands for one node. */
  runCount = 1;
  isClosed = false;
  readonly #upstream: Upstream;
  readonly #owner: ScatterOwner;
  readonly #commands: number[];
  /** Takes the place of all parts after `startInSequence`. */
  #sequence: Part | undefined = undefined;
  /** The command whose reply is next. */
  #next = 0;
  readonly #scanner = new ReplyScanner();
  #isInReply = false;
  #isWaitingForRoom = false;
  #hasFallback = false;

  /** @param bytes borrowed, with the `length` bytes of its first command */
  constructor(
    upstream: Upstream,
    owner: ScatterOwner,
    bytes: Uint8Array,
    length: number,
    slot: number,
    isRepeatable: boolean,
  ) {
    const part = new Part(this, upstream.map.leaderOf(slot)!);
    this.bytes = bytes;
    part.byteCount = length;
    part.commandCount = 1;
    this.#upstream = upstream;
    this.#owner = owner;
    this.parts = [part];
    this.#commands = [length, isRepeatable ? slot | REPEATABLE : slot];
  }

  /** Some command has to find another way, which may take long. */
  get isDelayed(): boolean {
    return this.#hasFallback &&
      this.#carried.some(({ fallback }) => fallback?.pipeline.isDelayed);
  }

  /** The number of its commands, which is its share of a batch. */
  get weight(): number {
    return this.#commands.length >> 1;
  }

  identity(): ClientIdentity {
    return this.#upstream.identity();
  }

  /** Adds the next command of the client's query. `take` has to follow. */
  add(node: string, length: number, slot: number, isRepeatable: boolean): void {
    const commands = this.#commands;
    const { parts } = this;
    let index = 0;
    while (index < parts.length && parts[index].node !== node) index++;
    if (index === parts.length) parts.push(new Part(this, node));
    parts[index].byteCount += length;
    parts[index].commandCount++;
    if (index !== commands[commands.length - 1] >> PART_SHIFT) this.runCount++;
    commands.push(
      length,
      index << PART_SHIFT | (isRepeatable ? REPEATABLE : 0) | slot,
    );
  }

  /**
   * Sorts the commands that were added, which begin at `start` in the core, into their parts.
   * @param scratch room in the core for all commands
   */
  take(core: Core, start: number, scratch: number): void {
    const commands = this.#commands;
    const { parts } = this;
    if (commands.length === 2) return;
    let total = 0;
    const ends = parts.map((part) => {
      part.start = total;
      total += part.byteCount;
      return scratch + part.start;
    });
    ends[0] = copyBytes(this.bytes, 0, commands[0], core.u8, scratch);
    for (let at = 2; at < commands.length; at += 2) {
      const index = commands[at + 1] >> PART_SHIFT;
      const length = commands[at];
      core.x.bytesCopy(ends[index], start, length);
      ends[index] += length;
      start += length;
    }
    returnBytes(this.bytes);
    this.bytes = borrowBytes(total);
    copyBytes(core.u8, scratch, scratch + total, this.bytes, 0);
  }

  /** Adds the slots that it only reads to one list, and the others to another. */
  listSlots(read: number[], written: number[]): void {
    const commands = this.#commands;
    for (let at = 1; at < commands.length; at += 2) {
      if (commands[at] & REPEATABLE) read.push(commands[at] & SLOT_MASK);
      else written.push(commands[at] & SLOT_MASK);
    }
  }

  /** Whether each part's node has all its slots. */
  fits(map: Pick<NodeMap, "leaderOf">): boolean {
    const commands = this.#commands;
    for (let at = 1; at < commands.length; at += 2) {
      const { node } = this.parts[commands[at] >> PART_SHIFT];
      if (map.leaderOf(commands[at] & SLOT_MASK) !== node) return false;
    }
    return true;
  }

  /** In place of shares: each command waits for the replies of those for other nodes before it. */
  startInSequence(): void {
    this.#sequence = new Part(this, "");
    this.#sequence.end = "refused";
    queueMicrotask(() => this.merge());
  }

  get #carried(): readonly Part[] {
    return this.#sequence === undefined ? this.parts : [this.#sequence];
  }

  /** Has the commands that wait at other nodes checked against the client's present permissions. */
  renewIdentity(): void {
    for (const { carrier, fallback } of this.#carried) {
      carrier?.renewIdentity(this.identity());
      fallback?.pipeline.renewIdentity();
    }
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    for (const { carrier, fallback } of this.#carried) {
      carrier?.onClosed();
      fallback?.pipeline.close();
    }
  }

  #fail(): void {
    if (this.isClosed) return;
    this.close();
    this.#owner.onLost();
  }

  /** The part that has the next reply; undefined behind the last. */
  get #nextPart(): Part | undefined {
    const at = 2 * this.#next + 1;
    if (at > this.#commands.length) return undefined;
    return this.#sequence ?? this.parts[this.#commands[at] >> PART_SHIFT];
  }

  /** Passes on the replies that are next, as far as they have come. */
  merge(): void {
    if (this.isClosed || this.#isWaitingForRoom) return;
    this.#passOn();
    if (this.isClosed) return;
    const part = this.#nextPart;
    if (part === undefined) {
      this.isClosed = true;
      // All commands have been answered, so no session has any of them left to send.
      returnBytes(this.bytes);
      return this.#owner.onDone();
    }
    if (part.end !== undefined && !part.fallback) this.#fallBack(part);
    const room = this.isClosed ? undefined : this.#owner.whenRoom();
    if (room === undefined) return;
    this.#isWaitingForRoom = true;
    room.then(() => {
      this.#isWaitingForRoom = false;
      this.merge();
    });
  }

  #passOn(): void {
    let length = 0;
    for (;;) {
      const part = this.#nextPart;
      if (part?.first === undefined) break;
      const segment = part.first;
      const { chunk: { bytes }, start } = segment;
      // The carrier has found these bytes to be replies.
      const found = this.#scanner.scan(bytes, start, segment.end);
      const end = segment.start = found < 0 ? segment.end : found;
      const isAlone = this.#commands.length === 2;
      if (isAlone || length + end - start > merged.length) {
        if (length > 0) this.#owner.write(merged, !this.#isInReply, 0, length);
        length = 0;
        this.#owner.write(bytes, found >= 0, start, end);
      } else length = copyBytes(bytes, start, end, merged, length);
      this.#isInReply = found < 0;
      if (found >= 0) this.#next++;
      if (end === segment.end) part.drop();
    }
    if (length > 0) this.#owner.write(merged, !this.#isInReply, 0, length);
  }

  /** Sends a part's unanswered commands one by one, unless that could repeat a write. */
  #fallBack(part: Part): void {
    const rest = this.#commandsOf(part).slice(part.replyCount);
    const isHarmless = part.end === "refused" ||
      rest.every(({ isRepeatable }) => isRepeatable);
    if (!isHarmless || this.#isInReply) return this.#fail();
    const onDrained: (() => void)[] = [];
    const pipeline = new Pipeline({
      ...this.#upstream,
      whenRoom: () =>
        part.first === undefined
          ? undefined
          : new Promise((resolve) => onDrained.push(resolve)),
      onIdle: () => {},
      onLost: () => this.#fail(),
    });
    part.fallback = { pipeline, onDrained };
    this.#hasFallback = true;
    const take = (bytes: Uint8Array): void => {
      const chunk = {
        bytes: bytes.slice(),
        segmentCount: 0,
        isBorrowed: false,
      };
      part.receive(chunk, 0, bytes.length);
      queueMicrotask(() => this.merge());
    };
    const refuse = (text: string): void => {
      this.#owner.countError(text);
      take(errorReply(text));
    };
    for (const command of rest) {
      pipeline.add({ ...command, replyCount: 1, sink: { take, refuse } });
    }
  }

  #commandsOf(
    wanted: Part,
  ): { bytes: Uint8Array; target: number; isRepeatable: boolean }[] {
    const commands = this.#commands;
    const ends = this.parts.map(({ start }) => start);
    const found = [];
    for (let at = 0; at < commands.length; at += 2) {
      const word = commands[at + 1];
      const index = word >> PART_SHIFT;
      const part = this.parts[index];
      if (wanted !== part && wanted !== this.#sequence) continue;
      found.push({
        bytes: this.bytes.subarray(ends[index], ends[index] += commands[at]),
        target: word & SLOT_MASK,
        isRepeatable: (word & REPEATABLE) !== 0,
      });
    }
    return found;
  }
}
