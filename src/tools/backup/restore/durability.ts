/** Makes a restore survive a loss of power, as far as the target's configuration keeps data. */

import { sleep } from "../../../base/sleep.ts";
import { awaitDisk, isUnavailable, type Pause } from "../../common/disk.ts";
import {
  byteStringsOf,
  type Server,
  ServerError,
} from "../../common/server.ts";
import { type BackupParts, checkInterrupt } from "../parts.ts";
import type { TargetLink } from "./target_link.ts";

const LABEL = "Waiting for the target's disk";

/** Waits for the sync of both connections' writes; false if the user may not. With `appendfsync no` none is due. */
async function awaitSync(
  server: Server,
  link: TargetLink,
  pause: Pause,
): Promise<boolean> {
  const settings = await server.settings();
  const hasLog = settings.get("appendonly") !== "no" ||
    settings.get("storage-engine") === "lsm";
  if (!hasLog || settings.get("appendfsync") === "no") return true;
  // Without the settings, it is unknown whether a sync will come.
  if (settings.size === 0) return false;
  const error = await link.errorOf(["WAITAOF", "1", "0", "0"]);
  await link.drain(0);
  if (error === undefined) {
    while (
      byteStringsOf(await server.call("WAITAOF", "1", "0", "1000"))[0] !== "1"
    ) {
      await pause(0);
    }
    return true;
  }
  // A node that forwards also asks the other masters, which may have no log.
  if (isUnavailable(error) || /appendonly is disabled/.test(error)) {
    return false;
  }
  throw new ServerError(`${link.name} replied to WAITAOF with: ${error}`);
}

/** Resolves when a master's disk has all that was sent by `server` and by `link`. Rejects with `ServerError`. */
export async function makeDurable(
  parts: BackupParts,
  server: Server,
  link: TargetLink,
): Promise<void> {
  const pause = (durationMs: number): Promise<void> => {
    checkInterrupt(parts);
    parts.screen.status(LABEL, LABEL);
    return sleep(durationMs);
  };
  if (await awaitDisk(server, pause) && await awaitSync(server, link, pause)) {
    return;
  }
  parts.screen.line(
    `The data may not be on the disk of ${link.name} yet: it refuses CONFIG GET, BGSAVE or WAITAOF.`,
  );
}
