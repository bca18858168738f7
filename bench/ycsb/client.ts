/** The counterpart of a YCSB thread: it runs one operation at a time, command by command. */

import { Key } from "./key.ts";
import {
  ADDED_REPLY,
  checkExact,
  checkRecord,
  OK_REPLY,
  type Outcome,
  ScannedKeys,
} from "./replies.ts";
import { INDEX_KEY, type RequestBuffer } from "./requests.ts";
import type { Chooser, Operation, Workload } from "./workloads.ts";

/** The state that all clients of one database share. */
export interface Table {
  readonly chooser: Chooser;
  /** The highest score that the index has acknowledged. */
  lastScore: number;
}

/** Queues a client for the next reply of the node that owns a key; returns its buffer. */
export type Route = (client: Client, key: Key) => RequestBuffer;

/** A client without I/O. It has at most one command outstanding. */
export class Client {
  /** When the current operation began. */
  startMs = 0;
  readonly #table: Table;
  readonly #route: Route;
  readonly #key = new Key();
  readonly #scanned = new ScannedKeys();
  #operation: Operation = "read";
  /** The commands of the operation that have been answered. */
  #step = 0;
  #record = 0;
  #scanLength = 0;
  /** The end of the index when the scan began. */
  #lastScore = 0;

  constructor(table: Table, route: Route) {
    this.#table = table;
    this.#route = route;
  }

  /** Chooses an operation and issues its first command. */
  begin(workload: Workload): void {
    const { chooser, lastScore } = this.#table;
    const operation = this.#operation = chooser.operation(workload);
    this.#step = 0;
    this.#record = operation === "insert"
      ? chooser.startInsert()
      : chooser.record(workload);
    const key = this.#key.setToRecord(this.#record);
    if (operation === "scan") {
      this.#scanLength = chooser.scanLength();
      this.#lastScore = lastScore;
      this.#route(this, INDEX_KEY).scanIndex(key, this.#scanLength);
    } else if (operation === "insert") this.#route(this, key).insert(key);
    else if (operation === "update") this.#update();
    else this.#route(this, key).read(key);
  }

  /**
   * Takes a complete reply. Returns the outcome of the operation, which ends at its first
   * failure, or undefined after issuing its next command.
   */
  accept(bytes: Uint8Array, start: number): Outcome | undefined {
    const step = this.#step++;
    switch (this.#operation) {
      case "read":
        return checkRecord(bytes, start, this.#key);
      case "update":
        return checkExact(bytes, start, OK_REPLY);
      case "read-modify-write": {
        if (step > 0) return checkExact(bytes, start, OK_REPLY);
        const outcome = checkRecord(bytes, start, this.#key);
        if (outcome !== "ok") return outcome;
        this.#update();
        return undefined;
      }
      case "insert":
        return this.#continueInsert(bytes, start, step);
      case "scan":
        return this.#continueScan(bytes, start, step);
    }
  }

  #update(): void {
    this.#route(this, this.#key).update(this.#key, this.#table.chooser.field());
  }

  #continueInsert(
    bytes: Uint8Array,
    start: number,
    step: number,
  ): Outcome | undefined {
    const table = this.#table;
    const outcome = checkExact(bytes, start, step > 0 ? ADDED_REPLY : OK_REPLY);
    if (outcome === "ok") {
      if (step === 0) {
        this.#route(this, INDEX_KEY).addToIndex(this.#key);
        return undefined;
      }
      table.lastScore = Math.max(table.lastScore, this.#key.score);
    }
    table.chooser.finishInsert(this.#record);
    return outcome;
  }

  #continueScan(
    bytes: Uint8Array,
    start: number,
    step: number,
  ): Outcome | undefined {
    const scanned = this.#scanned;
    const { score } = this.#key;
    const outcome = step === 0
      ? scanned.take(bytes, start, score, this.#scanLength, this.#lastScore)
      : checkRecord(bytes, start, scanned.keys[step - 1]);
    if (outcome !== "ok" || step === scanned.count) return outcome;
    this.#route(this, scanned.keys[step]).read(scanned.keys[step]);
    return undefined;
  }
}
