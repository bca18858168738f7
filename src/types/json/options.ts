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

const CACHE_SIZE = option.number(
  "json-cache-size",
  32n * 1024n * 1024n,
  [0n, BigInt(Number.MAX_SAFE_INTEGER)],
  "Obsolete, and has no effect: documents are read and edited as they are stored, without a cache.",
  { form: "memory", since: "aikv", scope: "machine" },
);

export const JSON_OPTIONS = [EXPORT_FORMAT, CACHE_SIZE] as const;

/** Passes the options to the core, now and after each change. */
export function followJsonOptions(config: Config, x: Exports): void {
  config.follow(JSON_OPTIONS, ({ jsonExportFormat }) => {
    x.rdbExportModuleDocuments(jsonExportFormat === "redisjson" ? 1 : 0);
  });
}
