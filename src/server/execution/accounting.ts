/**
 * Notes of a command that has run: statistics, latency, the slow log;
 * and who is told of it by MONITOR.
 */

import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import type { Services } from "../../framework/services.ts";
import type { CommandSizes } from "./command_sizes.ts";
import type { CpuTime } from "./cpu_time.ts";
import type { HotKeys } from "./hot_keys.ts";
import type { Monitors } from "./monitor.ts";
import type { ShownArguments } from "./shown_arguments.ts";
import type { Turns } from "./turns.ts";

const FAST = FLAG_BITS.fast;
const SKIP_SLOWLOG = FLAG_BITS.skip_slowlog;
const NOT_MONITORED = FLAG_BITS.skip_monitor | FLAG_BITS.admin;

/** Measures whole commands for a subsystem, which calls `updateAdmission` when `isOn` changes. */
export interface CommandMeter {
  readonly isOn: boolean;
  note(
    client: Client,
    entry: CommandEntry,
    microseconds: number,
    replyStart: number,
  ): void;
  noteQueued(client: Client, entry: CommandEntry, replyStart: number): void;
}

/** Records each command in the statistics and logs. */
export class Accounting {
  readonly meters: CommandMeter[] = [];
  /** The earlier slices of the command that ends. They count as its time, but have blocked nobody. */
  earlierMicroseconds = 0;
  #activeMeters: readonly CommandMeter[] = [];
  readonly #monitors: Monitors;
  readonly #shownArguments: ShownArguments;
  readonly #cpuTime: CpuTime;
  readonly #commandSizes: CommandSizes;
  readonly #hotKeys: HotKeys;
  readonly #turns: Turns;
  readonly #services: Services;
  /** Error replies before the command being executed, to tell whether it fails. */
  #errorsSeen = 0;
  /** Bytes of the output before the reply, where somebody counts. */
  #replyStart = 0;
  /** Somebody wants to know the sizes of replies. */
  #countsBytes = true;
  /** More is noted of commands than their calls, times, failures and large replies. */
  #isDetailed = true;
  /** Commands that are faster are neither slow nor of interest to the latency monitor. */
  #notedMicrosecondsMin = 0;

  constructor(
    services: Services,
    turns: Turns,
    monitors: Monitors,
    shownArguments: ShownArguments,
    cpuTime: CpuTime,
    commandSizes: CommandSizes,
    hotKeys: HotKeys,
  ) {
    this.#turns = turns;
    this.#monitors = monitors;
    this.#shownArguments = shownArguments;
    this.#cpuTime = cpuTime;
    this.#commandSizes = commandSizes;
    this.#hotKeys = hotKeys;
    this.#services = services;
  }

  /** To be called when an option or a command has changed what is noted. */
  update(): void {
    const { config, latency } = this.#services;
    this.#activeMeters = this.meters.filter(({ isOn }) => isOn);
    this.#isDetailed = this.#hotKeys.isOn || this.#activeMeters.length > 0;
    this.#countsBytes = this.#isDetailed ||
      this.#commandSizes.replyMin !== Infinity;
    const slow = config.values.slowlogLogSlowerThan;
    const slowMin = slow < 0 ? Infinity : slow;
    const spikeMin = latency.thresholdMs * 1000 || Infinity;
    this.#notedMicrosecondsMin = Math.min(slowMin, spikeMin);
  }

  /** Whether a subsystem measures every command. */
  get isMetered(): boolean {
    return this.#activeMeters.length > 0;
  }

  /** A command begins: error replies from now on are its own. */
  begin(): void {
    this.#errorsSeen = this.#services.stats.errorReplies;
    if (this.#countsBytes) this.#replyStart = this.outputBytes;
  }

  /** Bytes of the current output, of which the next reply is behind. */
  get outputBytes(): number {
    return this.#services.core.x.outputWritten() >>> 0;
  }

  /** A command that was suspended has ended: its reply is all that there is. */
  beginAgain(): void {
    this.#replyStart = 0;
  }

  /** Notes a command that has come. */
  noteRequest(client: Client, entry: CommandEntry): void {
    if (this.#turns.bytes < this.#commandSizes.requestMin) return;
    this.#commandSizes.noteRequest(client, entry);
  }

  /** Notes a client's own command, or one of a transaction, which has replied so many bytes. */
  noteOwn(
    client: Client,
    entry: CommandEntry,
    microseconds: number,
    replyBytes: number,
  ): void {
    this.note(client, entry, microseconds);
    if (this.#isDetailed || replyBytes >= this.#commandSizes.replyMin) {
      this.#noteReply(client, entry, microseconds, Math.max(0, replyBytes));
    }
  }

  #noteReply(
    client: Client,
    entry: CommandEntry,
    microseconds: number,
    bytes: number,
  ): void {
    this.#commandSizes.noteReply(client, entry, bytes);
    if (this.#hotKeys.isLooking) {
      this.#hotKeys.note(client, entry, microseconds, bytes);
    }
  }

  /** Notes a client's own command, after `begin`; its reply ends at `outputBytes`. */
  noteWhole(
    client: Client,
    entry: CommandEntry,
    microseconds: number,
    outputBytes: number,
  ): void {
    this.noteOwn(client, entry, microseconds, outputBytes - this.#replyStart);
    if (!this.#isDetailed) return;
    for (const meter of this.#activeMeters) {
      meter.note(client, entry, microseconds, this.#replyStart);
    }
  }

  /** Notes a command of the master, whose reply is not sent. */
  noteReplicated(
    client: Client,
    entry: CommandEntry,
    microseconds: number,
  ): void {
    this.note(client, entry, microseconds);
    if (!this.#isDetailed) return;
    for (const meter of this.#activeMeters) {
      meter.note(client, entry, microseconds, this.outputBytes);
    }
  }

  /** Notes a command that a transaction has queued, after `begin`. */
  noteQueued(client: Client, entry: CommandEntry): void {
    this.noteRequest(client, entry);
    if (!this.#isDetailed) return;
    for (const meter of this.#activeMeters) {
      meter.noteQueued(client, entry, this.#replyStart);
    }
  }

  /** A script was refused a command; `entry` is undefined if there is none. */
  noteRejected(entry: CommandEntry | undefined, text: string): void {
    const { stats, commandStats } = this.#services;
    stats.countError(text);
    if (entry !== undefined) commandStats.figures[entry.id].rejectedCalls++;
    this.begin();
  }

  /** Notes the command in the current frame, which a kernel has run and the lane counts. */
  noteKernel(client: Client, entry: CommandEntry, microseconds: number): void {
    const bytes = this.#services.core.x.laneReplyBytes() >>> 0;
    this.noteRequest(client, entry);
    if (microseconds >= this.#notedMicrosecondsMin) {
      this.#noteTime(client, entry, microseconds, false);
    }
    this.#noteReply(client, entry, microseconds, bytes);
    for (const meter of this.#activeMeters) {
      meter.note(client, entry, microseconds, this.outputBytes - bytes);
    }
  }

  /** Notes a command that has replied; its arguments are still there. */
  note(client: Client, entry: CommandEntry, microseconds: number): void {
    const { stats, commandStats } = this.#services;
    stats.commandsProcessed++;
    client.commandsProcessed++;
    commandStats.record(entry.id, 1, microseconds);
    const hasFailed = stats.errorReplies !== this.#errorsSeen;
    if (hasFailed) {
      commandStats.figures[entry.id].failedCalls++;
      // Not the fault of the command that ran this one, too.
      this.#errorsSeen = stats.errorReplies;
    }
    if (microseconds >= this.#notedMicrosecondsMin) {
      this.#noteTime(client, entry, microseconds, hasFailed);
    }
  }

  #noteTime(
    client: Client,
    entry: CommandEntry,
    microseconds: number,
    hasFailed: boolean,
  ): void {
    const { latency, config, clock } = this.#services;
    if (latency.thresholdMs !== 0) {
      latency.note(
        (entry.flagBits & FAST) !== 0 ? "fast-command" : "command",
        (microseconds - this.earlierMicroseconds) / 1000,
        clock.nowMs(),
      );
    }
    const threshold = config.values.slowlogLogSlowerThan;
    if (
      threshold >= 0 && microseconds >= threshold &&
      (entry.flagBits & SKIP_SLOWLOG) === 0
    ) this.#noteSlow(client, entry, microseconds, hasFailed);
  }

  #noteSlow(
    client: Client,
    entry: CommandEntry,
    microseconds: number,
    hasFailed: boolean,
  ): void {
    const { stats, commandStats, commandLogs, clock } = this.#services;
    if (commandLogs.slow.maxLength > 0) {
      commandStats.recordSlow(entry.id, microseconds / 1000);
    }
    commandLogs.slow.add({
      time: Math.floor(clock.nowMs() / 1000),
      amount: Math.floor(microseconds),
      args: this.#shownArguments.of(entry),
      clientAddress: client.address,
      clientName: client.name,
      cpuMicroseconds: Math.round(
        this.#cpuTime.ofCommand(microseconds),
      ),
    });
    this.#services.trace.tracer?.noteCommand({
      name: entry.fullName,
      db: client.db,
      milliseconds: microseconds / 1000,
      errorCode: hasFailed ? stats.lastErrorCode : undefined,
      arguments: () => this.#shownArguments.of(entry),
    });
  }

  /**
   * Tells monitors of a command. One that waits is told of when it comes, not
   * when it is served: who looks for it may be looking for one that never is.
   */
  tellMonitors(client: Client, entry: CommandEntry): void {
    if (this.#monitors.isActive && (entry.flagBits & NOT_MONITORED) === 0) {
      this.#monitors.feed(client);
    }
  }
}
