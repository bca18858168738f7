/** The description of a page's generated blocks, and which results they show. */

import type { OptionName } from "../runner/options.ts";
import { ratioOf, type Row } from "../runner/results.ts";

/** The text between a `bench:begin` and a `bench:end` comment. */
export interface Block {
  readonly suite: string;
  /** The workloads that it shows, or names as missing; by default all that have results. */
  readonly workloads?: readonly string[];
  /** Those of them that must have a row with pipelines and one without. */
  readonly atBothDepths?: readonly string[];
  /** The rows of those that it shows; all by default. */
  readonly labels?: RegExp;
  /** The columns of its tables, besides the ratio, CPU time and p99; all by default. */
  readonly figures?: readonly string[];
  /** The options without which a run would lack a peer. */
  readonly needs?: readonly OptionName[];
  readonly chart?: {
    readonly file: string;
    readonly text: string;
    /** Gets the rows of the block's workloads; returns undefined if none of them can be drawn. */
    readonly draw: (rows: readonly Row[]) => string | undefined;
  };
  /** Replaces the tables. Captions need not name `machine`, because the page does. */
  readonly text?: (rows: readonly Row[], machine?: string) => string;
}

/** A page in `docs/reference`. Its results and charts are in a folder of the same name. */
export interface Page {
  readonly name: string;
  readonly blocks: Readonly<Record<string, Block>>;
  /** Whether a block also shows the other rows of its suite in which a peer is faster. */
  readonly showsLosses?: boolean;
}

/** Whether a peer is faster, or takes less CPU time. */
export function isLoss(row: Row): boolean {
  return (ratioOf(row)?.value ?? 1) < 1;
}

/** The rows that a block asks for. */
export function rowsOf(
  { suite, workloads, labels }: Block,
  rows: readonly Row[],
): Row[] {
  return rows.filter((row) =>
    row.suite === suite && (workloads?.includes(row.workload) ?? true) &&
    (labels?.test(row.label) ?? true)
  );
}

/** The workloads of a block that lack a row. */
export function missingWorkloads(block: Block, rows: readonly Row[]): string[] {
  const shown = rowsOf(block, rows);
  return (block.workloads ?? []).filter((name) => {
    const depths = shown.filter(({ workload }) => workload === name)
      .map(({ pipeline }) => pipeline === 1);
    return new Set(depths).size < (block.atBothDepths?.includes(name) ? 2 : 1);
  });
}

/** The blocks that lack results of a build such as "AiKv 0.5.0", with only the workloads that do. */
export function staleBlocks(
  { blocks }: Page,
  rows: readonly Row[],
  build: string,
): Block[] {
  const isOld = (row: Row): boolean =>
    !`${row.build ?? row.sides[0].title} `.startsWith(`${build} `);
  return Object.values(blocks).flatMap((block) => {
    const shown = rowsOf(block, rows);
    if (shown.every(isOld)) return [block];
    const results = Map.groupBy(shown, ({ workload }) => workload);
    const missing = missingWorkloads(block, rows);
    const workloads = (block.workloads ?? [...results.keys()])
      .filter((name) =>
        missing.includes(name) || results.get(name)!.some(isOld)
      );
    return workloads.length === 0 ? [] : [{ ...block, workloads }];
  });
}
