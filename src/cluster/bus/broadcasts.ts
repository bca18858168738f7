/**
 * Messages of PUBLISH and SPUBLISH to the subscribers at other nodes. Each node has a
 * queue and a link of its own, so that a slow one holds up nobody. If too much waits
 * for a node, its link is closed, and all of that is lost: as in Redis, and as for a
 * subscriber that does not read.
 */

import {
  BROADCAST_BYTES_MAX,
  LINK_WAITING_BYTES_MAX,
} from "../../base/limits.ts";
import type { Flow, FlowEvents } from "./flow.ts";
import { FrameError, FrameReader } from "./frame_reader.ts";
import { frameOf } from "../../base/resp/encoder.ts";
import type { Links } from "./links.ts";

/** Longest message: that of a bulk string, with its channel. */
const MESSAGE_BYTES_MAX = 1024 * 1024 * 1024;

const FLOW_KIND = "publish";

/** The limit holds for what still waits when it is looked at, so often. */
const CHECK_MS = 100;

/** Subscribers that a message is for: those of a channel, or of a shard's channel. */
export type Audience = "channel" | "shard";

/** Takes a message of another node; the bytes are valid during the call. */
export type Deliver = (
  audience: Audience,
  channel: Uint8Array,
  message: Uint8Array,
) => void;

/** Sends published messages to other nodes, through a bounded queue for each. */
export class Broadcasts {
  readonly #links: Links;
  readonly #limitBytes: () => number;
  readonly #queues = new Map<string, Queue>();
  #check: ReturnType<typeof setTimeout> | undefined = undefined;
  /** How often too much has waited for a node. */
  overflowCount = 0;

  /**
   * @param limitBytes bytes that may wait for a node; 0: as many as there is room for
   */
  constructor(links: Links, deliver: Deliver, limitBytes: () => number) {
    this.#links = links;
    this.#limitBytes = limitBytes;
    links.accept(FLOW_KIND, (flow) => new Subscribers(flow, deliver));
  }

  /** Sends a message to other nodes. */
  publish(
    nodes: Iterable<string>,
    audience: Audience,
    channel: Uint8Array,
    message: Uint8Array,
  ): void {
    let bytes: Uint8Array | undefined = undefined;
    for (const node of nodes) {
      // The same bytes for all.
      bytes ??= frameOf([audience, channel, message]);
      const queue = this.#queueOf(node);
      const limitBytes = this.#limitBytes();
      const earlierBytes = queue.waitingBytes + queue.linkBytes;
      if (!queue.hasRoom(bytes.length, limitBytes)) this.#drop(queue);
      this.#queueOf(node).add(bytes);
      // A single message within the limit needs no timer.
      if (earlierBytes > 0 || limitBytes > 0 && bytes.length > limitBytes) {
        this.#checkLater();
      }
    }
  }

  /** Bytes of messages that wait for a node, besides those that its link has taken. */
  waitingBytes(node: string): number {
    return this.#queues.get(node)?.waitingBytes ?? 0;
  }

  #queueOf(node: string): Queue {
    const known = this.#queues.get(node);
    if (known !== undefined) return known;
    const queue: Queue = new Queue(
      this.#links,
      node,
      () => this.#forget(node, queue),
    );
    this.#queues.set(node, queue);
    return queue;
  }

  #forget(node: string, queue: Queue): void {
    // Another one may have taken its place.
    if (this.#queues.get(node) === queue) this.#queues.delete(node);
    if (this.#queues.size > 0) return;
    clearTimeout(this.#check);
    this.#check = undefined;
  }

  #drop(queue: Queue): void {
    this.overflowCount++;
    queue.drop();
  }

  #checkLater(): void {
    this.#check ??= setTimeout(() => {
      this.#check = undefined;
      const limitBytes = this.#limitBytes();
      for (const queue of [...this.#queues.values()]) {
        const waitingBytes = queue.waitingBytes + queue.linkBytes;
        if (limitBytes > 0 && waitingBytes > limitBytes) this.#drop(queue);
        else if (waitingBytes > 0) this.#checkLater();
      }
    }, CHECK_MS);
  }
}

/** Messages on their way to one node. */
class Queue implements FlowEvents {
  readonly #links: Links;
  readonly #node: string;
  readonly #onGone: () => void;
  #flow: Flow | undefined = undefined;
  #isReaching = false;
  #waiting: Uint8Array[] = [];
  waitingBytes = 0;

  constructor(links: Links, node: string, onGone: () => void) {
    this.#links = links;
    this.#node = node;
    this.#onGone = onGone;
  }

  /** Bytes that the link has taken, and the system has not. */
  get linkBytes(): number {
    return this.#flow?.linkBytes ?? 0;
  }

  /** Whether there is memory for a message. One always fits. */
  hasRoom(bytes: number, limitBytes: number): boolean {
    // Before there is a link, nobody knows whether there will be one.
    const bytesMax = this.#flow === undefined
      ? LINK_WAITING_BYTES_MAX
      : Math.max(limitBytes, BROADCAST_BYTES_MAX);
    return this.#waiting.length === 0 || this.waitingBytes + bytes <= bytesMax;
  }

  add(bytes: Uint8Array): void {
    this.#waiting.push(bytes);
    this.waitingBytes += bytes.length;
    this.#send();
  }

  /** Loses all that waits, and the link. */
  drop(): void {
    const bytes = this.waitingBytes + this.linkBytes;
    const reason = `${bytes} bytes of published messages were queued`;
    this.#links.renew(this.#node, "publish", reason);
    if (this.#isReaching) this.#giveUp();
  }

  #send(): void {
    this.#flow ??= this.#links.open(
      this.#node,
      FLOW_KIND,
      [],
      this,
      "publish",
    );
    if (this.#flow === undefined) return this.#reach();
    this.waitingBytes -= this.#flow.offerAll(this.#waiting);
  }

  #reach(): void {
    if (this.#isReaching) return;
    this.#isReaching = true;
    this.#links.reach(this.#node, "publish").then(() => {
      this.#isReaching = false;
      this.#send();
    }, () => this.#giveUp());
  }

  /** Nobody is there to hear the messages. */
  #giveUp(): void {
    this.#flow = undefined;
    this.#waiting = [];
    this.waitingBytes = 0;
    this.#onGone();
  }

  onData(): void {}

  onRoom(): void {
    this.#send();
  }

  onEnd(): void {
    this.#giveUp();
  }
}

/** The other end: messages for the subscribers of this node. */
class Subscribers implements FlowEvents {
  readonly #flow: Flow;
  readonly #deliver: Deliver;
  readonly #reader = new FrameReader(MESSAGE_BYTES_MAX);

  constructor(flow: Flow, deliver: Deliver) {
    this.#flow = flow;
    this.#deliver = deliver;
  }

  onData(bytes: Uint8Array): void {
    this.#reader.feed(bytes);
    for (let frame; (frame = this.#reader.next()) !== undefined;) {
      const [kind, channel, message] = frame;
      const audience = kind.length === "shard".length ? "shard" : "channel";
      if (frame.length !== 3) throw new FrameError("invalid publish message");
      this.#deliver(audience, channel, message);
    }
    this.#flow.taken(bytes.length);
  }

  onEnd(): void {}
}
