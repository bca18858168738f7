/**
 * The stream of a master on this side: executed between the turns of clients, and
 * passed on byte for byte to this server's own stream once it is. So offsets are
 * the same all along a chain, and stand between transactions.
 *
 * A shard may acknowledge small pieces on receipt. Those are applied in bulk, which is
 * much cheaper, but before anybody could notice that they are missing (R38).
 */

import { assert } from "../../base/assert.ts";
import { fromBytes } from "../../base/byte_string.ts";
import { defer } from "../../base/defer.ts";
import {
  HELD_STREAM_BYTES_MAX,
  STREAM_SLICE_MS,
  STREAM_STEP_BYTES,
  UNAPPLIED_BYTES_MAX,
} from "../../base/limits.ts";
import { quoteArgument } from "../../config/mod.ts";
import type { Client } from "../../framework/client.ts";
import { MASTER } from "../../framework/context.ts";
import { Apply } from "../../persistence/node/apply.ts";
import { Storage } from "../../persistence/node/storage.ts";
import { QueryBuffer } from "../../server/clients/query_buffer.ts";
import type { Server } from "../../server/server.ts";
import { REPLICATION_OPTIONS } from "../options.ts";
import {
  type Direction,
  isWholeEffects,
  type Replicas,
  type ReplicationStream,
} from "../protocol/mod.ts";

/** Bytes before a failed command that the log shows. */
const LATEST_BYTES = 256;
/** Small pieces mean a light load and cold caches, with which a loop copies faster than a view. */
const COLD_LOOP_BYTES_MAX = 1024;
const DISK_LOG_MS = 10_000;

/** Buffers the master's stream, executes it in time slices, and passes it on. */
export class MasterStream {
  /** The stream cannot be gone on with: it is no RESP, or a write could not be applied. */
  onBroken: (reason: string) => void = () => {};
  readonly #server: Server;
  readonly #storage: Storage;
  readonly #stream: ReplicationStream;
  readonly #replicas: Replicas;
  readonly #apply: Apply;
  /** Present while there is a master. */
  #client: Client | undefined = undefined;
  #direction: Direction | undefined = undefined;
  readonly #query: QueryBuffer;
  /** The end of what was acknowledged on receipt. */
  #acknowledgedOffset = 0;
  /** That is the end of the last piece, and nothing has been executed since. */
  #isDeferring = false;
  /** Executed as a part of a transaction that has not ended. */
  #open: Uint8Array<ArrayBuffer>[] = [];
  #openBytes = 0;
  #isExecuting = false;
  /** Something will go on with it. */
  #isScheduled = false;
  /** There is more to execute, behind the clients whose turn it is. */
  #isBehind = false;
  #sliceStartMs = 0;
  #diskLogMs = -Infinity;
  /** Called when there is room for more. */
  #onRoom: (() => void) | undefined = undefined;

  constructor(server: Server, stream: ReplicationStream, replicas: Replicas) {
    this.#server = server;
    this.#storage = server.get(Storage);
    this.#stream = stream;
    this.#replicas = replicas;
    this.#apply = new Apply(server, MASTER);
    this.#apply.onProblem = () => this.#logLatest();
    this.#apply.onIgnored = () =>
      server.get(Storage).repair.note("a command of the master was skipped");
    this.#query = new QueryBuffer(server.core, 0);
  }

  /** Offset behind all that has arrived. */
  get readOffset(): number {
    return this.#stream.offset + this.#openBytes + this.#query.length;
  }

  /** Bytes that have arrived and are not executed. */
  get waitingBytes(): number {
    return this.#query.length;
  }

  /** Memory of what waits. */
  get roomBytes(): number {
    return this.#query.room;
  }

  /** Whether the data are as this server's own stream says: not within a step. */
  get isSettled(): boolean {
    return this.#client === undefined ||
      !this.#isExecuting && !this.#apply.isWaiting;
  }

  /** The stream of another connection begins, for a database that it has selected. */
  begin(client: Client, db: number, direction: Direction | undefined): void {
    assert(this.#client === undefined, "two masters at a time");
    client.db = db;
    this.#client = client;
    this.#direction = direction;
    this.#apply.begin(client);
  }

  /** Forgets commands that are not executed; true if nothing is half done. */
  end(): boolean {
    if (this.#client === undefined) return true;
    const isWhole = !this.#apply.isWaiting;
    this.#apply.end();
    this.#client = undefined;
    this.#query.free();
    this.#open = [];
    this.#openBytes = this.#acknowledgedOffset = 0;
    this.#isDeferring = false;
    this.#makeRoom();
    return isWhole;
  }

  /** Takes what has arrived; the result is that of a `Consumer`. */
  take(bytes: Uint8Array, count: number): Promise<void> | "quiet" | undefined {
    const query = this.#query;
    if (!query.append(bytes, 0, count, COLD_LOOP_BYTES_MAX)) {
      this.onBroken("out of memory");
      return undefined;
    }
    if (this.#acknowledgeOnReceipt(bytes, count)) return "quiet";
    // Fewer than that were all there were: clients have had their turn.
    if (count < STREAM_STEP_BYTES) this.#beginSlice();
    this.goOn();
    if (!this.#isBehind && !this.#isFull) return undefined;
    return new Promise((resolve) => this.#onRoom = resolve);
  }

  /** Whether the piece that has just arrived is acknowledged, and left for later. */
  #acknowledgeOnReceipt(bytes: Uint8Array, count: number): boolean {
    const stream = this.#stream;
    // Whatever could change the conditions has the earlier pieces applied first.
    const offset = this.#isDeferring
      ? this.#acknowledgedOffset + count
      : this.readOffset;
    const mayDefer = this.#isDeferring ||
      this.#direction !== undefined && this.#mayApplyLater &&
        offset - count ===
          Math.max(stream.offset, this.#acknowledgedOffset);
    this.#isDeferring = mayDefer && count < UNAPPLIED_BYTES_MAX &&
      isWholeEffects(bytes, count) &&
      this.#direction!.onReceived?.(offset) === true;
    if (!this.#isDeferring) return false;
    this.#acknowledgedOffset = offset;
    // A restore to any later time has to include these writes.
    stream.times.mark(offset);
    this.#server.turns.catchUp = this.applyAcknowledged;
    if (this.#query.length >= UNAPPLIED_BYTES_MAX) {
      defer(this.applyAcknowledged);
    }
    return true;
  }

  /** Whether nothing is known to keep writes from being applied, and nobody waits for them. */
  get #mayApplyLater(): boolean {
    const { blocking, engine, memoryCheck, monitors, pubsub, tracking } =
      this.#server;
    const { options, diskText } = this.#storage;
    return !this.#isHeldUp && !engine.readsDisk && diskText === undefined &&
      !memoryCheck.isOutOfMemory && options.appendfsync !== "always" &&
      pubsub.clientCount === 0 && blocking.keyCount === 0 &&
      !tracking.isActive && !monitors.isActive && this.#replicas.count === 0;
  }

  /** Bytes that are acknowledged and not executed. */
  get #unappliedBytes(): number {
    return this.#acknowledgedOffset - this.#stream.offset - this.#openBytes;
  }

  /**
   * Applies what was acknowledged on receipt, even during a pause or a shutdown. Returns
   * false while a command of that still runs. If it fails, the stream ends short of it.
   */
  readonly applyAcknowledged = (): boolean => {
    this.#isDeferring = false;
    if (this.#acknowledgedOffset > this.#stream.offset && this.isSettled) {
      this.#executeAcknowledged();
    }
    if (this.#acknowledgedOffset > this.#stream.offset) return false;
    this.#server.turns.catchUp = undefined;
    return true;
  };

  #executeAcknowledged(): void {
    const { memoryCheck, scheduler } = this.#server;
    memoryCheck.isExceeded();
    this.#isExecuting = true;
    this.#passOn(0, 0);
    while (this.#unappliedBytes > 0) {
      if (this.#step(this.#unappliedBytes) === "stopped") break;
      assert(this.#apply.taken > 0, "acknowledged a part of a command");
    }
    this.#isExecuting = false;
    scheduler.assist();
  }

  /** One command may need more than is held otherwise. */
  get #isFull(): boolean {
    return this.#query.length > HELD_STREAM_BYTES_MAX && this.#query.isReady;
  }

  #makeRoom(): void {
    const onRoom = this.#onRoom;
    this.#onRoom = undefined;
    onRoom?.();
  }

  #beginSlice(): void {
    this.#sliceStartMs = this.#server.clock.monotonicMs();
  }

  /** Whether nothing may be executed now. */
  get #isHeldUp(): boolean {
    const { isSettled, pause, state } = this.#server;
    return pause.holdsStream || !isSettled || state.isEnding || state.isLoading;
  }

  /** Executes what is there, as far as that may be now. */
  readonly goOn = (): void => {
    this.#isDeferring = false;
    if (this.#client === undefined || this.#isExecuting || this.#isScheduled) {
      return;
    }
    if (this.#client.wait !== undefined) return;
    if (this.#isHeldUp) {
      this.#waitForOthers(this.#client);
      return;
    }
    if (!this.#hasMemory(this.#client)) return;
    this.#isExecuting = true;
    this.#isBehind = !this.#execute();
    this.#isExecuting = false;
    this.#server.scheduler.assist();
    if (this.#isBehind) this.#schedule(this.#server.afterWaitingEvents);
    else this.#makeRoom();
  };

  #schedule(later: (callback: () => void) => void): void {
    this.#isScheduled = true;
    later(() => {
      this.#isScheduled = false;
      this.#beginSlice();
      this.goOn();
    });
  }

  /** A pause or a script says when it goes on, and otherwise the cron. Receiving continues meanwhile. */
  #waitForOthers(client: Client): void {
    const { isSettled, pause, state, whenSettled } = this.#server;
    this.#isBehind = false;
    if (!this.#isFull) this.#makeRoom();
    if (pause.holdsStream) pause.add(client);
    else if (!isSettled && !state.isEnding) this.#schedule(whenSettled);
  }

  /**
   * A master is not refused for lack of memory, but waits as clients do while a
   * checkpoint makes room for what it sends.
   */
  #hasMemory(client: Client): boolean {
    const { engine, memoryCheck } = this.#server;
    memoryCheck.isExceeded();
    if (!memoryCheck.isStalled) return true;
    // Nor is more taken in meanwhile.
    this.#isBehind = true;
    engine.add(client);
    return false;
  }

  /** False if the time was up. */
  #execute(): boolean {
    const { clock, engine } = this.#server;
    const query = this.#query;
    let stepBytes = STREAM_STEP_BYTES;
    this.#passOn(0, 0);
    while (query.isReady) {
      const length = Math.min(query.length, Math.max(query.needed, stepBytes));
      if (engine.parksForStream(this.#client!, query.ptr, length)) return true;
      const outcome = this.#step(length);
      if (outcome !== "more") return outcome === "stopped";
      if (this.#apply.taken > 0) stepBytes = STREAM_STEP_BYTES;
      else if (length === query.length) return true;
      else stepBytes *= 2;
      if (clock.monotonicMs() - this.#sliceStartMs > STREAM_SLICE_MS) {
        return false;
      }
    }
    return true;
  }

  /** Executes the commands in the next bytes, or fewer if the memory in use has grown much. */
  #step(length: number): "more" | "grown" | "stopped" {
    const { x } = this.#server.core;
    const apply = this.#apply;
    const query = this.#query;
    const { ptr } = query;
    const dirty = x.dirtyCount();
    const stop = apply.run(ptr, length);
    if (x.dirtyCount() !== dirty) this.#checkDisk();
    // Somebody has closed the link.
    if (this.#client === undefined) return "stopped";
    if (stop === "failed") {
      // Nothing of this step is passed on.
      const { command, problem } = apply.failure!;
      this.onBroken(
        `the command '${command}' cannot be applied ('${problem}'), so this replica needs a full resynchronization`,
      );
      return "stopped";
    }
    const { taken } = apply;
    this.#passOn(ptr, taken);
    const left = query.length - taken;
    // The room of a long command is given back: the master's data may need it.
    if (left === 0 && length > STREAM_STEP_BYTES) query.free();
    else if (left === 0) query.clear();
    else query.keep(ptr + taken, left, apply.needed);
    if (stop === "more" || stop === "grown") return stop;
    if (stop === "outOfMemory") this.onBroken("out of memory");
    else if (stop !== "waiting") {
      this.onBroken("protocol error: expected a command");
    }
    return "stopped";
  }

  /** A master's writes are not refused, but they may not be lost unnoticed either. */
  #checkDisk(): void {
    if (this.#storage.diskText === undefined) return;
    const { config, lifecycle, log, clock } = this.#server;
    if (!config.of(REPLICATION_OPTIONS).values.replicaIgnoreDiskWriteErrors) {
      return lifecycle.fatal(
        "This replica cannot persist its master's writes.",
      );
    }
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#diskLogMs < DISK_LOG_MS) return;
    this.#diskLogMs = nowMs;
    log.replication.warning(
      "This replica keeps applying its master's writes, but cannot persist them.",
    );
  }

  /** The commands before an error often tell its reason. */
  #logLatest(): void {
    const { backlog } = this.#stream;
    if (backlog === undefined || backlog.length === 0) return;
    if (this.#server.config.values.hideUserDataFromLog) return;
    const bytes = backlog.latest(LATEST_BYTES);
    this.#server.log.replication.notice(
      `Latest backlog is: '${quoteArgument(fromBytes(bytes))}'`,
    );
  }

  /** Passes on what has been executed; a transaction only when it has ended. */
  #passOn(ptr: number, taken: number): void {
    const apply = this.#apply;
    const before = this.#openBytes;
    if (before + taken === 0) return;
    const open = apply.isWaiting
      ? before + taken
      : apply.client.inMulti
      ? apply.openBytes
      : 0;
    const bytes = this.#server.core.view(ptr, taken);
    if (before + open === 0) {
      this.#stream.passOn(bytes);
      return this.#stream.times.mark(this.#stream.offset);
    }
    let rest = bytes;
    if (open < before + taken) {
      assert(open <= taken, "a transaction is older than the one before it");
      for (const piece of this.#open) this.#stream.passOn(piece);
      this.#open = [];
      if (open < taken) this.#stream.passOn(bytes.subarray(0, taken - open));
      this.#stream.times.mark(this.#stream.offset);
      rest = bytes.subarray(taken - open);
    }
    if (rest.length > 0) this.#open.push(rest.slice());
    this.#openBytes = open;
  }
}
