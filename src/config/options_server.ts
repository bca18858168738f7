import { LOG_THRESHOLDS } from "./log_levels.ts";
import { INT_MAX, INT_MIN, LONG_MAX } from "./numbers.ts";
import { bool, flags, number, oneOf, string } from "./option_types.ts";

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
  if (rest.trim() !== "") isEmpty = false;
  return isEmpty || rest.includes("{")
    ? "template format is invalid or contains unknown variables"
    : null;
}

const NO_SYSLOG =
  "Deno has no syslog; a warning is logged. Collect standard output instead.";
const NO_PROC_TITLE = "Deno cannot change its process title.";
const NO_AFFINITY = "Deno cannot set CPU affinity; use taskset or a cgroup.";
const NO_CRASH_LOG =
  "AiKv has no native crash handler; Deno reports what V8 reports.";

const PROTECTED_ACTION = ["no", "yes", "local"] as const;

/** The process, its log and its shutdown. */
export const SERVER_OPTIONS = [
  bool("daemonize", false, "Run in the background.", {
    isImmutable: true,
    noop:
      "Deno cannot fork; a warning is logged. Use a service manager, or the shell's `&`.",
  }),
  oneOf(
    "supervised",
    "no",
    ["upstart", "systemd", "auto", "no"],
    "Service manager that is told when the server is ready and when it ends: `auto` finds out whether it is systemd (`Type=notify`); `upstart` cannot be told, and is warned of.",
    { isImmutable: true },
  ),
  string("pidfile", null, "File the process id is written to.", {
    form: "path",
    isImmutable: true,
  }),
  number("databases", 16n, [1n, INT_MAX], "Number of databases.", {
    isImmutable: true,
  }),
  number("hz", 10n, [0n, INT_MAX], "Runs of background work a second.", {
    clampTo: [1n, 500n],
  }),
  bool(
    "dynamic-hz",
    true,
    "Run background work more often when there are many clients.",
  ),
  oneOf(
    "loglevel",
    "notice",
    LOG_THRESHOLDS,
    "Least important messages that are logged.",
  ),
  string("logfile", "", "File to log to; empty for standard output.", {
    form: "path",
    isImmutable: true,
  }),
  oneOf(
    "log-format",
    "legacy",
    ["legacy", "logfmt", "json", "redis"],
    "Redis's log lines, or names and values: as logfmt or one JSON object a line.",
    { since: "valkey", synonyms: { redis: "legacy" } },
  ),
  oneOf(
    "log-timestamp-format",
    "legacy",
    ["legacy", "iso8601", "milliseconds"],
    "Time in log lines: Redis's, ISO 8601 with the time zone, or Unix time.",
    { since: "valkey" },
  ),
  number(
    "log-rotate-size",
    0n,
    [0n, LONG_MAX],
    "Size that the log file does not grow beyond: it is moved aside, and a new one begins. 0 sets no limit.",
    { form: "memory", since: "aikv" },
  ),
  number(
    "log-rotate-age",
    0n,
    [0n, INT_MAX],
    "Seconds after which a new log file begins, counted from midnight: 3600 is a file an hour, 86400 one a day. 0 never does.",
    { since: "aikv" },
  ),
  number(
    "log-rotate-keep",
    7n,
    [0n, INT_MAX],
    "Log files that were moved aside and are kept; older ones are deleted.",
    { since: "aikv" },
  ),
  bool(
    "log-rotate-compress",
    true,
    "Compress log files that were moved aside (gzip).",
    { since: "aikv" },
  ),
  bool("syslog-enabled", false, "Log to the system log.", {
    isImmutable: true,
    noop: NO_SYSLOG,
  }),
  string("syslog-ident", "redis", "Identity in the system log.", {
    isImmutable: true,
    noop: NO_SYSLOG,
  }),
  oneOf(
    "syslog-facility",
    "local0",
    [
      "user",
      "local0",
      "local1",
      "local2",
      "local3",
      "local4",
      "local5",
      "local6",
      "local7",
    ],
    "Facility in the system log.",
    { isImmutable: true, noop: NO_SYSLOG },
  ),
  bool("hide-user-data-from-log", false, "Keep keys and values out of logs.", {
    since: "7.4",
  }),
  bool("always-show-logo", false, "Show the logo in the log at start.", {
    isImmutable: true,
  }),
  bool("set-proc-title", true, "Set the process title.", {
    isImmutable: true,
    noop: NO_PROC_TITLE,
  }),
  string(
    "proc-title-template",
    "{title} {listen-addr} {server-mode}",
    "Template of the process title.",
    { validate: checkProcTitleTemplate, noop: NO_PROC_TITLE },
  ),
  string("locale-collate", "", "Locale used to compare strings.", {
    since: "7.4",
    noop: "AiKv compares bytes.",
  }),
  flags(
    "shutdown-on-sigint",
    SHUTDOWN_FLAGS,
    "How SIGINT shuts the server down.",
    { validate: checkShutdownFlags },
  ),
  flags(
    "shutdown-on-sigterm",
    SHUTDOWN_FLAGS,
    "How SIGTERM shuts the server down.",
    { validate: checkShutdownFlags },
  ),
  number(
    "shutdown-timeout",
    10n,
    [0n, INT_MAX],
    "Seconds a shutdown waits for replicas.",
  ),
  oneOf(
    "enable-protected-configs",
    "no",
    PROTECTED_ACTION,
    "Who may set protected options with CONFIG SET.",
    { isImmutable: true },
  ),
  oneOf(
    "enable-debug-command",
    "no",
    PROTECTED_ACTION,
    "Who may use DEBUG.",
    { isImmutable: true },
  ),
  oneOf(
    "enable-module-command",
    "no",
    PROTECTED_ACTION,
    "Who may use MODULE.",
    { isImmutable: true },
  ),
  string("ignore-warnings", "", "Warnings at start to leave out.", {
    noop: "AiKv has none of the warnings this names.",
  }),
  bool("disable-thp", true, "Disable transparent huge pages.", {
    isImmutable: true,
    noop: "AiKv does not fork, so huge pages do no harm.",
  }),
  number(
    "io-threads",
    1n,
    [1n, 256n],
    "Threads that read and write clients' sockets; with 1, the one that executes does it.",
    { isImmutable: true },
  ),
  bool("io-threads-do-reads", false, "Read sockets on I/O threads too.", {
    isImmutable: true,
    noop: "Threads that write sockets always read them, too.",
  }),
  bool(
    "crash-log-enabled",
    true,
    "Log a report with a stack trace when a bug ends the server.",
  ),
  bool("crash-memcheck-enabled", true, "Check memory on a crash.", {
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
    "Milliseconds after which the software watchdog reports.",
    { isHidden: true, noop: "AiKv has no signal-driven watchdog." },
  ),
  string("server-cpulist", null, "CPUs of the main thread.", {
    alias: "server_cpulist",
    isImmutable: true,
    noop: NO_AFFINITY,
  }),
  string("bio-cpulist", null, "CPUs of background threads.", {
    alias: "bio_cpulist",
    isImmutable: true,
    noop: NO_AFFINITY,
  }),
  string("aof-rewrite-cpulist", null, "CPUs of AOF rewrites.", {
    alias: "aof_rewrite_cpulist",
    isImmutable: true,
    noop: NO_AFFINITY,
  }),
  string("bgsave-cpulist", null, "CPUs of background saves.", {
    alias: "bgsave_cpulist",
    isImmutable: true,
    noop: NO_AFFINITY,
  }),
  oneOf(
    "oom-score-adj",
    "no",
    ["no", "yes", "relative", "absolute"],
    "Whether to adjust the kernel's OOM score.",
    {
      synonyms: { relative: "yes" },
      noop: "Deno may not write to /proc; use the service manager.",
    },
  ),
  number(
    "slowlog-log-slower-than",
    10000n,
    [-1n, LONG_MAX],
    "Microseconds from which a command enters SLOWLOG; -1 logs none.",
    { alias: "commandlog-execution-slower-than" },
  ),
  number("slowlog-max-len", 128n, [0n, LONG_MAX], "Entries SLOWLOG keeps.", {
    alias: "commandlog-slow-execution-max-len",
  }),
  number(
    "slowlog-entry-max-argc",
    32n,
    [2n, INT_MAX],
    "Arguments of a command that SLOWLOG and COMMANDLOG keep.",
    { since: "8.8" },
  ),
  number(
    "slowlog-entry-max-string-len",
    128n,
    [1n, LONG_MAX],
    "Bytes of an argument that SLOWLOG and COMMANDLOG keep.",
    { since: "8.8" },
  ),
  bool(
    "off-cpu-tracking",
    false,
    "SLOWLOG GET also tells how many arguments commands had, and how much CPU time.",
    { since: "8.12" },
  ),
  number(
    "commandlog-request-larger-than",
    1048576n,
    [-1n, LONG_MAX],
    "Bytes from which a command enters COMMANDLOG as a large request; -1 logs none.",
    { since: "valkey" },
  ),
  number(
    "commandlog-large-request-max-len",
    128n,
    [0n, LONG_MAX],
    "Large requests that COMMANDLOG keeps.",
    { since: "valkey" },
  ),
  number(
    "commandlog-reply-larger-than",
    1048576n,
    [-1n, LONG_MAX],
    "Bytes of a reply from which its command enters COMMANDLOG; -1 logs none.",
    { since: "valkey" },
  ),
  number(
    "commandlog-large-reply-max-len",
    128n,
    [0n, LONG_MAX],
    "Commands with large replies that COMMANDLOG keeps.",
    { since: "valkey" },
  ),
  number(
    "hotkeys-top-k",
    0n,
    [0n, 1000n],
    "Keys that HOTKEYS GET tells of with their accesses a second; 0 counts none.",
    { since: "valkey" },
  ),
  number(
    "hotkeys-sampling-percentage",
    1n,
    [1n, 100n],
    "Part of the accesses that `hotkeys-top-k` looks at.",
    { since: "valkey" },
  ),
  number(
    "hotkeys-window-seconds",
    1n,
    [1n, 300n],
    "Time of which `hotkeys-top-k` tells.",
    { since: "valkey" },
  ),
  number(
    "latency-monitor-threshold",
    0n,
    [0n, LONG_MAX],
    "Milliseconds from which LATENCY records an event; 0 records none.",
  ),
  bool(
    "telemetry-arguments",
    false,
    "Tell OpenTelemetry the arguments of slow commands, as SLOWLOG shows them: keys and values.",
    { since: "aikv" },
  ),
  bool("latency-tracking", true, "Keep a latency histogram of each command."),
  number(
    "busy-reply-threshold",
    5000n,
    [0n, LONG_MAX],
    "Milliseconds after which a script is reported as busy.",
    { alias: "lua-time-limit" },
  ),
  bool(
    "lua-transactional",
    true,
    "Undo everything that a script has done when it fails or is killed. With `no`, what it did before stays, as in Redis.",
    { since: "aikv" },
  ),
  oneOf(
    "lua-compile",
    "yes",
    ["yes", "no", "always"],
    "Compile a script when it runs for the second time; `always`: the first time, which is for tests.",
    { since: "aikv" },
  ),
  bool(
    "lua-enable-deprecated-api",
    false,
    "Offer deprecated functions to scripts.",
    { alias: "lua-enable-insecure-api", isImmutable: true, isHidden: true },
  ),
  oneOf(
    "propagation-error-behavior",
    "stop",
    ["ignore", "panic", "panic-on-replicas", "stop"],
    "What happens when a command from a master or an AOF fails. stop: loading is refused, and a replica drops its link and resynchronizes. ignore, Redis's default: the command is skipped, unless memory or the store is at fault. panic: the server exits.",
  ),
  number(
    "rdb-key-save-delay",
    0n,
    [INT_MIN, INT_MAX],
    "Test aid: delay while saving.",
    {
      isHidden: true,
    },
  ),
  number(
    "key-load-delay",
    0n,
    [INT_MIN, INT_MAX],
    "Test aid: delay while loading.",
    {
      isHidden: true,
    },
  ),
  number(
    "loading-process-events-interval-bytes",
    2097152n,
    [1024n, INT_MAX],
    "Bytes loaded between two looks at the clients.",
    { isHidden: true },
  ),
] as const;
