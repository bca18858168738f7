/** Sockets that listen in threads, as the server sees them. */

import type {
  Listener,
  ListenerHooks,
  ListenTarget,
  MachineNetwork,
} from "../base/interfaces.ts";
import { ListenError } from "../base/listen_error.ts";
import type { WorkerLine } from "../base/platform.ts";
import type { ToServer, ToThread } from "./orders.ts";

/** The one thread that listens on a path: that has room for one socket only. */
const PATH_THREAD = 1;

/** A thread, and the orders that it has not obeyed yet. */
class Orders {
  /** Resolves when all orders so far have been obeyed, or never will be. */
  obeyed: Promise<void> = Promise.resolve();
  readonly #line: WorkerLine;
  readonly #open: (() => void)[] = [];

  constructor(line: WorkerLine) {
    this.#line = line;
  }

  send(order: ToThread): void {
    this.obeyed = new Promise((resolve) => this.#open.push(resolve));
    this.#line.send(order);
  }

  noteDone(): void {
    this.#open.shift()?.();
  }

  noteDeath(): void {
    for (const resolve of this.#open.splice(0)) resolve();
  }
}

interface Listening {
  target: ListenTarget;
  readonly hooks: ListenerHooks;
  isClosed: boolean;
}

export class ThreadListeners {
  readonly #network: MachineNetwork;
  /** By the threads' numbers. */
  readonly #threads = new Map<number, Orders>();
  /** Also those that are closed, while a thread may still have their address. */
  readonly #listeners = new Map<number, Listening>();
  #lastListener = 0;
  #isKeptAlive = true;

  constructor(network: MachineNetwork) {
    this.#network = network;
  }

  /** A thread has begun, and listens where the others do. */
  addThread(thread: number, line: WorkerLine): void {
    const orders = new Orders(line);
    this.#threads.set(thread, orders);
    orders.send({ kind: "keep-alive", isKeptAlive: this.#isKeptAlive });
    for (const [listener, { target, isClosed }] of this.#listeners) {
      if (!isClosed) this.#listenIn(thread, listener, target);
    }
  }

  /** A thread has died, and its sockets with it. */
  removeThread(thread: number): void {
    this.#threads.get(thread)?.noteDeath();
    this.#threads.delete(thread);
  }

  hear(thread: number, message: ToServer): void {
    if (message.kind === "done") return this.#threads.get(thread)?.noteDone();
    const hooks = this.hooksOf(message.listener);
    if (message.kind === "refused") {
      hooks?.onRefused(message.reason, message.address);
    } else {
      hooks?.onFailure(new ListenError(message.message, message.isUnavailable));
    }
  }

  /** Undefined if nobody listens under this number any more. */
  hooksOf(listener: number): ListenerHooks | undefined {
    return this.#listeners.get(listener)?.hooks;
  }

  /** Whether idle peers of new connections are probed (`tcp-keepalive`). */
  keepAlive(isKeptAlive: boolean): void {
    this.#isKeptAlive = isKeptAlive;
    this.#sendToAll({ kind: "keep-alive", isKeptAlive });
  }

  /** As `Network.listen`; that a path cannot be had is told to `hooks.onFailure`. */
  listen(target: ListenTarget, hooks: ListenerHooks): Listener {
    this.#probe(target);
    this.keepAlive(hooks.keepAlive());
    const listener = ++this.#lastListener;
    const listening = { target, hooks, isClosed: false };
    this.#listeners.set(listener, listening);
    this.#listenInAll(listener, target);
    const whenObeyed = () => this.#whenObeyed();
    return {
      get target() {
        return listening.target;
      },
      // A client that is told of a new port finds the former one closed, too.
      get whenListening() {
        return whenObeyed();
      },
      adopt: (target) => this.#adopt(listener, listening, target),
      close: () => this.#close(listener, listening),
    };
  }

  /**
   * Threads share an address, and would share it with another listener of this server
   * or of another one, too: throws if there is one.
   */
  #probe(target: ListenTarget): void {
    if (target.kind === "unix") return;
    let isLeaving = false;
    for (const { target: own, isClosed } of this.#listeners.values()) {
      if (own.kind === "unix" || own.port !== target.port) continue;
      if (isClosed) isLeaving = true;
      // The kernel cannot be asked: the threads may not have its sockets yet.
      else if (covers(own.host, target.host) || covers(target.host, own.host)) {
        throw new ListenError("Address already in use", false);
      }
    }
    this.#network.probe(isLeaving ? shared(target) : target);
  }

  #adopt(
    listener: number,
    listening: Listening,
    target: ListenTarget,
  ): boolean {
    const former = listening.target;
    if (
      former.kind !== "tls" || target.kind !== "tls" ||
      target.host !== former.host || target.port !== former.port
    ) return false;
    // Throws if certificate and key are no pair.
    this.#network.probe({ ...target, port: 0 });
    listening.target = target;
    this.#listenInAll(listener, target);
    return true;
  }

  async #close(listener: number, listening: Listening): Promise<void> {
    listening.isClosed = true;
    this.#sendToAll({ kind: "close", listener });
    await this.#whenObeyed();
    this.#listeners.delete(listener);
  }

  #listenInAll(listener: number, target: ListenTarget): void {
    for (const thread of this.#threads.keys()) {
      this.#listenIn(thread, listener, target);
    }
  }

  #listenIn(thread: number, listener: number, target: ListenTarget): void {
    if (target.kind === "unix" && thread !== PATH_THREAD) return;
    const orders = this.#threads.get(thread)!;
    orders.send({ kind: "listen", listener, target: shared(target) });
  }

  #sendToAll(order: ToThread): void {
    for (const orders of this.#threads.values()) orders.send(order);
  }

  async #whenObeyed(): Promise<void> {
    await Promise.all([...this.#threads.values()].map(({ obeyed }) => obeyed));
  }
}

/** Whether a socket on `wide` takes the clients of `host`. */
function covers(wide: string, host: string): boolean {
  return wide === host || wide === "::" ||
    (wide === "0.0.0.0" && !host.includes(":"));
}

function shared(target: ListenTarget): ListenTarget {
  return target.kind === "unix" ? target : { ...target, isShared: true };
}
