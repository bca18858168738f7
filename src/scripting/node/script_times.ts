/**
 * How long scripts take. To read the clock costs as much as a small script does, so that
 * not each run of one that was short is timed (src/server/execution/command_times.ts).
 */

import { meter, type Runnable } from "../mod.ts";
import type { ScriptNaming } from "../../framework/traits.ts";

/** A script that takes more steps need not take as long as it usually does. */
const SHORT_STEPS = 20_000;

type Timed = Readonly<Pick<Runnable, "microseconds">>;

/** Times a sample of each script's runs, in microseconds. */
export class ScriptTimes {
  readonly #named: (naming: ScriptNaming) => Timed | undefined;
  /** The script that runs, or has run last. */
  #script: Runnable | undefined = undefined;
  #steps = 0;
  /** Time of those of its commands that were timed. */
  #commandMicroseconds = 0;
  #isLong = false;

  /** @param named gives the script that the command in the current frame names */
  constructor(named: (naming: ScriptNaming) => Timed | undefined) {
    this.#named = named;
  }

  begin(script: Runnable): void {
    this.#script = script;
    this.#steps = meter.steps;
    this.#commandMicroseconds = 0;
  }

  noteCommand(microseconds: number): void {
    this.#commandMicroseconds += microseconds;
  }

  /** @param wasAsked steps have been counted anew since, for it has taken so many */
  end(wasAsked: boolean): void {
    this.#isLong = wasAsked || this.#steps - meter.steps > SHORT_STEPS;
  }

  /**
   * Time of the script that the command in the current frame names, when it was timed
   * last; infinite if it was not.
   */
  next(naming: ScriptNaming): number {
    return this.#named(naming)?.microseconds ?? Infinity;
  }

  /** The same of the script that has ended; undefined if it has done more than small ones do. */
  get usual(): number | undefined {
    const usual = this.#script?.microseconds;
    return this.#isLong || usual === undefined
      ? undefined
      : Math.max(usual, this.#commandMicroseconds);
  }

  /** The script that has ended has taken so long. */
  note(microseconds: number): void {
    if (this.#script !== undefined) this.#script.microseconds = microseconds;
  }
}
