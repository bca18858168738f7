/** The command `restore`: stages all data locally, and only then writes to the target. */

import { count, type Endpoint } from "../../follow/mod.ts";
import type { Archive } from "../archive/archive.ts";
import { type BackupParts, checkInterrupt } from "../parts.ts";
import { timeText } from "../words.ts";
import { consistentPoint } from "./cut/mod.ts";
import { choosePoint, type WantedPoint } from "./point.ts";
import { type Part, Staging } from "./staging.ts";
import { Target, type Totals } from "./target.ts";

const SEARCHING = "Searching the logs for cross-shard transactions";

/** The settings of a restore. */
export interface RestoreOptions extends WantedPoint {
  readonly to: Endpoint;
  /** Plain RDB files, if there is no archive. */
  readonly rdbFiles: readonly string[];
  readonly isReplacing: boolean;
  readonly workDirectory: string;
  readonly stagesOnDisk: boolean;
}

function summaryOf({ restored, expired, existing }: Totals): string[] {
  return [
    `Restored ${count(restored, "key")}.`,
    ...expired > 0
      ? [`Left out ${count(expired, "key")} whose TTL has passed.`]
      : [],
    ...existing > 0
      ? [`Left out ${count(existing, "key")} that the target had by then.`]
      : [],
  ];
}

/** Restores from an archive, or else from the RDB files. */
export async function restore(
  parts: BackupParts,
  archive: Archive | undefined,
  options: RestoreOptions,
): Promise<void> {
  const { screen } = parts;
  const chosen = archive && await choosePoint(archive, options);
  const target = new Target(parts, options.to, options.isReplacing);
  await target.check(0);
  const point = chosen && await consistentPoint(archive!, chosen, () => {
    checkInterrupt(parts);
    screen.status(SEARCHING, SEARCHING);
  }).catch((error) => {
    target.close();
    throw error;
  });
  if (point !== undefined) {
    for (const note of point.notes) screen.line(note);
    screen.line(`Restoring the data of ${timeText(point.timeMs)}.`);
  }
  const staging = new Staging(
    parts,
    options.workDirectory,
    options.stagesOnDisk,
  );
  try {
    const staged: Part[] = [];
    for (const source of point?.sources ?? []) {
      staged.push(await staging.addSource(archive!, source, point!.timeMs));
    }
    for (const path of options.rdbFiles) {
      staged.push(await staging.addFile(path));
    }
    await target.check(Math.max(0, ...staged.map((one) => one.lastDatabase)));
    checkInterrupt(parts);
    const totals = await target.load(staged).catch((error) => {
      screen.line(
        "The restore is incomplete, and the target may have part of the data. Run it again with --replace.",
      );
      throw error;
    });
    for (const line of summaryOf(totals)) screen.line(line);
  } finally {
    target.close();
    staging.close();
  }
}
