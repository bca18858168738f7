/** Measures the points of the sweep on one server. */

import { nowMs } from "../../load/libc.ts";
import { type Bytes, bytesOf, Reply, textOf } from "../../load/resp.ts";
import { Sockets } from "../../load/sockets.ts";
import { median } from "../../runner/statistics.ts";
import { until } from "../../servers/client.ts";
import { untilZero } from "../../servers/disk.ts";
import {
  type Info,
  MIB,
  schedulerTimes,
  type Server,
} from "../../servers/server.ts";
import { MEMORY, type Point } from "./steps.ts";
import { KEY, type Operation, type Value } from "./values.ts";

/** A batch of operations grows until it takes this long, or has so many. */
const BATCH_US_MIN = 300;
const BATCH_OPERATIONS = 250;
const BATCH_GROWTH = 4;
/** A cost is the median of so many batches, or of fewer if they take longer than this together. */
const BATCHES = 3;
const BATCHES_US_MAX = 20_000;
/** Less memory counts as this much, because the runtime's own varies by several megabytes. */
const MEMORY_MIB_MIN = 16;
const FILLER_BYTES = 8000;
const FILLERS_PER_BATCH = 250;
const SETTLE_MS_MAX = 4;
const INPUT_BYTES = 256 * MIB;
/** Ends each pipeline, so that large replies need to be scanned only once. */
const LAST_COMMAND = textOf("ECHO ~end~");
const LAST_REPLY = bytesOf("$5\r\n~end~\r\n");

let input: Bytes | undefined;

function keyOf(index: number): string {
  return `${index}`.padStart(KEY.length, "k");
}

/** A connection to a server that nobody else uses. `using` closes it. */
export class Meter {
  readonly #server: Server;
  readonly #sockets = new Sockets(false);
  /** The number of values that the server holds, besides the filler. */
  #hot = 0;
  #operations = 0;
  #fillers = 0;
  #baseMib = 0;
  #isFull = false;

  constructor(server: Server) {
    this.#server = server;
    this.#sockets.connect(server.port);
  }

  /** Deletes the hot values, and fills their place in a full cache. */
  async #clear(): Promise<void> {
    const keys = Array.from({ length: this.#hot }, (_, at) => keyOf(at));
    if (keys.length > 0) this.#send(textOf(["DEL", ...keys]));
    this.#hot = 0;
    if (this.#isFull) await this.#fillCache();
  }

  /** Writes strings with a TTL until the server evicts keys, or moves them to disk. */
  async #fillCache(): Promise<void> {
    const evictions = async (): Promise<number> => {
      const info = await this.#server.info("stats", "lsm");
      return info.evicted_keys + (info.lsm_evicted_keys ?? 0);
    };
    const before = await evictions();
    for (let batches = 1; await evictions() === before; batches++) {
      // The steps grow, since the first fill takes hundreds of megabytes.
      const length = FILLERS_PER_BATCH * Math.min(batches, 8);
      const commands = Array.from({ length }, () => {
        const key = `filler:${this.#fillers++}`;
        return textOf(
          `SETRANGE ${key} ${FILLER_BYTES} v`,
          `EXPIRE ${key} 9999`,
        );
      });
      this.#send(commands.join(""));
    }
  }

  /** Ends the warm-up. From now on, the peak memory is what exceeds the present resident memory. */
  async begin(isFull: boolean): Promise<void> {
    this.#isFull = isFull;
    await this.#clear();
    this.#baseMib = this.#server.residentBytes() / MIB;
  }

  /**
   * Replaces the hot values, and measures each operation on all of them in turn. A measurement
   * that `isPatient` repeats slow operations too, and waits until the server is idle after the write
   * and between operations: a large reply makes the LSM engine shrink its cache in the background.
   */
  async measure(value: Value, hot: number, isPatient = false): Promise<Point> {
    this.#server.takePeakMib();
    const writes = Array.from(
      { length: hot },
      (_, at) => value.write.replaceAll(KEY, keyOf(at)),
    ).join("");
    const writesUs: number[] = [];
    const firstEditsUs: number[] = [];
    for (let us = 0; us < BATCHES_US_MAX && writesUs.length < BATCHES;) {
      await this.#clear();
      this.#hot = hot;
      writesUs.push(this.#send(writes) + await this.#settle());
      if (isPatient) await this.#server.untilIdle();
      firstEditsUs.push(this.#repeat(value.edit, hot));
      us += writesUs.at(-1)! + firstEditsUs.at(-1)!;
    }
    const costs: Record<string, number> = {
      "whole write": median(writesUs) / hot,
      "first edit": median(firstEditsUs) / hot,
      "edit": this.#costUs(value.edit, isPatient),
    };
    for (const [name, operation] of Object.entries(value.others)) {
      if (isPatient) await this.#server.untilIdle();
      costs[name] = this.#costUs(operation, isPatient);
    }
    const mib = this.#server.takePeakMib() - this.#baseMib;
    costs[MEMORY] = Math.max(MEMORY_MIB_MIN, mib);
    return { bytes: value.bytes, hot, costs };
  }

  [Symbol.dispose](): void {
    this.#sockets[Symbol.dispose]();
  }

  /**
   * Waits for the work that a write has left, which would otherwise be charged to the next
   * operations in slices. Returns the CPU time of evictions, but not that of a checkpoint.
   */
  async #settle(): Promise<number> {
    const info = (): Promise<Info> => this.#server.info("memory", "lsm");
    const isOver = (now: Info): boolean =>
      now.used_memory - now.mem_not_counted_for_evict > now.maxmemory;
    const startUs = this.#cpuUs();
    const first = await info();
    if (first.lsm_checkpoint_in_progress) {
      await untilZero(this.#server, "lsm_checkpoint_in_progress");
    }
    if (!isOver(first)) return 0;
    await until(async () => !isOver(await info()), "eviction does not end");
    return this.#cpuUs() - startUs;
  }

  #costUs(operation: Operation, isPatient: boolean): number {
    let times = this.#hot;
    let batchesUs: number[] = [];
    const hasTime = (): boolean =>
      isPatient || batchesUs.reduce((sum, us) => sum + us, 0) < BATCHES_US_MAX;
    while (batchesUs.length < BATCHES && hasTime()) {
      const us = this.#repeat(operation, times);
      batchesUs.push(us);
      // Any batch can show that they are too short, because the first one may have been cold.
      if (us < BATCH_US_MIN && times < BATCH_OPERATIONS) {
        times *= BATCH_GROWTH;
        batchesUs = [];
      }
    }
    return median(batchesUs) / times;
  }

  #repeat(operation: Operation, times: number): number {
    const commands = Array.from(
      { length: times },
      (_, at) =>
        operation(this.#operations++).replaceAll(KEY, keyOf(at % this.#hot)),
    );
    return this.#send(commands.join(""));
  }

  /**
   * Sends a pipeline, and returns the microseconds of CPU time that it took.
   * @throws {Error} for an error reply, or a null instead of a value
   */
  #send(commands: string): number {
    const request = bytesOf(commands + LAST_COMMAND);
    const bytes = input ??= new Uint8Array(INPUT_BYTES);
    const startUs = this.#cpuUs();
    let length = 0;
    this.#sockets.send(0, request);
    do length += this.#sockets.receive(0, bytes.subarray(length)); while (
      !LAST_REPLY.every((byte, at) =>
        bytes[length - LAST_REPLY.length + at] === byte
      )
    );
    const us = this.#cpuUs() - startUs;
    const reply = new Reply();
    while (reply.end < length && reply.scan(bytes, reply.end, length)) {
      // `TOPK.ADD` has nulls within its reply.
      const isNull = reply.hasNull && reply.contentStart === reply.end;
      if (reply.hasError || isNull) {
        throw reply.unexpected(JSON.stringify(commands.slice(0, 60)));
      }
    }
    return us;
  }

  /** The main thread's CPU time. Linux updates it when the thread sleeps, or else at a tick. */
  #cpuUs(): number {
    const { pid } = this.#server;
    const isRunning = (): boolean =>
      Deno.readTextFileSync(`/proc/${pid}/task/${pid}/stat`).includes(") R ");
    const endMs = nowMs() + SETTLE_MS_MAX;
    while (isRunning() && nowMs() < endMs);
    return schedulerTimes(pid).runMs * 1000;
  }
}
