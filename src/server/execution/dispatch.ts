/**
 * Decides what becomes of a parsed command: it is rejected, forwarded, postponed,
 * queued in a transaction, or passed to the executor.
 */

import { strict as assert } from "node:assert";
import { FrameArguments } from "../../framework/frame_arguments.ts";
import type { Client } from "../../framework/client.ts";
import {
  type CommandEntry,
  type CommandTable,
  FLAG_BITS,
} from "../../framework/entries.ts";
import * as errors from "../../framework/errors.ts";
import type { Services } from "../../framework/services.ts";
import type { CommandExecutor } from "./executor.ts";
import type { MemoryCheck } from "./memory_check.ts";
import type { Pause } from "./pause.ts";
import { AFTER_FAILOVER, ELSEWHERE, type Refusals } from "./refusals.ts";
import { type RejectionParts, Rejections } from "./rejections.ts";
import { advanceReplyMode } from "./reply_mode.ts";
import { queueCommand } from "./transaction_queue.ts";
import { type Obstacle, until } from "../../framework/wait.ts";

const WRITE = FLAG_BITS.write;
const READONLY = FLAG_BITS.readonly;
const MAY_REPLICATE = FLAG_BITS.may_replicate;
const DENYOOM = FLAG_BITS.denyoom;

/** Parts of the server that the dispatcher uses. */
export interface DispatchParts extends RejectionParts {
  readonly executor: CommandExecutor;
  readonly memoryCheck: MemoryCheck;
  readonly refusals: Refusals;
  readonly pause: Pause;
  /** Keys on their way to another server, for which commands wait. */
  readonly migration: {
    readonly inTransit: Obstacle & {
      readonly isEmpty: boolean;
      holdsUp(client: Client, entry: CommandEntry): boolean;
    };
  };
  /** Present in a node of a cluster. */
  readonly cluster: {
    readonly outage: string | undefined;
    /** Slots that are changing hands, for which commands wait. */
    readonly routing: {
      readonly holds: Obstacle & { readonly isAny: boolean };
      isHeldUp(client: Client, entry: CommandEntry, flags: number): boolean;
      isWokenHeldUp(entry: CommandEntry): boolean;
      /** Slots that cross-shard transactions have locked. */
      readonly guard: Obstacle & {
        readonly isAny: boolean;
        refusal(client: Client): string | undefined;
      };
      isLocked(client: Client, entry: CommandEntry): boolean;
    };
  } | undefined;
  /** Other nodes that run commands for clients of this one. */
  readonly forwarding:
    | Obstacle & {
      take(client: Client, entry: CommandEntry): boolean;
      replyBehind(client: Client, write: () => void): void;
    }
    | undefined;
  /** The storage engine, if data are elsewhere than in memory. */
  readonly engine: SlowStore | undefined;
  /** `lsm-churn`: makes commands look for keys in the store. */
  churn(): void;
}

/** A storage engine that commands may have to wait for. */
interface SlowStore extends Obstacle {
  readonly prefetch: {
    readonly isOn: boolean;
    readonly isWanted: boolean;
    beforeQueuing(client: Client, entry: CommandEntry): void;
    before(client: Client, entry: CommandEntry): Promise<unknown> | undefined;
  };
}

/** Admission control for the commands that the fast lane does not run. */
export class Dispatcher {
  readonly #parts: DispatchParts;
  readonly #services: Services;
  readonly #executor: CommandExecutor;
  readonly #rejections: Rejections;
  readonly #entries: readonly CommandEntry[];
  /** There is no pause, no transfer of keys and no client tracking. */
  #isCalm = false;

  constructor(parts: DispatchParts, services: Services, table: CommandTable) {
    this.#parts = parts;
    this.#services = services;
    this.#executor = parts.executor;
    this.#rejections = new Rejections(parts, services);
    this.#entries = table.entries;
  }

  /** To be called when a pause, a transfer of keys or client tracking begins or ends. */
  update(): void {
    const { migration, pause, tracking } = this.#parts;
    this.#isCalm = pause.mode === undefined && migration.inTransit.isEmpty &&
      !tracking.isActive;
  }

  /** Processes the command in the current frame. */
  process(client: Client, id: number): void {
    const { tracking } = this.#parts;
    const entry = this.#entries[id];
    tracking.current = client;
    this.#decide(client, entry);
    tracking.current = undefined;
    if (client.tracking !== undefined) tracking.endCaching(client, entry);
  }

  /** Refuses, postpones, queues or runs a command. */
  #decide(client: Client, entry: CommandEntry): void {
    const parts = this.#parts;
    const { cluster, engine } = parts;
    if (engine !== undefined) parts.churn();
    const reason = parts.refusals.forClient(client, entry);
    if (
      reason !== undefined || cluster !== undefined || engine !== undefined ||
      !this.#isCalm || client.isClosed
    ) this.#decideFully(client, entry, reason);
    else if (client.queues(entry)) this.queue(client, entry);
    else this.#executor.execute(client, entry);
  }

  /** Decides on a command that is refused for `reason`, or that something may hold up. */
  #decideFully(
    client: Client,
    entry: CommandEntry,
    reason: string | undefined,
  ): void {
    const { cluster, engine, forwarding, migration: { inTransit } } =
      this.#parts;
    const { refusals, memoryCheck, tracking } = this.#parts;
    if (client.isClosed) return;
    if (reason === ELSEWHERE && forwarding!.take(client, entry)) return;
    if (tracking.isActive) tracking.limitTable();
    if (reason === AFTER_FAILOVER) {
      this.postpone(client, entry, this.#parts.pause);
    } else if (reason !== undefined && reason !== ELSEWHERE) {
      this.#rejections.reject(client, entry, reason);
    } else if (reason === ELSEWHERE || client.forwarded?.isBusy) {
      this.postpone(client, entry, forwarding!);
    } else if (this.#mustWait(client, entry)) {
      if (!cluster?.outage) this.postpone(client, entry, this.#parts.pause);
      else this.#rejections.reject(client, entry, cluster.outage);
    } else if (
      memoryCheck.isStalled && (refusals.flagsOf(client, entry) & DENYOOM) !== 0
    ) {
      this.postpone(client, entry, engine!);
    } else if (client.queues(entry)) {
      if (engine?.prefetch.isOn) engine.prefetch.beforeQueuing(client, entry);
      this.queue(client, entry);
    } else if (inTransit.holdsUp(client, entry)) {
      this.postpone(client, entry, inTransit);
    } else if (
      cluster?.routing.holds.isAny &&
      cluster.routing.isHeldUp(client, entry, refusals.flagsOf(client, entry))
    ) {
      this.#postponeForSlot(client, entry, cluster.routing.holds);
    } else if (this.#isLocked(client, entry)) {
      const { guard } = cluster!.routing;
      const overdue = guard.refusal(client);
      if (overdue === undefined) this.#postponeForSlot(client, entry, guard);
      else this.#rejections.reject(client, entry, overdue);
    } else if (
      !engine?.prefetch.isWanted || !this.#waitForKeys(client, entry)
    ) {
      this.#executor.execute(client, entry);
    }
  }

  /**
   * Postpones a command whose slot is changing hands or is locked. One server has no
   * such wait, so it counts towards the timeout of a blocking command.
   */
  #postponeForSlot(
    client: Client,
    entry: CommandEntry,
    obstacle: Obstacle,
  ): void {
    const { clock, core } = this.#services;
    const args = new FrameArguments(core, 0);
    const timeoutMs = entry.traits.timeoutMs?.({
      length: args.length,
      at: (index) => args.text(index),
    }) ?? 0;
    this.postpone(client, entry, obstacle);
    if (timeoutMs > 0 && timeoutMs < Infinity && client.wait !== undefined) {
      client.waitsUntilMs ??= clock.nowMs() + timeoutMs;
    }
  }

  #isLocked(client: Client, entry: CommandEntry): boolean {
    const routing = this.#parts.cluster?.routing;
    return routing?.guard.isAny === true && routing.isLocked(client, entry);
  }

  /** The command in the frame has an unknown name. */
  processUnknown(client: Client): void {
    this.#rejections.rejectUnknown(client);
  }

  /** The client broke the protocol: says so and closes. */
  protocolError(client: Client): void {
    this.#rejections.rejectMalformed(client);
  }

  outOfMemory(client: Client, entry: CommandEntry): void {
    this.#rejections.reject(client, entry, errors.OUT_OF_MEMORY);
  }

  /** Adds the command in the current frame to the client's transaction. */
  queue(client: Client, entry: CommandEntry): void {
    if (queueCommand(this.#services, this.#parts.refusals, client, entry)) {
      this.#executor.replyQueued(client, entry);
    } else this.outOfMemory(client, entry);
  }

  #mustWait(client: Client, entry: CommandEntry): boolean {
    const mode = this.#services.pause.mode;
    if (mode === undefined || client.isMonitor || client.isReplica) {
      return false;
    }
    if (mode === "all") return true;
    const flags = this.#parts.refusals.flagsOf(client, entry);
    const concerned = mode === "data"
      ? WRITE | MAY_REPLICATE | READONLY
      : WRITE | MAY_REPLICATE;
    return (flags & concerned) !== 0;
  }

  /** Whether the command waits for its keys to be read from a slow disk. */
  #waitForKeys(client: Client, entry: CommandEntry): boolean {
    const reads = this.#parts.engine!.prefetch.before(client, entry);
    if (reads !== undefined) this.postpone(client, entry, until("disk", reads));
    return reads !== undefined;
  }

  /**
   * Keeps the command in the current frame until the client is resumed. It comes
   * again then, with all checks. A handler may do this, too, before anything else.
   */
  postpone(
    client: Client,
    entry: CommandEntry,
    obstacle: Obstacle,
  ): void {
    if (!this.#keep(client, entry)) return;
    obstacle.add(client);
    assert.equal(client.wait?.state, "postponed");
  }

  /** Saves the command in the current frame for the client's next turn, or rejects it. */
  #keep(client: Client, entry: CommandEntry): boolean {
    const frame = this.#services.core.x.frameSave();
    if (frame === 0) {
      this.#rejections.reject(client, entry, errors.OUT_OF_MEMORY);
      return false;
    }
    // It is routed again when it resumes, and ASKING must still apply to it.
    if (client.asking === "now") client.asking = "next";
    client.port.postpone({ entry, frame });
    return true;
  }

  /** Another node runs the command in the current frame; whether its reply is wanted. */
  noteForwarded(client: Client, entry: CommandEntry): boolean {
    client.commandsProcessed++;
    client.lastCommand = entry;
    const isHeard = client.replyMode === "on" ||
      client.replyMode === "skip-next";
    advanceReplyMode(client);
    return isHeard;
  }

  /** Whether a pause holds up a command that waits, or keys that are on their way. */
  isPaused(client: Client, entry: CommandEntry): boolean {
    const { cluster, migration } = this.#parts;
    return this.#mustWait(client, entry) ||
      migration.inTransit.holdsUp(client, entry) ||
      this.#isLocked(client, entry) ||
      (cluster?.routing.holds.isAny === true &&
        cluster.routing.isWokenHeldUp(entry));
  }

  /**
   * Runs a command that waited, its arguments in the current frame; it replies,
   * or goes on waiting. False if it was not run, and comes again at once.
   */
  executeWoken(client: Client, entry: CommandEntry): boolean {
    // It is routed again, and ASKING still applies to it, but not to the next command.
    const { asking } = client;
    if (asking === "now") client.asking = "next";
    const reason = this.#parts.refusals.forWoken(client, entry);
    client.asking = asking;
    if (reason === ELSEWHERE) return !this.#keep(client, entry);
    if (reason !== undefined) this.#rejections.reject(client, entry, reason);
    else {this.#executor.executeEnd(
        client,
        entry,
        this.#services.table.specs[entry.id].handler!,
      );}
    return true;
  }

  /**
   * Runs the command in the current frame as a stream of effects has it: no check
   * may refuse it, and nobody hears its reply.
   *
   * @param isNoted it shows in statistics and to monitors, as those of clients do
   */
  apply(client: Client, id: number, isNoted: boolean): void {
    const entry = this.#entries[id];
    if (client.queues(entry)) {
      this.queue(client, entry);
    } else this.#executor.replay(client, entry, isNoted);
  }
}
