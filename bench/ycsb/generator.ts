/**
 * The YCSB load generator: a closed loop of clients on one thread and one epoll set, as in
 * `_epoll_load.ts`. A run blocks the thread. A stalled server fails it, and wrong replies
 * are counted.
 */

import { Histogram } from "../../src/monitoring/stats/histogram.ts";
import { nodeOfSlot } from "../_cluster.ts";
import { nowMs, Sockets, STALL_MS_MAX } from "../_sockets.ts";
import { Client, type Table } from "./client.ts";
import type { Key } from "./key.ts";
import { type Outcome, replyEnd } from "./replies.ts";
import { RequestBuffer } from "./requests.ts";
import { Chooser, LOADING, type Workload } from "./workloads.ts";

const INPUT_BYTES = 256 * 1024;
const FAILURE_BYTES_SHOWN = 200;
const NOTHING = new Uint8Array(0);

const input = new Uint8Array(INPUT_BYTES);

/** The concurrency of a run. */
export interface Shape {
  /** Connections to each node. */
  readonly connections: number;
  /** Clients that share a connection. With 1, there is no pipelining. */
  readonly pipeline: number;
}

/** The result of a run. */
export interface RunResult {
  /** The number of operations with each outcome. */
  readonly outcomes: Readonly<Record<Outcome, number>>;
  readonly seconds: number;
  /** The durations of successful operations. */
  readonly latencies: Histogram;
  /** The beginning of the first reply that was not as expected. */
  readonly firstFailure: string | undefined;
}

/** One connection: its unsent requests, and the clients that await its replies, in order. */
class Connection {
  readonly requests: RequestBuffer;
  /** The beginning of a reply whose rest has not arrived. */
  partialReply: Uint8Array = NOTHING;
  readonly #waiting: Client[] = [];

  constructor(readonly index: number, pipeline: number) {
    this.requests = new RequestBuffer(pipeline);
  }

  enqueue(client: Client): void {
    this.#waiting.push(client);
  }

  dequeue(): Client {
    const client = this.#waiting.shift();
    if (client === undefined) throw new Error("a reply came without a request");
    return client;
  }
}

/** One run of one workload, on connections of its own. */
class Run {
  readonly #sockets: Sockets;
  readonly #workload: Workload;
  readonly #connections: Connection[] = [];
  readonly #clients: Client[] = [];
  readonly #outcomes = { ok: 0, error: 0, miss: 0, wrong: 0 };
  readonly #latencies = new Histogram();
  #nodeCount = 0;
  #firstFailure: string | undefined;
  #operationsLeft = 0;
  #busyClients = 0;
  #endMs = 0;
  /** When the last bytes came. */
  #heardMs = 0;

  constructor(sockets: Sockets, workload: Workload) {
    this.#sockets = sockets;
    this.#workload = workload;
  }

  /** Adds a connection to each node, and the clients that share them. */
  connect(table: Table, ports: readonly number[], pipeline: number): void {
    const nodes = ports.map((port) =>
      new Connection(this.#sockets.connect(port), pipeline)
    );
    this.#connections.push(...nodes);
    this.#nodeCount = nodes.length;
    const route = (client: Client, key: Key): RequestBuffer => {
      const node = nodes.length > 1 ? nodeOfSlot(key.slot(), nodes.length) : 0;
      nodes[node].enqueue(client);
      return nodes[node].requests;
    };
    for (let count = 0; count < pipeline; count++) {
      this.#clients.push(new Client(table, route));
    }
  }

  /** Begins operations until either limit is reached, and lets them finish. */
  execute(seconds: number, operations: number): RunResult {
    const startMs = this.#heardMs = nowMs();
    this.#endMs = startMs + seconds * 1000;
    this.#operationsLeft = operations;
    for (const client of this.#clients) this.#begin(client);
    this.#flush(0, this.#connections.length);
    while (this.#busyClients > 0) this.#poll();
    return {
      outcomes: this.#outcomes,
      seconds: (nowMs() - startMs) / 1000,
      latencies: this.#latencies,
      firstFailure: this.#firstFailure,
    };
  }

  #poll(): void {
    const ready = this.#sockets.wait();
    if (ready === 0 && nowMs() - this.#heardMs > STALL_MS_MAX) {
      throw new Error(`replies are missing after ${STALL_MS_MAX} ms`);
    }
    for (let position = 0; position < ready; position++) {
      const index = this.#sockets.readable(position);
      this.#receive(this.#connections[index]);
      // The clients' next commands may be for any node.
      this.#flush(index - index % this.#nodeCount, this.#nodeCount);
    }
  }

  #receive(connection: Connection): void {
    const kept = connection.partialReply.length;
    if (kept === INPUT_BYTES) throw new Error("a reply is far too long");
    if (kept > 0) input.set(connection.partialReply);
    const space = kept > 0 ? input.subarray(kept) : input;
    const length = kept + this.#sockets.receive(connection.index, space);
    this.#heardMs = nowMs();
    let start = 0;
    while (start < length) {
      const end = replyEnd(input, start, length);
      if (end < 0) break;
      this.#deliver(connection.dequeue(), start, end);
      start = end;
    }
    connection.partialReply = start < length
      ? input.slice(start, length)
      : NOTHING;
  }

  #deliver(client: Client, start: number, end: number): void {
    const outcome = client.accept(input, start);
    if (outcome === undefined) return;
    this.#outcomes[outcome]++;
    if (outcome === "ok") {
      this.#latencies.add((this.#heardMs - client.startMs) * 1000, 1);
    } else {
      this.#firstFailure ??= new TextDecoder().decode(
        input.subarray(start, Math.min(end, start + FAILURE_BYTES_SHOWN)),
      );
    }
    this.#busyClients--;
    this.#begin(client);
  }

  #begin(client: Client): void {
    if (this.#heardMs >= this.#endMs || this.#operationsLeft === 0) return;
    this.#operationsLeft--;
    this.#busyClients++;
    client.startMs = this.#heardMs;
    client.begin(this.#workload);
  }

  #flush(first: number, count: number): void {
    for (let index = first; index < first + count; index++) {
      const { requests } = this.#connections[index];
      if (requests.length === 0) continue;
      this.#sockets.send(index, requests.bytes, requests.length);
      requests.length = 0;
    }
  }
}

/** The load on one server, or on the nodes of a cluster that `formCluster` has formed. */
export class Generator {
  readonly #ports: readonly number[];
  readonly #table: Table;

  constructor(ports: readonly number[], recordCount: number) {
    this.#ports = ports;
    this.#table = { chooser: new Chooser(recordCount), lastScore: -Infinity };
  }

  /** Inserts the records into an empty database. */
  load(shape: Shape): RunResult {
    return this.run(LOADING, shape, Infinity, this.#table.chooser.recordCount);
  }

  /** Runs a workload for so many seconds or operations, whichever ends first. */
  run(
    workload: Workload,
    { connections, pipeline }: Shape,
    seconds: number,
    operations = Infinity,
  ): RunResult {
    using sockets = new Sockets(this.#ports[0]);
    const run = new Run(sockets, workload);
    for (let count = 0; count < connections; count++) {
      run.connect(this.#table, this.#ports, pipeline);
    }
    return run.execute(seconds, operations);
  }
}
