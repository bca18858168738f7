/**
 * Access to the fast lane (asm/commands/lane.ts): only for clients and moments
 * where no one could tell a kernel from its handler.
 */

import { LANE_SLOWLOG_MIN_MICROSECONDS } from "../../base/limits.ts";
import type { Client } from "../../framework/client.ts";
import type { CommandEntry } from "../../framework/entries.ts";
import {
  type Core,
  LANE_READS as READS,
  LANE_SLOTS_SHIFT as SLOTS_SHIFT,
  LANE_WRITES as WRITES,
} from "../../core/mod.ts";
import type { CommandStats } from "../../monitoring/stats/stats.ts";
import type { Services } from "../../framework/services.ts";
import type { Admission } from "./admission.ts";
import type { LaneUser } from "./admission_rule.ts";
import type { CommandSizes } from "./command_sizes.ts";
import type { HotKeys } from "./hot_keys.ts";
import type { ChangeLog } from "../../keyspace/mod.ts";

/** Opens and closes the lane, and accounts for what ran in it. */
export class Lane {
  /** False closes it for good (tests compare both ways). */
  isEnabled = true;
  readonly #core: Core;
  /** Command ids by kernel. */
  readonly #ids: Int32Array;
  /** Kernels by command id; 0 for a command without one. */
  readonly #kernels: Uint8Array;
  readonly #services: Services;
  readonly #admission: Admission;
  readonly #changeLog: ChangeLog;
  readonly #commandSizes: CommandSizes;
  readonly #hotKeys: HotKeys;
  readonly #pingKernel: number;
  #mode = 0;
  /** The mode for clients that a replica sends to its master. */
  #redirectedMode = 0;
  /** The mode for scripts, whose changes are told of when they have ended. */
  #scriptMode = 0;
  /** The mode for what a master sends, which nothing refuses. */
  modeForMaster = 0;
  /** Bytes of a turn from which somebody may look at it. */
  #seenMin = Infinity;
  /** Index of the core's report in a view of 32-bit words. */
  readonly #report: number;

  constructor(
    services: Services,
    admission: Admission,
    changeLog: ChangeLog,
    commandSizes: CommandSizes,
    hotKeys: HotKeys,
  ) {
    const { core, table } = services;
    this.#services = services;
    this.#admission = admission;
    this.#changeLog = changeLog;
    this.#commandSizes = commandSizes;
    this.#hotKeys = hotKeys;
    this.#core = core;
    this.#report = core.x.laneReport() >>> 2;
    this.#pingKernel = core.kernels.get("ping")!;
    this.#ids = new Int32Array(core.kernelsEnd).fill(-1);
    this.#kernels = new Uint8Array(table.entries.length);
    for (const entry of table.entries) {
      const kernel = core.kernels.get(entry.fullName);
      if (kernel === undefined) continue;
      this.#ids[kernel] = entry.id;
      this.#kernels[entry.id] = kernel;
    }
  }

  /** To be called whenever a condition changes. */
  update(): void {
    const { cluster, config, keyspace, latency, monitors, state } =
      this.#services;
    this.#seenMin = this.#hotKeys.isOn ? 0 : this.#commandSizes.requestMin;
    const slowMicroseconds = config.values.slowlogLogSlowerThan;
    const isTimed = slowMicroseconds >= 0 &&
      slowMicroseconds < LANE_SLOWLOG_MIN_MICROSECONDS;
    const isSeen = !this.isEnabled || monitors.isActive || isTimed ||
      latency.thresholdMs > 0 || keyspace.hasListeners;
    const open = isSeen ? 0 : READS | WRITES;
    const hasReaders = this.#changeLog.isActive;
    // In a cluster the lane checks whether this node serves the keys.
    const shift = cluster === undefined ? 0 : SLOTS_SHIFT;
    this.modeForMaster = hasReaders ? 0 : open & this.#modeOf("master");
    this.#scriptMode = (open & this.#modeOf("scripts")) << shift;
    this.#mode =
      ((hasReaders ? open & READS : open) & this.#modeOf("clients")) << shift;
    this.#redirectedMode = state.followsMaster ? 0 : this.#mode;
  }

  /** The mode that the admission rules in force allow. */
  #modeOf(user: LaneUser): number {
    const closed = this.#admission.closesLane(user);
    if (closed === "all") return 0;
    return closed === "writes" ? READS : READS | WRITES;
  }

  /** The mode for the commands of a script that a client runs. */
  modeForScript(client: Client): number {
    return client.user.runsEverything && !client.isNoTouch &&
        client.tracking === undefined
      ? this.#scriptMode
      : 0;
  }

  /**
   * Runs a command of a transaction, which is in the current frame, by its kernel; false
   * if its handler must. As in a script, its changes are told of when all has run.
   */
  runQueued(client: Client, entry: CommandEntry): boolean {
    const kernel = this.#kernels[entry.id];
    const hasRun = kernel !== 0 &&
      this.#core.laneRunQueued(kernel, client.db, this.modeForScript(client));
    if (hasRun) client.knowsData ||= entry.tellsOfData;
    return hasRun;
  }

  /** Id of the command that a kernel runs. */
  idOf(kernel: number): number {
    return this.#ids[kernel];
  }

  /** The mode for a client's next commands, in a turn that began with so many bytes. */
  modeFor(client: Client, bytes: number): number {
    if (bytes >= this.#seenMin && this.#isSeen(bytes)) return 0;
    return client.isAuthenticated &&
        client.user.runsEverything &&
        !client.inMulti && client.replyMode === "on" && !client.isNoTouch &&
        !client.isMonitor && !client.isReplica && !client.isListeningOnly &&
        client.tracking === undefined && client.asking === undefined &&
        client.forwarded?.isBusy !== true
      ? client.followsRedirects ? this.#redirectedMode : this.#mode
      : 0;
  }

  /** Whether commands of such a turn are noted, for which the lane does not look. */
  #isSeen(bytes: number): boolean {
    return this.#hotKeys.isLooking || bytes >= this.#commandSizes.requestMin;
  }

  /** How many commands ran since the last `account`. */
  get calls(): number {
    return this.#core.i32[this.#report];
  }

  /** Id of the command that ran last. */
  get lastCommandId(): number {
    return this.#ids[this.#core.i32[this.#report + 1]];
  }

  /** Whether replies since the last `account` may tell of data: those of PING do not. */
  get toldOfData(): boolean {
    const { i32 } = this.#core;
    const ranOnlyLast = i32[this.#report + 2] !== 0;
    return !ranOnlyLast || i32[this.#report + 1] !== this.#pingKernel;
  }

  /** Unread bytes of the input. */
  get left(): number {
    return this.#core.i32[this.#report + 3] >>> 0;
  }

  /** Where they start. */
  get position(): number {
    return this.#core.i32[this.#report + 4];
  }

  /** Spreads the time a turn's kernels took over their commands. */
  account(stats: CommandStats, microseconds: number): number {
    const { x, i32 } = this.#core;
    const total = i32[this.#report];
    if (i32[this.#report + 2] !== 0) {
      stats.record(this.#ids[i32[this.#report + 1]], total, microseconds);
    } else {
      for (let kernel = 1, left = total; left > 0; kernel++) {
        const calls = x.laneCallsOf(kernel);
        if (calls === 0) continue;
        left -= calls;
        stats.record(this.#ids[kernel], calls, microseconds * calls / total);
      }
    }
    x.laneReset();
    return total;
  }
}
