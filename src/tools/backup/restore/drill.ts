/** `verify --drill`: a whole restore into a private server, and a report of what that holds. */

import { count, megabytes } from "../../common/words.ts";
import { definitionsOf } from "../../common/cluster/definitions.ts";
import type { Archive } from "../archive/archive.ts";
import { usersAt } from "../archive/users.ts";
import { Omissions } from "../errors.ts";
import type { BackupParts } from "../parts.ts";
import { takeInventory } from "./inventory.ts";
import { choosePoint } from "./point.ts";
import { omissionsOf } from "./preflight.ts";
import type { PrivateServer, PrivateSettings } from "./private_server.ts";
import { stagePoint, type StagingOptions, summaryOf } from "./restore.ts";
import { type Part, Staging } from "./staging.ts";
import { Target } from "./target.ts";

/** A server that takes whatever the original could hold. */
function settingsFor(
  staged: readonly Part[],
  isOnDisk: boolean,
): PrivateSettings {
  const inventories = staged.map(({ inventory }) => inventory);
  const usesLsm = isOnDisk ||
    inventories.some(({ isLsm }) => isLsm);
  return {
    engine: usesLsm ? "lsm" : "memory",
    databases: inventories.flatMap(({ counts }) => [...counts.keys()]).reduce(
      (most, db) => Math.max(most, db + 1),
      1,
    ),
    lines: ["proto-max-bulk-len 4gb", "client-query-buffer-limit 4gb"],
  };
}

async function report(
  parts: BackupParts,
  process: PrivateServer,
): Promise<void> {
  const { screen } = parts;
  const { counts, slotBytes } = await takeInventory(parts, process);
  for (const [db, types] of counts) {
    const keys = [...types.values()].reduce((sum, keys) => sum + keys, 0);
    const shares = [...types].sort().map(([type, keys]) =>
      count(keys, type, type)
    );
    screen.line(`Database ${db}: ${count(keys, "key")} (${shares.join(", ")})`);
  }
  const libraries = await process.server.call(
    "FUNCTION",
    "LIST",
  ) as readonly unknown[];
  const indexes = (await definitionsOf(process.server))!.filter(([command]) =>
    command === "FT.CREATE"
  );
  const bytes = slotBytes.reduce((sum, bytes) => sum + bytes, 0);
  screen.line(`Memory: about ${megabytes(bytes)}`);
  screen.line(`Function libraries: ${libraries.length}`);
  screen.line(`Search indexes: ${indexes.length}`);
}

/** Rejects as a restore does. */
export async function drill(
  parts: BackupParts,
  archive: Archive,
  options: StagingOptions,
): Promise<void> {
  const { screen } = parts;
  const { workDirectory, stagesOnDisk } = options;
  const chosen = await choosePoint(
    archive,
    options,
    parts.platform.clock.nowMs(),
  );
  const staging = new Staging(parts, workDirectory, stagesOnDisk, []);
  try {
    const staged = await stagePoint(parts, staging, archive, chosen);
    await using process = staging.startEmpty(
      "the drill",
      settingsFor(staged, stagesOnDisk),
    );
    await process.poll("Starting", (info) => 1 - info.number("loading"));
    const { open, connect, server } = process;
    using target = await Target.open(
      { ...parts, open, connect },
      server.endpoint,
      false,
    );
    const totals = await target.load(staged);
    for (const line of summaryOf(totals)) screen.line(line);
    await report(parts, process);
    const users = await usersAt(archive, chosen.moment);
    screen.line(`ACL users: ${users?.length ?? "not backed up"}`);
    const omissions = new Set([
      ...omissionsOf(target, staged),
      ...totals.omissions,
    ]);
    if (omissions.size > 0) throw new Omissions(omissions);
    screen.line("The restore drill succeeded.");
  } finally {
    staging.close();
  }
}
