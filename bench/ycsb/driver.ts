/**
 * Runs YCSB's clients on the load generator, in a closed loop. A stalled server fails a run,
 * and wrong replies are counted.
 */

import { Histogram } from "../../src/monitoring/stats/histogram.ts";
import { Generator } from "../load/generator.ts";
import { nowMs } from "../load/libc.ts";
import type { Reply } from "../load/resp.ts";
import { nodeOfSlot } from "../servers/topologies.ts";
import { Client, type Table } from "./client.ts";
import type { Key } from "./key.ts";
import type { Outcome } from "./replies.ts";
import { RequestBuffer } from "./requests.ts";
import { Chooser, LOADING, type Workload } from "./workloads.ts";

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
interface Connection {
  readonly index: number;
  readonly requests: RequestBuffer;
  readonly waiting: Client[];
}

/** One run of one workload, on connections of its own. */
class Run {
  readonly #generator: Generator;
  readonly #workload: Workload;
  readonly #connections: Connection[] = [];
  readonly #clients: Client[] = [];
  readonly #outcomes = { ok: 0, error: 0, miss: 0, wrong: 0 };
  readonly #latencies = new Histogram();
  #firstFailure: string | undefined;
  #operationsLeft = 0;
  #busyClients = 0;
  #endMs = 0;

  constructor(generator: Generator, workload: Workload) {
    this.#generator = generator;
    this.#workload = workload;
  }

  /** Adds a connection to each node, and the clients that share them. */
  connect(table: Table, ports: readonly number[], pipeline: number): void {
    const nodes: Connection[] = ports.map((port) => {
      const waiting: Client[] = [];
      const index = this.#generator.connect(port, {
        onReply: (reply) => this.#deliver(waiting.shift(), reply),
        // The clients' next commands may be for any node.
        onRead: () => this.#flush(nodes),
      });
      return { index, requests: new RequestBuffer(pipeline), waiting };
    });
    this.#connections.push(...nodes);
    const route = (client: Client, key: Key): RequestBuffer => {
      const node = nodes.length > 1 ? nodeOfSlot(key.slot(), nodes.length) : 0;
      nodes[node].waiting.push(client);
      return nodes[node].requests;
    };
    for (let count = 0; count < pipeline; count++) {
      this.#clients.push(new Client(table, route));
    }
  }

  /** Begins operations until either limit is reached, and lets them finish. */
  execute(seconds: number, operations: number): RunResult {
    const startMs = this.#generator.nowMs = nowMs();
    this.#endMs = startMs + seconds * 1000;
    this.#operationsLeft = operations;
    for (const client of this.#clients) this.#begin(client);
    this.#flush(this.#connections);
    while (this.#busyClients > 0) this.#generator.poll();
    return {
      outcomes: this.#outcomes,
      seconds: (nowMs() - startMs) / 1000,
      latencies: this.#latencies,
      firstFailure: this.#firstFailure,
    };
  }

  #deliver(client: Client | undefined, reply: Reply): void {
    if (client === undefined) throw reply.unexpected("no request");
    const outcome = client.accept(reply.bytes, reply.start);
    if (outcome === undefined) return;
    this.#outcomes[outcome]++;
    if (outcome === "ok") {
      this.#latencies.add((this.#generator.nowMs - client.startMs) * 1000, 1);
    } else this.#firstFailure ??= reply.text;
    this.#busyClients--;
    this.#begin(client);
  }

  #begin(client: Client): void {
    if (this.#generator.nowMs >= this.#endMs || this.#operationsLeft === 0) {
      return;
    }
    this.#operationsLeft--;
    this.#busyClients++;
    client.startMs = this.#generator.nowMs;
    client.begin(this.#workload);
  }

  #flush(connections: readonly Connection[]): void {
    for (const { index, requests } of connections) {
      if (requests.length === 0) continue;
      this.#generator.send(index, requests.bytes, requests.length);
      requests.length = 0;
    }
  }
}

/** The load on one server, or on the nodes of a cluster that `formCluster` has formed. */
export class Driver {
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
    using generator = new Generator();
    const run = new Run(generator, workload);
    for (let count = 0; count < connections; count++) {
      run.connect(this.#table, this.#ports, pipeline);
    }
    return run.execute(seconds, operations);
  }
}
