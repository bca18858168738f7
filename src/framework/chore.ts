/** Background work, as the scheduler sees it (docs/internals/decisions/0094-debts.md). */

/** How much of one kind of work is left to do. */
export interface Debt {
  /** For INFO and the metrics. It ends with the unit. */
  readonly name: string;
  readonly help: string;
  /** With a bound, it is read between commands, and must be cheap. */
  amount(): number;
  /** Beyond this amount, a debt that grows gets more time, and writers assist. */
  bound?(): number;
}

/** One kind of background work. It runs between turns, while no script is suspended. */
export interface Chore {
  /**
   * Works until the time is up, but does a little in any case. True while there is more.
   * Work that paces itself only reports its debt.
   *
   * @param startMs when the slice began, on the monotonic clock
   */
  work?(isTimeUp: () => boolean, startMs: number): boolean;
  readonly debt?: Debt;
}

/** The scheduler of background work, as commands and clients see it. */
export interface Background {
  readonly debts: readonly Debt[];
  /** Whether a turn should yield, because a debt is far beyond its bound. It is true at most once in 2 ms. */
  isUrgent(): boolean;
  /** To be called between turns: makes writers pay for a debt that is beyond its bound. */
  assist(): void;
}
