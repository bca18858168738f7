/**
 * Two servers as far as moving from one to the other asks them: roles, streams,
 * pauses. Commands may be made to fail, and something may happen before they run.
 */

import { toBytes } from "../../../../src/base/byte_string.ts";
import { ConnectError } from "../../../../src/base/connect_error.ts";
import type { Clock } from "../../../../src/base/interfaces.ts";
import {
  RespConnectionError,
  RespError,
  type RespReply,
} from "../../../../src/base/resp/client.ts";
import type { Endpoint } from "../../../../src/tools/common/address.ts";
import type { Connection } from "../../../../src/tools/common/server.ts";

export function endpointOf(port: number, password = ""): Endpoint {
  return { host: "127.0.0.1", port, isTls: false, user: "", password };
}

/** Time that passes when somebody sleeps. */
export class FakeClock implements Clock {
  #nowMs = 0;

  nowMs(): number {
    return this.#nowMs;
  }

  monotonicMs(): number {
    return this.#nowMs;
  }

  readonly sleep = (durationMs: number): Promise<void> => {
    this.#nowMs += durationMs;
    return Promise.resolve();
  };
}

export class FakeServer {
  /** Commands that came, INFO left out. */
  readonly commands: string[] = [];
  readonly settings = new Map([["databases", "16"]]);
  /** More lines of INFO. */
  extra: readonly string[] = [];
  version = "7.0.15";
  keys = 0;
  indexes: readonly string[] = [];
  offset = 0;
  historyId = "a";
  master: FakeServer | undefined = undefined;
  isPaused = false;
  isReachable = true;
  /** Called before each command; an error stands for the reply. */
  before: (command: string) => RespError | void = () => {};
  #queue: string[][] | undefined = undefined;

  constructor(readonly port: number, readonly all: readonly FakeServer[]) {}

  get role(): "master" | "slave" {
    return this.master === undefined ? "master" : "slave";
  }

  info(): string {
    const { master } = this;
    return [
      `redis_version:${this.version}`,
      `run_id:${this.port}`,
      `role:${this.role}`,
      ...master === undefined ? [] : [
        "master_host:127.0.0.1",
        `master_port:${master.port}`,
        "master_link_status:up",
        `slave_repl_offset:${this.offset}`,
      ],
      `master_replid:${this.historyId}`,
      `master_repl_offset:${this.offset}`,
      ...this.keys > 0 ? [`db0:keys=${this.keys},expires=0,avg_ttl=0`] : [],
      ...this.extra,
      "",
    ].join("\r\n");
  }

  connect(): Connection {
    if (!this.isReachable) throw new ConnectError("Connection refused");
    this.#queue = undefined;
    const connection = {
      isClosed: false,
      call: (...args: readonly string[]) => {
        const command = args.join(" ");
        if (args[0] !== "INFO") this.commands.push(command);
        const failure = this.before(command);
        if (!this.isReachable) {
          throw new RespConnectionError("connection closed by peer");
        }
        return Promise.resolve(failure ?? this.#take(args));
      },
      close: () => void (connection.isClosed = true),
    };
    return connection;
  }

  #take(args: readonly string[]): RespReply {
    if (args[0] === "EXEC") {
      const queue = this.#queue ?? [];
      this.#queue = undefined;
      return queue.map((queued) => this.#run(queued));
    }
    if (this.#queue === undefined) return this.#run(args);
    this.#queue.push([...args]);
    return "QUEUED";
  }

  #run(args: readonly string[]): RespReply {
    const command = args.join(" ");
    if (args[0] === "INFO") return toBytes(this.info());
    if (["CLIENT", "PSYNC", "REPLICAOF"].includes(command)) {
      return new RespError("ERR wrong number of arguments");
    }
    if (command === "FT._LIST") return this.indexes.map(toBytes);
    if (args[0] === "PUBSUB") return [toBytes(args[2]), 0n];
    if (command === "MULTI") this.#queue = [];
    else if (command === "CONFIG GET *") {
      return [...this.settings].flat().map((text) => toBytes(text));
    } else if (command === "ACL LIST") return [toBytes("user default on")];
    else if (command.startsWith("CONFIG SET")) {
      for (let i = 2; i < args.length; i += 2) {
        this.settings.set(args[i], args[i + 1]);
      }
    } else if (command.startsWith("CLIENT PAUSE")) this.isPaused = true;
    else if (command === "CLIENT UNPAUSE") this.isPaused = false;
    else if (command === "REPLICAOF NO ONE") {
      if (this.master !== undefined) this.historyId += "'";
      this.master = undefined;
      for (const server of this.all) {
        if (server.master === this) server.historyId = this.historyId;
      }
    } else if (args[0] === "REPLICAOF") this.#follow(Number(args[2]));
    return "OK";
  }

  #follow(port: number): void {
    const master = this.all.find((server) => server.port === port)!;
    // Whoever has followed it has the same already.
    if (master.master !== this) {
      this.keys = master.keys;
      this.offset = master.offset;
      this.historyId = master.historyId;
    }
    this.master = master;
  }
}

/** An old server with a hundred keys and a new, empty one. */
export function fakePair(): { from: FakeServer; to: FakeServer } {
  const all: FakeServer[] = [];
  const from = new FakeServer(1, all);
  const to = new FakeServer(2, all);
  all.push(from, to);
  Object.assign(from, { keys: 100, offset: 1000 });
  return { from, to };
}
