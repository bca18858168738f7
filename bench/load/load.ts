/**
 * Sends traffic. An error, an unexpected reply, a lost or surplus message and a stalled
 * server all fail a run, so a server cannot look faster by doing less.
 */

import { Histogram } from "../../src/monitoring/stats/histogram.ts";
import { connectConsumer, type Deliveries } from "./consumer.ts";
import { DialogSender } from "./dialog.ts";
import { Generator } from "./generator.ts";
import { nowMs } from "./libc.ts";
import { Sender } from "./sender.ts";
import { Mix } from "./template.ts";
import type { Clients, Limits, Target, Traffic } from "./traffic.ts";

type AnySender = Sender | DialogSender;

/** The outcome of a run. Latencies are those of a pipeline's round trip. */
export interface LoadResult {
  readonly operations: number;
  readonly misses: number;
  /** Until the last reply and the last message. */
  readonly seconds: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
}

/** Ways to take part in a run. */
export interface Hooks {
  /** Is called between reads, while operations begin. True ends the run. */
  readonly onPoll?: () => boolean | void;
  /** Is called with the time from sending each pipeline to its last reply. */
  readonly onRoundTrip?: (ms: number) => void;
}

/** The open connections of a load. `using` closes them. */
export class Load implements Deliveries {
  readonly generator: Generator;
  readonly messageBytes: number;
  unanswered = 0;
  readonly #senders: AnySender[] = [];
  /** The senders without a pipeline in flight, the longest idle first. */
  readonly #idle: AnySender[] = [];
  readonly #pipeline: number;
  readonly #fanOut: number;
  readonly #backlogMax: number;
  /** Operations that have begun and messages that have arrived, in all runs. */
  #begun = 0;
  #delivered = 0;
  // The state of a run is in fields, because V8 would allocate fractions that closures
  // capture, and a garbage collection here would count as latency.
  #begunMax = 0;
  #endMs = 0.5;
  #intervalMs = 0.5;
  #nextDueMs = 0.5;
  #maxMs = 0.5;
  #elapsedMs = 0.5;
  #begunBefore = 0;
  #isClosedLoop = true;
  #latencies = new Histogram();
  #onRoundTrip: Hooks["onRoundTrip"];

  constructor(targets: readonly Target[], traffic: Traffic, clients: Clients) {
    const { operations, dialogs, consumers } = traffic;
    this.generator = new Generator(clients.transport === "tls");
    this.#pipeline = clients.pipeline;
    this.#fanOut = consumers?.fanOut ?? 0;
    this.#backlogMax = Math.max(consumers?.backlogMax ?? 0, clients.pipeline);
    this.messageBytes = consumers?.messageBytes ?? 0;
    try {
      const mixes = targets.map(({ variables }) =>
        new Mix(operations, { ...traffic.variables, ...variables })
      );
      const { generator } = this;
      const onAnswered = (sender: AnySender): void => this.#onAnswered(sender);
      for (let index = 0; index < clients.connections; index++) {
        const { port } = targets[index % targets.length];
        const mix = mixes[index % targets.length];
        this.#senders.push(
          dialogs === undefined
            ? new Sender(generator, port, mix, clients, onAnswered)
            : new DialogSender(
              generator,
              targets,
              dialogs,
              clients,
              onAnswered,
            ),
        );
      }
      this.#idle.push(...this.#senders);
      const { handshake = [] } = clients;
      for (const command of consumers?.commands ?? []) {
        connectConsumer(generator, targets[0].port, handshake, command, this);
      }
    } catch (error) {
      this[Symbol.dispose]();
      throw error;
    }
  }

  /** Begins operations until a limit is reached, and waits until all have had their effect. */
  run(limits: Limits, hooks?: Hooks): LoadResult {
    this.#begunBefore = this.#begun;
    this.#maxMs = this.#elapsedMs = 0;
    this.#latencies = new Histogram();
    for (const sender of this.#senders) sender.misses = 0;
    return this.extend(limits, hooks);
  }

  /** Continues the last run after a pause. The result is that of all its parts. */
  extend(limits: Limits, { onPoll, onRoundTrip }: Hooks = {}): LoadResult {
    const { seconds = Infinity, operations = Infinity, perSecond } = limits;
    const { generator } = this;
    const startMs = this.#nextDueMs = generator.nowMs = nowMs();
    this.#begunMax = this.#begun + operations;
    this.#endMs = startMs + seconds * 1000;
    this.#intervalMs = perSecond ? this.#pipeline * 1000 / perSecond : 0;
    this.#isClosedLoop = limits.isClosedLoop ?? perSecond === undefined;
    this.#onRoundTrip = onRoundTrip;
    for (this.#pump(); this.#isOpen; this.#pump()) {
      this.#poll();
      if (onPoll?.()) this.#endMs = 0;
    }
    while (this.#isBusy) generator.poll();
    if (this.#delivered > this.#begun * this.#fanOut) {
      throw new Error("more messages arrived than were sent");
    }
    this.#elapsedMs += nowMs() - startMs;
    // A percentile is the upper end of a bucket, which may exceed the longest latency.
    const at = (percent: number): number =>
      Math.min(this.#maxMs, this.#latencies.percentile(percent) / 1000);
    return {
      operations: this.#begun - this.#begunBefore,
      misses: this.#senders.reduce((sum, { misses }) => sum + misses, 0),
      seconds: this.#elapsedMs / 1000,
      p50Ms: at(50),
      p99Ms: at(99),
      p999Ms: at(99.9),
      maxMs: this.#maxMs,
    };
  }

  onDelivered(messages: number): void {
    this.#delivered += messages;
    this.#pump();
  }

  get #isOpen(): boolean {
    return this.generator.nowMs < this.#endMs && this.#begun < this.#begunMax;
  }

  get #isBusy(): boolean {
    return this.#idle.length < this.#senders.length || this.unanswered > 0 ||
      this.#delivered < this.#begun * this.#fanOut;
  }

  /** Whether the consumers are too far behind for another pipeline. */
  get #isBackedUp(): boolean {
    return (this.#begun + this.#pipeline - this.#backlogMax) * this.#fanOut >
      this.#delivered;
  }

  #poll(): void {
    const awaitsSchedule = this.#intervalMs > 0 && this.#idle.length > 0 &&
      !this.#isBackedUp;
    if (awaitsSchedule) this.generator.poll(this.#nextDueMs - nowMs());
    else this.generator.poll();
  }

  /** Sends a pipeline on each idle connection, as far as the schedule and the backlog allow. */
  #pump(): void {
    while (this.#idle.length > 0 && this.#isOpen && !this.#isBackedUp) {
      const sentMs = nowMs();
      if (sentMs < this.#nextDueMs) return;
      const sender = this.#idle.shift()!;
      sender.sentMs = sentMs;
      if (this.#isClosedLoop) this.#nextDueMs = sentMs;
      sender.dueMs = this.#nextDueMs;
      this.#send(sender);
    }
  }

  #send(sender: AnySender): void {
    const count = this.#isOpen
      ? Math.min(
        this.#pipeline - sender.followUps,
        this.#begunMax - this.#begun,
      )
      : 0;
    this.#nextDueMs += this.#intervalMs * count / this.#pipeline;
    sender.send(this.#begun, count);
    this.#begun += count;
  }

  #onAnswered(sender: AnySender): void {
    const latencyMs = this.generator.nowMs - sender.dueMs;
    this.#latencies.add(latencyMs * 1000, 1);
    if (latencyMs > this.#maxMs) this.#maxMs = latencyMs;
    this.#onRoundTrip?.(this.generator.nowMs - sender.sentMs);
    if (sender.followUps > 0) {
      sender.sentMs = sender.dueMs = nowMs();
      return this.#send(sender);
    }
    this.#idle.push(sender);
    this.#pump();
  }

  [Symbol.dispose](): void {
    this.generator[Symbol.dispose]();
  }
}
