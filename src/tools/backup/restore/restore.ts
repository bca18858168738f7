/** The command `restore`: stages all data locally, and only then writes to the target. */

import type { Endpoint } from "../../common/address.ts";
import { count } from "../../common/words.ts";
import type { Cluster } from "../../common/cluster/cluster.ts";
import type { Archive } from "../archive/archive.ts";
import { Ownership } from "../archive/ownership.ts";
import { SECONDARY } from "../archive/plan.ts";
import { Omissions } from "../errors.ts";
import { type BackupParts, checkInterrupt } from "../parts.ts";
import { timeText } from "../words.ts";
import { consistentPoint } from "./cut/mod.ts";
import { choosePoint, type ChosenPoint, type WantedPoint } from "./point.ts";
import { omissionsOf, preflight } from "./preflight.ts";
import { type Part, Staging } from "./staging.ts";
import { findTarget, Target, type Totals } from "./target.ts";
import { checkIdentity, giveReceipts } from "./target_identity.ts";
import { checkUsers, restoreUsers, usersToRestore } from "./users.ts";

const SEARCHING = "Searching the logs for cross-shard transactions";
/** The options that decide how much memory or disk space a value takes. */
const ENCODING =
  /^(hash|z?set)-max-(listpack|intset)-(entries|value)$|^list-compress-depth$|^lsm-paging-threshold$/;
/** The LSM engine measures its live data only under a limit. */
const MEASURING = "lsm-max-disk 1000000gb";

/** The settings that a restore shares with a drill. */
export interface StagingOptions extends WantedPoint {
  readonly workDirectory: string;
  readonly stagesOnDisk: boolean;
}

/** The settings of a restore. */
export interface RestoreOptions extends StagingOptions {
  readonly to: Endpoint;
  /** Plain RDB files, if there is no archive. */
  readonly rdbFiles: readonly string[];
  readonly isReplacing: boolean;
  /** It proceeds although the data is not expected to fit. */
  readonly isForced: boolean;
  readonly restoresUsers: boolean;
}

/** The lines that report the numbers of keys. */
export function summaryOf({ restored, expired, existing }: Totals): string[] {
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

/** Stages every shard at the consistent point that is nearest to a chosen one. */
export async function stagePoint(
  parts: BackupParts,
  staging: Staging,
  archive: Archive,
  chosen: ChosenPoint,
): Promise<Part[]> {
  const { screen } = parts;
  const { notes, sources, timeMs } = await consistentPoint(
    archive,
    chosen,
    () => {
      checkInterrupt(parts);
      screen.status(SEARCHING, SEARCHING);
    },
  );
  for (const note of notes) screen.line(note);
  screen.line(`Restoring the data of ${timeText(timeMs)}.`);
  const staged: Part[] = [];
  for (const source of sources) {
    staged.push(await staging.addSource(archive, source, timeMs));
  }
  return staged;
}

/** Prepares to stage values so that they take as much room as in the target. */
async function stagingFor(
  parts: BackupParts,
  cluster: Cluster,
  { workDirectory, stagesOnDisk }: StagingOptions,
): Promise<Staging> {
  const settings = await cluster.tellOne((server) => server.settings());
  const lines = [...settings]
    .filter(([name, value]) => ENCODING.test(name) && /^\d+$/.test(value))
    .map((setting) => setting.join(" "));
  const infos = await cluster.tellMasters((server) => server.info());
  return infos.some((info) => info.number("lsm_max_disk_bytes") > 0)
    ? new Staging(parts, workDirectory, true, [...lines, MEASURING])
    : new Staging(parts, workDirectory, stagesOnDisk, lines);
}

/** Restores from an archive, or else from the RDB files. Rejects with `Omissions` if it leaves something out. */
export async function restore(
  parts: BackupParts,
  archive: Archive | undefined,
  options: RestoreOptions,
): Promise<void> {
  const { screen } = parts;
  const { to, isReplacing } = options;
  const chosen = archive &&
    await choosePoint(archive, options, parts.platform.clock.nowMs());
  const cluster = await findTarget(parts, to, isReplacing);
  const ownership = archive &&
    await Ownership.read(archive, (await archive.readId())!, chosen!.tracks);
  if (ownership !== undefined && options.source === undefined) {
    await checkIdentity(archive!, ownership, chosen!, cluster, parts.connect);
  }
  const acl = options.restoresUsers
    ? await usersToRestore(archive!, chosen!.moment)
    : undefined;
  if (acl !== undefined) await checkUsers(cluster, acl.users);
  const staging = await stagingFor(parts, cluster, options);
  try {
    const staged = chosen === undefined
      ? []
      : await stagePoint(parts, staging, archive!, chosen);
    for (const path of options.rdbFiles) {
      staged.push(await staging.addFile(path));
    }
    using target = await Target.open(parts, to, isReplacing);
    await preflight(parts, target, staged, options.isForced);
    await target.confirm();
    checkInterrupt(parts);
    const totals = await target.load(staged).catch((error) => {
      screen.line(
        "The restore is incomplete, and the target may have part of the data. Run it again with --replace.",
      );
      throw error;
    });
    for (const line of summaryOf(totals)) screen.line(line);
    if (ownership !== undefined) {
      await giveReceipts(ownership, target.cluster, parts.connect);
    }
    // A slot that migrates key by key has some keys in two shards.
    const isMigrating = archive !== undefined &&
      staged.some(({ roles }) => roles.includes(SECONDARY));
    const omissions = new Set([
      ...omissionsOf(target, staged),
      ...totals.omissions,
      ...totals.existing > 0 && !isMigrating
        ? [
          `${
            count(totals.existing, "key")
          } that an earlier file or a client had written already.`,
        ]
        : [],
      ...acl === undefined ? [] : [
        ...acl.omissions,
        ...await restoreUsers(parts, target.cluster, acl.users),
      ],
    ]);
    if (omissions.size > 0) throw new Omissions(omissions);
  } finally {
    staging.close();
  }
}
