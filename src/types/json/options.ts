/** The options of JSON documents. */

import { type Config, option } from "../../config/mod.ts";
import type { Exports } from "../../core/mod.ts";
import { CACHE_BYTES } from "../../json/mod.ts";

export const EXPORT_FORMAT = option.oneOf(
  "json-export-format",
  "aikv",
  ["aikv", "redisjson"],
  "Format of JSON documents in RDB files, `DUMP` payloads and replication. With `aikv`, a Redis replica receives them as strings. With `redisjson` they are RedisJSON values, which Redis can load only with that module.",
  { since: "aikv" },
);

const CACHE_SIZE = option.number(
  "json-cache-size",
  BigInt(CACHE_BYTES),
  [0n, BigInt(Number.MAX_SAFE_INTEGER)],
  "Memory for small JSON documents that stay expanded because paths use them heavily, up to a sixteenth of `maxmemory`. Large documents have a separate budget. With 0, no document stays expanded after its command.",
  { form: "memory", since: "aikv", scope: "machine" },
);

export const JSON_OPTIONS = [EXPORT_FORMAT, CACHE_SIZE] as const;

/** Passes the options to the core, now and after each change. */
export function followJsonOptions(config: Config, x: Exports): void {
  config.follow(JSON_OPTIONS, ({ jsonExportFormat }) => {
    x.rdbExportModuleDocuments(jsonExportFormat === "redisjson" ? 1 : 0);
  });
}
