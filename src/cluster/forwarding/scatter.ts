/**
 * Scatter-gather for a run of one client's pipelined commands that have one key each. Every
 * node gets its commands in one piece, all nodes work at once, and the replies are merged in
 * the order of the commands. The commands on one key stay in order, since one node gets them;
 * the others do so if their slots are locked (node/ordered_scatters.ts).
 *
 * A node's commands that it refuses, or whose session is lost, go through a `Pipeline`.
 */

import { pooledBytes } from "../../base/byte_pool.ts";
import type { ErrandParts } from "./errands.ts";
import { errorReply } from "./joined_replies.ts";
import { type NodeMap, Pipeline } from "./pipeline.ts";
import { ReplyError, ReplyScanner } from "../../base/resp/replies.ts";
import type { Session, SessionUser } from "./session.ts";

/** The client of a {@linkcode Scatter}. */
export interface ScatterOwner {
  /** Takes replies, or parts of them; valid during the call. */
  write(bytes: Uint8Array, isComplete: boolean): void;
  countError(text: string): void;
  /** Undefined if there is room for more replies, else resolves when there is. */
  whenRoom(): Promise<void> | undefined;
  /** All commands have their replies. */
  onDone(): void;
  /** The outcome of a write is unknown; the scatter is closed. */
  onLost(): void;
}

/** Copying fewer bytes one by one is quicker than making a view of them. */
const LOOP_BYTES_MAX = 96;

/** Replies are joined here, so that the client's output is written once. */
const merged = new Uint8Array(64 * 1024);

function copy(
  source: Uint8Array,
  start: number,
  end: number,
  target: Uint8Array,
  at: number,
): void {
  if (end - start > LOOP_BYTES_MAX) target.set(source.subarray(start, end), at);
  else for (let i = start; i < end; i++) target[at++] = source[i];
}

/** One command of the run. */
export interface ScatteredCommand {
  /** Its RESP is from `start` to `end` of these bytes, or else of the client's query. */
  bytes: Uint8Array | undefined;
  start: number;
  end: number;
  readonly slot: number;
  readonly isRepeatable: boolean;
}

/** The locks under which scatters run. */
export interface ScatterLocks {
  readonly id: string;
  /** How many shares each node gets. */
  readonly counts: ReadonlyMap<string, number>;
}

/** One node's commands, and its replies that have not been merged. */
class Share implements SessionUser {
  commands: ScatteredCommand[] = [];
  byteCount = 0;
  session: Session | undefined = undefined;
  /** Why it has no session. */
  end: "refused" | "lost" = "refused";
  fallback: Pipeline | undefined = undefined;
  readonly chunks: Uint8Array[] = [];
  /** The position in the first chunk. */
  at = 0;
  /** Bytes that are merged, of which the sender has not been told. */
  takenBytes = 0;
  readonly scanner = new ReplyScanner();
  replyCount = 0;
  /** Lets the fallback receive more, once the chunks are merged. */
  onEmpty: (() => void)[] = [];

  constructor(readonly node: string, readonly merge: () => void) {}

  onReplies(bytes: Uint8Array): void {
    const chunk = pooledBytes(bytes.length);
    chunk.set(bytes);
    this.chunks.push(chunk);
    this.merge();
  }

  onRefused(): void {
    this.session = undefined;
    this.merge();
  }

  onLost(): void {
    this.end = "lost";
    this.onRefused();
  }
}

/** See the top of the file. */
export class Scatter {
  readonly commands: ScatteredCommand[] = [];
  /** The runs of consecutive commands for one node. */
  runCount = 0;
  readonly #parts: ErrandParts;
  readonly #owner: ScatterOwner;
  #shares: Share[] = [];
  /** The share of each command. */
  readonly #order: Share[] = [];
  #next = 0;
  #isInReply = false;
  #isWaitingForRoom = false;
  #isClosed = false;

  constructor(parts: ErrandParts, owner: ScatterOwner) {
    this.#parts = parts;
    this.#owner = owner;
  }

  /** Some command has to find another way, which may take long. */
  get isDelayed(): boolean {
    return this.#shares.some(({ fallback }) => fallback?.isDelayed);
  }

  get count(): number {
    return this.#order.length;
  }

  add(node: string, command: ScatteredCommand): void {
    const share = this.#shareOf(node);
    share.commands.push(command);
    share.byteCount += command.end - command.start;
    if (share !== this.#order.at(-1)) this.runCount++;
    this.#order.push(share);
    this.commands.push(command);
  }

  /** Its share of a batch of scatters. */
  get weight(): number {
    return this.commands.length;
  }

  #shareOf(node: string): Share {
    for (const share of this.#shares) if (share.node === node) return share;
    const share = new Share(node, this.#merge);
    this.#shares.push(share);
    return share;
  }

  /** Copies the commands out of the client's query, each node's into one piece. */
  take(query: Uint8Array): void {
    for (const share of this.#shares) {
      const bytes = pooledBytes(share.byteCount);
      let at = 0;
      for (const command of share.commands) {
        copy(command.bytes ?? query, command.start, command.end, bytes, at);
        command.bytes = bytes;
        command.end = at + command.end - command.start;
        command.start = at;
        at = command.end;
      }
    }
  }

  /** Takes a session at each node, and returns the nodes; undefined if one is missing or has lost a slot. */
  connect(map: Pick<NodeMap, "leaderOf">): string[] | undefined {
    const isReady = !this.#isClosed &&
      this.#shares.every((share) =>
        share.commands.every(({ slot }) => map.leaderOf(slot) === share.node) &&
        (share.session = this.#parts.sessions.take(share.node)) !== undefined
      );
    return isReady ? this.#shares.map(({ node }) => node) : undefined;
  }

  /** Sends each node its commands. The owner hears nothing within this call. */
  start(locks?: ScatterLocks): void {
    const { sessions, persona } = this.#parts;
    for (const share of this.#shares) {
      const { node, byteCount, commands: [{ bytes }] } = share;
      const session = share.session ??= sessions.take(node);
      if (session === undefined) {
        queueMicrotask(this.#merge);
        continue;
      }
      session.user = share;
      session.become(persona());
      if (locks) session.runUnder(locks.id, locks.counts.get(node)!, byteCount);
      session.sendNow(bytes!);
    }
  }

  /** Instead of `start`: each command waits for the replies of those for other nodes before it. */
  startInSequence(): void {
    for (const { session } of this.#shares) {
      if (session !== undefined) this.#parts.sessions.give(session);
    }
    const share = new Share("", this.#merge);
    share.commands = this.commands;
    this.#shares = [share];
    this.#order.fill(share);
    queueMicrotask(this.#merge);
  }

  close(): void {
    this.#isClosed = true;
    for (const { session, fallback } of this.#shares) {
      session?.end();
      fallback?.close();
    }
  }

  readonly #fail = (): void => {
    if (this.#isClosed) return;
    this.close();
    this.#owner.onLost();
  };

  /** Passes on the replies that are next, as far as they have come. */
  readonly #merge = (): void => {
    if (this.#isClosed || this.#isWaitingForRoom) return;
    try {
      this.#passOn();
    } catch (error) {
      if (!(error instanceof ReplyError)) throw error;
      return this.#fail();
    }
    if (this.#isClosed) return;
    this.#acknowledge();
    const share = this.#order[this.#next];
    if (share === undefined) {
      this.#isClosed = true;
      return this.#owner.onDone();
    }
    if (share.session === undefined) share.fallback ??= this.#fallBack(share);
    const room = this.#isClosed ? undefined : this.#owner.whenRoom();
    if (room === undefined) return;
    this.#isWaitingForRoom = true;
    room.then(() => {
      this.#isWaitingForRoom = false;
      this.#merge();
    });
  };

  #passOn(): void {
    const order = this.#order;
    let length = 0;
    while (this.#next < order.length) {
      const share = order[this.#next];
      const chunk = share.chunks[0];
      if (chunk === undefined) break;
      const found = share.scanner.scan(chunk, share.at);
      const end = found < 0 ? chunk.length : found;
      const count = end - share.at;
      if (length + count > merged.length) {
        this.#write(merged.subarray(0, length));
        length = 0;
      }
      this.#isInReply = found < 0;
      if (count > merged.length) this.#write(chunk.subarray(share.at, end));
      else {
        copy(chunk, share.at, end, merged, length);
        length += count;
      }
      share.takenBytes += count;
      share.at = end === chunk.length ? 0 : end;
      if (share.at === 0) share.chunks.shift();
      if (found < 0) continue;
      share.replyCount++;
      this.#next++;
    }
    if (length > 0) this.#write(merged.subarray(0, length));
  }

  #write(bytes: Uint8Array): void {
    if (bytes.length > 0) this.#owner.write(bytes, !this.#isInReply);
  }

  /** Lets the senders go on, and returns the sessions that have answered everything. */
  #acknowledge(): void {
    for (const share of this.#shares) {
      const { session, takenBytes } = share;
      share.takenBytes = 0;
      if (share.chunks.length === 0 && share.onEmpty.length > 0) {
        for (const resolve of share.onEmpty.splice(0)) resolve();
      }
      if (session === undefined) continue;
      session.taken(takenBytes);
      if (share.replyCount < share.commands.length) continue;
      share.session = undefined;
      this.#parts.sessions.give(session);
    }
  }

  /** Sends a share's unanswered commands one by one, unless that could repeat a write. */
  #fallBack(share: Share): Pipeline | undefined {
    const rest = share.commands.slice(share.replyCount);
    const isHarmless = share.end === "refused" ||
      rest.every(({ isRepeatable }) => isRepeatable);
    if (!isHarmless || this.#isInReply) return void this.#fail();
    const pipeline = new Pipeline({
      ...this.#parts,
      whenRoom: () =>
        share.chunks.length === 0
          ? undefined
          : new Promise((resolve) => share.onEmpty.push(resolve)),
      onIdle: () => {},
      onLost: this.#fail,
    });
    const take = (bytes: Uint8Array): void => {
      share.chunks.push(bytes.slice());
      queueMicrotask(this.#merge);
    };
    const refuse = (text: string): void => {
      this.#owner.countError(text);
      take(errorReply(text));
    };
    for (const { bytes, start, end, slot, isRepeatable } of rest) {
      pipeline.add({
        bytes: bytes!.subarray(start, end),
        target: slot,
        replyCount: 1,
        isRepeatable,
        taker: { take, refuse },
      });
    }
    return pipeline;
  }
}
