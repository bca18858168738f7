import { INT_MAX, LONG_MAX, UINT_MAX } from "./numbers.ts";
import { bool, number, oneOf, sharing, string } from "./option_types.ts";

/** A browser sends an origin in one form only, so any other would never match. */
function checkOrigins(text: string): string | null {
  const isValid = (origin: string): boolean =>
    origin === "*" || /^[a-z][\w+.-]*:\/\/[^/*?#@,]+$/i.test(origin) &&
      !/^(http:.*:80|https:.*:443)$/i.test(origin);
  return text.split(/[ \t-\r]+/).filter(Boolean).every(isValid)
    ? null
    : "an origin is * or scheme://host[:port], without a path or a default port";
}

const MIB = 1n << 20n;

/** Listening, connections and clients. */
export const NETWORK_OPTIONS = [
  bool(
    "protected-mode",
    true,
    "Accept only loopback and Unix socket clients while the default user has no password, regardless of `bind`.",
  ),
  number("port", 6379n, [0n, 65535n], "TCP port; 0 disables it."),
  number(
    "tcp-backlog",
    511n,
    [0n, INT_MAX],
    "Length of the kernel's accept queue for each listener.",
    { isImmutable: true },
  ),
  ...sharing({ since: "aikv" }, [
    number(
      "console-port",
      0n,
      [0n, 65535n],
      "HTTP port of the web console; 0 disables it.",
    ),
    string(
      "console-bind",
      "127.0.0.1",
      "Address that the web console listens on. The console does not support TLS.",
    ),
    string(
      "console-hosts",
      "",
      "Host names by which browsers may open the web console, separated by spaces. `localhost` and IP addresses are always allowed.",
    ),
  ]),
  string("unixsocket", null, "Path of a Unix socket to listen on.", {
    form: "path",
    isImmutable: true,
  }),
  number(
    "unixsocketperm",
    0n,
    [0n, 0o777n],
    "Permissions of the Unix socket; with 0 the umask decides.",
    { form: "octal", isUnsigned: true, isImmutable: true },
  ),
  string(
    "bind-source-addr",
    null,
    "Source address of outgoing connections.",
    { noop: "The operating system chooses the source address." },
  ),
  number(
    "socket-mark-id",
    0n,
    [0n, UINT_MAX],
    "Mark of listening sockets (SO_MARK).",
    {
      isUnsigned: true,
      isImmutable: true,
      noop: "The runtime does not expose this socket option.",
    },
  ),
  number(
    "timeout",
    0n,
    [0n, INT_MAX],
    "Seconds after which an idle client is disconnected; 0 disables the timeout.",
    { scope: "cluster" },
  ),
  number(
    "tcp-keepalive",
    300n,
    [0n, INT_MAX],
    "Any value above 0 enables TCP keepalive. Unlike in Redis, the value does not set the interval between probes.",
    { scope: "cluster" },
  ),
  number(
    "maxclients",
    10000n,
    [1n, UINT_MAX],
    "Maximum number of connected clients. It is lowered at startup if the open file limit is too low.",
    { isUnsigned: true, scope: "machine" },
  ),
  ...sharing({
    since: "7.4",
    noop: "The runtime's event loop decides how many connections to accept.",
  }, [
    number(
      "max-new-connections-per-cycle",
      10n,
      [1n, 1000n],
      "Maximum number of connections accepted per event loop iteration.",
      { isUnsigned: true },
    ),
    number(
      "max-new-tls-connections-per-cycle",
      1n,
      [1n, 1000n],
      "Maximum number of TLS connections accepted per event loop iteration.",
      { isUnsigned: true },
    ),
  ]),
  ...sharing({ scope: "cluster" }, [
    number(
      "proto-max-bulk-len",
      512n * MIB,
      [MIB, LONG_MAX],
      "Maximum size of one argument of a command, and of a string value.",
      { form: "memory" },
    ),
    number(
      "client-query-buffer-limit",
      1024n * MIB,
      [MIB, LONG_MAX],
      "Maximum size of a client's query buffer. A client that exceeds it is disconnected.",
      { form: "memory", isUnsigned: true },
    ),
    number(
      "tracking-table-max-keys",
      1000000n,
      [0n, LONG_MAX],
      "Maximum number of keys tracked for client-side caching; the oldest are invalidated first. 0 means no limit.",
      { isUnsigned: true },
    ),
  ]),
  string("requirepass", null, "Password of the default user.", {
    form: "bytes",
    isSensitive: true,
  }),
  string("aclfile", "", "File from which ACL users are loaded.", {
    form: "path",
    isImmutable: true,
  }),
  number(
    "acllog-max-len",
    128n,
    [0n, LONG_MAX],
    "Maximum number of entries in `ACL LOG`.",
    { scope: "cluster" },
  ),
  oneOf(
    "acl-pubsub-default",
    "resetchannels",
    ["allchannels", "resetchannels"],
    "Pub/sub channel permissions of a new user.",
    { scope: "cluster" },
  ),
  ...sharing({ since: "aikv" }, [
    number(
      "rest-port",
      0n,
      [0n, 65535n],
      "HTTP port for commands, with Upstash's REST protocol; 0 disables it.",
    ),
    string("rest-bind", "127.0.0.1", "Address that `rest-port` listens on."),
    bool(
      "rest-tls",
      false,
      "Serve HTTPS on `rest-port`, with the certificates and `tls-auth-clients` of `tls-port`.",
    ),
    string(
      "rest-cors-origins",
      "",
      "Origins whose pages may use the REST API, such as `https://example.com`, separated by spaces. `*` allows all.",
      { validate: checkOrigins },
    ),
    number(
      "metrics-port",
      0n,
      [0n, 65535n],
      "HTTP port for Prometheus metrics (`/metrics`) and health probes (`/livez`, `/readyz`); 0 disables it.",
    ),
    string(
      "metrics-bind",
      "127.0.0.1",
      "Address that `metrics-port` listens on. The metrics need no authentication.",
    ),
    string(
      "metrics-hosts",
      "",
      "Host names by which the metrics may be requested, separated by spaces. IP addresses and names without a dot are always allowed.",
    ),
    string(
      "metrics-streams",
      "",
      "Streams whose consumer groups are reported in the metrics, separated by commas. `db1=jobs` names a stream in database 1.",
    ),
  ]),
] as const;

const TLS_FILE = { form: "path", isVolatile: true } as const;
const NOT_IN_DENO =
  "The runtime's TLS library chooses protocol versions, ciphers and session caching.";

/** TLS. */
export const TLS_OPTIONS = [
  number("tls-port", 0n, [0n, 65535n], "TCP port for TLS; 0 disables it."),
  string("tls-cert-file", null, "Certificate of the server (PEM).", TLS_FILE),
  string("tls-key-file", null, "Private key of the server (PEM).", TLS_FILE),
  string("tls-key-file-pass", null, "Passphrase of `tls-key-file`.", {
    isSensitive: true,
    noop: "Encrypted private keys are not supported.",
  }),
  string(
    "tls-ca-cert-file",
    null,
    "CA certificates (PEM) for verifying clients and other servers. They replace the public root certificates.",
    {
      ...TLS_FILE,
    },
  ),
  string(
    "tls-ca-cert-dir",
    null,
    "Directory of CA certificates, used in addition to `tls-ca-cert-file`.",
    TLS_FILE,
  ),
  oneOf(
    "tls-auth-clients",
    "yes",
    ["no", "yes", "optional"],
    "Whether clients must present a certificate.",
  ),
  oneOf(
    "tls-auth-clients-user",
    "off",
    ["CN", "URI", "off"],
    "Field of the client certificate that names the ACL user to authenticate as: the Common Name (`CN`), or a URI among the subject alternative names (`URI`).",
    { since: "8.6" },
  ),
  string(
    "tls-client-cert-file",
    null,
    "Certificate presented on connections to other servers; by default `tls-cert-file`.",
    TLS_FILE,
  ),
  string(
    "tls-client-key-file",
    null,
    "Private key of `tls-client-cert-file`.",
    TLS_FILE,
  ),
  string(
    "tls-client-key-file-pass",
    null,
    "Passphrase of `tls-client-key-file`.",
    {
      isSensitive: true,
      noop: "Encrypted private keys are not supported.",
    },
  ),
  ...sharing({ noop: NOT_IN_DENO }, [
    string("tls-dh-params-file", null, "Diffie-Hellman parameters.", TLS_FILE),
    string("tls-protocols", null, "TLS versions to offer."),
    string("tls-ciphers", null, "Ciphers for TLS 1.2 and earlier."),
    string("tls-ciphersuites", null, "Cipher suites for TLS 1.3."),
    bool(
      "tls-prefer-server-ciphers",
      false,
      "Prefer the server's cipher order to the client's.",
    ),
    bool("tls-session-caching", true, "Cache TLS sessions for resumption."),
    number(
      "tls-session-cache-size",
      20480n,
      [0n, INT_MAX],
      "Maximum number of cached TLS sessions.",
    ),
    number(
      "tls-session-cache-timeout",
      300n,
      [0n, INT_MAX],
      "Seconds for which a TLS session is cached.",
    ),
  ]),
  bool("tls-cluster", false, "Use TLS on the cluster bus and for `MIGRATE`."),
  bool(
    "tls-replication",
    false,
    "Use TLS for the connection to the master.",
  ),
  bool(
    "tls-verify-hostname",
    true,
    "Require the certificate of a master, a cluster node or a `MIGRATE` target to match the host that AiKv connected to. Redis does not check this.",
    { since: "aikv" },
  ),
] as const;
