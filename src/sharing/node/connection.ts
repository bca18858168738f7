/** One of the library's own connections to its server. */

import { concatenated } from "../../base/byte_string.ts";
import { Queue } from "../../base/queue.ts";
import { commandsOf } from "../../base/resp/commands.ts";
import { frameOf } from "../../base/resp/encoder.ts";
import type { Client } from "../../framework/client.ts";
import type { Server } from "../../server/server.ts";
import {
  type Call,
  isEndless,
  replyCountOf,
  type Resumption,
} from "../calls.ts";
import type { ConnectionState } from "../connection_state.ts";
import type { Failure } from "../errors.ts";
import { connectOwner, logIn, userNameOf } from "./access.ts";
import { MemberConnection, type Membership } from "./member_connection.ts";
import { SECRETS } from "./repeating.ts";

/** @param mayHaveRun the server has dropped a command that it had got */
export type LossError = (mayHaveRun: boolean) => Failure;

const CHANGED = frameOf([]);

/** A client with all rights, whose commands run in order and have one reply each. */
export class OwnConnection extends MemberConnection {
  readonly client: Client;
  /** Called once, within the server's turn, when all calls are answered or lost. */
  #onIdle: (() => void) | undefined = undefined;
  /** The next owner is to restore it. If not, it serves one call, which is sent again. */
  hasState = true;
  readonly #server: Server;
  readonly #lossError: LossError;
  /** The calls that have not ended. */
  readonly #calls = new Queue<Call>();
  #onClose: () => void = () => {};
  #isLastSecret = false;
  #onPause: (() => void) | undefined = undefined;
  /** A command that has not been covered by a checkpoint may change its state. */
  #mayChangeState = false;
  /** The reply of such a command has been taken, so the others must follow, room or not. */
  #mustDrain = false;

  constructor(server: Server, lossError: LossError, membership: Membership) {
    super(server, connectOwner(server), membership, false);
    const { isLocal, events } = membership;
    this.#server = server;
    this.#lossError = lossError;
    this.client = this.local.client!;
    this.local.onPause = () => {
      this.#onPause?.();
      this.#onPause = undefined;
      if (isLocal) events.onLocalPause();
      else events.onPause();
    };
    if (!isLocal) {
      this.local.whenRoom = (bytes) =>
        this.#mustDrain ? undefined : events.backlog.whenRoom(bytes);
    }
  }

  protected onClose(): void {
    this.#onClose();
  }

  resemble({ db, user }: Client): void {
    const { client } = this;
    this.capture.isStale ||= db !== client.db || user !== client.user;
    [client.db, client.user] = [db, user];
  }

  get isClosed(): boolean {
    return this.local.isClosed;
  }

  get isIdle(): boolean {
    return this.local.isIdle;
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
    this.#mayChangeState ||= changesState || client.inMulti;
    calls.push(call);
    this.#isLastSecret = call.isSecret === true;
    const request = {
      repliesLeft: replyCountOf(call),
      onReply: (reply: Uint8Array) => {
        if (request.repliesLeft === 0) calls.shift();
        if (resumption !== undefined) client.waitsUntilMs = undefined;
        this.#mustDrain ||= this.#mayChangeState;
        call.onReply(reply);
        this.#checkIdle();
      },
      onLost: () => {
        calls.shift();
        call.onFailure(this.#lossError(isSent && !this.isClosing));
        this.#checkIdle();
      },
    };
    this.local.post(commands, request, delay);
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
    listener.#onClose = () => this.drop();
    listener.client.protocol = 3;
    listener.local.onOutput = () => call.onReply(CHANGED);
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
    const { isLocal, events } = this.membership;
    if (isLocal) events.onLocalPause();
    if (!this.isIdle) return;
    this.#onIdle?.();
    this.#onIdle = undefined;
  }

  /** Resolves when all that has been sent so far is answered, or lost. */
  answered(): Promise<void> {
    if (this.isIdle) return Promise.resolve();
    return new Promise((resolve) => this.#onIdle = resolve);
  }

  /** Resolves when its commands may have blocked. */
  paused(): Promise<void> {
    return new Promise((resolve) => this.#onPause = resolve);
  }

  // ----------------------------------------------------------------- handover

  get isSettled(): boolean {
    return this.isIdle || this.isBlocked || this.#calls.first?.verb === "feed";
  }

  get isAnswered(): boolean {
    return this.local.hasReplied && this.client.wait?.state !== "working";
  }

  get resumption(): Resumption {
    return { db: this.client.db, user: userNameOf(this.client) };
  }

  prepareCheckpoint(): boolean {
    return this.membership.isLocal || !this.#mustDrain || this.local.hasReplied;
  }

  checkpoint(): void {
    const { capture, client, membership: { number, isLocal, events } } = this;
    const [call, { hasReplied }] = [this.#calls.first, this.local];
    if (isLocal || this.#mayChangeState && !hasReplied) return;
    if ((capture.isStale || this.#mayChangeState) && this.hasState) {
      events.onState(
        number,
        capture.take(client, call?.verb !== "transaction"),
      );
    }
    capture.isStale = this.#mustDrain = false;
    // The commands that have not run yet may change it again.
    this.#mayChangeState &&= !this.isIdle;
    if (!hasReplied || !this.isBlocked) return;
    const resumption = capture.takeWait(client);
    if (resumption !== undefined) call?.onResumption?.(resumption);
  }

  restore(state: ConnectionState): boolean {
    if (this.capture.restore(this.client, state) === undefined) return false;
    const commands = this.capture.restoreQueue(this.client);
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

  /** `restore` for the connection of one call. */
  resume({ db, user }: Resumption): boolean {
    if (db >= this.#server.config.values.databases) return false;
    this.client.db = db;
    logIn(this.#server, this.client, user);
    return true;
  }
}
