/** The calls of one `open()`, as the owner of the database runs them. */

import { toBytes } from "../../src/base/byte_string.ts";
import { latin1FromBytes } from "../../src/base/latin1.ts";
import { Queue } from "../../src/base/queue.ts";
import { sleep, within } from "../../src/base/sleep.ts";
import { User } from "../../src/acl/mod.ts";
import type { Client } from "../../src/framework/client.ts";
import {
  type CallKind,
  callKindOf,
} from "../../src/server/clients/call_kinds.ts";
import { userContext } from "../../src/server/execution/access.ts";
import type { Server } from "../../src/server/server.ts";
import {
  type Call,
  type ConnectionState,
  SHARED,
} from "../database/session.ts";
import {
  closed,
  type Failure,
  failureOf,
  invalid,
  wordsOf,
} from "../errors.ts";
import { OwnConnection } from "./connection.ts";

/** The database, as its sessions see it. */
export interface Host {
  /** Throws why there is none any more. */
  server(): Server;
  connect(model?: Client): OwnConnection;
  /** Does what a call asks that is no command. Resolves to its reply. */
  obey(call: Call): Promise<Uint8Array>;
}

export const OK: Uint8Array = toBytes("+OK\r\n");
/** Between two looks whether a command that has no reply yet has blocked. */
const LOOK_MS = 1;
/** The longest that closing waits for the calls that were made before it. */
const CLOSING_MS_MAX = 5000;

const ADVICE: Partial<Record<CallKind, string>> = {
  feed: "has no single reply: use subscribe() or feed()",
  unpaired: "has no single reply: use a client, such as ioredis",
  transaction: "would affect other calls: use transaction() or connect()",
};

/** Throws unless the commands suit the call. True if one of them could block. */
function check({ table }: Server, call: Call): boolean {
  const { verb, connection, commands } = call;
  if (verb === "feed") {
    if (callKindOf(table, commands[0]) === "feed") return false;
    throw invalid("a feed is SUBSCRIBE, PSUBSCRIBE, SSUBSCRIBE or MONITOR");
  }
  const isAtomic = verb === "transaction";
  if (!isAtomic && verb !== "commands") return false;
  const mayBeginOne = connection !== SHARED && !isAtomic;
  let mayBlock = false;
  for (const parts of isAtomic ? commands.slice(1, -1) : commands) {
    const kind = callKindOf(table, parts);
    const advice = ADVICE[kind];
    if (advice !== undefined && !(kind === "transaction" && mayBeginOne)) {
      const [name] = parts;
      const text = typeof name === "string" ? name : latin1FromBytes(name);
      throw invalid(`${text} ${advice}`);
    }
    mayBlock ||= kind === "blocking" && !isAtomic;
  }
  return mayBlock;
}

/**
 * Calls run in order. One that could block runs on a connection of its own, and holds up
 * the later ones until it is answered or has really blocked.
 */
export class OwnerSession {
  readonly #host: Host;
  /** The calls that wait while one holds up the others. */
  readonly #waiting = new Queue<() => void>();
  #isHeld = false;
  #shared: OwnConnection;
  /** The user with all rights, who has no name that another owner would know. */
  readonly #ownUser: User;
  /** By their numbers. Those of calls that could block have negative ones. */
  readonly #connections = new Map<number, OwnConnection>();
  #lastAside = SHARED;
  #isClosed = false;

  constructor(host: Host, [db, protocol, name]: ConnectionState) {
    const { access, config, table } = host.server();
    this.#host = host;
    const { client } = this.#shared = host.connect();
    this.#ownUser = client.user;
    if (db >= config.values.databases) {
      this.close();
      throw invalid(`the selected database, ${db}, no longer exists`);
    }
    [client.db, client.protocol] = [db, protocol];
    if (name === "") return;
    // A user that only the last owner knew has no rights here.
    const user = access.users.get(name) ??
      new User(name, userContext(table, config));
    access.logInAs(client, user);
  }

  get state(): ConnectionState {
    const { db, protocol, user } = this.#shared.client;
    return [db, protocol, this.#ownUser === user ? "" : user.name];
  }

  request(call: Call, delay?: Promise<void>): void {
    let mayBlock: boolean;
    try {
      mayBlock = check(this.#host.server(), call);
    } catch (error) {
      return call.onFailure(error as Failure);
    }
    // A connection that exists has an order of its own.
    if (!this.#isHeld || this.#isIndependent(call)) {
      this.#start(call, mayBlock, delay);
    } else this.#waiting.push(() => this.#start(call, mayBlock, delay));
  }

  #isIndependent({ verb, connection }: Call): boolean {
    if (verb === "disconnect") return this.#connections.has(connection);
    return connection !== SHARED && verb !== "feed";
  }

  #start(call: Call, mayBlock: boolean, delay?: Promise<void>): void {
    const { verb, connection: number } = call;
    try {
      this.#checkOpen();
      if (verb === "disconnect") {
        this.#disconnect(number);
        call.onReply(OK);
      } else if (number !== SHARED) this.#connectionOf(call).post(call, delay);
      else if (mayBlock) this.#hold(call, this.#runAside(call, delay));
      else if (verb === "commands" || verb === "transaction") {
        this.#sharedConnection().post(call, delay);
      } else this.#hold(call, this.#obey(call));
    } catch (error) {
      call.onFailure(error as Failure);
    }
  }

  #checkOpen(): void {
    this.#host.server();
    if (this.#isClosed) throw closed("database");
  }

  #sharedConnection(): OwnConnection {
    if (!this.#shared.isClosed) return this.#shared;
    const { client } = this.#shared;
    this.#shared = this.#host.connect(client);
    this.#shared.client.protocol = client.protocol;
    return this.#shared;
  }

  #connectionOf({ verb, connection: number }: Call): OwnConnection {
    if (!this.#connections.has(number)) {
      const model = verb === "feed" ? this.#shared.client : undefined;
      this.#connections.set(number, this.#host.connect(model));
    }
    return this.#connections.get(number)!;
  }

  #disconnect(number: number): void {
    this.#connections.get(number)?.close();
    this.#connections.delete(number);
  }

  /** Later calls wait until `work` has ended. If that fails, so does the call. */
  async #hold(call: Call, work: Promise<Uint8Array | void>): Promise<void> {
    this.#isHeld = true;
    try {
      const reply = await work;
      if (reply !== undefined) call.onReply(reply);
    } catch (error) {
      call.onFailure(failureOf(wordsOf(error)));
    }
    this.#isHeld = false;
    while (!this.#isHeld && !this.#waiting.isEmpty) this.#waiting.shift()();
  }

  async #obey(call: Call): Promise<Uint8Array> {
    await this.#shared.answered();
    return await this.#host.obey(call);
  }

  /** Resolves when the call is answered, or has blocked. */
  async #runAside(call: Call, delay?: Promise<void>): Promise<void> {
    await this.#shared.answered();
    await delay;
    this.#checkOpen();
    const [shared, number] = [this.#shared, --this.#lastAside];
    const own = this.#host.connect(shared.client);
    this.#connections.set(number, own);
    own.post(call);
    const answered = own.answered().then(() => {
      // WAIT and WAITAOF on the shared connection count its writes.
      const [from, to] = [own.client, this.#shared.client];
      to.writtenPosition = Math.max(to.writtenPosition, from.writtenPosition);
      to.writtenOffset = Math.max(to.writtenOffset, from.writtenOffset);
      this.#disconnect(number);
    });
    while (!own.isIdle && !own.isBlocked) {
      await within(answered, LOOK_MS, undefined);
    }
    shared.resemble(own.client);
  }

  /** Resolves when all calls are answered or have blocked. A script without an end gets five seconds. */
  async settle(): Promise<void> {
    const isSettled = (): boolean =>
      !this.#isHeld && this.#shared.isIdle &&
      [...this.#connections.values()].every((one) =>
        one.isIdle || one.isBlocked || one.client.isSubscriber ||
        one.client.isMonitor
      );
    const endMs = performance.now() + CLOSING_MS_MAX;
    while (!isSettled() && performance.now() < endMs) await sleep(LOOK_MS);
  }

  /** The calls that have no reply yet fail. */
  close(): void {
    this.#isClosed = true;
    this.#shared.close();
    for (const number of [...this.#connections.keys()]) {
      this.#disconnect(number);
    }
  }
}
