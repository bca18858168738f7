/**
 * The messages of a shard on the cluster bus. They are JSON, except for the two that come all
 * the time. A heartbeat or an acknowledgement that differs from the last one on its connection
 * only in its offset and time travels as those two numbers (delta encoding).
 */

import { fromBytes } from "../../base/byte_string.ts";
import { LINE_END_BYTES } from "../../base/resp/encoder.ts";
import { FrameError } from "../bus/frame_reader.ts";
import type { Identity } from "../bus/handshake.ts";
import type { Link } from "../bus/link.ts";
import { encodeMessage, type Links } from "../bus/links.ts";
import {
  type Acknowledgement,
  type Heartbeat,
  parseMessage,
  type ShardMessage,
  withProgress,
} from "../election/messages.ts";

const MESSAGES = "shard";
/** A payload is the offset and the time, as little-endian doubles. */
const DELTAS = "d";
const DELTA_BYTES = 16;
const TIME_AT = 8;

/** The field that marks a message as the base of later deltas. */
interface Envelope {
  readonly takesDeltas?: true;
}

/** A message that deltas can refer to. */
type Base = Heartbeat | Acknowledgement;

/** What this node knows of another's end of the channel. */
interface Receiver {
  base: Base | undefined;
  /** The connection that has carried the base. */
  link: Link | undefined;
}

function isBase(message: ShardMessage): message is Base {
  return message.kind === "heartbeat" || message.kind === "ack";
}

function differsOnlyInProgress(one: Base, other: Base): boolean {
  if (one.link !== other.link || one.epoch !== other.epoch) return false;
  if (one.kind !== "ack" || other.kind !== "ack") {
    return one.kind === other.kind;
  }
  return one.copy === other.copy && one.isDetached === other.isDetached &&
    one.overloadMs === other.overloadMs;
}

/** Encodes and decodes the messages between this node and the others of its shard. */
export class ShardChannel {
  readonly #links: Pick<Links, "send" | "receive" | "linkTo">;
  readonly #deliver: (from: string, message: ShardMessage) => void;
  /** By node. */
  readonly #receivers = new Map<string, Receiver>();
  /** By the connection's peer, so that a new connection or process begins without a base. */
  readonly #bases = new WeakMap<Identity, Base>();
  readonly #frame = encodeMessage(DELTAS, new Uint8Array(DELTA_BYTES));
  /** The payload of that frame. */
  readonly #numbers = new DataView(
    this.#frame.buffer,
    this.#frame.length - LINE_END_BYTES - DELTA_BYTES,
  );
  /** The connection that has taken that frame, if it is the last heartbeat or acknowledgement. */
  #frameLink: Link | undefined = undefined;
  /** A received payload is copied here, since a view of it would cost more. */
  readonly #received = new DataView(new ArrayBuffer(DELTA_BYTES));

  constructor(
    links: Pick<Links, "send" | "receive" | "linkTo">,
    deliver: (from: string, message: ShardMessage) => void,
  ) {
    this.#links = links;
    this.#deliver = deliver;
    links.receive(MESSAGES, (payload, from) => this.#receive(payload, from));
    links.receive(DELTAS, (payload, from) => this.#receiveDelta(payload, from));
  }

  send(node: string, message: ShardMessage): void {
    if (!isBase(message)) {
      this.#links.send(node, MESSAGES, JSON.stringify(message));
      return;
    }
    const receiver = this.#receiverOf(node);
    const isDelta = this.#sendDelta(receiver, message);
    this.#frameLink = isDelta ? receiver.link : undefined;
    if (isDelta) return;
    const envelope: Envelope = { takesDeltas: true };
    const text = JSON.stringify({ ...message, ...envelope });
    const isSent = this.#links.send(node, MESSAGES, text);
    receiver.base = message;
    receiver.link = isSent ? this.#links.linkTo(node) : undefined;
  }

  /** Sends the last heartbeat or acknowledgement again with another offset; false if that was no delta. */
  readonly repeat = (offset: number): boolean => {
    this.#numbers.setFloat64(0, offset, true);
    return this.#frameLink?.sendEncoded(this.#frame) === true;
  };

  #receiverOf(node: string): Receiver {
    let receiver = this.#receivers.get(node);
    if (receiver === undefined) {
      receiver = { base: undefined, link: undefined };
      this.#receivers.set(node, receiver);
    }
    return receiver;
  }

  #sendDelta({ base, link }: Receiver, message: Base): boolean {
    if (link === undefined || !differsOnlyInProgress(message, base!)) {
      return false;
    }
    const isAck = message.kind === "ack";
    const offset = isAck ? message.offset : message.committedOffset;
    this.#numbers.setFloat64(0, offset, true);
    this.#numbers.setFloat64(TIME_AT, message.sentMs, true);
    return link.sendEncoded(this.#frame);
  }

  #receive(payload: Uint8Array, from: Identity): void {
    const message: (ShardMessage & Envelope) | undefined = parseMessage(
      fromBytes(payload),
    );
    if (message === undefined) throw new FrameError("invalid shard message");
    if (message.takesDeltas && isBase(message)) this.#bases.set(from, message);
    this.#deliver(from.node, message);
  }

  #receiveDelta(payload: Uint8Array, from: Identity): void {
    const base = this.#bases.get(from);
    if (base === undefined || payload.length !== DELTA_BYTES) {
      throw new FrameError("invalid delta");
    }
    for (let at = 0; at < DELTA_BYTES; at++) {
      this.#received.setUint8(at, payload[at]);
    }
    const offset = this.#received.getFloat64(0, true);
    const sentMs = this.#received.getFloat64(TIME_AT, true);
    if (!Number.isSafeInteger(offset) || offset < 0 || !isFinite(sentMs)) {
      throw new FrameError("invalid delta");
    }
    this.#deliver(from.node, withProgress(base, offset, sentMs));
  }
}
