/** The options of backups. */

import { LONG_MAX, option } from "../config/mod.ts";

export const BACKUP_OPTIONS = [
  option.number(
    "archive-buffer-size",
    256n * 1024n * 1024n,
    [0n, LONG_MAX],
    "Maximum size of the writes that the server keeps for `aikv-backup` until they are archived. If more accumulate, the backup has a gap. This memory does not count toward `maxmemory`.",
    { form: "memory", since: "aikv" },
  ),
] as const;
