/** A node's channels to participants: one for each node, shared by all transactions. */

import { TransientMap } from "../../base/transient_map.ts";
import type { Links } from "../bus/links.ts";
import {
  type ControlRequest,
  type Numbered,
  REPLY,
  type Reply,
  REQUEST,
  type Request,
  statusReply,
} from "./messages.ts";
import { TRANSACTION_FLOWS, Wire, type WireEvents } from "./wire.ts";
import { NO_ROOM, type ReplyClaim } from "../forwarding/copy_budget.ts";

/** Takes a reply; undefined if the channel was lost before it came. */
export type ReplyCallback = (reply: Reply | undefined) => void;

/** One end of a connection that delivers messages in order. */
export interface Port<Message> {
  /** @param onSent is called when it takes no more memory here */
  send(message: Numbered<Message>, onSent?: () => void): void;
  close(): void;
}

/** Dependencies of {@linkcode Channels}. */
export interface ChannelsParts {
  readonly self: () => string;
  readonly links: Pick<Links, "open" | "reach">;
  /** Connects to this node's own participant, without encoding. */
  connectLocally(events: WireEvents<Numbered<Reply>>): Port<Request>;
  /** A new mark of this node's own participant. */
  newMark(): number;
  hasRoom(bytes: number): boolean;
  onWake(waiter: string, channel: Channel, key?: string, step?: string): void;
  onLost(channel: Channel): void;
}

/** Requests to one participant. Its locks and waiters end with the channel (T1). */
export class Channel implements WireEvents<Numbered<Reply>> {
  readonly node: string;
  isLost = false;
  /** The participant's latest mark (T12). All slots have changed since 0. */
  mark = 0;
  port!: Port<Request>;
  readonly #parts: ChannelsParts;
  readonly #asked = new TransientMap<
    number,
    { readonly take: ReplyCallback; readonly claim: ReplyClaim | undefined }
  >();
  #lastNumber = 0;

  constructor(parts: ChannelsParts, node: string) {
    this.#parts = parts;
    this.node = node;
  }

  /**
   * Sends a request. `take` is called once, and never within this call.
   * @param claim has to find room for a long reply
   */
  ask(message: Request, take: ReplyCallback, claim?: ReplyClaim): void {
    if (this.isLost) return queueMicrotask(() => take(undefined));
    const number = ++this.#lastNumber;
    this.#asked.set(number, { take, claim });
    this.port.send({ number, message });
  }

  /** Sends a request that has no reply. */
  tell(kind: ControlRequest["kind"], id: string): void {
    if (this.isLost) return;
    this.port.send({ number: 0, message: { kind, id, anchors: [] } });
  }

  onMessage({ number, message }: Numbered<Reply>): void {
    if (message.status === "wake") {
      const [key, step] = message.results;
      return this.#parts.onWake(message.text, this, key?.reply, step?.reply);
    }
    this.mark = Math.max(this.mark, message.seen?.mark ?? 0);
    this.#asked.take(number)?.take(message);
  }

  decline(number: number, bytes: number): Numbered<Reply> | undefined {
    const verdict = this.#asked.get(number)?.claim?.take(bytes) ?? "granted";
    if (verdict === "granted") return undefined;
    const status = verdict === "later" ? "retry" : "failed";
    return { number, message: statusReply(status, NO_ROOM) };
  }

  onEnd(): void {
    if (this.isLost) return;
    this.isLost = true;
    const asked = this.#asked.values();
    this.#asked.clear();
    for (const { take } of asked) take(undefined);
    this.#parts.onLost(this);
  }

  hasRoom(bytes: number): boolean {
    return this.#parts.hasRoom(bytes);
  }
}

/** Opens channels on demand, and replaces those that are lost. */
export class Channels {
  readonly #parts: ChannelsParts;
  readonly #channels = new Map<string, Channel>();

  constructor(parts: ChannelsParts) {
    this.#parts = parts;
  }

  /** The channel to a node; undefined while there is no link, which is then being made. */
  to(node: string): Channel | undefined {
    const known = this.#channels.get(node);
    if (known !== undefined && !known.isLost) return known;
    const channel = new Channel(this.#parts, node);
    const port = node === this.#parts.self()
      ? this.#parts.connectLocally(channel)
      : this.#open(channel);
    if (port === undefined) return undefined;
    channel.port = port;
    this.#channels.set(node, channel);
    return channel;
  }

  /** The marks that are known now, for a read that begins (T12c). */
  marks(): ReadonlyMap<Channel, number> {
    const { self, newMark } = this.#parts;
    const marks = new Map<Channel, number>();
    for (const [node, channel] of this.#channels) {
      marks.set(channel, node === self() ? newMark() : channel.mark);
    }
    return marks;
  }

  #open(channel: Channel): Port<Request> | undefined {
    const { links } = this.#parts;
    const wire = new Wire(REQUEST, REPLY, channel);
    const flow = links.open(channel.node, TRANSACTION_FLOWS, [], wire);
    if (flow === undefined) {
      // The caller tries again, and finds out then.
      links.reach(channel.node).catch(() => {});
      return undefined;
    }
    wire.start(flow);
    return wire;
  }

  /** A node is not expected to answer any more. */
  abandon(node: string): void {
    const channel = this.#channels.get(node);
    this.#channels.delete(node);
    channel?.port.close();
    channel?.onEnd();
  }

  close(): void {
    for (const node of [...this.#channels.keys()]) this.abandon(node);
  }
}
