/** One of the library's own connections to its server. */

import { concatenated } from "../../base/byte_string.ts";
import { Queue } from "../../base/queue.ts";
import { commandsOf } from "../../base/resp/commands.ts";
import { frameOf } from "../../base/resp/encoder.ts";
import type { Client } from "../../framework/client.ts";
import type { LocalClient } from "../../server/clients/local_client.ts";
import type { Server } from "../../server/server.ts";
import {
  type Call,
  isEndless,
  replyCountOf,
  type Resumption,
} from "../calls.ts";
import type { ConnectionState, StateChange } from "../connection_state.ts";
import type { Failure } from "../errors.ts";
import { connectOwner, logIn, userNameOf } from "./access.ts";
import { StateCapture } from "./capture.ts";
import { SECRETS } from "./repeating.ts";

/** @param mayHaveRun the server has dropped a command that it had got */
export type LossError = (mayHaveRun: boolean) => Failure;

const CHANGED = frameOf([]);

/** Whether a client has been sent all that its commands have replied so far. */
export function hasReplied({ clients }: Server, client: Client): boolean {
  const connection = clients.connections.get(client.id);
  return !connection || !connection.isInTurn && !connection.hasUnsentReplies;
}

/** A client with all rights, whose commands run in order. */
export class OwnConnection {
  readonly client: Client;
  /** Called once, within the server's turn, when all calls are answered or lost. */
  onIdle: (() => void) | undefined = undefined;
  /** Called when the server has closed it. */
  onLost: () => void = () => {};
  /** The next owner is to restore it. If not, it serves one call, which is sent again. */
  hasState = true;
  readonly #server: Server;
  readonly #local: LocalClient;
  readonly #lossError: LossError;
  readonly #capture: StateCapture;
  /** The calls that have not ended. */
  readonly #calls = new Queue<Call>();
  #onClose: () => void = () => {};
  #isClosing = false;
  #isLastSecret = false;

  constructor(server: Server, lossError: LossError, isGated: boolean) {
    this.#server = server;
    this.#local = connectOwner(server);
    this.#lossError = lossError;
    this.#capture = new StateCapture(server, false);
    this.client = this.#local.client!;
    this.client.isGated = isGated;
    this.#local.onClose = () => {
      this.#onClose();
      if (!this.#isClosing) this.onLost();
    };
  }

  resemble({ db, user }: Client): void {
    const { client } = this;
    this.#capture.isStale ||= db !== client.db || user !== client.user;
    [client.db, client.user] = [db, user];
  }

  get isClosed(): boolean {
    return this.#local.isClosed;
  }

  get isIdle(): boolean {
    return this.#local.isIdle;
  }

  /** Those of the commands that MULTI has queued. Calls that have not run may add secrets. */
  get queuedFlags(): number | undefined {
    const { inMulti, queueFlags } = this.client;
    if (this.isIdle) return inMulti ? queueFlags : undefined;
    return this.#isLastSecret ? SECRETS : queueFlags;
  }

  /** Whether it waits for another client to write a key. */
  get isBlocked(): boolean {
    const { wait } = this.client;
    return wait?.state === "blocked" && wait.reason !== "replicas";
  }

  post(call: Call, changesState: boolean, delay?: Promise<void>): void {
    const { client } = this;
    const { verb, resumption } = call;
    const isSent = !this.isClosed && !isEndless(verb);
    const calls = this.#calls;
    let { commands } = call;
    if (resumption?.command !== undefined) {
      commands = [resumption.command, ...commands.slice(1)];
      // The deadline would also hold for a later command of the same turn.
      if (commands.length === 1) client.waitsUntilMs = resumption.untilMs;
    }
    this.#capture.isStale ||= changesState || client.inMulti;
    calls.push(call);
    this.#isLastSecret = call.isSecret === true;
    const request = {
      repliesLeft: replyCountOf(call),
      onReply: (reply: Uint8Array) => {
        if (request.repliesLeft === 0) calls.shift();
        if (resumption !== undefined) client.waitsUntilMs = undefined;
        const room = call.onReply(reply);
        this.#checkIdle();
        return room;
      },
      onLost: () => {
        calls.shift();
        call.onFailure(this.#lossError(isSent && !this.#isClosing));
        this.#checkIdle();
      },
    };
    this.#local.post(commands, request, delay);
  }

  /**
   * Gives a call a reply now, and one whenever a key changes that this connection has read.
   * @param listener gets the invalidations, which RESP2 cannot have between replies
   * @param prefixes the keys that begin so count too, whether they were read or not
   */
  track(listener: OwnConnection, prefixes: string[], call: Call): void {
    const fail = (): void => {
      listener.close();
      call.onFailure(this.#lossError(false));
    };
    if (this.isClosed || listener.isClosed) return fail();
    this.#onClose = fail;
    listener.onLost = () => this.client.port.close();
    listener.client.protocol = 3;
    listener.#local.onOutput = () => call.onReply(CHANGED) ?? undefined;
    const options = {
      redirect: listener.client.id,
      isBroadcast: false,
      isOptIn: false,
      isOptOut: false,
      isNoLoop: true,
      prefixes: [],
    };
    const { tracking } = this.#server;
    tracking.enable(this.client, options);
    if (prefixes.length > 0) {
      const broadcast = { redirect: 0, isBroadcast: true, prefixes };
      tracking.enable(listener.client, { ...options, ...broadcast });
    }
    call.onReply(CHANGED);
  }

  #checkIdle(): void {
    const { onIdle } = this;
    if (onIdle === undefined || !this.isIdle) return;
    this.onIdle = undefined;
    onIdle();
  }

  /** Resolves when all that has been sent so far is answered, or lost. */
  answered(): Promise<void> {
    if (this.isIdle) return Promise.resolve();
    return new Promise((resolve) => this.onIdle = resolve);
  }

  close(): void {
    this.#isClosing = true;
    this.#local.close();
  }

  // ----------------------------------------------------------------- handover

  get isSettled(): boolean {
    return this.isIdle || this.isBlocked || this.#calls.first?.verb === "feed";
  }

  get hasReplied(): boolean {
    return hasReplied(this.#server, this.client);
  }

  /** Whether every command that has run has its reply. */
  get isAnswered(): boolean {
    return this.hasReplied && this.client.wait?.state !== "working";
  }

  get resumption(): Resumption {
    return { db: this.client.db, user: userNameOf(this.client) };
  }

  checkpoint(onState: (change: StateChange) => void): void {
    const [{ client }, capture, call] = [
      this,
      this.#capture,
      this.#calls.first,
    ];
    if (capture.isStale && this.hasState) {
      onState(capture.take(client, call?.verb !== "transaction"));
    }
    // The commands that have not run yet may change it again.
    capture.isStale &&= !this.isIdle;
    const resumption = this.isBlocked ? capture.takeWait(client) : undefined;
    if (resumption !== undefined) call?.onResumption?.(resumption);
  }

  /** False if this server lacks its database. */
  restore(state: ConnectionState): boolean {
    if (this.#capture.restore(this.client, state) === undefined) return false;
    const commands = this.#capture.restoreQueue(this.client);
    if (commands.length === 0) return true;
    const ignore = (): void => {};
    const call = { verb: "commands", connection: 0 } as const;
    this.post({
      ...call,
      commands: commandsOf(concatenated(commands))!,
      onReply: ignore,
      onFailure: ignore,
    }, false);
    return true;
  }

  /** The same for the connection of one call. */
  resume({ db, user }: Resumption): boolean {
    if (db >= this.#server.config.values.databases) return false;
    this.client.db = db;
    logIn(this.#server, this.client, user);
    return true;
  }
}
