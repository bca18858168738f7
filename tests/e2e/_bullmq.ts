/** BullMQ's queues, workers, flows and listeners on one server, closed together. */

import assert from "node:assert/strict";
import {
  FlowProducer,
  type Job,
  type Processor,
  Queue,
  QueueEvents,
  type QueueOptions,
  Relay,
  Worker,
  type WorkerOptions,
} from "bullmq";
import { startServer, type TestServer } from "../_support/mod.ts";

const WAIT_MS = 30_000;

/** `promise`, or a failure that says what did not happen in time. */
export async function within<T>(what: string, promise: Promise<T>): Promise<T> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(
    () => reject(new Error(`not within ${WAIT_MS} ms: ${what}`)),
    WAIT_MS,
  );
  try {
    return await Promise.race([promise, late]);
  } finally {
    clearTimeout(timer);
  }
}

/** Starts `worker`; the jobs that end for good, completed or failed, in that order. */
export function run(worker: Worker, count: number): Promise<Job[]> {
  const { promise, resolve } = Promise.withResolvers<Job[]>();
  const ended: Job[] = [];
  const add = (job: Job | undefined) => {
    // A failed job that will be tried again has no end yet.
    if (job?.finishedOn === undefined) return;
    if (ended.push(job) === count) resolve(ended);
  };
  worker.on("completed", add);
  worker.on("failed", add);
  worker.run().catch((error) => worker.emit("error", error));
  return within(`${count} jobs of ${worker.name} to end`, promise);
}

/** Everything one test opens. Disposing it closes all and rejects on errors BullMQ reported. */
export class Bench implements AsyncDisposable {
  /** Of the keys of all queues. */
  readonly prefix: string;
  readonly #connection;
  readonly #opened: { close(): Promise<void> }[] = [];
  readonly #errors: Error[] = [];

  constructor(port: number, prefix = "bull", db = 0) {
    this.prefix = prefix;
    // ioredis asks for a feature of Redis Cloud, which Redis 8.8 refuses too.
    const maintNotifications = "disabled";
    this.#connection = { host: "127.0.0.1", port, db, maintNotifications };
  }

  get #common() {
    return { connection: this.#connection, prefix: this.prefix };
  }

  queue(name: string, options: Partial<QueueOptions> = {}): Queue {
    return this.#keep(
      new Queue(name, { ...this.#common, ...options }),
    );
  }

  /** A worker that waits to be started by {@linkcode run}. */
  worker(
    name: string,
    processor: Processor | null,
    options: Partial<WorkerOptions> = {},
  ): Worker {
    return this.#keep(
      new Worker(name, processor, {
        ...this.#common,
        autorun: false,
        // Seconds. Bounds how long an idle worker takes to see a delayed job.
        drainDelay: 1,
        ...options,
      }),
    );
  }

  flows(): FlowProducer {
    return this.#keep(new FlowProducer(this.#common));
  }

  relay(name: string): Relay {
    return this.#keep(
      new Relay({
        ...this.#common,
        nodeId: name,
        // Milliseconds. Bounds how long closing waits for the inbox.
        blockTimeout: 500,
      }),
    );
  }

  /** Listens from the queue's first event, so that none is missed. */
  events(name: string): QueueEvents {
    return this.#keep(
      new QueueEvents(name, {
        ...this.#common,
        lastEventId: "0-0",
        autorun: false,
      }),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const opened of this.#opened.reverse()) {
      await within("close", opened.close());
    }
    assert.deepEqual(this.#errors, [], "BullMQ reported errors");
  }

  #keep<T extends Queue | Worker | FlowProducer | QueueEvents | Relay>(
    opened: T,
  ): T {
    const report = (error: Error) => void this.#errors.push(error);
    // The classes type their listeners differently; all emit "error".
    (opened as Queue).on("error", report);
    this.#opened.push(opened);
    return opened;
  }
}

export type Steps = Readonly<Record<string, (bench: Bench) => Promise<void>>>;

/** Runs all steps on one server, and expects it to have refused nothing. */
export async function runSteps(
  context: Deno.TestContext,
  steps: Steps,
): Promise<void> {
  await using server = await startServer();
  await runStepsOn(server, context, steps);
  using client = await server.connect();
  assert.equal(await client.call("INFO", "errorstats"), "# Errorstats\r\n");
}

/** @param prefix see {@linkcode Bench.prefix} */
export async function runStepsOn(
  server: TestServer,
  context: Deno.TestContext,
  steps: Steps,
  prefix?: string,
): Promise<void> {
  for (const [name, step] of Object.entries(steps)) {
    await context.step(name, async () => {
      await using bench = new Bench(server.port, prefix);
      await step(bench);
    });
  }
}
