import { INT_MAX, LONG_MAX } from "./numbers.ts";
import { bool, number, oneOf, string } from "./option_types.ts";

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

/** Storage engine, RDB and AOF. */
export const PERSISTENCE_OPTIONS = [
  oneOf(
    "storage-engine",
    "memory",
    ["memory", "lsm"],
    "Where the data lives: in memory only, or in an LSM tree on disk.",
    { isImmutable: true, since: "aikv" },
  ),
  string(
    "lsm-dir",
    "lsm",
    "Directory of the LSM store and its log, in dir.",
    {
      form: "path",
      isImmutable: true,
      since: "aikv",
      validate: (name) => name === "" ? "lsm-dir can't be empty" : null,
    },
  ),
  number(
    "lsm-block-cache-size",
    64n << 20n,
    [1n << 20n, 3n << 30n],
    "Bytes of the LSM store's blocks kept in memory, beside maxmemory.",
    { form: "memory", isImmutable: true, since: "aikv" },
  ),
  bool(
    "lsm-churn",
    false,
    "For tests: keys leave memory before every command, and checkpoints never end.",
    { since: "aikv" },
  ),
  string("dbfilename", "dump.rdb", "Name of the RDB file, in dir.", {
    form: "path",
    isProtected: true,
    validate: checkDbFilename,
  }),
  bool("rdbcompression", true, "Compress strings in the RDB file."),
  oneOf(
    "json-export-format",
    "aikv",
    ["aikv", "redisjson"],
    "How JSON documents are written to RDB files, DUMP payloads and replicas. With `aikv`, a Redis replica gets them as strings. With `redisjson` they are values of the RedisJSON module, which every Redis that reads them must have.",
    { since: "aikv" },
  ),
  bool("rdbchecksum", true, "Write and check the RDB file's CRC64.", {
    isImmutable: true,
  }),
  oneOf(
    "rdb-version-check",
    "strict",
    ["strict", "relaxed"],
    "Whether RDB files of unknown versions are tried.",
    {
      since: "valkey",
      noop: "AiKv reads the same RDB versions with either value.",
    },
  ),
  bool(
    "rdb-del-sync-files",
    false,
    "Delete RDB files that only served replication.",
  ),
  bool(
    "rdb-save-incremental-fsync",
    true,
    "Sync the RDB file while it is written.",
  ),
  bool(
    "stop-writes-on-bgsave-error",
    true,
    "Refuse writes after a background save has failed.",
  ),
  oneOf(
    "sanitize-dump-payload",
    "no",
    ["no", "yes", "clients"],
    "When RDB and RESTORE payloads are checked in depth.",
    { noop: "AiKv checks them in depth always." },
  ),
  bool("appendonly", false, "Keep an append-only file.", {
    isDeniedLoading: true,
  }),
  string("appendfilename", "appendonly.aof", "Base name of the AOF files.", {
    form: "path",
    isImmutable: true,
    validate: checkAppendFilename,
  }),
  string(
    "appenddirname",
    "appendonlydir",
    "Directory of the AOF files, in dir.",
    {
      form: "path",
      isImmutable: true,
      validate: checkAppendDirname,
    },
  ),
  oneOf(
    "appendfsync",
    "everysec",
    ["everysec", "always", "no"],
    "When the AOF is synced to the disk.",
  ),
  bool(
    "no-appendfsync-on-rewrite",
    false,
    "Do not sync the AOF while it is rewritten.",
  ),
  number(
    "auto-aof-rewrite-percentage",
    100n,
    [0n, INT_MAX],
    "Growth in percent after which the AOF is rewritten; 0 never.",
  ),
  number(
    "auto-aof-rewrite-min-size",
    64n << 20n,
    [0n, LONG_MAX],
    "Size below which the AOF is not rewritten.",
    { form: "memory" },
  ),
  bool("aof-load-truncated", true, "Load an AOF whose end is missing."),
  bool("aof-use-rdb-preamble", true, "Begin a rewritten AOF with an RDB."),
  bool("aof-timestamp-enabled", false, "Write times into the AOF."),
  bool(
    "aof-rewrite-incremental-fsync",
    true,
    "Sync the AOF while it is rewritten.",
  ),
  bool(
    "aof-disable-auto-gc",
    false,
    "Keep AOF files that are no longer needed.",
  ),
] as const;
