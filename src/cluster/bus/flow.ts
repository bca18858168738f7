/**
 * Flows: streams of bytes that share a link, in both directions. A long one goes in
 * pieces, between which the others come, and only as far as the other side takes it:
 * a reader that is slow holds up nobody but itself.
 *
 *     o <flow> <word>…   opens one; only the side that has made the link does
 *     <flow> <bytes>     a piece
 *     r <flow> <count>   so many bytes have been taken
 *     n <flow> <word>…   a note, in order with the pieces
 *     e <flow> <word>…   ends it; nothing follows, in either direction
 */

import { assert } from "../../base/assert.ts";
import { fromBytes, toBytes } from "../../base/byte_string.ts";
import {
  FLOW_PIECE_BYTES,
  FLOW_WINDOW_BYTES,
  FLOWS_WAITING_BYTES_MAX,
} from "../../base/limits.ts";
import { type Frame, FrameError } from "./frame_reader.ts";
import type { Part } from "../../base/resp/encoder.ts";

const ZERO = 0x30;
const NINE = 0x39;

/** Side of a flow that receives. None is called from within a call of the flow's own. */
export interface FlowEvents {
  /** A piece, valid during the call. `Flow.taken` has to follow, at any time. */
  onData(bytes: Uint8Array): void;
  onNote?(words: readonly string[]): void;
  /** After `offer` has not taken everything: it may take more now. */
  onRoom?(): void;
  /** The other side has ended it, saying so much, or is out of reach (undefined). */
  onEnd(words: readonly string[] | undefined): void;
}

/** The link below. */
export interface FlowCarrier {
  readonly waitingBytes: number;
  send(...parts: readonly Part[]): void;
}

/** One end of a flow. */
export class Flow {
  readonly id: number;
  readonly #flows: Flows;
  /** Bytes that the other side has room for. */
  #roomBytes = FLOW_WINDOW_BYTES;
  /** Bytes that have been taken here, without the other side having been told. */
  #takenBytes = 0;
  isEnded = false;
  /** Set before anything arrives. */
  events!: FlowEvents;

  constructor(flows: Flows, id: number) {
    this.#flows = flows;
    this.id = id;
  }

  /** Sends as much of `bytes` as there is room for, and returns how much. */
  offer(bytes: Uint8Array): number {
    if (this.isEnded) return 0;
    const flows = this.#flows;
    let sent = 0;
    while (sent < bytes.length) {
      const count = Math.min(
        bytes.length - sent,
        FLOW_PIECE_BYTES,
        this.#roomBytes,
      );
      if (count === 0 || flows.isFull) {
        flows.wait(this);
        break;
      }
      flows.send(
        String(this.id),
        count === bytes.length ? bytes : bytes.subarray(sent, sent + count),
      );
      this.#roomBytes -= count;
      sent += count;
    }
    return sent;
  }

  /** Offers a queue in order, and removes from it what was sent. Returns how many bytes that is. */
  offerAll(queue: Uint8Array[]): number {
    let sentBytes = 0;
    let count = 0;
    for (; count < queue.length; count++) {
      const bytes = queue[count];
      const sent = this.offer(bytes);
      sentBytes += sent;
      if (sent === bytes.length) continue;
      queue[count] = bytes.subarray(sent);
      break;
    }
    queue.splice(0, count);
    return sentBytes;
  }

  get hasRoom(): boolean {
    return this.#roomBytes > 0;
  }

  /** Bytes of all flows that the link has taken, and the system has not. */
  get linkBytes(): number {
    return this.#flows.linkBytes;
  }

  note(...words: readonly string[]): void {
    if (!this.isEnded) this.#flows.send("n", String(this.id), ...words);
  }

  /** So many bytes that have arrived are in nobody's way any more. */
  taken(count: number): void {
    this.#takenBytes += count;
    if (this.isEnded || this.#takenBytes < FLOW_WINDOW_BYTES / 2) return;
    this.#flows.send("r", String(this.id), String(this.#takenBytes));
    this.#takenBytes = 0;
  }

  /** Ends the flow. The other side hears the words behind all that was sent. */
  end(...words: readonly string[]): void {
    if (this.isEnded) return;
    this.isEnded = true;
    this.#flows.send("e", String(this.id), ...words);
    this.#flows.forget(this);
  }

  /** The other side has taken so many bytes. */
  addRoom(count: number): void {
    this.#roomBytes += count;
    if (this.#roomBytes > FLOW_WINDOW_BYTES) {
      throw new FrameError("the peer acknowledged more bytes than were sent");
    }
  }
}

/** The flows of one link. */
export class Flows {
  readonly #carrier: FlowCarrier;
  /** Takes a flow that the other side opens; undefined where it may not. */
  readonly #accept:
    | ((flow: Flow, words: readonly string[]) => FlowEvents)
    | undefined;
  readonly #flows = new Map<number, Flow>();
  /** Flows that have more to send, in the order in which they were held up. */
  readonly #held = new Set<Flow>();
  #lastId = 0;

  constructor(
    carrier: FlowCarrier,
    accept?: (flow: Flow, words: readonly string[]) => FlowEvents,
  ) {
    this.#carrier = carrier;
    this.#accept = accept;
  }

  get count(): number {
    return this.#flows.size;
  }

  /** Opens a flow; the words tell the other side what it is for. */
  open(words: readonly string[], events: FlowEvents): Flow {
    assert(this.#accept === undefined, "a flow opened by the wrong side");
    const flow = new Flow(this, ++this.#lastId);
    flow.events = events;
    this.#flows.set(flow.id, flow);
    this.send("o", String(flow.id), ...words);
    return flow;
  }

  // ------------------------------------------------------------ for the flows

  get linkBytes(): number {
    return this.#carrier.waitingBytes;
  }

  get isFull(): boolean {
    return this.linkBytes >= FLOWS_WAITING_BYTES_MAX;
  }

  send(...parts: readonly Part[]): void {
    this.#carrier.send(...parts);
  }

  /** The flow hears when it can send more. */
  wait(flow: Flow): void {
    this.#held.add(flow);
  }

  forget(flow: Flow): void {
    this.#flows.delete(flow.id);
    this.#held.delete(flow);
  }

  // ------------------------------------------------------------- for the link

  /** The link has room: flows that were held up go on, in turn. */
  onSent(): void {
    if (this.#held.size === 0) return;
    for (const flow of [...this.#held]) {
      if (this.isFull) return;
      // It comes behind the others if it has still more to send.
      if (flow.hasRoom && this.#held.delete(flow)) flow.events.onRoom?.();
    }
  }

  /** Takes a message. Throws {@linkcode FrameError} if it is none of a flow's. */
  onFrame(frame: Frame): void {
    if (frame.length < 2) throw new FrameError("invalid flow message");
    const [first, second] = frame;
    if (first[0] <= NINE) {
      // One that has just been ended here may still get something.
      this.#flows.get(numberOf(first))?.events.onData(second);
      return;
    }
    const kind = fromBytes(first);
    const id = numberOf(second);
    const words = frame.slice(2).map(fromBytes);
    if (kind === "o") this.#open(id, words);
    else this.#tell(kind, this.#flows.get(id), words);
  }

  #open(id: number, words: readonly string[]): void {
    if (this.#accept === undefined || id <= this.#lastId) {
      throw new FrameError("unexpected request to open a flow");
    }
    this.#lastId = id;
    const flow = new Flow(this, id);
    flow.events = this.#accept(flow, words);
    if (!flow.isEnded) this.#flows.set(id, flow);
  }

  #tell(
    kind: string,
    flow: Flow | undefined,
    words: readonly string[],
  ): void {
    switch (kind) {
      case "n":
        flow?.events.onNote?.(words);
        return;
      case "r":
        flow?.addRoom(numberOf(toBytes(words[0] ?? "")));
        this.onSent();
        return;
      case "e":
        if (flow === undefined) return;
        flow.isEnded = true;
        this.forget(flow);
        flow.events.onEnd(words);
        return;
    }
    throw new FrameError("invalid flow message");
  }

  /** The link is lost, and all that flowed with it. */
  close(): void {
    const flows = [...this.#flows.values()];
    this.#flows.clear();
    this.#held.clear();
    for (const flow of flows) {
      flow.isEnded = true;
      flow.events.onEnd(undefined);
    }
  }
}

function numberOf(digits: Uint8Array): number {
  let value = 0;
  for (const byte of digits) {
    if (byte < ZERO || byte > NINE) throw new FrameError("invalid number");
    value = value * 10 + byte - ZERO;
  }
  if (digits.length === 0 || value > Number.MAX_SAFE_INTEGER) {
    throw new FrameError("invalid number");
  }
  return value;
}
