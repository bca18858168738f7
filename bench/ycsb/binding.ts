/** The operations of YCSB's Redis binding, as traffic for the load generator. */

import type { Dialog, Dialogs } from "../load/dialog.ts";
import type { Reply } from "../load/resp.ts";
import type { Traffic } from "../load/traffic.ts";
import { nodeOfSlot } from "../servers/topologies.ts";
import { Key } from "./key.ts";
import {
  ADDED_REPLY,
  checkExact,
  checkRecord,
  OK_REPLY,
  type Outcome,
  ScannedKeys,
} from "./replies.ts";
import { INDEX_KEY, RequestBuffer } from "./requests.ts";
import {
  Chooser,
  FIELD_BYTES,
  type Operation,
  RECORD_BYTES,
  type Workload,
} from "./workloads.ts";

/** The state that all clients of one database share. */
export class Table {
  readonly chooser: Chooser;
  /** The highest score that the index has acknowledged. */
  lastScore = -Infinity;
  /** The bytes of all values that have been sent, and of those that the records have. */
  writtenBytes = 0;
  valueBytes = 0;

  /** Several nodes must be those of a cluster that `formCluster` has formed. */
  constructor(recordCount: number, readonly nodeCount: number = 1) {
    this.chooser = new Chooser(recordCount);
  }

  /** Takes over the records that an earlier run has inserted. */
  resume(count: number): void {
    const { chooser } = this;
    const key = new Key();
    for (let i = 0; i < count; i++) {
      chooser.finishInsert(chooser.startInsert());
      this.lastScore = Math.max(this.lastScore, key.setToRecord(i).score);
    }
    this.valueBytes = count * RECORD_BYTES;
  }

  trafficOf(workload: Workload): Traffic {
    const { nodeCount } = this;
    const nodeOf = (key: Key): number =>
      nodeCount > 1 ? nodeOfSlot(key.slot(), nodeCount) : 0;
    const dialogs: Dialogs<RequestBuffer> = {
      newOutput: (requestsMax) => new RequestBuffer(requestsMax),
      newDialog: (outputFor) =>
        new Binding(this, workload, (key) => outputFor(nodeOf(key))),
    };
    return { operations: [], dialogs };
  }
}

/** Returns the buffer for one command to the node that owns a key. */
type Route = (key: Key) => RequestBuffer;

/** The commands of one operation after another. */
class Binding implements Dialog {
  readonly #workload: Workload;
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

  constructor(table: Table, workload: Workload, route: Route) {
    this.#workload = workload;
    this.#table = table;
    this.#route = route;
  }

  begin(): void {
    const workload = this.#workload;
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
      this.#route(INDEX_KEY).scanIndex(key, this.#scanLength);
    } else if (operation === "insert") {
      this.#table.writtenBytes += RECORD_BYTES;
      this.#table.valueBytes += RECORD_BYTES;
      this.#route(key).insert(key);
    } else if (operation === "update") this.#update();
    else this.#route(key).read(key);
  }

  accept(reply: Reply): boolean {
    const outcome = this.#continue(reply.bytes, reply.start);
    if (outcome === undefined || outcome === "ok") return outcome === "ok";
    throw reply.unexpected(
      `${outcome}: ${this.#operation} of record ${this.#record}`,
    );
  }

  /**
   * Takes a complete reply. Returns the outcome of the operation, which ends at its first
   * failure, or undefined after issuing its next command.
   */
  #continue(bytes: Uint8Array, start: number): Outcome | undefined {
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
    this.#table.writtenBytes += FIELD_BYTES;
    this.#route(this.#key).update(this.#key, this.#table.chooser.field());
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
        this.#route(INDEX_KEY).addToIndex(this.#key);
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
    this.#route(scanned.keys[step]).read(scanned.keys[step]);
    return undefined;
  }
}
