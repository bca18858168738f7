/** The options of JSON documents. */

import { type Config, option } from "../../config/mod.ts";
import type { Exports } from "../../core/mod.ts";

export const EXPORT_FORMAT = option.oneOf(
  "json-export-format",
  "aikv",
  ["aikv", "redisjson"],
  "Format of JSON documents in RDB files, `DUMP` payloads and replication. With `aikv`, a Redis replica receives them as strings. With `redisjson` they are RedisJSON values, which Redis can load only with that module.",
  { since: "aikv" },
);

export const KEEP_EMPTIED = option.bool(
  "json-keep-emptied",
  false,
  "A replica that does not know whether its master deletes a document with its last member keeps it, and does not resynchronize. `aikv-backup` sets this to replay an archive.",
  { since: "aikv", isHidden: true },
);

export const JSON_OPTIONS = [EXPORT_FORMAT, KEEP_EMPTIED] as const;

/** Passes the options to the core, now and after each change. */
export function followJsonOptions(config: Config, x: Exports): void {
  config.follow(JSON_OPTIONS, ({ jsonExportFormat }) => {
    x.rdbExportModuleDocuments(jsonExportFormat === "redisjson" ? 1 : 0);
  });
}
