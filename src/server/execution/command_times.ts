/**
 * How long commands take. To read the clock twice costs as much as a small command, so
 * of those that cannot take long only some are timed; the others are charged the time of
 * the last one that was.
 */

import {
  LANE_SLOWLOG_MIN_MICROSECONDS,
  SHORT_TURN_BYTES_MAX,
  TIMED_ONE_IN,
} from "../../base/limits.ts";
import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import type { Services } from "../../framework/services.ts";
import type { Turns } from "./turns.ts";
import type { ScriptNaming } from "../../framework/traits.ts";

const FAST = FLAG_BITS.fast;

/** A command that is always timed. */
const UNBOUNDED = 0;
/** A command that takes about as long each time. */
const BOUNDED = 1;
/** A command that does so while there are few subscriptions. */
const MESSAGE = 2;
/** A command whose script has a time of its own. */
const SCRIPT = 3;

/** More subscribers and patterns may take longer than usual. */
const USUAL_SUBSCRIPTIONS_MAX = 8;
/** More arguments may take longer than usual. */
const USUAL_ARGUMENTS_MAX = 64;
/** A command or script that took longer is timed the next time, too. */
const SHORT_MICROSECONDS = 100;
/** A longer reply may have taken longer than usual. */
const USUAL_REPLY_BYTES_MAX = 16384;

/** Parts of the server that the times of commands follow from. */
export interface CommandTimesParts {
  readonly turns: Turns;
  readonly scripting: {
    readonly times: {
      /** Time that the script or function took, when it was timed last, which is called now. */
      next(naming: ScriptNaming): number;
      /** The same of the script that has ended, unless it has done much. */
      readonly usual: number | undefined;
      note(microseconds: number): void;
      /** A command of the script that runs has taken so long. */
      noteCommand(microseconds: number): void;
    };
  };
}

/** See the top of the file. */
export class CommandTimes {
  readonly #services: Services;
  readonly #parts: CommandTimesParts;
  /** The command that is about to run. */
  readonly #call: { readonly argc: number };
  /** Microseconds that commands took when they were timed last, by id; 0: to be timed. */
  readonly #usual: Float64Array;
  /** `kindOf` the commands, by id. */
  readonly #kinds: Uint8Array;
  #count = 0;
  /** No option needs the time of each short command. */
  #isSampling = false;

  constructor(
    parts: CommandTimesParts,
    services: Services,
    call: { readonly argc: number },
  ) {
    this.#call = call;
    this.#parts = parts;
    this.#services = services;
    this.#usual = new Float64Array(services.commandStats.figures.length);
    this.#kinds = Uint8Array.from(services.table.entries, kindOf);
  }

  /** To be called when an option has changed. */
  update(): void {
    const { config, latency } = this.#services;
    const threshold = config.values.slowlogLogSlowerThan;
    this.#isSampling = latency.thresholdMs === 0 &&
      (threshold < 0 || threshold >= LANE_SLOWLOG_MIN_MICROSECONDS);
  }

  /**
   * A command of a client begins.
   *
   * @returns when, in ms of the monotonic clock; undefined if it need not be timed
   */
  start(entry: CommandEntry): number | undefined {
    const { turns, scripting } = this.#parts;
    if (turns.isTimed) return turns.commandStartMs();
    const isUntimed = this.#kinds[entry.id] === SCRIPT
      ? scripting.times.next(entry.traits.script!) < SHORT_MICROSECONDS &&
        this.#isNextUntimed()
      : this.#isFast(entry) && this.#maySample();
    return isUntimed ? undefined : turns.commandStartMs();
  }

  /** Notes the time of a client's command that was timed. */
  noteTimed(entry: CommandEntry, microseconds: number): void {
    if (this.#kinds[entry.id] !== SCRIPT) this.#note(entry, microseconds);
    else this.#parts.scripting.times.note(microseconds);
  }

  /** Microseconds that one is charged that was not timed; its reply ends at `outputBytes`. */
  estimate(entry: CommandEntry, outputBytes: number): number {
    const parts = this.#parts;
    return this.#kinds[entry.id] === SCRIPT
      ? parts.scripting.times.usual ?? parts.turns.microseconds
      : this.#estimateFast(entry, outputBytes);
  }

  /** Microseconds that a fast command is charged that was not timed. */
  #estimateFast({ id }: CommandEntry, outputBytes: number): number {
    return outputBytes <= USUAL_REPLY_BYTES_MAX
      ? this.#usual[id]
      : this.#parts.turns.microseconds;
  }

  /** `start` of a command that EXEC runs, whose reply begins at `outputBytes`. */
  startQueued(
    client: Client,
    entry: CommandEntry,
    outputBytes: number,
  ): number | undefined {
    // A master's commands come in no turn, and a turn's time includes long replies before.
    const isUntimed = !this.#parts.turns.isTimed && !client.isMaster &&
      client.multiBytes <= SHORT_TURN_BYTES_MAX && this.#isFast(entry) &&
      outputBytes <= USUAL_REPLY_BYTES_MAX &&
      this.#maySample();
    return isUntimed ? undefined : this.#services.clock.monotonicMs();
  }

  /** Microseconds that it has taken. */
  tookQueued(
    entry: CommandEntry,
    startMs: number | undefined,
    outputBytes: number,
  ): number {
    if (startMs === undefined) return this.#estimateFast(entry, outputBytes);
    const microseconds = (this.#services.clock.monotonicMs() - startMs) * 1000;
    this.#note(entry, microseconds);
    return microseconds;
  }

  /** `start` of a command that a script calls. */
  startScripted(entry: CommandEntry): number | undefined {
    return this.#isFast(entry) && this.#isNextUntimed()
      ? undefined
      : this.#services.clock.monotonicMs();
  }

  /** Microseconds that it has taken. */
  tookScripted(entry: CommandEntry, startMs: number | undefined): number {
    if (startMs === undefined) return this.#usual[entry.id];
    const microseconds = (this.#services.clock.monotonicMs() - startMs) * 1000;
    this.#note(entry, microseconds);
    this.#parts.scripting.times.noteCommand(microseconds);
    return microseconds;
  }

  #note({ id }: CommandEntry, microseconds: number): void {
    const isUsual = microseconds < SHORT_MICROSECONDS && this.#isBounded(id);
    this.#usual[id] = isUsual ? microseconds : 0;
  }

  #isBounded(id: number): boolean {
    const kind = this.#kinds[id];
    if (kind !== MESSAGE) return kind === BOUNDED;
    const { clientCount, patternCount } = this.#services.pubsub;
    return clientCount + patternCount <= USUAL_SUBSCRIPTIONS_MAX;
  }

  /** Whether a command takes as long as it did when it was timed last. */
  #isFast({ id }: CommandEntry): boolean {
    return this.#usual[id] !== 0 && this.#isBounded(id) &&
      this.#call.argc <= USUAL_ARGUMENTS_MAX;
  }

  /** Whether the next script, or command of one, that takes as long as usual is left untimed. */
  #isNextUntimed(): boolean {
    return (++this.#count & TIMED_ONE_IN - 1) !== 0 && this.#maySample();
  }

  /** Whether nothing needs the time of each short command. */
  #maySample(): boolean {
    // With the LSM engine, any command may have to wait for the disk.
    return this.#isSampling && this.#services.lsm === undefined;
  }
}

function kindOf(
  { traits: { duration, script }, flagBits }: CommandEntry,
): number {
  if (script !== undefined) return SCRIPT;
  if (duration === "per subscriber") return MESSAGE;
  if (duration === undefined) {
    return (flagBits & FAST) !== 0 ? BOUNDED : UNBOUNDED;
  }
  return duration === "bounded" ? BOUNDED : UNBOUNDED;
}
