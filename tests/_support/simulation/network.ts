/**
 * A network of simulated machines. Every choice comes from one seeded source, and
 * every delay from the virtual clock. Partitions delay what is sent, as TCP does by
 * sending it again; a connection itself breaks only when told to.
 */

import { ConnectError } from "../../../src/base/connect_error.ts";
import type {
  ConnectTarget,
  Listener,
  ListenerHooks,
  ListenTarget,
  Network,
  Stream,
} from "../../../src/base/interfaces.ts";
import { ListenError } from "../../../src/base/listen_error.ts";
import type { SeededRandom } from "../random.ts";
import {
  type Line,
  SimulatedConnection,
  type SimulatedStream,
} from "./connection.ts";
import type { Actor, VirtualTime } from "./time.ts";

/** A machine: has an address, and holds processes. */
export class Machine {
  isUp = true;
  /** Connections are refused, as by a firewall that says so. */
  isRefusing = false;
  readonly listeners: SimulatedListener[] = [];

  constructor(readonly name: string, readonly address: string) {}
}

/** Behaviour of the way from one machine to another. */
export interface LinkQuality {
  readonly latencyMs: number;
  /** The latency is at most so much longer. */
  readonly jitterMs: number;
  /** Bytes that get through in a millisecond. */
  readonly bytesPerMs: number;
  readonly pieceBytesMax: number;
  readonly windowBytes: number;
}

export const QUALITY_DEFAULT: LinkQuality = {
  latencyMs: 0.1,
  jitterMs: 0.2,
  bytesPerMs: Infinity,
  pieceBytesMax: 64 * 1024,
  windowBytes: 256 * 1024,
};

class Link {
  quality = QUALITY_DEFAULT;
  isBlocked = false;
  /** Arrivals that wait for the link to be open again, in order. */
  #waiting: (() => void)[] = [];
  #freeAtMs = 0;

  constructor(
    readonly time: VirtualTime,
    readonly random: SeededRandom,
    readonly to: Machine,
  ) {}

  carry(arrive: () => void, byteCount: number): void {
    const { latencyMs, jitterMs, bytesPerMs } = this.quality;
    const { nowMs } = this.time;
    this.#freeAtMs = Math.max(this.#freeAtMs, nowMs) + byteCount / bytesPerMs;
    const delayMs = this.#freeAtMs - nowMs + latencyMs +
      this.random.integer(0, 1000) / 1000 * jitterMs;
    this.time.schedule(delayMs, undefined, () => {
      if (this.isBlocked) this.#waiting.push(arrive);
      else if (this.to.isUp) arrive();
    });
  }

  unblock(): void {
    this.isBlocked = false;
    for (const arrive of this.#waiting.splice(0)) this.carry(arrive, 0);
  }
}

class SimulatedListener implements Listener {
  constructor(
    readonly machine: Machine,
    readonly actor: Actor,
    readonly target: Exclude<ListenTarget, { kind: "unix" }>,
    readonly hooks: ListenerHooks,
  ) {}

  hears(address: string, port: number): boolean {
    const { host } = this.target;
    return port === this.target.port &&
      (host === "0.0.0.0" || host === address);
  }

  close(): Promise<void> {
    const { listeners } = this.machine;
    const index = listeners.indexOf(this);
    if (index >= 0) listeners.splice(index, 1);
    return Promise.resolve();
  }
}

export class SimulatedNetwork {
  readonly time: VirtualTime;
  readonly random: SeededRandom;
  readonly note: (event: string, bytes?: Uint8Array) => void;
  readonly #machines: Machine[] = [];
  readonly #links = new Map<string, Link>();
  #connections: SimulatedConnection[] = [];
  #connectionCount = 0;

  constructor(
    time: VirtualTime,
    random: SeededRandom,
    note: (event: string, bytes?: Uint8Array) => void,
  ) {
    this.time = time;
    this.random = random;
    this.note = note;
  }

  /** Adds a machine, known by its name and its address. */
  add(name: string): Machine {
    const machine = new Machine(name, `10.0.0.${this.#machines.length + 1}`);
    this.#machines.push(machine);
    return machine;
  }

  /** The network as a process on a machine sees it. */
  of(machine: Machine, actor: Actor): Network {
    return {
      listen: (target, hooks) => this.#listen(machine, actor, target, hooks),
      connect: (target, timeoutMs) =>
        this.#connect(machine, actor, target, timeoutMs),
    };
  }

  // ------------------------------------------------------------------ troubles

  #link(from: Machine, to: Machine): Link {
    const name = `${from.name} ${to.name}`;
    let link = this.#links.get(name);
    if (link === undefined) {
      link = new Link(this.time, this.random, to);
      this.#links.set(name, link);
    }
    return link;
  }

  /** Changes the ways between two machines, both of them. */
  setQuality(
    one: Machine,
    other: Machine,
    quality: Partial<LinkQuality>,
  ): void {
    for (const link of [this.#link(one, other), this.#link(other, one)]) {
      link.quality = { ...link.quality, ...quality };
    }
  }

  /** Nothing gets from one machine to another; the way back stays open. */
  block(from: Machine, to: Machine): void {
    this.note(`${from.name} cannot reach ${to.name}`);
    this.#link(from, to).isBlocked = true;
  }

  /** A partition: nothing gets from one to the other, nor back. */
  separate(one: Machine, other: Machine): void {
    this.block(one, other);
    this.block(other, one);
  }

  /** Ends all partitions. */
  heal(): void {
    this.note("partitions end");
    for (const link of this.#links.values()) link.unblock();
  }

  /** Connections that are open between two machines, or of all. */
  connections(one?: Machine, other?: Machine): SimulatedConnection[] {
    this.#connections = this.#connections.filter(({ isOver }) => !isOver);
    const wanted = [one, other].flatMap((machine) => machine?.address ?? []);
    return this.#connections.filter(({ client, server, isCut }) =>
      !isCut &&
      wanted.every((address) =>
        [client, server].some(({ localAddress }) =>
          localAddress.startsWith(`${address}:`)
        )
      )
    );
  }

  /** Breaks the connections between two machines; each side notices at once, late, or never. */
  breakConnections(one: Machine, other: Machine): void {
    const { random } = this;
    const noticesMs = () =>
      random.pick([0, random.integer(1, 10_000), Infinity]);
    for (const connection of this.connections(one, other)) {
      connection.break(noticesMs(), noticesMs());
    }
  }

  /** The kernel cleans up after a process; without power, nobody does. */
  end(machine: Machine, actor: Actor, hasPower: boolean): void {
    machine.listeners.splice(
      0,
      Infinity,
      ...machine.listeners.filter((listener) => listener.actor !== actor),
    );
    for (const { client, server } of this.#connections) {
      for (const side of [client, server]) {
        if (side.actor !== actor) continue;
        if (hasPower) side.close();
        else side.vanish();
      }
    }
  }

  /** Has something happen at a machine once a message has got there. */
  send(from: Machine, to: Machine, arrive: () => void): void {
    this.#link(from, to).carry(arrive, 0);
  }

  // ------------------------------------------------------------------- sockets

  #listen(
    machine: Machine,
    actor: Actor,
    target: ListenTarget,
    hooks: ListenerHooks,
  ): Listener {
    if (target.kind === "unix" || target.host.includes(":")) {
      throw new ListenError("Address family not supported by protocol", true);
    }
    if (machine.listeners.some((one) => one.hears(target.host, target.port))) {
      throw new ListenError("Address already in use", false);
    }
    const listener = new SimulatedListener(machine, actor, target, hooks);
    if (actor.isAlive) machine.listeners.push(listener);
    return listener;
  }

  #find(from: Machine, host: string): Machine | undefined {
    if (host === "127.0.0.1" || host === "localhost") return from;
    return this.#machines.find(({ name, address }) =>
      host === name || host === address
    );
  }

  #connect(
    from: Machine,
    actor: Actor,
    target: ConnectTarget,
    timeoutMs: number,
  ): Promise<Stream> {
    const to = target.kind === "unix"
      ? undefined
      : this.#find(from, target.host);
    if (target.kind === "unix" || to === undefined) {
      const reason = "failed to lookup address information: " +
        "Name or service not known";
      return Promise.reject(new ConnectError(reason));
    }
    return new Promise((resolve, reject) => {
      let isAnswered = false;
      const answer = (act: () => void) => {
        if (isAnswered) return;
        isAnswered = true;
        this.time.schedule(0, actor, act);
      };
      const isLocal = from === to;
      const addressOf = (machine: Machine, port: number) =>
        `${isLocal ? "127.0.0.1" : machine.address}:${port}`;
      const id = ++this.#connectionCount;
      const connection = new SimulatedConnection(
        this,
        {
          accept: (stream) => this.#accept(to, target.port, stream),
          onAnswer: (isAccepted) =>
            answer(() =>
              isAccepted
                ? resolve(connection.client)
                : reject(new ConnectError("Connection refused"))
            ),
        },
        id,
        {
          line: this.#line(from, to),
          address: addressOf(to, target.port),
        },
        {
          line: this.#line(to, from),
          address: addressOf(from, 32_768 + id % 28_000),
        },
      );
      connection.client.actor = actor;
      this.#connections.push(connection);
      connection.client.open();
      this.time.schedule(timeoutMs, actor, () =>
        answer(() => {
          connection.client.vanish();
          reject(new ConnectError("Connection timed out"));
        }), true);
    });
  }

  #line(from: Machine, to: Machine): Line {
    const link = this.#link(from, to);
    return {
      get windowBytes() {
        return link.quality.windowBytes;
      },
      get pieceBytesMax() {
        return link.quality.pieceBytesMax;
      },
      carry: (arrive, byteCount) => link.carry(arrive, byteCount),
    };
  }

  #accept(machine: Machine, port: number, stream: SimulatedStream): boolean {
    const [address] = stream.localAddress.split(":");
    const listener = machine.listeners.find((one) => one.hears(address, port));
    if (listener === undefined || machine.isRefusing) {
      stream.vanish();
      return false;
    }
    stream.actor = listener.actor;
    this.time.schedule(
      0,
      listener.actor,
      () => listener.hooks.onStream(stream),
    );
    return true;
  }
}
