/** The source's end of a feed (../frame_stream.ts): another node's interests, and its queue. */

import { LinkedMap } from "../../../base/linked_map.ts";
import { Queue } from "../../../base/queue.ts";
import { FEED_BYTES_MAX, RETAINED_NAME_BYTES } from "../../../base/limits.ts";
import { globMatches } from "../../../config/mod.ts";
import { type EventSource, Notifications } from "../../../pubsub/mod.ts";
import type { Flow, FlowEvents } from "../../bus/flow.ts";
import { FrameError } from "../../bus/frame_reader.ts";
import { frameOf, type Part } from "../../../base/resp/encoder.ts";
import { FrameStream } from "../frame_stream.ts";
import {
  INTEREST_KINDS,
  type InterestMaps,
  interestMaps,
} from "../interests.ts";
import type { Server } from "../../../server/server.ts";

/** The node's side of all outgoing feeds. */
export interface FeedOwner extends EventSource {
  /** Whether this node sees every change of a key. */
  serves(key: string): boolean;
  /** The feed has begun or ceased to track keys, or has ended. */
  onChange(feed: OutgoingFeed): void;
}

interface Queued {
  readonly bytes: Uint8Array;
  /** It reports a write, and must not leave before that is committed. */
  readonly isGated: boolean;
}

/** The frames of one round of turns. */
interface Batch {
  readonly frames: readonly Queued[];
  /** The frames to send; undefined until the reply gate has decided. */
  kept: readonly Queued[] | undefined;
}

/** Sends one other node the events that its clients listen to. */
export class OutgoingFeed implements FlowEvents {
  readonly node: string;
  /** The numbers of the other node's clients, by the name that they listen to. */
  readonly interests: InterestMaps<number>;
  readonly #server: Server;
  readonly #owner: FeedOwner;
  readonly #stream: FrameStream;
  readonly #notifications: Notifications;
  /** Keys whose next change is reported, the oldest first. */
  readonly #tracked: LinkedMap<true>;
  #trackedBytes = 0;
  #hasTracked = false;
  #queue: Queued[] = [];
  /** Unsent batches, oldest first. */
  readonly #batches = new Queue<Batch>();
  /** Bytes of the queue and of the batches. */
  #queuedBytes = 0;

  constructor(
    server: Server,
    owner: FeedOwner,
    flow: Flow,
    node: string,
  ) {
    this.#server = server;
    this.#owner = owner;
    this.#stream = new FrameStream(flow);
    this.node = node;
    this.interests = interestMaps(server.core.hashSeed);
    this.#tracked = new LinkedMap(server.core.hashSeed);
    const { channels, patterns } = this.interests;
    this.#notifications = new Notifications(owner, {
      get clientCount() {
        return channels.size + patterns.size;
      },
      notify: (channel, text) => {
        if (this.#isHeard(channel)) this.send(["event", channel, text], true);
      },
    });
  }

  get isEnded(): boolean {
    return this.#stream.flow.isEnded;
  }

  /** Whether the other node wants to know of changed keys. */
  get isTracking(): boolean {
    return this.#hasTracked || this.interests.prefixes.size > 0;
  }

  #isHeard(channel: string): boolean {
    const { channels, patterns } = this.interests;
    if (channels.has(channel)) return true;
    for (const pattern of patterns.keys()) {
      if (globMatches(pattern, channel)) return true;
    }
    return false;
  }

  /**
   * Reports a change. `author` is the ID of a NOLOOP client of the other node, or empty.
   * That client is not told and keeps its copy, so the key stays tracked.
   */
  changed(key: string, author: string, isOwnWrite: boolean): void {
    let isWanted = author === "" ? this.#forget(key) : this.#tracked.has(key);
    if (isOwnWrite) {
      for (const prefix of this.interests.prefixes.keys()) {
        isWanted ||= key.startsWith(prefix);
      }
    }
    if (isWanted) this.send(["changed", key, author]);
  }

  flushed(): void {
    if (!this.isTracking) return;
    this.#forgetAll();
    this.send(["flushed"]);
  }

  /** Gives up the tracked keys that this node does not serve any more. */
  dropUnserved(): void {
    for (const key of this.#tracked.keys()) {
      if (!this.#owner.serves(key)) this.#drop(key);
    }
  }

  #track(key: string): void {
    if (!this.#owner.serves(key)) return this.send(["gone", key]);
    if (this.#tracked.has(key)) return;
    this.#tracked.set(key, true);
    this.#countTracked(key.length + RETAINED_NAME_BYTES);
    const keysMax = this.#server.config.values.trackingTableMaxKeys || Infinity;
    while (
      this.#tracked.size > keysMax || this.#trackedBytes > FEED_BYTES_MAX
    ) {
      this.#drop(this.#tracked.oldest!);
    }
    if (this.#hasTracked) return;
    this.#hasTracked = true;
    this.#owner.onChange(this);
  }

  #drop(key: string): void {
    this.#forget(key);
    this.send(["gone", key]);
  }

  #forget(key: string): boolean {
    if (!this.#tracked.delete(key)) return false;
    this.#countTracked(-key.length - RETAINED_NAME_BYTES);
    return true;
  }

  #forgetAll(): void {
    this.#tracked.clear();
    this.#countTracked(-this.#trackedBytes);
  }

  #countTracked(bytes: number): void {
    this.#trackedBytes += bytes;
    this.#server.retained.add(bytes);
  }

  /** Queues a frame, which leaves after this turn. One frame always fits. */
  send(words: readonly Part[], isGated = false): void {
    if (this.isEnded) return;
    const waitingBytes = this.#queuedBytes + this.#stream.waitingBytes;
    if (waitingBytes > FEED_BYTES_MAX) {
      this.#server.log.cluster.warning(
        `Dropping ${waitingBytes} bytes of events that node ${this.node} has not read`,
      );
      this.#stream.flow.end();
      return this.onEnd();
    }
    const bytes = frameOf(words);
    this.#queue.push({ bytes, isGated });
    this.#queuedBytes += bytes.length;
    if (this.#queue.length === 1) queueMicrotask(() => this.#closeBatch());
  }

  /** Notifications of writes that the reply gate discards are dropped with them. */
  #closeBatch(): void {
    const frames = this.#queue;
    this.#queue = [];
    const batch: Batch = { frames, kept: undefined };
    this.#batches.push(batch);
    const keep = (kept: readonly Queued[]): void => {
      batch.kept = kept;
      this.#sendBatches();
    };
    if (!frames.some(({ isGated }) => isGated)) return keep(frames);
    this.#server.replyGate.whenCommitted(
      () => keep(frames),
      () => keep(frames.filter(({ isGated }) => !isGated)),
    );
  }

  /** Sends batches in order, up to the first that still waits at the gate. */
  #sendBatches(): void {
    while (!this.#batches.isEmpty) {
      const { frames, kept } = this.#batches.first!;
      if (kept === undefined) return;
      this.#batches.shift();
      for (const { bytes } of frames) this.#queuedBytes -= bytes.length;
      if (!this.isEnded) this.#stream.write(kept.map(({ bytes }) => bytes));
    }
  }

  onData(bytes: Uint8Array): void {
    this.#stream.read(bytes, (words) => this.#take(words));
    this.#stream.flow.taken(bytes.length);
  }

  #take([word, name = "", count = ""]: readonly string[]): void {
    if (this.isEnded) return;
    if (word === "sync") return this.send(["synced", name]);
    if (word === "classes") return this.#notifications.configure(Number(name));
    const kind = INTEREST_KINDS.find((kind) => kind === word);
    if (kind === undefined || !/^\d{1,9}$/.test(count)) {
      throw new FrameError("invalid subscription message");
    }
    if (count === "0") this.interests[kind].delete(name);
    else this.interests[kind].set(name, Number(count));
    this.#notifications.update();
    if (kind === "prefixes") this.#owner.onChange(this);
  }

  onNote([kind, key = ""]: readonly string[]): void {
    if (kind === "track") return this.#track(key);
    if (kind !== "untrack") throw new FrameError("invalid tracking message");
    this.#forgetAll();
    this.#hasTracked = false;
    this.#owner.onChange(this);
  }

  onRoom(): void {
    this.#stream.resume();
  }

  onEnd(): void {
    this.#queue = [];
    this.#forgetAll();
    this.#notifications.configure(0);
    this.#owner.onChange(this);
  }
}
