/** The options of the LSM engine, of snapshots and of the append-only file. */

import { type ConfigValues, INT_MAX, LONG_MAX, option } from "../config/mod.ts";

function isBaseName(path: string): boolean {
  return !path.includes("/") && !path.includes("\\");
}

function checkDbFilename(name: string): string | null {
  return isBaseName(name)
    ? null
    : "dbfilename can't be a path, just a filename";
}

function checkAppendFilename(name: string): string | null {
  if (name === "") return "appendfilename can't be empty";
  return isBaseName(name)
    ? null
    : "appendfilename can't be a path, just a filename";
}

function checkAppendDirname(name: string): string | null {
  if (name === "") return "appenddirname can't be empty";
  return isBaseName(name)
    ? null
    : "appenddirname can't be a path, just a dirname";
}

export const PERSISTENCE_OPTIONS = [
  option.string(
    "lsm-dir",
    "lsm",
    "Directory of the LSM store and its write-ahead log, relative to `dir`.",
    {
      form: "path",
      isImmutable: true,
      since: "aikv",
      validate: (name) => name === "" ? "lsm-dir can't be empty" : null,
    },
  ),
  option.number(
    "lsm-block-cache-size",
    0n,
    [0n, 3n << 30n],
    "Size of the LSM engine's block cache. It counts towards `maxmemory`. With 0, the size follows `maxmemory`, and the cache holds almost only filters, indexes and fingerprints.",
    { form: "memory", isImmutable: true, since: "aikv" },
  ),
  option.number(
    "lsm-max-disk",
    0n,
    [0n, 1n << 52n],
    "Limit on the size of the LSM engine's SSTables; 0 for none. At the limit, `maxmemory-policy` decides whether keys are evicted or writes are refused.",
    { form: "memory", since: "aikv" },
  ),
  option.bool(
    "lsm-churn",
    false,
    "For tests: evict keys from memory before every command, store collections in tiny pages, and run checkpoints continuously.",
    { since: "aikv" },
  ),
  option.string("dbfilename", "dump.rdb", "Name of the RDB file in `dir`.", {
    form: "path",
    isProtected: true,
    validate: checkDbFilename,
  }),
  option.bool(
    "rdbchecksum",
    true,
    "Write and verify the CRC-64 checksum of RDB files.",
    {
      isImmutable: true,
    },
  ),
  option.bool(
    "rdb-skip-unsupported-module-data",
    false,
    "Load a snapshot of Redis or Valkey without the search indexes and other module data outside keys that AiKv does not support, and log what is skipped. Otherwise such a snapshot is refused.",
    { since: "aikv" },
  ),
  option.oneOf(
    "rdb-version-check",
    "strict",
    ["strict", "relaxed"],
    "Whether to try loading RDB files of unknown versions.",
    {
      since: "valkey",
      noop: "AiKv reads the same RDB versions with either value.",
    },
  ),
  option.bool(
    "rdb-del-sync-files",
    false,
    "On a replica, delete the RDB file of a full sync after loading it, if neither save points nor the AOF are enabled.",
  ),
  option.bool(
    "rdb-save-incremental-fsync",
    true,
    "Sync the RDB file to disk incrementally while writing it.",
  ),
  option.bool(
    "stop-writes-on-bgsave-error",
    true,
    "Refuse writes after a background save has failed.",
  ),
  option.bool(
    "appendonly",
    true,
    'Log every write to the append-only file (AOF). For a server that starts with `save ""`, the default is `no`. The LSM engine always keeps its own write-ahead log.',
    { isDeniedLoading: true, needsSavePoints: true },
  ),
  option.string(
    "appendfilename",
    "appendonly.aof",
    "Base name of the AOF files.",
    {
      form: "path",
      isImmutable: true,
      validate: checkAppendFilename,
    },
  ),
  option.string(
    "appenddirname",
    "appendonlydir",
    "Directory of the AOF files in `dir`.",
    {
      form: "path",
      isImmutable: true,
      validate: checkAppendDirname,
    },
  ),
  option.oneOf(
    "appendfsync",
    "everysec",
    ["everysec", "always", "no"],
    "When to sync the AOF, or the LSM engine's write-ahead log, to disk: every second, before each reply to a write (`always`), or when the operating system decides (`no`).",
  ),
  option.bool(
    "no-appendfsync-on-rewrite",
    false,
    "Do not sync the AOF during a rewrite or a background save.",
  ),
  option.number(
    "auto-aof-rewrite-percentage",
    100n,
    [0n, INT_MAX],
    "Rewrite the AOF when it has grown by this percentage since the last rewrite; 0 disables automatic rewrites.",
  ),
  option.number(
    "auto-aof-rewrite-min-size",
    64n << 20n,
    [0n, LONG_MAX],
    "Minimum size of the AOF for an automatic rewrite.",
    { form: "memory" },
  ),
  option.bool(
    "aof-load-truncated",
    true,
    "Load an AOF that ends in an incomplete command or transaction, and truncate it there. With `no`, the server refuses to start.",
  ),
  option.number(
    "aof-load-corrupt-tail-max-size",
    0n,
    [0n, LONG_MAX],
    "At startup, cut up to this many bytes off the end of a corrupt AOF file, with any writes in them, and keep them in a file beside it. With 0, the server refuses to start.",
    { since: "8" },
  ),
  option.bool(
    "aof-use-rdb-preamble",
    true,
    "Write the base file of the AOF in RDB format rather than as commands.",
  ),
  option.bool(
    "aof-timestamp-enabled",
    false,
    "Write timestamp annotations to the AOF.",
  ),
  option.bool(
    "aof-rewrite-incremental-fsync",
    true,
    "Sync the new base file to disk incrementally during an AOF rewrite.",
  ),
  option.bool(
    "aof-disable-auto-gc",
    false,
    "Keep the AOF files that a rewrite has superseded.",
  ),
  option.number(
    "rollback-max-size",
    16n << 30n,
    [0n, 1n << 52n],
    "Total size of the rollback copies that full syncs set aside; 0 disables and deletes them.",
    { form: "memory", since: "aikv" },
  ),
  option.number(
    "rollback-max-age",
    604800n,
    [1n, INT_MAX],
    "Seconds after which a rollback copy is deleted.",
    { since: "aikv" },
  ),
  option.number(
    "rollback-timeout",
    300n,
    [1n, 86400n],
    "Seconds that a full sync waits for its rollback copy before continuing without one.",
    { since: "aikv" },
  ),
] as const;

/** The values of these options, and of the server's own. */
export type PersistenceValues = ConfigValues<
  typeof PERSISTENCE_OPTIONS[number]
>;
