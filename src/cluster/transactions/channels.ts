/** A node's channels to participants: one for each node, shared by all transactions. */

import { TransientMap } from "../../base/transient_map.ts";
import { NO_ROOM, type ReplyClaim } from "../forwarding/copy_budget.ts";
import {
  type ControlRequest,
  type Numbered,
  type Reply,
  replyOf,
  type Request,
} from "./messages.ts";
import type { Port, WireEvents } from "./wire.ts";

/** A request without a reply. It takes undefined if the channel is lost first. */
type Asked = { take(reply?: Reply): void; claim: ReplyClaim | undefined };

/** Dependencies of {@linkcode Channels}. */
export interface ChannelsParts {
  /** Undefined while there is no link to the channel's node, which is then being made. */
  connect(channel: Channel): Port<Request> | undefined;
  /** A new mark, if the node is this one. */
  ownMark(node: string): number | undefined;
  /** A participant has sent something that answers no request. */
  onNotice(channel: Channel, notice: Reply): void;
  onLost(channel: Channel): void;
}

/** Requests to one participant. Its locks and waiters end with the channel (T1). */
export class Channel implements WireEvents<Numbered<Reply>> {
  isLost = false;
  /** The participant's latest mark (T12). All slots have changed since 0. */
  mark = 0;
  port!: Port<Request>;
  readonly #asked = new TransientMap<number, Asked>();
  #lastNumber = 0;

  constructor(readonly parts: ChannelsParts, readonly node: string) {}

  /**
   * Sends a request. `take` is called once, and never within this call.
   * @param claim has to find room for a long reply
   */
  ask(message: Request, take: Asked["take"], claim?: ReplyClaim): void {
    if (this.isLost) return queueMicrotask(() => take(undefined));
    const number = ++this.#lastNumber;
    this.#asked.set(number, { take, claim });
    this.port.send({ number, message });
  }

  /** Resolves to the status of the reply; undefined if the channel is lost. */
  control(
    kind: ControlRequest["kind"],
    id: string,
    anchors: readonly number[] = [],
  ): Promise<Reply["status"] | undefined> {
    return new Promise((resolve) =>
      this.ask({ kind, id, anchors }, (reply) => resolve(reply?.status))
    );
  }

  /** Sends a request that has no reply. */
  tell(kind: ControlRequest["kind"], id: string): void {
    if (this.isLost) return;
    this.port.send({ number: 0, message: { kind, id, anchors: [] } });
  }

  onMessage({ number, message }: Numbered<Reply>): void {
    if (number === 0) return this.parts.onNotice(this, message);
    this.mark = Math.max(this.mark, message.mark);
    this.#asked.take(number)?.take(message);
  }

  decline(number: number, bytes: number): Numbered<Reply> | undefined {
    const verdict = this.#asked.get(number)?.claim?.take(bytes) ?? "granted";
    if (verdict === "granted") return undefined;
    const status = verdict === "later" ? "retry" : "failed";
    return { number, message: replyOf(status, { text: NO_ROOM }) };
  }

  onEnd(): void {
    if (this.isLost) return;
    this.isLost = true;
    const asked = this.#asked.values();
    this.#asked.clear();
    for (const { take } of asked) take(undefined);
    this.parts.onLost(this);
  }
}

/** Opens channels on demand, and replaces those that are lost. */
export class Channels {
  readonly #channels = new Map<string, Channel>();

  constructor(readonly parts: ChannelsParts) {}

  /** The channel to a node; undefined while there is no link. */
  to(node: string): Channel | undefined {
    const known = this.#channels.get(node);
    if (known?.isLost === false) return known;
    const channel = new Channel(this.parts, node);
    const port = this.parts.connect(channel);
    if (port === undefined) return undefined;
    channel.port = port;
    this.#channels.set(node, channel);
    return channel;
  }

  /** The marks that are known now, for a read that begins (T12c). */
  marks(): ReadonlyMap<Channel, number> {
    const marks = new Map<Channel, number>();
    for (const [node, channel] of this.#channels) {
      marks.set(channel, this.parts.ownMark(node) ?? channel.mark);
    }
    return marks;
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
