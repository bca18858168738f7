/** Decides when a script, or a function of a library, is compiled and runs compiled. */

import type { Program, ProgramSource } from "./program.ts";
import type { ProgramCache, ProgramOwner } from "./program_cache.ts";

/** A script that has lost its code is compiled again after so many runs, which pay for that. */
const RUNS_AFTER_EVICTION = 100;

/** A bailout adds so much to a script's debt, and each compiled run pays off one. */
const BAIL_DEBT = 16;
/** With a larger debt, the script is interpreted for `PAUSE_RUNS` runs. */
const DEBT_MAX = 5 * BAIL_DEBT;
const PAUSE_RUNS = 1000;

/** Compiles programs, and bounds how many there are. */
export interface Compiler {
  readonly cache: ProgramCache;
  /** Undefined if the script has to be interpreted. */
  compile(source: ProgramSource): Program | undefined;
}

/** The compiled form of a script or function, when it has one. */
export class Translation implements ProgramOwner {
  isUsed = false;
  /** Undefined once it is known that it cannot be compiled. */
  #source: ProgramSource | undefined;
  #program: Program | undefined = undefined;
  /** Interpreted runs before it is compiled. Most scripts that run once never run again. */
  #coldRuns = 1;
  #debt = 0;
  /** Interpreted runs that are left after too many bailouts. */
  #pausedRuns = 0;

  constructor(source: ProgramSource) {
    this.#source = source;
  }

  /**
   * The program for the run that begins, or undefined if it is to be interpreted.
   *
   * @param isAtOnce it is compiled now, if it has not been
   */
  programFor(compiler: Compiler, isAtOnce: boolean): Program | undefined {
    if (this.#pausedRuns > 0) {
      this.#pausedRuns--;
      return undefined;
    }
    if (this.#debt > 0) this.#debt--;
    if (this.#program !== undefined) this.isUsed = true;
    else if (this.#coldRuns > 0 && !isAtOnce) this.#coldRuns--;
    else this.#compile(compiler);
    return this.#program;
  }

  #compile(compiler: Compiler): void {
    if (this.#source === undefined) return;
    const program = compiler.compile(this.#source);
    if (program && compiler.cache.admit(this, program.codeLength)) {
      this.#program = program;
    } else this.#source = undefined;
  }

  evict(): void {
    this.#program = undefined;
    this.#coldRuns = RUNS_AFTER_EVICTION;
  }

  /** The interpreter had to run the script, from its beginning. */
  noteBail(): void {
    this.#debt += BAIL_DEBT;
    if (this.#debt <= DEBT_MAX) return;
    this.#debt = DEBT_MAX;
    this.#pausedRuns = PAUSE_RUNS;
  }
}
