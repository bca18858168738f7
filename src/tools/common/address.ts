/** The addresses and URLs of servers, as users write them. */

import {
  type ByteString,
  fromText,
  type Text,
} from "../../base/byte_string.ts";
import { PORT_MAX } from "../../base/address.ts";
import { percentDecoded } from "../../base/percent_encoding.ts";
import { UsageError } from "../../base/tool_options.ts";

/** A host name or IP address, and a port for clients. */
export interface Address {
  readonly host: string;
  readonly port: number;
  /** The name of a node of a local cluster, such as `node2`. */
  readonly name?: string;
}

/** A server as its URL names it. */
export interface Endpoint extends Address {
  readonly isTls: boolean;
  /** Empty for the default user. */
  readonly user: ByteString;
  readonly password: ByteString;
  /** The password from the environment, if `password` may be a user's name: see `settleLogin`. */
  readonly userPassword?: ByteString;
}

/** Paths of PEM files, as `redis-cli` has them. */
export interface TlsPaths {
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
}

const HOST = String.raw`\[[\da-fA-F:.]+\]|\w[\w.-]*`;
const ADDRESS = new RegExp(`^(${HOST}):(\\d{1,5})$`);

/** Parses `HOST:PORT` or `[IPV6]:PORT`, the value of `option`. Throws {@linkcode UsageError}. */
export function parseAddress(option: string, text: string): Address {
  const [, host, digits] = ADDRESS.exec(text) ?? [];
  const port = Number(digits);
  if (port >= 1 && port <= PORT_MAX) {
    return { host: host.replace(/^\[|\]$/g, ""), port };
  }
  // A URL may hold a password.
  const shown = JSON.stringify(text.replace(/^.*@/s, "…@"));
  throw new UsageError(`${option} expects HOST:PORT, not ${shown}`);
}

/** Whether a host name or IP address means this machine only. */
export function isLoopback(host: string): boolean {
  return /^(?:localhost|127\..*|::1)$/.test(host);
}

/** The inverse of {@linkcode parseAddress}. */
export function addressText({ host, port }: Address): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/**
 * As `redis-cli -u` reads it: one word before the @ is the password. Providers end
 * their URLs with the database 0; any other would promise to move only that.
 */
const URL_PATTERN =
  /^(?:(?<scheme>rediss?):\/\/)?(?:(?:(?<user>[^:@]*):)?(?<secret>.*)@)?(?<host>\[[\da-fA-F:.]+\]|[^:/?#@\s]+)(?::(?<port>\d{1,5}))?(?:\/(?<database>\d*))?$/;
const PORT_DEFAULT = 6379;

/** Reads the URL of the option `name`; `fallback` is the password if the URL has none. */
export function parseEndpoint(
  name: string,
  text: string,
  fallback: Text = "",
): Endpoint {
  const password = fromText(fallback);
  const match = URL_PATTERN.exec(text);
  const port = Number(match?.groups?.port ?? PORT_DEFAULT);
  if (match === null || port < 1 || port > PORT_MAX) {
    throw new UsageError(
      `${name} must be redis://[user:password@]host[:port], or rediss:// for TLS`,
    );
  }
  const { scheme, host, user, secret, database = "" } = match.groups!;
  if (Number(database) !== 0) {
    throw new UsageError(
      `${name} cannot select a database, because all databases are replicated: remove /${database}`,
    );
  }
  return {
    host: host.replace(/^\[|\]$/g, ""),
    port,
    isTls: scheme === "rediss",
    user: decode(user ?? ""),
    password: decode(secret ?? "") || password,
    ...user === undefined && secret && password
      ? { userPassword: password }
      : {},
  };
}

/** `%` and two hexadecimal digits are a byte. If any `%` lacks them, all stand for themselves. */
function decode(part: Text): ByteString {
  const bytes = fromText(part);
  return /%(?![\da-f]{2})/i.test(bytes) ? bytes : percentDecoded(bytes);
}
