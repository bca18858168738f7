/** The calls and connections of a member, which outlast its owners. */

import {
  type Call,
  type Doubt,
  DOUBTS,
  hasCommands,
  isEndless,
  OK,
  replyCountOf,
  type Resumption,
  SHARED,
} from "./calls.ts";
import {
  changed,
  type ConnectionState,
  FIRST_STATE,
} from "./connection_state.ts";
import { closed, type Failure, failureOf, outcomeUnknown } from "./errors.ts";
import type { Event, MemberMessage, Progress } from "./messages.ts";

/** A call that so many owners have not survived may be what ends them. Short scripts end a few by chance. */
const KILLS_MAX = 16;

/** What happens to the connection of an ordinary client, besides replies. */
export interface ClientEvents {
  onPush(bytes: Uint8Array): void;
  onClosed(): void;
}

interface Pending {
  readonly id: number;
  readonly call: Call;
  answeredCount: number;
  /** The replies of a transaction, which is sent again as a whole. */
  heldReplies: Uint8Array[];
  /** `lost`: the last owner has got it and has ended without a word. */
  place: "unsent" | "sent" | "lost";
  doubt: Doubt;
  killCount: number;
  resumption: Resumption | undefined;
}

export class Outstanding {
  readonly #send: (message: MemberMessage) => void;
  /** In the order of the calls. */
  readonly #pending = new Map<number, Pending>();
  #endlessCount = 0;
  #lastId = 0;
  #lastConnection = SHARED;
  readonly #states = new Map<number, ConnectionState>();
  readonly #clients = new Map<number, ClientEvents>();
  /** Connections that have ended without `disconnect`. */
  readonly #ended = new Set<number>();
  #isAttached = false;

  constructor(send: (message: MemberMessage) => void) {
    this.#send = send;
  }

  /** Whether a call waits for its reply. */
  get isWaiting(): boolean {
    return this.#pending.size > this.#endlessCount;
  }

  /** Whether something expects messages without having a call under way. */
  get isListening(): boolean {
    return this.#endlessCount + this.#clients.size > 0;
  }

  get isEnding(): boolean {
    return [...this.#pending.values()].some(({ call }) => call.verb === "end");
  }

  /** Whether the member is closing, and needs no owner for that. */
  get isOnlyEnding(): boolean {
    if (this.#pending.get(this.#lastId)?.call.verb !== "end") return false;
    return [...this.#pending.values()].every(({ call: { verb }, ...rest }) =>
      verb === "end" || verb === "disconnect" || isEndless(verb) ||
      rest.resumption !== undefined && rest.place === "unsent"
    );
  }

  newConnection(events: ClientEvents | undefined): number {
    const number = ++this.#lastConnection;
    if (events !== undefined) this.#clients.set(number, events);
    return number;
  }

  /** Whether the calls of a connection must pass here, even if the owner is in this thread. */
  knows(connection: number): boolean {
    return this.#clients.has(connection) || this.#ended.has(connection);
  }

  add(call: Call): void {
    const { verb, connection } = call;
    if (this.#ended.has(connection)) {
      if (verb !== "disconnect") return call.onFailure(closed("connection"));
      this.#ended.delete(connection);
    }
    const id = ++this.#lastId;
    const pending: Pending = {
      id,
      call,
      answeredCount: 0,
      heldReplies: [],
      place: "unsent",
      doubt: "none",
      killCount: 0,
      resumption: undefined,
    };
    this.#pending.set(id, pending);
    if (isEndless(verb)) this.#endlessCount++;
    if (this.#isAttached) this.#sendCall(pending);
    else if (verb === "disconnect") this.#disconnectAlone(pending);
  }

  /** Without an owner, nobody has the connection. */
  #disconnectAlone(pending: Pending): void {
    const { connection } = pending.call;
    const others = [...this.#pending.values()]
      .filter((one) => one !== pending && one.call.connection === connection);
    // The calls that were made before still run.
    if (!others.every(({ call }) => isEndless(call.verb))) return;
    for (const one of others) this.#fail(one, closed("connection"));
    this.#takeReply(pending, OK, 1);
  }

  #sendCall(pending: Pending): void {
    const { id, call, answeredCount, doubt, resumption } = pending;
    const { verb, connection } = call;
    const commands = answeredCount > 0 && hasCommands(verb)
      ? call.commands.slice(answeredCount)
      : call.commands;
    pending.place = "sent";
    this.#send({
      kind: "call",
      id,
      verb,
      connection,
      doubt,
      resumption,
      commands,
    });
  }

  // ------------------------------------------------------------------- events

  apply({ events }: Progress): void {
    for (const event of events) this.#apply(event);
  }

  #apply(event: Event): void {
    const { of } = event;
    if (event.kind === "push") {
      return this.#clients.get(of)?.onPush(event.bytes);
    }
    if (event.kind === "closed") return this.#endConnection(of);
    if (event.kind === "state") {
      const last = this.#states.get(of) ?? FIRST_STATE;
      return void this.#states.set(of, changed(last, event.change));
    }
    const pending = this.#pending.get(of);
    if (pending === undefined) return;
    if (event.kind === "failure") this.#fail(pending, failureOf(event.error));
    else if (event.kind === "reply") {
      this.#takeReply(pending, event.bytes, event.count);
    } else {
      pending.resumption = event.resumption;
      // It has run again, and has changed nothing since.
      [pending.doubt, pending.killCount] = ["none", 0];
      pending.call.onResumption?.(event.resumption);
    }
  }

  #takeReply(pending: Pending, bytes: Uint8Array, count: number): void {
    const { call, heldReplies } = pending;
    if (call.verb === "transaction") {
      if (heldReplies.push(bytes) < call.commands.length) return;
      this.#remove(pending);
      for (const reply of heldReplies) call.onReply(reply);
      return;
    }
    pending.answeredCount += count;
    if (pending.answeredCount >= replyCountOf(call)) this.#remove(pending);
    else if (pending.resumption?.command !== undefined) {
      // The rest of a pipeline continues where its blocked command was.
      const { db, user } = pending.resumption;
      pending.resumption = { db, user };
    }
    call.onReply(bytes, count);
  }

  #remove({ id, call: { verb, connection } }: Pending): void {
    this.#pending.delete(id);
    if (isEndless(verb)) this.#endlessCount--;
    if (verb !== "disconnect") return;
    this.#states.delete(connection);
    this.#clients.delete(connection);
    this.#ended.delete(connection);
  }

  #fail(pending: Pending, error: Failure): void {
    this.#remove(pending);
    pending.call.onFailure(error);
  }

  #endConnection(connection: number): void {
    const events = this.#clients.get(connection);
    this.#states.delete(connection);
    this.#clients.delete(connection);
    this.#ended.add(connection);
    events?.onClosed();
  }

  // ---------------------------------------------------------------- handovers

  /** @param lastDoubtfulId undefined if the owner has ended without a word */
  detach(lastDoubtfulId: number | undefined): void {
    this.#isAttached = false;
    for (const pending of this.#pending.values()) {
      if (pending.place !== "sent") continue;
      pending.heldReplies = [];
      const isLost = lastDoubtfulId === undefined;
      pending.place = isLost ? "lost" : "unsent";
      if (!isLost && pending.id <= lastDoubtfulId) pending.doubt = "fatal";
    }
  }

  /** Continues at a new owner, which has found these messages of the last one in the log. */
  resume(missed: readonly Progress[], isConclusive: boolean): void {
    for (const progress of missed) this.apply(progress);
    for (const pending of this.#pending.values()) {
      pending.heldReplies = [];
      if (pending.place !== "lost") continue;
      const found = isConclusive ? "unlogged" : "unknown";
      const doubt = ++pending.killCount >= KILLS_MAX ? "fatal" : found;
      pending.place = "unsent";
      if (DOUBTS.indexOf(doubt) > DOUBTS.indexOf(pending.doubt)) {
        pending.doubt = doubt;
      }
    }
    for (const [connection, state] of [...this.#states]) {
      if (state.isBound) this.#failConnection(connection, closed("connection"));
      else this.#send({ kind: "restore", connection, state });
    }
    for (const pending of this.#pending.values()) {
      const isResumed = isEndless(pending.call.verb) && pending.resumption;
      if (isResumed) this.#sendCall(pending);
    }
    this.#send({ kind: "resumed" });
    // The iterator also reaches the calls that the replies of a local owner give rise to.
    for (const pending of this.#pending.values()) {
      if (pending.place === "unsent") this.#sendCall(pending);
    }
    this.#isAttached = true;
  }

  #failConnection(connection: number, error: Failure): void {
    for (const pending of [...this.#pending.values()]) {
      if (pending.call.connection === connection) this.#abandon(pending, error);
    }
    this.#endConnection(connection);
  }

  #abandon(pending: Pending, error: Failure): void {
    if (!this.#pending.has(pending.id)) return;
    const mayHaveRun = pending.place === "lost" || pending.doubt !== "none";
    const reason = error.message.replace(/^AiKv: /, "");
    this.#fail(pending, mayHaveRun ? outcomeUnknown(reason) : error);
  }

  /**
   * No owner answers. A connection whose call fails ends, since later calls may depend on that.
   * @param isFinal subscriptions and idle clients end too
   */
  fail(error: Failure, isFinal: boolean): void {
    this.#isAttached = false;
    const ended = new Set(isFinal ? this.#clients.keys() : []);
    for (const pending of [...this.#pending.values()]) {
      const { verb, connection } = pending.call;
      const isKept = isEndless(verb) && pending.resumption && !isFinal;
      if (isKept) continue;
      if (connection !== SHARED && hasCommands(verb)) ended.add(connection);
      this.#abandon(pending, error);
    }
    for (const connection of ended) this.#endConnection(connection);
  }
}
