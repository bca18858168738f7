import { trimAscii } from "../base/byte_string.ts";
import { LOG_THRESHOLDS } from "./log_levels.ts";
import { INT_MAX, INT_MIN, LONG_MAX } from "./numbers.ts";
import { bool, flags, number, oneOf, sharing, string } from "./option_types.ts";

/** Bits of the words `shutdown-on-*` take. */
const SHUTDOWN_FLAGS = {
  default: 0,
  save: 1,
  nosave: 2,
  now: 4,
  force: 8,
  safe: 16,
  failover: 32,
} as const;

const SAVE_AND_NOSAVE = SHUTDOWN_FLAGS.save | SHUTDOWN_FLAGS.nosave;

function checkShutdownFlags(bits: number): string | null {
  return (bits & SAVE_AND_NOSAVE) === SAVE_AND_NOSAVE
    ? "shutdown options SAVE and NOSAVE can't be used simultaneously"
    : null;
}

const PROC_TITLE_VARIABLES = new Set([
  "title",
  "listen-addr",
  "server-mode",
  "port",
  "tls-port",
  "unixsocket",
  "config-file",
]);

/** Variables that may expand to nothing. */
const EMPTY_VARIABLES = new Set(["unixsocket", "config-file", "server-mode"]);

function checkProcTitleTemplate(template: string): string | null {
  let isEmpty = true;
  const rest = template.replace(
    /\{\{|\{([^{}][^}]*|)\}/g,
    (whole, name: string | undefined) => {
      if (name === undefined) isEmpty = false;
      else if (!PROC_TITLE_VARIABLES.has(name)) return whole;
      else if (!EMPTY_VARIABLES.has(name)) isEmpty = false;
      return "";
    },
  );
  if (trimAscii(rest) !== "") isEmpty = false;
  return isEmpty || rest.includes("{")
    ? "template format is invalid or contains unknown variables"
    : null;
}

const NO_SYSLOG =
  "Syslog is not supported. Collect standard output or use `logfile`.";
const NO_AFFINITY =
  "The runtime cannot set CPU affinity. Use taskset or a cgroup.";
const NO_CRASH_LOG = "AiKv has no native crash handler.";

const PROTECTED_ACTION = ["no", "yes", "local"] as const;

/** The process, its log and its shutdown. */
export const SERVER_OPTIONS = [
  bool("daemonize", false, "Run in the background.", {
    isImmutable: true,
    noop: "The runtime cannot fork. Use a service manager, or the shell's `&`.",
  }),
  oneOf(
    "supervised",
    "no",
    ["upstart", "systemd", "auto", "no"],
    "Service manager to notify of startup and shutdown. `auto` detects systemd (`Type=notify`). `upstart` is not supported and logs a warning.",
    { isImmutable: true },
  ),
  string("pidfile", null, "File to write the process ID to.", {
    form: "path",
    isImmutable: true,
  }),
  number("databases", 16n, [1n, INT_MAX], "Number of databases.", {
    isImmutable: true,
  }),
  number(
    "hz",
    10n,
    [0n, INT_MAX],
    "How many times per second background tasks run. Values outside 1 to 500 are clamped.",
    {
      clampTo: [1n, 500n],
    },
  ),
  bool(
    "dynamic-hz",
    true,
    "Run background tasks more often when many clients are connected.",
  ),
  oneOf(
    "loglevel",
    "notice",
    LOG_THRESHOLDS,
    "Minimum level of the messages that are logged.",
  ),
  string("logfile", "", "File to log to; empty for standard output.", {
    form: "path",
    isImmutable: true,
  }),
  oneOf(
    "log-format",
    "legacy",
    ["legacy", "logfmt", "json", "redis"],
    "Format of log lines: Redis's (`legacy` or `redis`), logfmt, or one JSON object per line.",
    { since: "valkey", synonyms: { redis: "legacy" } },
  ),
  oneOf(
    "log-timestamp-format",
    "legacy",
    ["legacy", "iso8601", "milliseconds"],
    "Format of timestamps in the log: Redis's (`legacy`), ISO 8601 with the time zone, or Unix time in milliseconds.",
    { since: "valkey" },
  ),
  ...sharing({ since: "aikv" }, [
    number(
      "log-rotate-size",
      0n,
      [0n, LONG_MAX],
      "Rotate the log file before it exceeds this size; 0 disables rotation by size.",
      { form: "memory" },
    ),
    number(
      "log-rotate-age",
      0n,
      [0n, INT_MAX],
      "Rotate the log file at this interval in seconds, aligned to midnight: 3600 is hourly and 86400 daily. 0 disables rotation by age.",
    ),
    number(
      "log-rotate-keep",
      7n,
      [0n, INT_MAX],
      "Number of rotated log files to keep; older ones are deleted.",
    ),
    bool("log-rotate-compress", true, "Compress rotated log files with gzip."),
  ]),
  ...sharing({ isImmutable: true, noop: NO_SYSLOG }, [
    bool("syslog-enabled", false, "Log to syslog."),
    string("syslog-ident", "redis", "Syslog identity."),
    oneOf("syslog-facility", "local0", [
      "user",
      "local0",
      "local1",
      "local2",
      "local3",
      "local4",
      "local5",
      "local6",
      "local7",
    ], "Syslog facility."),
  ]),
  bool(
    "hide-user-data-from-log",
    false,
    "Keep keys and values out of the log.",
    {
      since: "7.4",
    },
  ),
  bool("always-show-logo", false, "Print the logo in the log at startup.", {
    isImmutable: true,
  }),
  ...sharing({ noop: "AiKv does not change its process title." }, [
    bool("set-proc-title", true, "Set the process title.", {
      isImmutable: true,
    }),
    string(
      "proc-title-template",
      "{title} {listen-addr} {server-mode}",
      "Template of the process title.",
      { validate: checkProcTitleTemplate },
    ),
  ]),
  string("locale-collate", "", "Locale used to compare strings.", {
    since: "7.4",
    noop: "AiKv always compares strings byte by byte.",
  }),
  flags(
    "shutdown-on-sigint",
    SHUTDOWN_FLAGS,
    "`SHUTDOWN` options to apply on SIGINT.",
    { validate: checkShutdownFlags },
  ),
  flags(
    "shutdown-on-sigterm",
    SHUTDOWN_FLAGS,
    "`SHUTDOWN` options to apply on SIGTERM.",
    { validate: checkShutdownFlags },
  ),
  number(
    "shutdown-timeout",
    10n,
    [0n, INT_MAX],
    "Maximum number of seconds that a shutdown waits for replicas to catch up.",
  ),
  oneOf(
    "enable-protected-configs",
    "no",
    PROTECTED_ACTION,
    "Who may change protected options with `CONFIG SET`, and run `LSM BACKUP`: nobody, everybody, or local clients.",
    { isImmutable: true },
  ),
  oneOf(
    "enable-debug-command",
    "no",
    PROTECTED_ACTION,
    "Who may run `DEBUG`: nobody, everybody, or local clients.",
    { isImmutable: true },
  ),
  oneOf(
    "enable-module-command",
    "no",
    PROTECTED_ACTION,
    "Who may run `MODULE LOAD`, `LOADEX` and `UNLOAD`. They fail in any case, because AiKv does not support modules.",
    { isImmutable: true },
  ),
  string("ignore-warnings", "", "Startup warnings to suppress.", {
    noop: "AiKv has none of the warnings that this option suppresses.",
  }),
  bool("disable-thp", true, "Disable transparent huge pages.", {
    isImmutable: true,
    noop: "AiKv does not fork, so huge pages do no harm.",
  }),
  bool(
    "fast-lane",
    true,
    "Run the plain forms of common commands in the WASM core. With `no`, TypeScript handlers run all commands of clients, scripts and a master, with the same results; this is for tests and benchmarks.",
    { since: "aikv" },
  ),
  bool(
    "reactor",
    true,
    "Serve TCP, Unix and accepted TLS connections with one `epoll` loop, where the system and the permissions allow it. With `no`, the runtime's streams serve them.",
    { isImmutable: true, since: "aikv" },
  ),
  number(
    "io-threads",
    1n,
    [1n, 256n],
    "Number of I/O threads that serve client sockets, in addition to the main thread. With 1, the main thread does all I/O.",
    { isImmutable: true },
  ),
  bool(
    "io-threads-do-reads",
    false,
    "Use I/O threads for reads as well as writes.",
    {
      isImmutable: true,
      noop: "I/O threads always handle both reads and writes.",
    },
  ),
  bool(
    "crash-log-enabled",
    true,
    "Log a report with a stack trace when the server crashes.",
  ),
  bool("crash-memcheck-enabled", true, "Run a memory test after a crash.", {
    noop: NO_CRASH_LOG,
  }),
  bool("use-exit-on-panic", false, "Exit instead of aborting on a panic.", {
    isHidden: true,
    noop: "AiKv always exits.",
  }),
  number(
    "watchdog-period",
    0n,
    [0n, INT_MAX],
    "Milliseconds after which the software watchdog logs a stack trace.",
    { isHidden: true, noop: "AiKv has no signal-driven watchdog." },
  ),
  ...sharing({ isImmutable: true, noop: NO_AFFINITY }, [
    string("server-cpulist", null, "CPU affinity of the main thread.", {
      alias: "server_cpulist",
    }),
    string("bio-cpulist", null, "CPU affinity of background threads.", {
      alias: "bio_cpulist",
    }),
    string("aof-rewrite-cpulist", null, "CPU affinity of AOF rewrites.", {
      alias: "aof_rewrite_cpulist",
    }),
    string("bgsave-cpulist", null, "CPU affinity of background saves.", {
      alias: "bgsave_cpulist",
    }),
  ]),
  oneOf(
    "oom-score-adj",
    "no",
    ["no", "yes", "relative", "absolute"],
    "Whether to adjust the kernel's OOM score.",
    {
      synonyms: { relative: "yes" },
      noop:
        "AiKv does not write to /proc. Set the OOM score in the service manager.",
    },
  ),
  ...sharing({ scope: "cluster" }, [
    number(
      "slowlog-log-slower-than",
      10000n,
      [-1n, LONG_MAX],
      "Execution time in microseconds from which a command is recorded in the slow log; -1 disables the log.",
      { alias: "commandlog-execution-slower-than" },
    ),
    number(
      "slowlog-max-len",
      128n,
      [0n, LONG_MAX],
      "Maximum number of entries in the slow log.",
      { alias: "commandlog-slow-execution-max-len" },
    ),
    number(
      "slowlog-entry-max-argc",
      32n,
      [2n, INT_MAX],
      "Maximum number of arguments kept in an entry of `SLOWLOG` or `COMMANDLOG`.",
      { since: "8.8" },
    ),
    number(
      "slowlog-entry-max-string-len",
      128n,
      [1n, LONG_MAX],
      "Maximum number of bytes kept of each argument in `SLOWLOG` and `COMMANDLOG`.",
      { since: "8.8" },
    ),
  ]),
  bool(
    "off-cpu-tracking",
    false,
    "Add each command's argument count and CPU time to the reply of `SLOWLOG GET`.",
    { since: "8.12" },
  ),
  ...sharing({ since: "valkey", scope: "cluster" }, [
    number(
      "commandlog-request-larger-than",
      1048576n,
      [-1n, LONG_MAX],
      "Request size in bytes from which a command is recorded in `COMMANDLOG`; -1 disables this log.",
    ),
    number(
      "commandlog-large-request-max-len",
      128n,
      [0n, LONG_MAX],
      "Maximum number of large requests in `COMMANDLOG`.",
    ),
    number(
      "commandlog-reply-larger-than",
      1048576n,
      [-1n, LONG_MAX],
      "Reply size in bytes from which a command is recorded in `COMMANDLOG`; -1 disables this log.",
    ),
    number(
      "commandlog-large-reply-max-len",
      128n,
      [0n, LONG_MAX],
      "Maximum number of large replies in `COMMANDLOG`.",
    ),
    number(
      "hotkeys-top-k",
      0n,
      [0n, 1000n],
      "Number of most accessed keys that `HOTKEYS GET` reports, with their accesses per second; 0 disables this tracking.",
    ),
    number(
      "hotkeys-sampling-percentage",
      1n,
      [1n, 100n],
      "Percentage of accesses sampled for `hotkeys-top-k`.",
    ),
    number(
      "hotkeys-window-seconds",
      1n,
      [1n, 300n],
      "Length in seconds of the window that `hotkeys-top-k` reports on.",
    ),
  ]),
  number(
    "latency-monitor-threshold",
    0n,
    [0n, LONG_MAX],
    "Duration in milliseconds from which the latency monitor records an event; 0 disables it.",
    { scope: "cluster" },
  ),
  bool(
    "telemetry-arguments",
    false,
    "Include the arguments of slow commands in OpenTelemetry spans. Arguments contain keys and values.",
    { since: "aikv" },
  ),
  bool("latency-tracking", true, "Keep a latency histogram for each command.", {
    scope: "cluster",
  }),
  oneOf(
    "propagation-error-behavior",
    "stop",
    ["ignore", "panic", "panic-on-replicas", "stop"],
    "What to do when a command from the master or the AOF fails. `stop`: abort loading; a replica drops its link and resynchronizes. `ignore` (Redis's default): skip the command, unless it failed for lack of memory or on a corrupt SSTable. `panic`: exit. `panic-on-replicas`: exit if the command came from the master.",
  ),
  number(
    "rdb-key-save-delay",
    0n,
    [INT_MIN, INT_MAX],
    "For tests: microseconds of delay per key saved.",
    {
      isHidden: true,
    },
  ),
  number(
    "key-load-delay",
    0n,
    [INT_MIN, INT_MAX],
    "For tests: microseconds of delay per key loaded.",
    {
      isHidden: true,
    },
  ),
  number(
    "loading-process-events-interval-bytes",
    2097152n,
    [1024n, INT_MAX],
    "While loading, answer clients each time this many bytes have been read.",
    { isHidden: true },
  ),
] as const;
