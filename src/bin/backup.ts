/** The entry point of `aikv-backup` on Deno. */

import { denoToolPlatform, hiddenArguments } from "../platform/deno/tools.ts";
import { runBackup } from "../tools/backup/main.ts";

await runBackup(
  denoToolPlatform,
  hiddenArguments("AIKV_BACKUP_ARGUMENTS"),
  () => import("../tools/backup/storage/s3.ts"),
);
