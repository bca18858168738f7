/**
 * Values of the option `cluster-store`, which say where the cluster's store is:
 *
 * ```
 * file:                                       in a folder of the user's own
 * file:/var/lib/aikv/cluster                  in this one
 * etcd://host:2379,host2:2379/prefix          in etcd, below this prefix
 * etcds://user:password@host/prefix?cacert=/etc/etcd/ca.pem&cert=…&key=…    by TLS
 * ```
 */

import { StoreError } from "./store.ts";

/** A folder on this machine, or the user's own. */
export interface FolderAddress {
  readonly kind: "folder";
  readonly path: string | undefined;
}

/** An etcd, and who asks. */
export interface EtcdAddress {
  readonly kind: "etcd";
  /** `http://host:port` or `https://host:port`; at least one. */
  readonly endpoints: readonly string[];
  /** Of all keys, and not empty. */
  readonly prefix: string;
  readonly user?: { readonly name: string; readonly password: string };
  /** Paths of PEM files. */
  readonly pemPaths: {
    readonly cacert?: string;
    readonly cert?: string;
    readonly key?: string;
  };
}

export type StoreAddress = FolderAddress | EtcdAddress;

const PORT = 2379;
const PREFIX = "aikv";
const ETCD =
  /^etcd(?<tls>s?):\/\/(?:(?<user>[^@/]*)@)?(?<hosts>[^/?]*)(?:\/(?<prefix>[^?]*))?(?:\?(?<query>.*))?$/;
/** A name, an IPv4 address or an IPv6 address in brackets, and perhaps a port. */
const HOST = /^(?<name>[\w.-]+|\[[\da-f:.]+\])(?::(?<port>\d{1,5}))?$/i;
const PEM_NAMES = ["cacert", "cert", "key"] as const;

/** Throws {@linkcode StoreError}, without any password in its message. */
export function parseStoreAddress(text: string): StoreAddress {
  if (text.startsWith("file:")) return parseFolder(text.slice("file:".length));
  const groups = ETCD.exec(text)?.groups;
  // Before a part of a password is taken for something that may be shown.
  const signs = text.split("@").length - 1;
  if (signs > (groups?.user === undefined ? 0 : 1)) {
    throw new StoreError(
      "cluster-store: in the user name and password, write @ as %40 and / as %2F",
    );
  }
  if (groups !== undefined) return parseEtcd(groups);
  throw new StoreError(
    "cluster-store must start with file:, etcd:// or etcds://",
  );
}

function parseFolder(text: string): FolderAddress {
  // As URLs have it, with the name of no machine: file:///dir.
  const path = text.replace(/^\/\/(?=\/)/, "");
  if (path === "") return { kind: "folder", path: undefined };
  if (/^\/(?!\/)/.test(path)) return { kind: "folder", path };
  throw new StoreError(
    `file:${path} must have an absolute path, such as file:/var/lib/aikv/cluster`,
  );
}

function parseEtcd(
  groups: Readonly<Record<string, string | undefined>>,
): EtcdAddress {
  const { tls, user, hosts = "", prefix, query } = groups;
  const scheme = tls === "" ? "http" : "https";
  return {
    kind: "etcd",
    endpoints: hosts.split(",").map((host) => `${scheme}://${parseHost(host)}`),
    prefix: decode(prefix ?? "").replace(/\/+$/, "") || PREFIX,
    ...user !== undefined && { user: parseUser(user) },
    pemPaths: parseQuery(query ?? "", scheme === "https"),
  };
}

function parseHost(text: string): string {
  const { name, port = PORT } = HOST.exec(text)?.groups ?? {};
  if (name !== undefined && Number(port) > 0 && Number(port) < 65536) {
    return `${name}:${port}`;
  }
  throw new StoreError(
    text === ""
      ? "cluster-store must name a host, such as etcd://10.0.0.1:2379,10.0.0.2:2379"
      : `cluster-store: ${text} is not a valid host or host:port`,
  );
}

function parseUser(text: string): { name: string; password: string } {
  const colon = text.indexOf(":");
  if (colon > 0) {
    return {
      name: decode(text.slice(0, colon)),
      password: decode(text.slice(colon + 1)),
    };
  }
  throw new StoreError("cluster-store: expected user:password before the @");
}

function parseQuery(
  text: string,
  isTls: boolean,
): Readonly<Record<string, string>> {
  const paths = Object.fromEntries(new URLSearchParams(text));
  const names = Object.keys(paths);
  const unknown = names.find((name) =>
    !(PEM_NAMES as readonly string[]).includes(name)
  );
  if (unknown !== undefined) {
    throw new StoreError(
      `cluster-store: unknown parameter ${unknown}; expected one of ${
        PEM_NAMES.join(", ")
      }`,
    );
  }
  if (names.length > 0 && !isTls) {
    throw new StoreError(`cluster-store: ${names[0]} requires etcds://`);
  }
  if (names.includes("cert") !== names.includes("key")) {
    throw new StoreError("cluster-store: cert and key must be given together");
  }
  return paths;
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new StoreError("cluster-store: write % as %25");
  }
}
