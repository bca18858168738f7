/** Waits for the background work of a target that decides whether it has room. */

import { sleep } from "../../../base/sleep.ts";
import type { Info, Server } from "../../common/server.ts";
import { type BackupParts, checkInterrupt } from "../parts.ts";

const LABEL = "Waiting for the target";
const POLL_MS = 100;
/** The work has pauses, as between a checkpoint and the evictions that it leads to. */
const QUIET_POLLS = 5;
/** Other clients can keep the target busy for ever. */
const PATIENCE_MS = 600_000;

/** Resolves when the server has not been busy for so many polls in a row, or patience ends. */
async function until(
  parts: BackupParts,
  server: Server,
  polls: number,
  isBusy: (info: Info) => boolean,
): Promise<void> {
  for (let ms = 0, quiet = 0; ms < PATIENCE_MS; ms += POLL_MS) {
    quiet = isBusy(await server.info("default", "search")) ? 0 : quiet + 1;
    if (quiet === polls) return;
    checkInterrupt(parts);
    parts.screen.status(LABEL, LABEL);
    await sleep(POLL_MS);
  }
}

/** A full LSM store refuses writes until its deletions are checkpointed. */
export function untilWritable(
  parts: BackupParts,
  server: Server,
): Promise<void> {
  return until(
    parts,
    server,
    1,
    (info) => info.number("lsm_disk_limit_reached") === 1,
  );
}

/** A server that evicts may do so for a growing index, or after a checkpoint. */
export async function untilSettled(
  parts: BackupParts,
  server: Server,
): Promise<void> {
  const info = await server.info();
  if (!info.mayEvict) return;
  await until(
    parts,
    server,
    QUIET_POLLS,
    (info) =>
      info.number("search_indexes_building") +
        info.number("lsm_checkpoint_in_progress") > 0,
  );
}
