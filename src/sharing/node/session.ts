/** The calls of one member, as the owner of the database runs them. */

import { fromBytes } from "../../base/byte_string.ts";
import { latin1FromBytes } from "../../base/latin1.ts";
import { Queue } from "../../base/queue.ts";
import {
  type CallKind,
  callKindOf,
  entryOf,
  kindOfEntry,
} from "../../server/clients/call_kinds.ts";
import type { Server } from "../../server/server.ts";
import type { Session, SessionEvents } from "../backend.ts";
import { type Call, isEndless, OK, SHARED } from "../calls.ts";
import type { ConnectionState } from "../connection_state.ts";
import {
  closed,
  type Failure,
  failureOf,
  invalid,
  wordsOf,
} from "../errors.ts";
import { OwnConnection } from "./connection.ts";
import type { MemberConnection, Membership } from "./member_connection.ts";
import { RelayedClient } from "./relayed_client.ts";
import { mayRepeat, noteCommand, notRepeated, WRITES } from "./repeating.ts";

/** The database, as its sessions see it. */
export interface Host {
  /** Throws why there is none any more. */
  server(): Server;
  connect(membership: Membership): OwnConnection;
  /** Does what a call asks that is no command. Resolves to its reply. */
  obey(call: Call): Promise<Uint8Array>;
}

const ADVICE: Partial<Record<CallKind, string>> = {
  feed: "has no single reply: use subscribe() or feed()",
  unpaired: "has no single reply: use a client, such as ioredis",
  transaction: "would affect other calls: use transaction() or connect()",
};

/** What the commands of a call may do, as bits. */
const BLOCKS = 1;
const CHANGES_STATE = 2;

/** Throws unless the commands suit the call, and may run. Returns what they may do. */
function check(
  { table }: Server,
  call: Call,
  queuedFlags: number | undefined,
): number {
  const { verb, connection, commands, doubt = "none" } = call;
  if (verb === "feed" && callKindOf(table, commands[0]) !== "feed") {
    throw invalid("a feed is SUBSCRIBE, PSUBSCRIBE, SSUBSCRIBE or MONITOR");
  }
  const isAtomic = verb === "transaction";
  if (!isAtomic && verb !== "commands") {
    const writes = ["advance", "restore", "import"].includes(verb);
    if (writes && doubt !== "none") throw notRepeated();
    return 0;
  }
  const mayBeginOne = connection !== SHARED && !isAtomic;
  let traits = isAtomic && connection !== SHARED ? CHANGES_STATE : 0;
  for (const parts of isAtomic ? commands.slice(1, -1) : commands) {
    const entry = entryOf(table, parts);
    if (entry === undefined) continue;
    const kind = kindOfEntry(entry);
    const advice = ADVICE[kind];
    if (advice !== undefined && !(kind === "transaction" && mayBeginOne)) {
      const [name] = parts;
      const text = typeof name === "string" ? name : latin1FromBytes(name);
      throw invalid(`${text} ${advice}`);
    }
    if (!mayRepeat(entry, doubt, WRITES)) throw notRepeated();
    if (kind === "transaction") queuedFlags ??= 0;
    noteCommand(call, entry, queuedFlags);
    if (kind === "blocking") traits |= isAtomic ? 0 : BLOCKS;
    else if (kind !== "plain") traits |= CHANGES_STATE;
  }
  return traits;
}

/**
 * Calls run in order. One that could block runs on a connection of its own, and holds up
 * the later ones until it is answered or has really blocked.
 */
export class ServerSession implements Session {
  readonly #host: Host;
  readonly #isLocal: boolean;
  readonly #events: SessionEvents;
  /** The calls that wait while one holds up the others. */
  readonly #waiting = new Queue<() => void>();
  #isHeld = false;
  #isObeying = false;
  #shared: OwnConnection;
  /** By their numbers. Those of calls that could block have negative ones. */
  readonly #connections = new Map<number, MemberConnection>();
  #lastAside = SHARED;
  #isClosed = false;
  /** Why the shared connection cannot continue here. */
  #refusal: Failure | undefined = undefined;

  constructor(host: Host, isLocal: boolean, events: SessionEvents) {
    this.#host = host;
    this.#isLocal = isLocal;
    this.#events = events;
    this.#shared = host.connect(this.#membership(SHARED));
  }

  restore(number: number, state: ConnectionState): void {
    const connection = state.isClient
      ? this.#clientOf(number, true)
      : number === SHARED
      ? this.#shared
      : this.#open(number);
    if (connection.restore(state)) return;
    if (number !== SHARED) return connection.drop();
    this.#refusal = invalid(
      `the selected database, ${state.db}, no longer exists`,
    );
  }

  request(call: Call, delay?: Promise<void>): void {
    const { verb, connection } = call;
    let traits: number;
    try {
      const own = this.#connections.get(connection);
      traits = check(
        this.#host.server(),
        call,
        own instanceof OwnConnection ? own.queuedFlags : undefined,
      );
    } catch (error) {
      call.onFailure(error as Failure);
      // Its later calls may depend on this one, as EXEC does on MULTI.
      const isInDoubt = (error as Failure).code === "AIKV_OUTCOME_UNKNOWN";
      if (isInDoubt && connection !== SHARED) this.#connectionOf(call).drop();
      return;
    }
    if (verb === "client") {
      return this.#clientOf(connection, false).post(call, false);
    }
    // A connection that exists has an order of its own.
    if (!this.#isHeld || this.#isIndependent(call)) {
      this.#start(call, traits, delay);
    } else this.#waiting.push(() => this.#start(call, traits, delay));
  }

  #isIndependent({ verb, connection }: Call): boolean {
    if (verb !== "disconnect") return connection !== SHARED && !isEndless(verb);
    return this.#connections.has(connection);
  }

  #start(call: Call, traits: number, delay?: Promise<void>): void {
    const { verb, connection: number, resumption } = call;
    const changesState = (traits & CHANGES_STATE) !== 0;
    try {
      this.#checkOpen();
      if (verb === "disconnect") {
        this.#disconnect(number);
        call.onReply(OK);
      } else if (isEndless(verb)) this.#follow(call, delay);
      else if (number !== SHARED) {
        this.#connectionOf(call).post(call, changesState, delay);
      } else if (this.#refusal !== undefined) throw this.#refusal;
      else if (traits & BLOCKS || resumption !== undefined) {
        this.#hold(call, this.#runAside(call, changesState, delay));
      } else if (verb === "commands" || verb === "transaction") {
        this.#sharedConnection().post(call, changesState, delay);
      } else this.#hold(call, this.#obey(call));
    } catch (error) {
      call.onFailure(error as Failure);
    }
  }

  #checkOpen(): void {
    this.#host.server();
    if (this.#isClosed) throw closed("database");
  }

  // -------------------------------------------------------------- connections

  #membership(number: number): Membership {
    return { number, isLocal: this.#isLocal, events: this.#events };
  }

  #sharedConnection(): OwnConnection {
    if (!this.#shared.isClosed) return this.#shared;
    const { client } = this.#shared;
    this.#shared = this.#host.connect(this.#membership(SHARED));
    this.#shared.resemble(client);
    this.#shared.client.protocol = client.protocol;
    return this.#shared;
  }

  #open(number: number): OwnConnection {
    const own = this.#host.connect(this.#membership(number));
    this.#connections.set(number, own);
    return own;
  }

  #connectionOf({ connection: number }: Call): MemberConnection {
    return this.#connections.get(number) ?? this.#open(number);
  }

  /** A connection for one call, with the database and the user that the call was made with. */
  #openFor({ resumption }: Call, number: number): OwnConnection {
    const own = this.#open(number);
    own.hasState = false;
    if (resumption === undefined) own.resemble(this.#shared.client);
    else if (!own.resume(resumption)) own.drop();
    return own;
  }

  #clientOf(number: number, isRestored: boolean): MemberConnection {
    return this.#connections.getOrInsertComputed(
      number,
      () =>
        new RelayedClient(
          this.#host.server(),
          this.#membership(number),
          isRestored,
        ),
    );
  }

  #disconnect(number: number): void {
    const connection = this.#connections.get(number);
    this.#connections.delete(number);
    connection?.close();
  }

  #follow(call: Call, delay?: Promise<void>): void {
    const own = this.#openFor(call, call.connection);
    call.onResumption?.(own.resumption);
    if (call.verb === "feed") return own.post(call, false, delay);
    const prefixes = call.commands[0]
      .map((part) => typeof part === "string" ? part : fromBytes(part));
    own.track(this.#host.connect(this.#membership(SHARED)), prefixes, call);
  }

  // -------------------------------------------------------------------- order

  /** Later calls wait until `work` has ended. If that fails, so does the call. */
  async #hold(call: Call, work: Promise<Uint8Array | void>): Promise<void> {
    this.#isHeld = true;
    try {
      const reply = await work;
      if (reply !== undefined) call.onReply(reply);
    } catch (error) {
      call.onFailure(failureOf(wordsOf(error)));
    }
    this.#isHeld = this.#isObeying = false;
    while (!this.#isHeld && !this.#waiting.isEmpty) this.#waiting.shift()();
    if (this.#isLocal) this.#events.onLocalPause();
    else this.#events.onPause();
  }

  async #obey(call: Call): Promise<Uint8Array> {
    await this.#shared.answered();
    this.#checkOpen();
    this.#isObeying = true;
    return await this.#host.obey(call);
  }

  /** Resolves when the call is answered, or has blocked. */
  async #runAside(
    call: Call,
    changesState: boolean,
    delay?: Promise<void>,
  ): Promise<void> {
    await this.#shared.answered();
    await delay;
    this.#checkOpen();
    const [shared, number] = [this.#shared, --this.#lastAside];
    const own = this.#openFor(call, number);
    own.post(call, changesState);
    const answered = own.answered().then(() => {
      // WAIT and WAITAOF on the shared connection count its writes.
      const [from, to] = [own.client, this.#shared.client];
      to.writtenPosition = Math.max(to.writtenPosition, from.writtenPosition);
      to.writtenOffset = Math.max(to.writtenOffset, from.writtenOffset);
      this.#disconnect(number);
    });
    while (!own.isIdle && !own.isBlocked) {
      await Promise.race([answered, own.paused()]);
    }
    if (call.resumption === undefined) shared.resemble(own.client);
  }

  // ----------------------------------------------------------------- handover

  get #all(): MemberConnection[] {
    return [this.#shared, ...this.#connections.values()];
  }

  get isSettled(): boolean {
    return !this.#isHeld && this.#all.every(({ isSettled }) => isSettled);
  }

  get isAnswered(): boolean {
    return !this.#isObeying && this.#all.every(({ isAnswered }) => isAnswered);
  }

  checkpoint(): boolean {
    const all = this.#all;
    if (all.map((one) => one.prepareCheckpoint()).includes(false)) return false;
    for (const one of all) one.checkpoint();
    return true;
  }

  stop(): void {
    for (const one of this.#connections.values()) one.stop();
  }

  /** The calls that have no reply yet fail. */
  close(): void {
    this.#isClosed = true;
    this.#shared.close();
    for (const number of this.#connections.keys()) this.#disconnect(number);
  }
}
