/** The Markdown tables of `requests.ts`. */

import type { Row } from "./_comparison.ts";
import { formatRate, markdownTable } from "./_statistics.ts";

/** A server under comparison. Those that are not AiKv are the peers. */
export interface Side {
  readonly title: string;
  readonly isAikv: boolean;
}

/** A column of a table, which shows one figure. */
export interface Column {
  readonly title: string;
  readonly figure: string;
  readonly format: (value: number) => string;
  /** Picks the best of the peers' values. If given, a column of ratios to that value follows. */
  readonly best?: (...values: number[]) => number;
}

/** The column of operations per second. */
export function rateColumn(unit: string): Column {
  const title = `${unit}/s`;
  return { title, figure: "perSecond", format: formatRate, best: Math.max };
}

/** A column of microseconds. */
export function timeColumn(name: string, figure: string): Column {
  const format = (us: number) => us.toFixed(us < 1 ? 3 : us < 100 ? 2 : 0);
  return { title: `${name}, µs`, figure, format };
}

/** A column of microseconds, with their ratio to the lowest of the peers. */
export function comparedTimeColumn(name: string, figure: string): Column {
  return { ...timeColumn(name, figure), best: Math.min };
}

/** A table with a line for each row and side. The figures of a row are in the order of `sides`. */
export function comparisonTable(
  sides: readonly Side[],
  columns: readonly Column[],
  rows: readonly Row[],
): string {
  const head = columns.flatMap(({ title, best }) =>
    best === undefined ? [title] : [title, "of the faster peer"]
  );
  const lines = rows.flatMap(({ name, figures }) => {
    const peers = figures.filter((_, at) => !sides[at].isAikv);
    return sides.map(({ title, isAikv }, at) => [
      at === 0 ? name : "",
      title,
      ...columns.flatMap(({ figure, format, best }) => {
        const value = figures[at][figure];
        if (best === undefined) return [format(value)];
        const ratio = value / best(...peers.map((peer) => peer[figure]));
        return [format(value), isAikv ? ratio.toFixed(2) : ""];
      }),
    ]);
  });
  return markdownTable([["", "server", ...head], ...lines]);
}
