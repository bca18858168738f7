/**
 * Scatter-gather for a run of one client's commands that have one key each. Every node gets its
 * part in one piece (share.ts), all nodes work at once, and the replies are merged in the order
 * of the commands. The commands on one key stay in order, since one node gets them; the others
 * do so if their slots are locked (node/dispatcher.ts).
 *
 * A node's commands that it refuses, or whose session is lost, go through a `Pipeline`.
 */

import type { ErrandParts } from "./errands.ts";
import { errorReply } from "./joined_replies.ts";
import { Part, type PartOwner, type ScatteredCommand } from "./part.ts";
import { type NodeMap, Pipeline } from "./pipeline.ts";
import type { Persona } from "./session.ts";

/** The client of a {@linkcode Scatter}. */
export interface ScatterOwner {
  /** Takes a reply, or a piece of one; valid during the call. */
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

/** See the top of the file. */
export class Scatter implements PartOwner {
  readonly commands: ScatteredCommand[] = [];
  parts: Part[] = [];
  /** The runs of consecutive commands for one node. */
  runCount = 0;
  isClosed = false;
  readonly #way: ErrandParts;
  readonly #owner: ScatterOwner;
  /** The part of each command. */
  readonly #order: Part[] = [];
  #next = 0;
  #isInReply = false;
  #isWaitingForRoom = false;
  /** Lets the fallbacks receive more, once their segments are merged. */
  #onDrained: Map<Part, (() => void)[]> | undefined = undefined;

  constructor(way: ErrandParts, owner: ScatterOwner) {
    this.#way = way;
    this.#owner = owner;
  }

  /** Some command has to find another way, which may take long. */
  get isDelayed(): boolean {
    return this.#onDrained !== undefined &&
      this.parts.some(({ fallback }) => fallback?.isDelayed);
  }

  /** Its share of a batch of scatters. */
  get weight(): number {
    return this.commands.length;
  }

  persona(): Persona {
    return this.#way.persona();
  }

  add(node: string, command: ScatteredCommand): void {
    const order = this.#order;
    const part = this.#partOf(node);
    part.commands.push(command);
    part.byteCount += command.end - command.start;
    if (order.length === 0 || part !== order[order.length - 1]) this.runCount++;
    order.push(part);
    this.commands.push(command);
  }

  #partOf(node: string): Part {
    for (const part of this.parts) if (part.node === node) return part;
    const part = new Part(this, node);
    this.parts.push(part);
    return part;
  }

  /** Whether each part's node has all its slots. */
  fits(map: Pick<NodeMap, "leaderOf">): boolean {
    return this.commands.every(({ slot }, at) =>
      map.leaderOf(slot) === this.#order[at].node
    );
  }

  /** In place of shares: each command waits for the replies of those for other nodes before it. */
  startInSequence(): void {
    const part = new Part(this, "");
    part.commands = this.commands;
    part.end = "refused";
    this.parts = [part];
    this.#order.fill(part);
    queueMicrotask(() => this.merge());
  }

  /** Has the commands that wait at other nodes checked against the client's present permissions. */
  renewPersona(): void {
    for (const { carrier, fallback } of this.parts) {
      carrier?.renewPersona(this.persona());
      fallback?.renewPersona();
    }
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    for (const { carrier, fallback } of this.parts) {
      carrier?.onClosed();
      fallback?.close();
    }
  }

  #fail(): void {
    if (this.isClosed) return;
    this.close();
    this.#owner.onLost();
  }

  /** Passes on the replies that are next, as far as they have come. */
  merge(): void {
    if (this.isClosed || this.#isWaitingForRoom) return;
    const order = this.#order;
    while (this.#next < order.length && !order[this.#next].segments.isEmpty) {
      this.#passOn(order[this.#next]);
    }
    if (this.isClosed) return;
    if (this.#next === order.length) {
      this.isClosed = true;
      return this.#owner.onDone();
    }
    const part = order[this.#next];
    if (part.end !== undefined) part.fallback ??= this.#fallBack(part);
    const room = this.isClosed ? undefined : this.#owner.whenRoom();
    if (room === undefined) return;
    this.#isWaitingForRoom = true;
    room.then(() => {
      this.#isWaitingForRoom = false;
      this.merge();
    });
  }

  #passOn(part: Part): void {
    const { chunk, start, end, endsReply } = part.segments.shift();
    chunk.segmentCount--;
    this.#owner.write(chunk.bytes, endsReply, start, end);
    this.#isInReply = !endsReply;
    if (endsReply) this.#next++;
    if (!part.segments.isEmpty) return;
    part.carrier?.onDrained();
    if (part.fallback === undefined) return;
    for (const resolve of this.#onDrained!.get(part)!.splice(0)) resolve();
  }

  /** Sends a part's unanswered commands one by one, unless that could repeat a write. */
  #fallBack(part: Part): Pipeline | undefined {
    const rest = part.commands.slice(part.replyCount);
    const isHarmless = part.end === "refused" ||
      rest.every(({ isRepeatable }) => isRepeatable);
    if (!isHarmless || this.#isInReply) return void this.#fail();
    const onDrained: (() => void)[] = [];
    (this.#onDrained ??= new Map()).set(part, onDrained);
    const pipeline = new Pipeline({
      ...this.#way,
      whenRoom: () =>
        part.segments.isEmpty
          ? undefined
          : new Promise((resolve) => onDrained.push(resolve)),
      onIdle: () => {},
      onLost: () => this.#fail(),
    });
    const take = (bytes: Uint8Array, isComplete: boolean): void => {
      const chunk = { bytes: bytes.slice(), segmentCount: 0 };
      part.receive(chunk, 0, bytes.length, isComplete);
      queueMicrotask(() => this.merge());
    };
    const refuse = (text: string): void => {
      this.#owner.countError(text);
      take(errorReply(text), true);
    };
    for (const { bytes, start, end, slot, isRepeatable } of rest) {
      pipeline.add({
        bytes: bytes.subarray(start, end),
        target: slot,
        replyCount: 1,
        isRepeatable,
        taker: { take, refuse },
      });
    }
    return pipeline;
  }
}
