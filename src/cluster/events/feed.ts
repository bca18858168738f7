/** The subscriber's end of a feed (frame_stream.ts), which reopens its flow when that is lost. */

import { FEED_BYTES_MAX } from "../../base/limits.ts";
import type { FlowEvents } from "../bus/flow.ts";
import { FrameError } from "../bus/frame_reader.ts";
import { frameOf } from "../../base/resp/encoder.ts";
import type { Links } from "../bus/links.ts";
import { FEED_FLOWS, FrameStream } from "./frame_stream.ts";
import { Inbox } from "./inbox.ts";

const RETRY_MS = 50;
/** A client waits so long for a node to confirm its subscription. */
const CONFIRM_MS_MAX = 5000;
/** Events wait so long for those of their slot's former owner. */
const FENCE_MS_MAX = 1000;
/** Keys are not tracked while so much waits for the link, since notes bypass flow control. */
const LINK_BYTES_MAX = 1024 * 1024;
/** A longer key is not tracked: notes have a size limit. */
const KEY_BYTES_MAX = 64 * 1024;

/** Dependencies of {@linkcode Feed}. */
export interface FeedParts {
  readonly links: Pick<Links, "open" | "reach">;
  /** The frames that tell a source of all present interests. */
  interests(): Uint8Array[];
  deliver(audience: "channel" | "shard", channel: string, text: string): void;
  /** A key has changed; `author` is the ID of a client of this node, or 0. */
  onChanged(key: string, author: number): void;
  /** Changes of a key are not reported any more. */
  onGone(key: string): void;
  onFlushed(): void;
  /** Changes at a node may have gone unreported. */
  onGap(node: string): void;
  /** Resolves when the events that a node has sent so far have been delivered. */
  drained(node: string): Promise<void> | undefined;
}

interface Waiter {
  readonly number: number;
  readonly isFence: boolean;
  readonly end: () => void;
}

/** Receives the events of one other node. */
export class Feed implements FlowEvents {
  readonly node: string;
  readonly #parts: FeedParts;
  readonly #inbox = new Inbox();
  readonly #waiters = new Set<Waiter>();
  #stream: FrameStream | undefined = undefined;
  #bytesMax = 0;
  #syncCount = 0;
  #isConfirmed = false;
  /** A confirmation has timed out, so nobody waits for this node until it answers. */
  #isOverdue = false;
  #hasGap = false;
  #isClosed = false;
  #timer: ReturnType<typeof setTimeout> | undefined = undefined;

  constructor(parts: FeedParts, node: string) {
    this.#parts = parts;
    this.node = node;
    queueMicrotask(this.#open);
  }

  /** Whether the source knows this node's interests. */
  get isCurrent(): boolean {
    return this.#isConfirmed && !this.#isOverdue;
  }

  readonly #open = (): void => {
    if (this.#isClosed) return;
    const { links } = this.#parts;
    const flow = links.open(this.node, FEED_FLOWS, [], this);
    if (flow === undefined) {
      links.reach(this.node).then(this.#open, () => this.#openLater());
      return;
    }
    const stream = this.#stream = new FrameStream(flow);
    stream.write([...this.#parts.interests(), this.#syncFrame()]);
    this.#bytesMax = stream.waitingBytes + FEED_BYTES_MAX;
  };

  #openLater(): void {
    if (!this.#isClosed) this.#timer = setTimeout(this.#open, RETRY_MS);
  }

  #syncFrame(): Uint8Array {
    return frameOf(["sync", String(++this.#syncCount)]);
  }

  /** Sends changes of the interests. A flow that opens later starts with all of them. */
  send(frames: readonly Uint8Array[]): void {
    const stream = this.#stream;
    if (stream === undefined) return;
    if (stream.waitingBytes <= this.#bytesMax) return stream.write(frames);
    stream.flow.end();
    this.onEnd();
  }

  /** Asks for the next change of a key; false if that cannot be relied on. */
  track(key: string): boolean {
    const flow = this.#stream?.flow;
    const isPossible = flow !== undefined && key.length <= KEY_BYTES_MAX &&
      flow.linkBytes <= LINK_BYTES_MAX;
    if (isPossible) flow.note("track", key);
    return isPossible;
  }

  untrackAll(): void {
    this.#stream?.flow.note("untrack");
  }

  /** Resolves when the source has applied all that was sent, or is overdue. */
  confirmed(): Promise<void> | undefined {
    return this.#isOverdue ? undefined : this.#sync(false);
  }

  /** Resolves when the events that the source has sent so far have been delivered. */
  drained(): Promise<void> | undefined {
    return this.#stream === undefined ? undefined : this.#sync(true);
  }

  #sync(isFence: boolean): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const frame = this.#syncFrame();
    const end = () => {
      clearTimeout(timer);
      this.#waiters.delete(waiter);
      resolve();
    };
    const timer = setTimeout(
      isFence ? end : () => this.giveUp(),
      isFence ? FENCE_MS_MAX : CONFIRM_MS_MAX,
    );
    const waiter = { number: this.#syncCount, isFence, end };
    this.#waiters.add(waiter);
    this.send([frame]);
    return promise;
  }

  /** Releases the clients that wait for a confirmation. */
  giveUp(): void {
    for (const { isFence, end } of this.#waiters) {
      if (isFence) continue;
      this.#isOverdue = this.#hasGap = true;
      end();
    }
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#stream?.flow.end();
    this.#stream = undefined;
    for (const { end } of this.#waiters) end();
  }

  onData(bytes: Uint8Array): void {
    const stream = this.#stream!;
    stream.read(bytes, (words) => this.#take(words));
    this.#inbox.add(() => stream.flow.taken(bytes.length));
  }

  /** Invalidations do not wait behind fences: their order does not matter. */
  #take([kind, name = "", text = ""]: readonly string[]): void {
    const parts = this.#parts;
    const inbox = this.#inbox;
    switch (kind) {
      case "event":
        return inbox.add(() => parts.deliver("channel", name, text));
      case "message":
        return inbox.add(() => parts.deliver("shard", name, text));
      case "changed":
        return parts.onChanged(name, Number(text));
      case "gone":
        return parts.onGone(name);
      case "flushed":
        return parts.onFlushed();
      case "fence":
        return inbox.fence(parts.drained(name));
      case "synced":
        return this.#onSynced(Number(name));
    }
    throw new FrameError("invalid event message");
  }

  #onSynced(number: number): void {
    const hasGap = this.#hasGap;
    this.#isConfirmed = true;
    if (number === this.#syncCount) this.#isOverdue = false;
    this.#hasGap = this.#isOverdue;
    if (hasGap && !this.#isOverdue) this.#parts.onGap(this.node);
    for (const waiter of this.#waiters) {
      if (waiter.number > number) break;
      if (waiter.isFence) this.#inbox.add(waiter.end);
      else waiter.end();
    }
  }

  onRoom(): void {
    this.#stream?.resume();
  }

  onEnd(): void {
    this.#stream = undefined;
    this.#isConfirmed = false;
    this.#hasGap = true;
    for (const { isFence, end } of this.#waiters) if (isFence) end();
    this.#parts.onGap(this.node);
    this.#openLater();
  }
}
