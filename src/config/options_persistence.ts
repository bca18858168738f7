import { bool, number, oneOf } from "./option_types.ts";

/** The options of storage that the layers below src/persistence read. */
export const PERSISTENCE_OPTIONS = [
  bool("rdbcompression", true, "Compress strings in RDB files with LZF.", {
    substitution: {
      words: ["lzf", "lz4", "zstd"],
      as: "yes",
      reason: "AiKv compresses snapshots with LZF only.",
    },
  }),
  oneOf(
    "sanitize-dump-payload",
    "no",
    ["no", "yes", "clients"],
    "Which validations of RDB files and `RESTORE` payloads `INFO` counts in `dump_payload_sanitizations`: none, all, or those of clients' payloads. AiKv always validates them fully.",
    { scope: "cluster" },
  ),
  oneOf(
    "storage-engine",
    "memory",
    ["memory", "lsm"],
    "`memory` keeps all data in memory. `lsm` keeps it in an LSM tree on disk, with the keys in use in memory.",
    { isImmutable: true, since: "aikv" },
  ),
  number(
    "lsm-paging-threshold",
    16n << 10n,
    [0n, 64n << 20n],
    "Size from which the LSM engine stores a collection in pages, so that a command reads and writes only the pages that it touches.",
    { form: "memory", since: "aikv" },
  ),
] as const;
