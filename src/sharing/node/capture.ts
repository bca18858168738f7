/** Reads the state of a client for the next owner, and gives a new client such a state. */

import { fromBytes, toBytes } from "../../base/byte_string.ts";
import { frameOf } from "../../base/resp/encoder.ts";
import type { Core } from "../../core/mod.ts";
import type { Client, QueuedCommand } from "../../framework/client.ts";
import type { Server } from "../../server/server.ts";
import type { Resumption } from "../calls.ts";
import {
  changeOf,
  type ConnectionState,
  FIRST_STATE,
  type StateChange,
} from "../connection_state.ts";
import { logIn, userNameOf } from "./access.ts";

const NONE: readonly string[] = [];

const respOf = (...parts: string[]): string => fromBytes(frameOf(parts));

const MULTI = respOf("MULTI");
/** No command has this name, so it fails the transaction that queues it. */
const INVALID = respOf("");

/** The arguments in a saved frame; undefined if the core has no memory to read them. */
function argumentsIn(core: Core, frame: number): string[] | undefined {
  const { x } = core;
  if (x.framePush() === 0) return undefined;
  const args = x.frameLoad(frame) === 0 ? undefined : Array.from(
    { length: x.frameCount() },
    (_, index) => core.text(x.argPtr(index), x.argLength(index)),
  );
  x.framePop();
  return args;
}

function modesOf(client: Client): string[] {
  const { tracking, replyMode } = client;
  const modes: string[] = [];
  if (tracking !== undefined) {
    const { isBroadcast, isOptIn, isOptOut, isNoLoop, prefixes } = tracking;
    modes.push(respOf(
      ...["CLIENT", "TRACKING", "ON"],
      ...isBroadcast ? ["BCAST"] : isOptIn ? ["OPTIN"] : NONE,
      ...isOptOut ? ["OPTOUT"] : NONE,
      ...isNoLoop ? ["NOLOOP"] : NONE,
      ...[...prefixes].flatMap((prefix) => ["PREFIX", prefix]),
    ));
  }
  if (client.isNoEvict) modes.push(respOf("CLIENT", "NO-EVICT", "ON"));
  if (client.isNoTouch) modes.push(respOf("CLIENT", "NO-TOUCH", "ON"));
  if (client.isMonitor) modes.push(respOf("MONITOR"));
  if (replyMode === "off") modes.push(respOf("CLIENT", "REPLY", "OFF"));
  return modes;
}

/** Follows the state of one client. */
export class StateCapture {
  /** A command may have changed it since the last `take`. */
  isStale = false;
  readonly #server: Server;
  readonly #isClient: boolean;
  #last: ConnectionState = FIRST_STATE;
  readonly #queued = new WeakMap<QueuedCommand, string>();
  #reportedWait: unknown = undefined;

  /** @param isClient it is an ordinary client, not one of the library */
  constructor(server: Server, isClient: boolean) {
    this.#server = server;
    this.#isClient = isClient;
  }

  /** @param hasQueue its transaction is not one that would be sent again as a whole */
  take(client: Client, hasQueue: boolean): StateChange {
    const { subscriptions, tracking, replyMode } = client;
    const last = this.#last;
    this.#last = {
      isClient: this.#isClient,
      db: client.db,
      protocol: client.protocol,
      user: userNameOf(client),
      isAuthenticated: client.isAuthenticated,
      names: [client.name, client.libraryName, client.libraryVersion],
      modes: this.#isClient ? modesOf(client) : NONE,
      isWatching: client.watched.length > 0 || client.isDirtyCas,
      // The ID of a client that gets its invalidations means nothing to another server.
      isBound: this.#isClient &&
        (client.isReplica || Boolean(tracking?.redirect) ||
          replyMode.startsWith("skip")),
      channels: subscriptions?.channels.keys() ?? NONE,
      patterns: subscriptions?.patterns.keys() ?? NONE,
      shardChannels: subscriptions?.shardChannels.keys() ?? NONE,
      queue: client.inMulti && hasQueue ? this.#queueOf(client) : NONE,
    };
    return changeOf(last, this.#last);
  }

  #queueOf({ queue, multiFailed }: Client): string[] {
    if (multiFailed) return [MULTI, INVALID];
    return [MULTI].concat(queue.map((command) => {
      if (!this.#queued.has(command)) {
        const args = argumentsIn(this.#server.core, command.frame);
        this.#queued.set(command, args ? fromBytes(frameOf(args)) : INVALID);
      }
      return this.#queued.get(command)!;
    }));
  }

  /** How a blocked command continues; undefined if it has been asked for this wait before. */
  takeWait(client: Client): Resumption | undefined {
    const { wait, db } = client;
    if (wait?.state !== "blocked" || wait === this.#reportedWait) return;
    this.#reportedWait = wait;
    const { frame, untilMs = Infinity } = wait;
    const command = frame ? argumentsIn(this.#server.core, frame) : undefined;
    return {
      db,
      user: userNameOf(client),
      ...command && { command },
      ...untilMs !== Infinity && { untilMs },
    };
  }

  /**
   * Sets what needs no permission. Returns the commands that set up modes and subscriptions, as RESP, whose
   * replies are for nobody; undefined if this server lacks the database or the user.
   */
  restore(client: Client, state: ConnectionState): Uint8Array[] | undefined {
    const { access, config } = this.#server;
    if (state.db >= config.values.databases) return undefined;
    const isKnown = access.users.get(state.user) !== undefined;
    if (this.#isClient && !isKnown) return undefined;
    if (state.isAuthenticated) logIn(this.#server, client, state.user);
    else access.logOut(client);
    this.#last = state;
    [client.db, client.protocol] = [state.db, state.protocol];
    [client.name, client.libraryName, client.libraryVersion] = state.names;
    client.isDirtyCas = state.isWatching;
    const subscribe = (name: string, list: readonly string[]): Uint8Array[] =>
      list.length === 0 ? [] : [frameOf([name].concat(list))];
    return [
      ...state.modes.map(toBytes),
      ...subscribe("SUBSCRIBE", state.channels),
      ...subscribe("PSUBSCRIBE", state.patterns),
      ...subscribe("SSUBSCRIBE", state.shardChannels),
    ];
  }

  /**
   * Begins the transaction of the restored state, if any, and returns its commands. They would run
   * at once if MULTI were sent as a command, and refused.
   */
  restoreQueue(client: Client): Uint8Array[] {
    const { queue } = this.#last;
    client.inMulti = queue.length > 0;
    return queue.slice(1).map(toBytes);
  }

  /** Whether the commands of `restore` have done their work, which a permission may prevent. */
  isRestored(client: Client): boolean {
    const { channels, patterns, shardChannels, modes } = this.#last;
    const count = channels.length + patterns.length + shardChannels.length;
    return (client.subscriptions?.size ?? 0) === count &&
      (!this.#isClient || modesOf(client).length === modes.length);
  }
}
