/**
 * How long commands take. To read the clock twice costs as much as a small command, so
 * of those that cannot take long only some are timed; the others are charged the time of
 * the last one that was.
 */

import {
  SHORT_TURN_BYTES_MAX,
  TIMED_ONE_IN,
  timesEveryCommand,
} from "../../base/limits.ts";
import type { Client } from "../../framework/client.ts";
import { type CommandEntry, FLAG_BITS } from "../../framework/entries.ts";
import type { Services } from "../../framework/services.ts";
import type { Turns } from "./turns.ts";
import type { Context } from "../../framework/context.ts";

const FAST = FLAG_BITS.fast;

/** A command that is always timed. */
const UNBOUNDED = 0;
/** A command that takes about as long each time. */
const BOUNDED = 1;
/** A command that does so while there are few subscriptions. */
const MESSAGE = 2;
/** A command whose script has a time of its own. */
const SCRIPT = 3;

/** More arguments may take longer than usual. */
const USUAL_ARGUMENTS_MAX = 64;
/** A command or script that took longer is timed the next time, too. */
const SHORT_MICROSECONDS = 100;
/** A longer reply may have taken longer than usual. */
const USUAL_REPLY_BYTES_MAX = 16384;

/** Times commands, or charges them their usual time. */
export class CommandTimes {
  readonly #services: Services;
  readonly #turns: Turns;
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
    services: Services,
    turns: Turns,
    call: { readonly argc: number },
  ) {
    this.#call = call;
    this.#turns = turns;
    this.#services = services;
    this.#usual = new Float64Array(services.commandStats.figures.length);
    this.#kinds = Uint8Array.from(services.table.entries, kindOf);
  }

  /** To be called when an option has changed. */
  update(): void {
    const threshold = this.#services.config.values.slowlogLogSlowerThan;
    this.#isSampling = !timesEveryCommand(threshold);
  }

  /**
   * A command begins. Returns when, in milliseconds of the monotonic clock, or undefined
   * if it need not be timed. The reply of a queued command begins at `replyStart`.
   */
  start(
    { kind }: Context,
    client: Client,
    entry: CommandEntry,
    replyStart: number,
  ): number | undefined {
    if (kind !== "request") {
      return this.#startOther(kind, client, entry, replyStart);
    }
    return !this.#turns.isTimed && this.#isPredictable(entry)
      ? undefined
      : this.#turns.commandStartMs();
  }

  #startOther(
    kind: Context["kind"],
    client: Client,
    entry: CommandEntry,
    replyStart: number,
  ): number | undefined {
    const turns = this.#turns;
    switch (kind) {
      case "script":
        if (this.#isFast(entry) && this.#isNextUntimed()) return undefined;
        break;
      case "transaction":
        // A master's commands come in no turn, and a turn's time includes long replies before.
        if (
          !turns.isTimed && !client.isMaster &&
          client.multiBytes <= SHORT_TURN_BYTES_MAX && this.#isFast(entry) &&
          replyStart <= USUAL_REPLY_BYTES_MAX && this.#maySample()
        ) return undefined;
        break;
      case "resumed":
        if (this.#isFast(entry) && this.#isNextUntimed()) return undefined;
        break;
      case "stream":
        return turns.commandStartMs();
      case "log":
        return undefined;
    }
    return this.#services.clock.monotonicMs();
  }

  /** The microseconds that a command is charged, whose reply ends at `replyEnd`. */
  took(
    { kind }: Context,
    entry: CommandEntry,
    startMs: number | undefined,
    replyEnd: number,
  ): number {
    return startMs === undefined
      ? this.#estimate(entry, replyEnd)
      : this.#measure(kind, entry, startMs);
  }

  #measure(
    kind: Context["kind"],
    entry: CommandEntry,
    startMs: number,
  ): number {
    const { clock, scripting } = this.#services;
    const microseconds = (clock.monotonicMs() - startMs) * 1000;
    if (kind === "resumed" || kind === "stream") return microseconds;
    if (kind === "request" && this.#kinds[entry.id] === SCRIPT) {
      scripting!.times.note(microseconds);
    } else this.#note(entry, microseconds);
    if (kind === "script") scripting?.times.noteCommand(microseconds);
    return microseconds;
  }

  #isPredictable(entry: CommandEntry): boolean {
    if (this.#kinds[entry.id] !== SCRIPT) {
      return this.#isFast(entry) && this.#maySample();
    }
    const { times } = this.#services.scripting!;
    return times.next(entry.traits.script!) < SHORT_MICROSECONDS &&
      this.#isNextUntimed();
  }

  #estimate({ id }: CommandEntry, replyEnd: number): number {
    if (this.#kinds[id] === SCRIPT) {
      return this.#services.scripting!.times.usual ?? this.#turns.microseconds;
    }
    return replyEnd <= USUAL_REPLY_BYTES_MAX
      ? this.#usual[id]
      : this.#turns.microseconds;
  }

  #note({ id }: CommandEntry, microseconds: number): void {
    const isUsual = microseconds < SHORT_MICROSECONDS && this.#isBounded(id);
    this.#usual[id] = isUsual ? microseconds : 0;
  }

  #isBounded(id: number): boolean {
    const kind = this.#kinds[id];
    if (kind !== MESSAGE) return kind === BOUNDED;
    return this.#services.pubsub.isQuick;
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
    return this.#isSampling && !this.#services.engine.readsDisk;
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
