/** Ranks the forms of commands by their CPU time relative to the faster peer. */

/** The CPU time per command of one form, in nanoseconds. */
export interface Timing {
  readonly name: string;
  readonly group: string;
  readonly ns: number;
  /** By peer, in a fixed order; null where the peer lacks the command. */
  readonly peersNs: readonly (number | null)[];
}

/** A timing with the faster peer's time divided by AiKv's; null if no peer has the command. */
export interface RankedTiming extends Timing {
  readonly ratio: number | null;
}

/** The outcome of a run. */
export interface Ranking {
  /** The lowest ratio first; then the forms without a ratio, the slowest first. */
  readonly forms: readonly RankedTiming[];
  /** How many forms have a ratio. */
  readonly compared: number;
  /** How many ratios are below 1. */
  readonly behind: number;
  /** Of the ratios; null if there are none. */
  readonly geometricMean: number | null;
}

/** Adds the ratio to a timing. */
export function withRatio(timing: Timing): RankedTiming {
  const known = timing.peersNs.filter((ns) => ns !== null);
  const ratio = known.length === 0 ? null : Math.min(...known) / timing.ns;
  return { ...timing, ratio };
}

/** Sorts and summarizes timings. */
export function rank(timings: readonly Timing[]): Ranking {
  const forms = timings.map(withRatio).sort((one, other) =>
    (one.ratio ?? Number.MAX_VALUE) - (other.ratio ?? Number.MAX_VALUE) ||
    other.ns - one.ns
  );
  const ratios = forms.map(({ ratio }) => ratio).filter((r) => r !== null);
  const logSum = ratios.reduce((sum, ratio) => sum + Math.log(ratio), 0);
  return {
    forms,
    compared: ratios.length,
    behind: ratios.filter((ratio) => ratio < 1).length,
    geometricMean: ratios.length === 0
      ? null
      : Math.exp(logSum / ratios.length),
  };
}

/** The cells of a form's row: ratio, microseconds of each server, group and name. */
export function timingCells(timing: RankedTiming): string[] {
  const { ratio, ns, peersNs, group, name } = timing;
  return [
    ratio?.toFixed(2) ?? "-",
    ...[ns, ...peersNs].map((ns) => ns === null ? "-" : (ns / 1000).toFixed(2)),
    group,
    name,
  ];
}
