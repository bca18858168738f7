/**
 * Links between the nodes of a cluster. A node makes one to each other for small
 * messages, which leave in the turn in which they are sent, and others for flows, so
 * that no long reply stands in the way of an acknowledgement. What it hears from
 * another comes on links that the other has made.
 *
 * Within a link everything arrives in order, or the link is lost and the rest with
 * it. A node that makes another link has lost the former one: nothing of that is
 * taken any more. Decision 0036 says why it is all so.
 */

import { fromBytes } from "../../base/byte_string.ts";
import type { Clock, Stream } from "../../base/interfaces.ts";
import { type Flow, type FlowEvents, Flows } from "./flow.ts";
import { type Frame, FrameError } from "./frame_reader.ts";
import {
  AnotherNode,
  ANYBODY,
  type Caller,
  HandshakeError,
  type HandshakeParts,
  type Identity,
  introduce,
  NewerPeer,
  type Purpose,
} from "./handshake.ts";
import { CHECK_MS_MAX, Link } from "./link.ts";
import type { SetTimer } from "../../base/platform.ts";
import { frameOf } from "../../base/resp/encoder.ts";
import { setTimer as setRuntimeTimer } from "../../base/sleep.ts";
import { memoryStreams } from "../../base/memory_stream.ts";
import type { Outgoing } from "./outgoing.ts";
import { type FlowUse, Peer } from "./peer.ts";
import { answer, type Answerer, Questions } from "./questions.ts";
import { PendingHandshakes } from "./pending_handshakes.ts";
import { Wire, type WireEvents } from "./wire.ts";

/** Looks for signs of life in the time in which a link without any is given up. */
const CHECKS = 4;
/** A handshake gets so long at least: on a busy machine, retries only add to the load. */
export const HANDSHAKE_MS_MIN = 5000;
/** A timer may fire early by this share of its interval. */
const EARLY_SHARE = 1 / 20;
const OUTDATED = "the node has an earlier cluster protocol";

/** Dependencies of {@linkcode Links}. */
export interface LinksParts extends HandshakeParts {
  readonly clock: Clock;
  /** For periodic checks; the runtime's timers by default. */
  readonly setTimer?: SetTimer;
  readonly log: {
    verbose(message: string): void;
    warning(message: string): void;
  };
  /** Connects to a node's cluster port. Rejects if it has none, or cannot be reached. */
  connect(node: string, timeoutMs: number): Promise<Stream>;
  /** The process of a node that the store names, if that is known. */
  registeredRun?(node: string): string | undefined;
  /** Whether a node has an earlier cluster protocol. It may only ask questions. */
  isOutdated?(node: string): boolean;
  /** A link on which nothing is heard for so long is lost. */
  timeoutMs(): number;
  /** Called when a node can be sent messages, and when it cannot any more. */
  onChange?(node: string): void;
  /** Its links carry questions only, and other nodes do not list them. */
  readonly isAskingOnly?: boolean;
}

/** Takes a message of another node. What it cannot read is a {@linkcode FrameError}. */
export type Receiver = (payload: Uint8Array, from: Identity) => void;

/** Takes a flow that another node opens, and says who receives it. */
export type FlowAcceptor = (
  flow: Flow,
  words: readonly string[],
  from: Caller,
) => FlowEvents;

/** All cluster bus connections of a node, with the handlers of what arrives on them. */
export class Links {
  /** How often a link to another node has sent the messages of a turn. */
  writeCount = 0;
  readonly #parts: LinksParts;
  readonly #peers = new Map<string, Peer>();
  /** Those that others have made, by node and purpose. */
  readonly #incoming = new Map<string, Link>();
  /** Connections that wait for their process to be registered, by node and purpose. */
  readonly #held = new Map<string, [Wire, Identity, Purpose]>();
  readonly #handshakes: PendingHandshakes;
  readonly #receivers = new Map<string, Receiver>();
  readonly #answerers = new Map<string, Answerer>();
  readonly #acceptors = new Map<string, FlowAcceptor>();
  #linkCount = 0;
  #cancelCheck: (() => void) | undefined = undefined;
  #checkedMs: number;

  constructor(parts: LinksParts) {
    this.#parts = parts;
    this.#handshakes = new PendingHandshakes(
      parts,
      (wire, { purpose, ...peer }) => this.#welcome(wire, peer, purpose),
    );
    this.#checkedMs = parts.clock.monotonicMs();
    this.#schedule();
  }

  // ------------------------------------------------------------------ sending

  /**
   * Sends a message, which leaves when this turn is over, together with others.
   * Returns false if it is lost for certain; it may be lost in any case.
   */
  send(node: string, channel: string, payload: string | Uint8Array): boolean {
    return this.#peer(node).messages.send("m", channel, payload);
  }

  /** The present link for messages to a node. Those that it takes arrive in order, until it is lost. */
  linkTo(node: string): Link | undefined {
    return this.#peers.get(node)?.messages.link;
  }

  /** Takes all messages of a channel. */
  receive(channel: string, receiver: Receiver): void {
    this.#receivers.set(channel, receiver);
  }

  /** Asks a node something that changes nothing there. Rejects if there is no answer in time. */
  ask(node: string, question: string, text: string): Promise<string> {
    const { messages, questions } = this.#peer(node);
    const send: Outgoing["send"] = (...parts) => messages.send(...parts);
    return questions.ask(send, question, text, this.#parts.timeoutMs());
  }

  /** Asks whoever it is at the other end of a connection, which is closed then. */
  async askUnknownNode(
    stream: Stream,
    question: string,
    text: string,
    timeoutMs: number,
  ): Promise<{ readonly from: Identity; readonly answer: string }> {
    const questions = new Questions();
    const events: WireEvents = {
      onFrame: (frame) => questions.onFrame(frame),
      onSent: () => {},
      onLost: (reason) => questions.close(reason),
    };
    const link = await this.#handshake(
      stream,
      "question",
      ANYBODY,
      events,
      timeoutMs,
    );
    link.start();
    const send: Link["send"] = (...parts) => link.send(...parts);
    try {
      const answer = await questions.ask(send, question, text, timeoutMs);
      return { from: link.peer, answer };
    } finally {
      link.close();
    }
  }

  /** Answers a question of other nodes, be they of this cluster or not. */
  answer(question: string, answerer: Answerer): void {
    this.#answerers.set(question, answerer);
  }

  // -------------------------------------------------------------------- flows

  /** Resolves when flows to a node can be opened. Rejects if they cannot for now. */
  async reach(node: string, use: FlowUse = "flows"): Promise<void> {
    await this.#peer(node).wayOf(use).reach();
  }

  /** Opens a flow, at once; undefined while there is no link for it: see `reach`. */
  open(
    node: string,
    kind: string,
    words: readonly string[],
    events: FlowEvents,
    use: FlowUse = "flows",
  ): Flow | undefined {
    return this.#peers.get(node)?.flowsOf(use)?.open([kind, ...words], events);
  }

  /** Takes the flows of a kind that other nodes open. */
  accept(kind: string, acceptor: FlowAcceptor): void {
    this.#acceptors.set(kind, acceptor);
  }

  // -------------------------------------------------------------------- peers

  /** Links to these nodes are kept, even if there is nothing to say; those to others are closed. */
  keep(nodes: Iterable<string>): void {
    const kept = new Set(nodes);
    for (const [node, { ways }] of [...this.#peers]) {
      if (kept.has(node)) continue;
      this.#peers.delete(node);
      for (const way of ways) way.close();
    }
    for (const link of [...this.all()]) {
      if (this.#isRefused(link.peer.node, link.purpose)) link.lose(OUTDATED);
    }
    for (const node of kept) this.#peer(node).messages.call();
    this.#welcomeHeld();
  }

  /** A node is known to run: if there is no link for messages to it, one is made at once. */
  hurry(node: string): void {
    this.#peers.get(node)?.messages.hurry();
  }

  /** A process is alive, although it does not answer: its links are not given up. */
  noteAlive({ node, run }: Identity): void {
    for (const link of this.all()) {
      if (link.peer.node === node && link.peer.run === run) link.noteAlive();
    }
  }

  /** All links that there are. */
  *all(): Iterable<Link> {
    for (const { ways } of this.#peers.values()) {
      for (const { link } of ways) if (link !== undefined) yield link;
    }
    yield* this.#incoming.values();
  }

  /** Closes the link for a use of flows, whatever waits there, and makes another. */
  renew(node: string, use: FlowUse, reason: string): void {
    this.#parts.log.warning(
      `Resetting the cluster bus connection to node ${node}: ${reason}`,
    );
    this.#peer(node).wayOf(use).renew(reason);
  }

  /** When a link to a node was last made anew, in Unix time; 0 if none was. */
  renewedMs(node: string): number {
    const ways = this.#peers.get(node)?.ways ?? [];
    return Math.max(0, ...ways.map(({ renewedMs }) => renewedMs));
  }

  /** Breaks the links to a node, as a fault would that lasts a moment, or those that it has made. */
  cut(node: string, direction: "to" | "from"): void {
    const reason = "closed on request";
    if (direction === "to") {
      for (const way of this.#peers.get(node)?.ways ?? []) way.cut(reason);
      return;
    }
    for (const link of [...this.#incoming.values()]) {
      if (link.peer.node === node) link.lose(reason);
    }
  }

  /** Whether there is a link for messages to a node. */
  isLinked(node: string): boolean {
    return this.linkTo(node) !== undefined;
  }

  /** When a node was last heard, in Unix time; 0 if there is no link for messages to it. */
  heardMs(node: string): number {
    return this.linkTo(node)?.lastHeardMs ?? 0;
  }

  /** Whether another node was met at the address of this one, which nobody has met since. */
  isReplaced(node: string): boolean {
    return this.#peers.get(node)?.isReplaced === true;
  }

  /** Why there is no link for messages to a node; undefined if there is one, or no reason. */
  problemWith(node: string): string | undefined {
    return this.#peers.get(node)?.messages.problem;
  }

  #peer(node: string): Peer {
    let peer = this.#peers.get(node);
    if (peer === undefined) {
      peer = new Peer({
        clock: this.#parts.clock,
        connect: (...how) => this.#reach(node, ...how),
        onChange: () => this.#parts.onChange?.(node),
        onFailure: (reason) =>
          this.#parts.log.verbose(
            `No cluster bus connection to node ${node}: ${reason}`,
          ),
      });
      this.#peers.set(node, peer);
    }
    return peer;
  }

  close(): void {
    this.#cancelCheck?.();
    this.#closeHeld();
    this.keep([]);
    for (const link of [...this.#incoming.values()]) link.lose("shutting down");
    this.#handshakes.close();
  }

  // ---------------------------------------------------------- links of our own

  async #reach(
    node: string,
    purpose: Purpose,
    events: WireEvents,
    signal: AbortSignal,
    peer: Peer,
  ): Promise<Link> {
    try {
      if (this.#isRefused(node, purpose)) throw new HandshakeError(OUTDATED);
      const stream = await this.#connect(node);
      const timeoutMs = Math.max(this.#parts.timeoutMs(), HANDSHAKE_MS_MIN);
      const link = await this.#handshake(
        stream,
        this.#parts.isAskingOnly ? "question" : purpose,
        node,
        events,
        timeoutMs,
        signal,
      );
      peer.isReplaced = peer.isNewer = false;
      return link;
    } catch (error) {
      peer.isReplaced ||= error instanceof AnotherNode;
      // The link is retried every second, so the same problem is logged once.
      if (error instanceof NewerPeer && !peer.isNewer) {
        peer.isNewer = true;
        this.#parts.log.warning(
          `Cannot connect to node ${node}: ${error.message}`,
        );
      }
      throw error;
    }
  }

  #connect(node: string): Promise<Stream> {
    const { self, connect, timeoutMs } = this.#parts;
    if (node !== self.node) return connect(node, timeoutMs());
    const [here, there] = memoryStreams();
    this.admit(there);
    return Promise.resolve(here);
  }

  async #handshake(
    stream: Stream,
    purpose: Purpose,
    target: string,
    events: WireEvents,
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<Link> {
    const wire = new Wire(stream);
    const close = () => wire.close();
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      close();
    }, timeoutMs);
    if (signal?.aborted) close();
    signal?.addEventListener("abort", close);
    try {
      const peer = await introduce(wire, this.#parts, purpose, target);
      return this.#linkOf(wire, events, peer, purpose, true);
    } catch (error) {
      close();
      throw isLate ? new HandshakeError("handshake timed out") : error;
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", close);
    }
  }

  #linkOf(
    wire: Wire,
    events: WireEvents,
    peer: Identity,
    purpose: Purpose,
    isOutgoing: boolean,
  ): Link {
    const number = ++this.#linkCount;
    const traffic = peer.node === this.#parts.self.node
      ? { writeCount: 0 }
      : this;
    const facts = { peer, purpose, isOutgoing, number, traffic };
    return new Link(wire, this.#parts.clock, events, facts);
  }

  // ------------------------------------------------------------ links of others

  /** Takes a connection to this node's cluster port. */
  admit(stream: Stream): void {
    this.#handshakes.admit(stream);
  }

  #welcome(wire: Wire, peer: Identity, purpose: Purpose): void {
    if (this.#isRefused(peer.node, purpose)) return wire.close();
    // Questions of one node may overlap, as CLUSTER MEET and its check of peers do.
    const use = purpose === "question" ? this.#linkCount : purpose;
    const name = `${peer.node} ${use}`;
    this.#held.get(name)?.[0].close();
    this.#held.delete(name);
    if (purpose !== "question" && this.#isSecondProcess(peer)) {
      this.#held.set(name, [wire, peer, purpose]);
      return;
    }
    const flows = purpose === "flows" || purpose === "publish"
      ? this.#flowsFrom(wire, peer)
      : undefined;
    const link = this.#linkOf(
      wire,
      {
        onFrame: (frame) => {
          if (flows !== undefined) flows.onFrame(frame);
          else this.#take(frame, link);
        },
        onSent: () => flows?.onSent(),
        onLost: () => {
          if (this.#incoming.get(name) === link) this.#incoming.delete(name);
          flows?.close();
        },
      },
      peer,
      purpose,
      false,
    );
    this.#incoming.get(name)?.lose(
      "replaced by a new connection from the same node",
    );
    this.#incoming.set(name, link);
    link.start();
    this.hurry(peer.node);
  }

  #isRefused(node: string, purpose: Purpose): boolean {
    return purpose !== "question" && this.#parts.isOutdated?.(node) === true;
  }

  /** Whether another process of that node is both registered and connected. */
  #isSecondProcess({ node, run }: Identity): boolean {
    const connected = this.#incoming.get(`${node} messages`)?.peer.run;
    return connected !== undefined && connected !== run &&
      connected === this.#parts.registeredRun?.(node);
  }

  /** After a power cut, a node may connect a moment before its registration is seen here. */
  #welcomeHeld(): void {
    for (const [name, [wire, peer, purpose]] of this.#held) {
      if (this.#isSecondProcess(peer)) continue;
      this.#held.delete(name);
      this.#welcome(wire, peer, purpose);
    }
  }

  #closeHeld(): void {
    for (const [wire] of this.#held.values()) wire.close();
    this.#held.clear();
  }

  #flowsFrom(wire: Wire, peer: Identity): Flows {
    const from = { ...peer, address: wire.stream.remoteAddress };
    return new Flows(wire, (flow, [kind = "", ...words]) => {
      const acceptor = this.#acceptors.get(kind);
      if (acceptor !== undefined) return acceptor(flow, words, from);
      throw new FrameError(`unknown flow type: ${kind}`);
    });
  }

  #take(frame: Frame, link: Link): void {
    const { peer, purpose } = link;
    if (frame.length !== 3 || purpose === "question") {
      answer(frame, peer, this.#answerers, (...parts) => link.send(...parts));
      return;
    }
    const [kind, channel, payload] = frame;
    const receiver = this.#receivers.get(fromBytes(channel));
    if (kind.length !== 1 || kind[0] !== MESSAGE || receiver === undefined) {
      throw new FrameError("no handler for the message");
    }
    receiver(payload, peer);
  }

  // --------------------------------------------------------------------- time

  /**
   * Timer coalescing: all nodes look at multiples of the interval on the wall clock, so
   * each wakes once for the pings of all others, and not once for each.
   */
  #schedule(): void {
    const intervalMs = this.#intervalMs;
    const untilNextMs = intervalMs - this.#parts.clock.nowMs() % intervalMs;
    // A timer that was early is not followed by another at once.
    const isEarly = untilNextMs < intervalMs * EARLY_SHARE;
    const { setTimer = setRuntimeTimer } = this.#parts;
    this.#cancelCheck = setTimer(() => {
      this.#schedule();
      this.#check(intervalMs);
    }, untilNextMs + (isEarly ? intervalMs : 0));
  }

  get #intervalMs(): number {
    return Math.min(this.#parts.timeoutMs() / CHECKS, CHECK_MS_MAX);
  }

  #check(intervalMs: number): void {
    const nowMs = this.#parts.clock.monotonicMs();
    const wasAway = nowMs - this.#checkedMs > 2 * intervalMs;
    this.#checkedMs = nowMs;
    const timeoutMs = this.#parts.timeoutMs();
    for (const link of [...this.all()]) {
      // Bytes that came while this process did nothing have not been read yet.
      link.check(wasAway ? Infinity : timeoutMs, this.#intervalMs);
    }
    this.#welcomeHeld();
    this.#closeHeld();
    for (const { messages } of this.#peers.values()) messages.call();
  }
}

/** `m`: a message of a channel. */
const MESSAGE = 0x6d;

/** A message of a channel, for `Link.sendEncoded`. */
export function encodeMessage(
  channel: string,
  payload: Uint8Array,
): Uint8Array {
  return frameOf(["m", channel, payload]);
}
