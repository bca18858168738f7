/**
 * The messages of a shard on the cluster bus. They are JSON, except for the one that each
 * write causes: an acknowledgement that differs from the last one only in its offset travels
 * as two numbers (delta encoding), if the leader has said that it reads those.
 */

import { fromBytes } from "../../base/byte_string.ts";
import { FrameError } from "../bus/frame_reader.ts";
import type { Identity } from "../bus/greeting.ts";
import type { Links } from "../bus/links.ts";
import {
  type Acknowledgement,
  parseMessage,
  type ShardMessage,
} from "../election/messages.ts";

const MESSAGES = "shard";
/** A payload is the base's serial number, a blank, and the new offset. */
const DELTAS = "a";
const BLANK = 0x20;
const ZERO = 0x30;
/** Any number of so many digits is a safe integer. */
const DIGITS_MAX = 15;

/** The fields that this channel adds to a message. Earlier releases ignore them. */
interface Envelope {
  /** Of a heartbeat: its sender reads deltas. */
  readonly readsDeltas?: true;
  /** Of an acknowledgement: its number among those of its process. */
  readonly serial?: number;
}

/** The acknowledgement that deltas refer to. */
type Base = Acknowledgement & Envelope;

function differsOnlyInOffset(one: Acknowledgement, other: Base): boolean {
  return one.sentMs === other.sentMs && one.link === other.link &&
    one.epoch === other.epoch && one.copy === other.copy &&
    one.isDetached === other.isDetached && one.overloadMs === other.overloadMs;
}

function numberIn(bytes: Uint8Array, start: number, end: number): number {
  let isValid = start < end && end - start <= DIGITS_MAX;
  let number = 0;
  for (let at = start; isValid && at < end; at++) {
    const digit = bytes[at] - ZERO;
    isValid = digit >= 0 && digit <= 9;
    number = 10 * number + digit;
  }
  if (!isValid) throw new FrameError("invalid acknowledgement");
  return number;
}

/** Encodes and decodes the messages between this node and the others of its shard. */
export class ShardChannel {
  readonly #links: Pick<Links, "send" | "receive">;
  readonly #deliver: (from: string, message: ShardMessage) => void;
  /** The attempt to follow whose leader reads deltas. */
  #deltaLink: string | undefined = undefined;
  #sentBase: Base | undefined = undefined;
  #serial = 0;
  /** By the connection's peer, so that a new connection or process begins without a base. */
  readonly #bases = new WeakMap<Identity, Base>();

  constructor(
    links: Pick<Links, "send" | "receive">,
    deliver: (from: string, message: ShardMessage) => void,
  ) {
    this.#links = links;
    this.#deliver = deliver;
    links.receive(MESSAGES, (payload, from) => this.#receive(payload, from));
    links.receive(DELTAS, (payload, from) => this.#receiveDelta(payload, from));
  }

  send(node: string, message: ShardMessage): void {
    if (message.kind === "ack") return this.#acknowledge(node, message);
    const envelope: Envelope = { readsDeltas: true };
    const whole = message.kind === "heartbeat"
      ? { ...message, ...envelope }
      : message;
    this.#links.send(node, MESSAGES, JSON.stringify(whole));
  }

  #acknowledge(node: string, ack: Acknowledgement): void {
    const base = this.#sentBase;
    if (
      base !== undefined && ack.link === this.#deltaLink &&
      differsOnlyInOffset(ack, base)
    ) {
      this.#links.send(node, DELTAS, `${base.serial} ${ack.offset}`);
      return;
    }
    this.#sentBase = { ...ack, serial: ++this.#serial };
    this.#links.send(node, MESSAGES, JSON.stringify(this.#sentBase));
  }

  #receive(payload: Uint8Array, from: Identity): void {
    const message: (ShardMessage & Envelope) | undefined = parseMessage(
      fromBytes(payload),
    );
    if (message === undefined) throw new FrameError("invalid shard message");
    if (message.kind === "ack") this.#bases.set(from, message);
    if (message.kind === "heartbeat" && message.readsDeltas) {
      this.#deltaLink = message.link;
    }
    this.#deliver(from.node, message);
  }

  /** A delta whose base was lost is lost too. The answer to the next heartbeat makes up for both. */
  #receiveDelta(payload: Uint8Array, from: Identity): void {
    const blank = payload.indexOf(BLANK);
    const serial = numberIn(payload, 0, blank);
    const offset = numberIn(payload, blank + 1, payload.length);
    const base = this.#bases.get(from);
    if (base?.serial === serial) this.#deliver(from.node, { ...base, offset });
  }
}
